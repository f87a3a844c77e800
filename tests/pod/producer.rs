//! The example of a service, in a restricted namespace with a quota: no pod runs without its own schema's id, and one
//! always serves.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs;
use std::process::Command;

use futures::TryStreamExt;
use k8s_openapi::api::core::v1::Pod;
use kube::runtime::{WatchStreamExt, watcher};
use kube::{Api, ResourceExt};
use serde_json::{Value, json};
use test_support::harness::workspace::{manifest, record};
use test_support::harness::{TIMEOUT, apiserver, chart, operator, tools, until};

use crate::cluster::{Cluster, Namespace, REGISTRY_PROXY, REGISTRY_URL};
use crate::producer_image::Builder;
use crate::{copy_of, source};

const SCHEMA: &str = "rschema/shop.receipts-value";
const TLS_URL: &str = "https://schema-registry.kafka:8443/apis/ccompat/v7";
/// The same server under another port stands for that of the previews. Apicurio searches no other context.
const PREVIEWS_URL: &str = "http://schema-registry.kafka:8081";
const FIRST: &str = "registry.example.com/checkout:1.0.0";
const REJECTED: &str = "registry.example.com/checkout:rejected";
const FIXED: &str = "registry.example.com/checkout:fixed";

/// Every pod that a watch has seen, in its last state.
#[derive(Default)]
struct Pods(RefCell<BTreeMap<String, Value>>);

impl Pods {
    /// Never returns. Once a pod has served, one must always serve.
    async fn watch(&self, api: Api<Pod>) {
        let mut changes = std::pin::pin!(watcher(api, watcher::Config::default()).touched_objects());
        while let Some(pod) = changes.try_next().await.expect("the watch works") {
            let had_server = !self.names(is_serving).is_empty();
            self.0.borrow_mut().insert(pod.name_any(), json!(pod));
            assert!(!had_server || !self.names(is_serving).is_empty(), "no pod serves after {pod:?}");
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

/// A copy of the example.
struct Service {
    folder: tempfile::TempDir,
    builder: Builder,
}

impl Service {
    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.folder.path().join(file)).expect(file)
    }

    fn write(&self, file: &str, text: &str) {
        let path = self.folder.path().join(file);
        fs::create_dir_all(path.parent().expect("a folder")).and_then(|()| fs::write(&path, text)).expect(file);
    }

    async fn generate(&self) {
        let mut generate = Command::new(operator::binary());
        generate.current_dir(self.folder.path()).arg("generate");
        tools::run("generate", generate, "").await.ok();
    }

    async fn edit_shared_type(&self, more_fields: &str) {
        self.write("schemas/Money.avsc", &record("shop.Money", &format!("cents:long currency:string{more_fields}")));
        self.generate().await;
    }

    async fn build(&self, image: &str) {
        self.builder.build(self.folder.path(), image).await;
    }

    async fn deploy(&self, team: &Namespace<'_>, image: &str) {
        let rendered = team.kubectl(&format!("kustomize {}/kustomize/base", self.folder.path().display())).await.ok();
        team.apply(rendered.replace(FIRST, image)).await;
    }

    /// Adds a Protobuf file with an import, under the name of its message. The pod template stays as it is.
    async fn add_protobuf_subject(&self) {
        let header = "syntax = \"proto3\";\npackage shop;\n";
        self.write("schemas/shop/tip.proto", &format!("{header}message Tip {{ int64 cents = 1; }}\n"));
        let visit = format!("{header}import \"shop/tip.proto\";\nmessage Visit {{ Tip tip = 1; }}\n");
        self.write("schemas/shop/visit.proto", &visit);
        let rules = "rules:\n  - {files: shop/visit.proto, subject: '{record}'}\n";
        self.write("registrar.yaml", &self.read("registrar.yaml").replace("rules:\n", rules));
        self.generate().await;
    }
}

/// Applies the platform's manifest, without its credentials.
async fn share_the_registry(cluster: &Cluster) {
    cluster.delete_earlier_resources().await;
    let manifest = fs::read_to_string(source("examples/platform/shared-registry.yaml")).expect("the example");
    let registries: Vec<Value> = serde_saphyr::from_multiple(&manifest).expect("YAML");
    for (mut registry, url) in registries.into_iter().zip([REGISTRY_URL, PREVIEWS_URL]) {
        registry["spec"]["urls"] = json!([url]);
        registry["spec"].as_object_mut().expect("a spec").remove("auth");
        cluster.namespace(chart::NAME).apply(registry).await;
    }
}

/// Adds a team as the guide does. The certificate of an `https` URL is from a private CA.
async fn namespace_with_quota<'a>(cluster: &'a Cluster, name: &'static str, url: &str) -> Namespace<'a> {
    let team = cluster.new_namespace(name, "restricted").await;
    team.kubectl("create quota team --hard=requests.cpu=1,requests.memory=1Gi,limits.cpu=4,limits.memory=2Gi")
        .await
        .ok();
    let mut keys = format!("--from-literal=SCHEMA_REGISTRAR_REGISTRY={url}");
    if url.starts_with("https") {
        let (metadata, files) = (json!({"name": "schema-registry-ca"}), json!({"ca.crt": cluster.pki.ca()}));
        team.apply(json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": files})).await;
        keys += " --from-literal=SCHEMA_REGISTRAR_CA_FILE=/registry-ca/ca.crt";
    }
    team.kubectl(&format!("create secret generic schema-registry {keys}")).await.ok();
    team
}

/// Registers the example's schema as a generated Java class would have, before the operator was installed.
async fn register_as_java(cluster: &Cluster, service: &Service) {
    let generated: Value = serde_saphyr::from_str(&service.read("manifests/shop.receipts-value.yaml")).expect("YAML");
    let text = generated["spec"]["schema"].as_str().expect("a text");
    let body = json!({"schema": text.replace(r#""string""#, r#"{"type": "string", "avro.java.string": "String"}"#)});
    let client = apiserver::client(&cluster.kubeconfig).await;
    let request = http::Request::post(format!("{REGISTRY_PROXY}/subjects/shop.receipts-value/versions"))
        .header("content-type", "application/json")
        .body(body.to_string().into_bytes());
    client.request_text(request.expect("a request")).await.expect("the registry accepts it");

    // The operator's message advises this for such a subject.
    service.write("registrar.yaml", &(service.read("registrar.yaml") + "adoption: IfAdditive\n"));
    service.generate().await;
}

/// The schema with the id that a pod of the Deployment has read.
async fn schema_of_pod(cluster: &Cluster, team: &Namespace<'_>, pod: &str) -> String {
    let id = until("the application to print its id", TIMEOUT, async || {
        let log = team.kubectl(&format!("logs {pod} --container=application")).await.stdout;
        log.split_whitespace().last().map(str::to_owned).ok_or(log.clone())
    })
    .await;
    cluster.read_registry(&format!("/schemas/ids/{id}")).await["schema"].to_string()
}

async fn releases(cluster: &Cluster, team: &Namespace<'_>, service: &Service, pods: &Pods) {
    let serve = async |image: &str, has_vat: bool| {
        service.deploy(team, image).await;
        pods.until_only_serving(image).await;
        for pod in pods.names(is_serving) {
            assert_eq!(schema_of_pod(cluster, team, &pod).await.contains("vat"), has_vat, "{image}");
        }
    };
    let until_reason = async |reason: &str| {
        team.until_condition(SCHEMA, reason, |condition| condition["reason"] == reason).await;
    };
    service.build(FIRST).await;
    serve(FIRST, false).await;
    team.until_ready(SCHEMA).await;

    service.edit_shared_type(" vat:long").await;
    service.build(REJECTED).await;
    service.deploy(team, REJECTED).await;
    until_reason("Incompatible").await;

    // The schema's commit is reverted, but an image updater keeps the rejected build.
    service.edit_shared_type("").await;
    service.deploy(team, REJECTED).await;
    team.until_ready(SCHEMA).await;
    pods.replace_an_old_pod(team, FIRST, REJECTED).await;

    // The fix is registered first, and its image follows in a later commit.
    service.edit_shared_type(" vat:long=0").await;
    service.add_protobuf_subject().await;
    service.deploy(team, FIRST).await;
    team.until_ready(SCHEMA).await;
    service.build(FIXED).await;
    serve(FIXED, true).await;
    let log = team.kubectl(&format!("logs {} --container=lookup", pods.names(is_serving)[0])).await.ok();
    assert!(log.contains("shop.Visit"), "{log}");

    service.edit_shared_type("").await;
    serve(FIRST, false).await;
    until_reason("EarlierVersion").await;
    assert_eq!(pods.names(|pod| image_of(pod) == REJECTED && has_started(pod)), [""; 0]);
}

/// The chart as a preview. Its Schema has a text that the main namespace would reject.
async fn preview(cluster: &Cluster, service: &Service) {
    let team = namespace_with_quota(cluster, "shop-preview", PREVIEWS_URL).await;
    service.edit_shared_type(" vat:long").await;
    fs::remove_dir_all(service.folder.path().join("schemas/shop")).expect("the Protobuf files exist");
    let chart = service.folder.path().join("chart").display().to_string();
    fs::rename(copy_of("examples/producer-chart").await.path(), &chart).expect("both are temporary folders");
    fs::remove_dir_all(service.folder.path().join("manifests")).expect("they were generated");
    service.write("registrar.yaml", &service.read("registrar.yaml").replace("output: ", "output: chart/"));
    service.generate().await;

    let values = format!("--set=image={REJECTED},preview=true,replicas=1");
    let install = ["install", "checkout", &chart, &values, "--namespace", team.name, "--wait", "--timeout=150s"];
    tools::helm(&cluster.kubeconfig, &install).await.ok();

    assert!(schema_of_pod(cluster, &team, "deployment/checkout").await.contains("vat"));
}

/// The Jobs for a StatefulSet, under a user id that the cluster assigns, and a pod with the recipe of release 0.6.0.
async fn other_recipes(cluster: &Cluster, team: &Namespace<'_>, service: &Service) {
    for deployer in ["argocd", "flux"] {
        let mut job: Value =
            serde_saphyr::from_str(&service.read(&format!("{deployer}/lookup-job.yaml"))).expect("YAML");
        job["metadata"]["name"] = json!(deployer);
        job["spec"]["template"]["spec"]["containers"][0]["image"] = json!(FIRST);
        job["spec"]["template"]["spec"]["securityContext"]["runAsUser"] = json!(1_000_660_000);
        team.apply(job).await;
    }

    let shared = "registryRef: {kind: ClusterSchemaRegistry, name: main}";
    team.apply(manifest("shop.events-value", shared, &record("Event", "id:string"))).await;
    let operator = cluster.namespace(chart::NAME);
    let image = operator.get("deployment/schema-registrar", ".spec.template.spec.containers[0].image").await;
    let released = include_str!("released-producer.yaml").replace("OPERATOR_IMAGE", &image);
    team.apply(released.replace("APPLICATION_IMAGE", FIRST).replace("REGISTRY_URL", &json!(REGISTRY_URL).to_string()))
        .await;

    team.kubectl("wait --for=condition=Complete --timeout=150s job/argocd job/flux").await.ok();
    team.kubectl("wait --for=jsonpath={.status.phase}=Succeeded --timeout=150s pod/released").await.ok();
}

#[tokio::test]
async fn pods_run_only_with_their_own_id_through_a_rejection_a_fix_a_revert_and_a_preview() {
    let cluster = Cluster::get().await;
    cluster.install(&[]).await;
    share_the_registry(cluster).await;
    let team = namespace_with_quota(cluster, "shop", TLS_URL).await;
    let service = Service { folder: copy_of("examples/producer").await, builder: Builder::new() };
    register_as_java(cluster, &service).await;

    let pods = Pods::default();
    let api = Api::namespaced(apiserver::client(&cluster.kubeconfig).await, team.name);
    tokio::select! {
        () = pods.watch(api) => {}
        () = releases(cluster, &team, &service, &pods) => {}
    }
    tokio::join!(preview(cluster, &service), other_recipes(cluster, &team, &service));
}
