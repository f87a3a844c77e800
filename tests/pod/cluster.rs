//! The disposable cluster that KUBECONFIG names, with a registry and an S3 server in its namespace `kafka`.

use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Value, json};
use test_support::harness::workspace::{manifest, record};
use test_support::harness::{Identity, Output, Pki, TIMEOUT, chart, tools, until};
use tokio::sync::OnceCell;

use crate::{dist_file, images};

pub const REGISTRY_URL: &str = "http://schema-registry.kafka:8080/apis/ccompat/v7";
pub const REGISTRY_PROXY: &str = "/api/v1/namespaces/kafka/services/schema-registry:8080/proxy/apis/ccompat/v7";

pub struct Cluster {
    pub kubeconfig: PathBuf,
    /// Has issued the certificates of the registry and the webhook.
    pub pki: Pki,
}

impl Cluster {
    pub async fn get() -> &'static Cluster {
        static CLUSTER: OnceCell<Cluster> = OnceCell::const_new();
        CLUSTER.get_or_init(Cluster::set_up).await
    }

    async fn set_up() -> Cluster {
        let is_allowed = std::env::var("DISPOSABLE_CLUSTER").is_ok_and(|answer| answer == "yes");
        assert!(is_allowed, "these tests delete resources in the whole cluster; run them with `make test-pod`");
        let kubeconfig = std::env::var_os("KUBECONFIG").expect("set KUBECONFIG to the disposable cluster's file");
        for image in images::servers().into_iter().chain([dist_file("-image.tar")]) {
            load_image(&image).await;
        }

        let cluster = Cluster { kubeconfig: kubeconfig.into(), pki: Pki::new() };
        let servers = cluster.new_namespace("kafka", "baseline").await;
        servers.apply(tls_secret("schema-registry", cluster.pki.server_for(&["schema-registry.kafka"]))).await;
        servers.apply(include_str!("servers.yaml")).await;
        let operator = cluster.new_namespace(chart::NAME, "restricted").await;
        operator.apply(tls_secret("webhook", cluster.pki.server_for(&["schema-registrar.schema-registrar.svc"]))).await;
        cluster.install(&[]).await;
        servers.kubectl("wait --for=condition=Available --timeout=150s deployment --all").await.ok();
        cluster
    }

    pub fn namespace(&self, name: &'static str) -> Namespace<'_> {
        Namespace { cluster: self, name }
    }

    /// An empty namespace that enforces a Pod Security level.
    pub async fn new_namespace(&self, name: &'static str, level: &str) -> Namespace<'_> {
        let namespace = self.namespace(name);
        namespace.kubectl(&format!("delete namespace {name} --ignore-not-found")).await.ok();
        let metadata = json!({"name": name, "labels": {"pod-security.kubernetes.io/enforce": level}});
        namespace.apply(json!({"apiVersion": "v1", "kind": "Namespace", "metadata": metadata})).await;
        namespace
    }

    /// A restricted namespace that is connected to the registry. The resources of earlier tests are deleted.
    pub async fn team(&self, name: &'static str) -> Namespace<'_> {
        let team = self.new_namespace(name, "restricted").await;
        self.delete_earlier_resources().await;
        team.connect(json!({"urls": [REGISTRY_URL]})).await;
        team
    }

    pub async fn delete_earlier_resources(&self) {
        let delete = ["delete", "rconsumer,rschema,rregistry,rcregistry", "--all", "--all-namespaces"];
        tools::kubectl(&self.kubeconfig, &delete, "").await.ok();
    }

    /// Installs or upgrades the packaged chart, without waiting.
    pub async fn helm_upgrade(&self, flags: &[&str]) -> Output {
        let package = dist_file(".tgz").display().to_string();
        let command = ["upgrade", "--install", "--reset-values", chart::NAME, &package, "--namespace", chart::NAME];
        tools::helm(&self.kubeconfig, &[&command, flags].concat()).await
    }

    /// Installs or upgrades the chart, and waits until only its two new pods exist. Returns what Helm printed.
    pub async fn install(&self, flags: &[&str]) -> String {
        let printed = self.helm_upgrade(flags).await.ok();
        self.namespace(chart::NAME).kubectl("rollout status deployment/schema-registrar --timeout=150s").await.ok();
        until("the old pods to end", TIMEOUT, async || {
            let pods = self.operator_pods().await;
            (pods.len() == 2).then_some(()).ok_or(pods.join(", "))
        })
        .await;
        printed
    }

    pub async fn operator_pods(&self) -> Vec<String> {
        let names = self.namespace(chart::NAME).get("pods", ".items[*].metadata.name").await;
        names.split_whitespace().map(str::to_owned).collect()
    }

    /// Reads from the registry, through the API server.
    pub async fn read_registry(&self, path: &str) -> Value {
        let body = self.namespace("kafka").kubectl(&format!("get --raw={REGISTRY_PROXY}{path}")).await.ok();
        body.parse().expect("the registry answers in JSON")
    }
}

pub async fn load_image(tarball: &Path) {
    let loader = std::env::var("LOAD_IMAGE").expect("set LOAD_IMAGE, such as to `kind load image-archive`");
    let mut load = Command::new("sh");
    load.arg("-c").arg(format!("{loader} \"$0\"")).arg(tarball);
    tools::run("sh", load, "").await.ok();
}

fn tls_secret(name: &str, identity: Identity) -> Value {
    let files = json!({"tls.crt": identity.certificate, "tls.key": identity.key});
    json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": files})
}

pub struct Namespace<'a> {
    cluster: &'a Cluster,
    pub name: &'static str,
}

impl Namespace<'_> {
    pub async fn kubectl(&self, line: &str) -> Output {
        let arguments: Vec<_> = ["--namespace", self.name].into_iter().chain(line.split(' ')).collect();
        tools::kubectl(&self.cluster.kubeconfig, &arguments, "").await
    }

    pub async fn apply(&self, manifests: impl ToString) {
        let arguments = ["apply", "--namespace", self.name, "--filename=-"];
        tools::kubectl(&self.cluster.kubeconfig, &arguments, &manifests.to_string()).await.ok();
    }

    pub async fn get(&self, object: &str, path: &str) -> String {
        self.kubectl(&format!("get {object} --output=jsonpath={{{path}}}")).await.ok()
    }

    /// Applies the SchemaRegistry `default`.
    pub async fn connect(&self, spec: Value) {
        let (version, metadata) = ("schemaregistrar.dev/v1alpha1", json!({"name": "default"}));
        self.apply(json!({"apiVersion": version, "kind": "SchemaRegistry", "metadata": metadata, "spec": spec})).await;
    }

    /// Applies a Schema that has the namespace's name, and returns its status once it is registered.
    pub async fn register(&self, fields: &str) -> Value {
        self.apply(manifest(self.name, "", &record("Event", fields))).await;
        self.until_ready(&format!("rschema/{}", self.name)).await
    }

    pub async fn until_ready(&self, object: &str) -> Value {
        self.until_condition(object, "to be Ready", |condition| {
            condition["type"] == "Ready" && condition["status"] == "True"
        })
        .await
    }

    /// Waits for a condition of the current generation, and returns the status.
    pub async fn until_condition(&self, object: &str, what: &str, matches: impl Fn(&Value) -> bool) -> Value {
        until(&format!("{object} {what}"), TIMEOUT, async || {
            let found: Value = self.kubectl(&format!("get {object} --output=json")).await.ok().parse().expect("JSON");
            let status = found["status"].clone();
            let is_current = status["observedGeneration"] == found["metadata"]["generation"];
            let has_match = status["conditions"].as_array().into_iter().flatten().any(&matches);
            if is_current && has_match { Ok(status) } else { Err(status) }
        })
        .await
    }
}
