//! The example chart of a producer: no pod runs without its own schema's id, and one always serves.

use std::cell::RefCell;
use std::collections::BTreeMap;

use futures::TryStreamExt;
use k8s_openapi::api::core::v1::Pod;
use kube::runtime::{WatchStreamExt, watcher};
use kube::{Api, ResourceExt};
use serde_json::{Value, json};
use test_support::harness::workspace::record;
use test_support::harness::{TIMEOUT, apiserver, chart, tools, until};

use crate::cluster::{Cluster, Namespace, REGISTRY_URL};
use crate::copy_of;
use crate::images::PRODUCERS;

const SCHEMA: &str = "rschema/checkout";
const PAUSED: &str = "schemaregistrar.dev/paused";

/// Every pod that a watch has seen, in its last state.
#[derive(Default)]
struct Pods(RefCell<BTreeMap<String, Value>>);

impl Pods {
    /// Never returns. Once a pod has served, one must serve until `may_stop` returns true.
    async fn watch(&self, api: Api<Pod>, may_stop: impl Fn() -> bool) {
        let mut changes = std::pin::pin!(watcher(api, watcher::Config::default()).touched_objects());
        while let Some(pod) = changes.try_next().await.expect("the watch works") {
            let had_server = !self.names(is_serving).is_empty();
            self.0.borrow_mut().insert(pod.name_any(), json!(pod));
            assert!(!had_server || may_stop() || !self.names(is_serving).is_empty(), "no pod serves after {pod:?}");
        }
        panic!("the watch has ended");
    }

    fn names(&self, matches: impl Fn(&Value) -> bool) -> Vec<String> {
        self.0.borrow().iter().filter(|(_, pod)| matches(pod)).map(|(name, _)| name.clone()).collect()
    }

    async fn until(&self, count: usize, what: &str, matches: impl Fn(&Value) -> bool) -> Vec<String> {
        until(&format!("{count} pods {what}"), TIMEOUT, async || {
            let names = self.names(&matches);
            if names.len() == count { Ok(names) } else { Err(names.join(", ")) }
        })
        .await
    }

    async fn until_only_serving(&self, image: &str) {
        self.until(2, &format!("to serve {image}"), |pod| is_serving(pod) && image_of(pod) == image).await;
        self.until(0, "to serve another image", |pod| is_serving(pod) && image_of(pod) != image).await;
    }

    /// Waits for the new pod's `lookup`, and then has an old pod replaced while that still waits.
    async fn replace_an_old_pod(&self, team: &Namespace<'_>, old_image: &str, new_image: &str) {
        let is_looking_up = |pod: &Value| pod.pointer("/status/initContainerStatuses/0/state/running").is_some();
        let waiting = self.until(1, "to wait", |pod| image_of(pod) == new_image && is_looking_up(pod)).await;
        until("lookup to name the subject that it waits for", TIMEOUT, async || {
            let log = team.kubectl(&format!("logs {} --container=lookup", waiting[0])).await.ok();
            if log.contains("receipts-value") { Ok(()) } else { Err(log) }
        })
        .await;

        let deleted = self.names(is_serving).remove(0);
        team.kubectl(&format!("delete pod {deleted} --wait=false")).await.ok();

        let is_another_old_pod = |pod: &Value| image_of(pod) == old_image && pod["metadata"]["name"] != deleted;
        self.until(2, "to serve the old image again", |pod| is_serving(pod) && is_another_old_pod(pod)).await;
        assert_eq!(self.names(|pod| image_of(pod) == new_image && has_started(pod)), [""; 0]);
    }
}

fn image_of(pod: &Value) -> &str {
    pod["spec"]["containers"][0]["image"].as_str().expect("a container has an image")
}

fn application(pod: &Value) -> &Value {
    &pod["status"]["containerStatuses"][0]
}

fn is_serving(pod: &Value) -> bool {
    application(pod)["ready"] == true && pod["metadata"]["deletionTimestamp"].is_null()
}

fn has_started(pod: &Value) -> bool {
    application(pod)["containerID"].is_string()
}

/// The id that the application read at its start. It is known once the container has ended.
fn reported_id(pod: &Value) -> Option<&str> {
    application(pod)["state"]["terminated"]["message"].as_str()
}

#[tokio::test]
async fn pods_run_only_with_their_own_id_through_a_rejected_change_its_fix_and_a_rollback() {
    let cluster = Cluster::get().await;
    cluster.install(&[]).await;
    let team = cluster.team("checkout").await;
    let [first, rejected, fixed] = PRODUCERS;
    let copy = copy_of("examples/producer/chart").await;
    let operator = cluster.namespace(chart::NAME);
    let lookup_image = operator.get("deployment/schema-registrar", ".spec.template.spec.containers[0].image").await;
    let helm = async |arguments: &[&str]| {
        tools::helm(&cluster.kubeconfig, &[arguments, &["--namespace", team.name, "--timeout=150s"]].concat())
            .await
            .ok()
    };
    let release = async |image: &str, fields: &str, flags: &[&str]| {
        std::fs::write(copy.path().join("schemas/receipt.avsc"), record("Receipt", fields)).unwrap();
        let values = format!("--set=image={image},lookup.image={lookup_image},lookup.registry={REGISTRY_URL}");
        helm(&[&["upgrade", "--install", "checkout", copy.path().to_str().unwrap(), &values], flags].concat()).await
    };
    let (pods, is_uninstalling) = (Pods::default(), std::cell::Cell::new(false));

    let releases = async {
        release(first, "id:string", &["--wait"]).await;
        pods.until_only_serving(first).await;

        release(rejected, "id:string vat:long", &[]).await;
        team.until_condition(SCHEMA, "to be rejected", |condition| condition["reason"] == "Incompatible").await;
        pods.replace_an_old_pod(&team, first, rejected).await;

        // The pause keeps the fix unregistered for as long as it takes to replace a pod.
        team.kubectl(&format!("annotate {SCHEMA} {PAUSED}=true")).await.ok();
        tokio::join!(release(fixed, "id:string vat:long=0", &["--wait"]), async {
            pods.replace_an_old_pod(&team, first, fixed).await;
            team.kubectl(&format!("annotate {SCHEMA} {PAUSED}-")).await.ok();
        });
        pods.until_only_serving(fixed).await;

        helm(&["rollback", "checkout", "1", "--wait"]).await;
        pods.until_only_serving(first).await;
        team.until_condition(SCHEMA, "to be reverted", |condition| condition["reason"] == "EarlierVersion").await;

        is_uninstalling.set(true);
        helm(&["uninstall", "checkout"]).await;
        pods.until(0, "to have reported no id", |pod| has_started(pod) && reported_id(pod).is_none()).await;
    };
    let api = Api::namespaced(apiserver::client(&cluster.kubeconfig).await, team.name);
    tokio::select! {
        () = pods.watch(api, || is_uninstalling.get()) => {}
        () = releases => {}
    }

    assert_eq!(cluster.read_registry("/subjects/receipts-value/versions").await, json!([1, 2]));
    let mut ids = BTreeMap::new();
    for (image, version) in [(first, 1), (fixed, 2)] {
        let registered = cluster.read_registry(&format!("/subjects/receipts-value/versions/{version}")).await;
        ids.insert(image, registered["id"].to_string());
    }
    let has_own_id = |pod: &Value| reported_id(pod).map(str::trim) == ids.get(image_of(pod)).map(String::as_str);
    assert_eq!(pods.names(|pod| has_started(pod) && !has_own_id(pod)), [""; 0]);
    // Two pods for each of three rollouts, and two replacements.
    assert!(pods.names(has_started).len() >= 8);
}
