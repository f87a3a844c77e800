//! Upgrades from the released charts never run a pod that takes no lease beside another pod.
//!
//! The archives in `released/` are `git archive COMMIT:charts/schema-registrar`. Kubernetes' own controllers create
//! the pods, which stay Pending, so a rolling update gets on only because the test reports each pod as ready.

use std::collections::BTreeMap;

use futures::{StreamExt, TryStreamExt};
use k8s_openapi::api::core::v1::Pod;
use kube::api::Patch;
use kube::runtime::watcher::{self, Event, watcher};
use kube::{Api, ResourceExt};
use serde_json::json;
use test_support::harness::{ApiServer, TIMEOUT};

use crate::chart::chart;
use crate::fixture::control_planes::turn;

/// The first release. Its operator takes no lease.
const WITHOUT_LEASE: &str = "4642077";
const WITH_LEASE: &str = "c4f5e0a";
const VERSION_0_2: &str = "35b9275b";
const VERSION_0_4: &str = "6ca64dc3";
const VERSION_0_5: &str = "9d4dd571";
const VERSION_0_6: &str = "0176c93d";
const VERSION_0_7: &str = "2c68fc68";

const NEW_IMAGE: &str = concat!("schema-registrar:", env!("CARGO_PKG_VERSION"));

#[derive(Debug, Clone, Copy)]
enum Tool {
    /// `helm upgrade --install` with these flags.
    Helm(&'static [&'static str]),
    /// `helm template` with these flags, then `kubectl apply`.
    Template(&'static [&'static str]),
    /// `helm template` with the cluster's kinds as `--api-versions`, as Argo CD runs it.
    ArgoCd,
}

/// One upgrade, and the number of pods after it.
type Step = (Tool, usize);

struct Installation<'a> {
    server: &'a ApiServer,
    namespace: String,
}

impl Installation<'_> {
    async fn kubectl(&self, line: &str, stdin: &str) -> String {
        let arguments: Vec<_> = line.split(' ').chain(["--namespace", &self.namespace]).collect();
        self.server.kubectl(&arguments, stdin).await.ok()
    }

    async fn apply(&self, tool: Tool, chart: &str) {
        let helm = async |command: &[&str], flags: &[&str]| {
            self.server.helm(&[command, &["demo", chart, "--namespace", &self.namespace], flags].concat()).await.ok()
        };
        let manifests = match tool {
            Tool::Helm(flags) => return drop(helm(&["upgrade", "--install"], flags).await),
            Tool::Template(flags) => helm(&["template"], flags).await,
            Tool::ArgoCd => {
                let kinds = self.kubectl("get crd --output=jsonpath={.items[*].spec.names.kind}", "").await;
                let flags: Vec<_> = kinds
                    .split_whitespace()
                    .map(|kind| format!("--api-versions=schemaregistrar.dev/v1alpha1/{kind}"))
                    .collect();
                helm(&["template"], &flags.iter().map(String::as_str).collect::<Vec<_>>()).await
            }
        };
        self.kubectl("apply -f -", &manifests).await;
    }

    /// Waits until `count` pods exist, all with `image`. Returns whether a pod without a lease ever ran beside another.
    async fn roll_out(&self, pods: &mut Pods, image: &str, count: usize) -> bool {
        let mut had_two_writers = false;
        while pods.live.len() != count || pods.live.values().any(|pod| pod.image != image) {
            let waited = tokio::time::timeout(TIMEOUT, pods.follow()).await;
            assert!(waited.is_ok(), "{}: expected {count} pods of {image}, found {:?}", self.namespace, pods.live);
            had_two_writers |= pods.live.len() > 1 && pods.live.values().any(|pod| !pod.takes_lease);
        }
        had_two_writers
    }
}

#[derive(Debug)]
struct OperatorPod {
    image: String,
    takes_lease: bool,
}

/// The pods of a namespace, updated one watch event at a time so that no short overlap is missed.
struct Pods {
    events: futures::stream::BoxStream<'static, watcher::Result<Event<Pod>>>,
    live: BTreeMap<String, OperatorPod>,
    api: Api<Pod>,
}

impl Pods {
    async fn watch(server: &ApiServer, namespace: &str) -> Self {
        let api: Api<Pod> = Api::namespaced(server.client().await, namespace);
        let mut events = watcher(api.clone(), watcher::Config::default()).boxed();
        while !matches!(events.try_next().await.expect("pods can be listed"), Some(Event::InitDone)) {}
        Self { events, live: BTreeMap::new(), api }
    }

    async fn follow(&mut self) {
        match self.events.try_next().await.expect("the watch works").expect("the watch stays open") {
            Event::Apply(pod) => {
                let container = &pod.spec.as_ref().expect("a pod has a spec").containers[0];
                let takes_lease = container.args.iter().flatten().any(|argument| argument == "--leader-elect");
                let image = container.image.clone().unwrap_or_default();
                if self.live.insert(pod.name_any(), OperatorPod { image, takes_lease }).is_none() {
                    let ready = json!({"status": {"conditions": [{"type": "Ready", "status": "True"}]}});
                    // The pod may be gone already.
                    let _ = self.api.patch_status(&pod.name_any(), &Default::default(), &Patch::Merge(ready)).await;
                }
            }
            Event::Delete(pod) => drop(self.live.remove(&pod.name_any())),
            _ => {}
        }
    }
}

/// Installs a released chart and upgrades it. Returns whether two operators could have written at once.
async fn upgrade(server: &ApiServer, number: usize, release: &str, tool: Tool, steps: &[Step]) -> bool {
    let installation = Installation { server, namespace: format!("upgrade-{number}") };
    installation.kubectl(&format!("create namespace {}", installation.namespace), "").await;
    let mut pods = Pods::watch(server, &installation.namespace).await;
    installation
        .apply(tool, &format!("{}/tests/cluster/chart/released/{release}.tgz", env!("CARGO_MANIFEST_DIR")))
        .await;
    let image = match release {
        VERSION_0_6 => "schema-registrar:0.6.0",
        VERSION_0_7 => "schema-registrar:0.7.0",
        VERSION_0_5 => "schema-registrar:0.5.0",
        VERSION_0_4 => "schema-registrar:0.4.0",
        VERSION_0_2 => "schema-registrar:0.2.0",
        _ => "schema-registrar:0.1.0",
    };
    installation.roll_out(&mut pods, image, if release == WITHOUT_LEASE { 1 } else { 2 }).await;

    let mut had_two_writers = false;
    for (tool, replicas) in steps {
        installation.apply(*tool, &chart()).await;
        had_two_writers |= installation.roll_out(&mut pods, NEW_IMAGE, *replicas).await;
    }
    let deleted = installation.kubectl("delete crd --all", "").await;
    assert_eq!(deleted.lines().count(), schema_registrar::api::crds().len(), "the upgrade installs every CRD");
    had_two_writers
}

/// One test, because the CRDs are cluster-scoped.
#[tokio::test]
async fn upgrades_from_every_release_never_have_two_writers() {
    use Tool::{ArgoCd, Helm, Template};
    let _turn = turn().await;
    let server = ApiServer::start_with_pods("chart-upgrades").await;
    let (helm, offline, online) = (Helm(&[]), Template(&[]), Template(&["--dry-run=server", "--take-ownership"]));
    let (rolling, recreate) = (Helm(&["--set=strategy=RollingUpdate"]), Helm(&["--set=strategy=Recreate"]));
    // The release, how it was installed, and its upgrades.
    let safe: [(&str, Tool, &[Step]); 13] = [
        (WITHOUT_LEASE, helm, &[(Helm(&["--reuse-values"]), 1), (helm, 2)]),
        (WITHOUT_LEASE, ArgoCd, &[(ArgoCd, 1), (ArgoCd, 2)]),
        (WITHOUT_LEASE, offline, &[(online, 1), (online, 2)]),
        (WITHOUT_LEASE, offline, &[(Template(&["--set=replicaCount=1"]), 1), (offline, 2)]),
        (WITH_LEASE, helm, &[(helm, 2), (rolling, 2), (recreate, 2)]),
        (WITH_LEASE, ArgoCd, &[(ArgoCd, 2)]),
        (WITH_LEASE, offline, &[(offline, 2)]),
        (VERSION_0_2, helm, &[(helm, 2)]),
        (VERSION_0_2, ArgoCd, &[(ArgoCd, 2)]),
        (VERSION_0_4, helm, &[(Helm(&["--reuse-values"]), 2)]),
        (VERSION_0_5, helm, &[(Helm(&["--reuse-values"]), 2)]),
        (VERSION_0_6, helm, &[(Helm(&["--reuse-values"]), 2)]),
        (VERSION_0_7, helm, &[(Helm(&["--reuse-values"]), 2)]),
    ];
    for (number, (release, tool, steps)) in safe.into_iter().enumerate() {
        assert!(!upgrade(&server, number, release, tool, steps).await, "from {release} with {steps:?}");
    }

    // This shows that the test notices a second pod, and that the manual's step for offline rendering is needed.
    assert!(upgrade(&server, safe.len(), WITHOUT_LEASE, offline, &[(offline, 2)]).await);
}
