//! One installation per test: a namespace with its own operator and fake registry, on a shared API server.

use std::path::Path;

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{manifest, record};
use test_support::harness::{ApiServer, Operator, Output, chart, until};
use tokio::sync::OnceCell;

pub use test_support::harness::TIMEOUT;

pub const ROOT: &str = env!("CARGO_MANIFEST_DIR");

pub struct Site {
    pub api: &'static ApiServer,
    pub fake: Fake,
    pub name: &'static str,
}

impl Site {
    /// Installs the chart for one namespace, with further Helm flags.
    pub async fn new(name: &'static str, flags: &[&str]) -> Site {
        static SERVER: OnceCell<ApiServer> = OnceCell::const_new();
        let api = SERVER
            .get_or_init(async || {
                let api = ApiServer::start("operations").await;
                chart::install(&api).await;
                api
            })
            .await;
        let (chart, values) =
            (format!("{ROOT}/charts/schema-registrar"), format!("--set=crds.enabled=false,watchNamespaces={{{name}}}"));
        api.helm(&[&["install", chart::NAME, &chart, "-n", name, "--create-namespace", &values], flags].concat())
            .await
            .ok();
        let site = Site { api, name, fake: Fake::start(Flavour::Confluent).await };
        site.connect(json!({})).await;
        site
    }

    pub async fn connect(&self, mut spec: Value) {
        spec["urls"] = json!([self.fake.url()]);
        let registry = json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "SchemaRegistry", "metadata": {"name": "default"}, "spec": spec});
        self.kubectl("apply --server-side -f-", &registry.to_string()).await.ok();
    }

    pub async fn start(&self, arguments: &[&str]) -> Operator {
        self.start_as(&self.api.service_account(self.name, chart::NAME).await, arguments).await
    }

    pub async fn start_as(&self, kubeconfig: &Path, arguments: &[&str]) -> Operator {
        let env = [("POD_NAMESPACE", self.name), ("SCHEMA_REGISTRAR_WATCH_NAMESPACE", self.name)];
        let mut operator = Operator::start_with_env(
            kubeconfig,
            arguments,
            &env,
            &self.api.folder().join(format!("{}.log", self.name)),
        );
        operator.ready(TIMEOUT).await;
        operator
    }

    pub async fn kubectl(&self, line: &str, stdin: &str) -> Output {
        self.api.kubectl(&["-n", self.name].into_iter().chain(line.split(' ')).collect::<Vec<_>>(), stdin).await
    }

    pub async fn apply(&self, name: &str, fields: &str) {
        self.kubectl("apply -f-", &manifest(name, "", &record("R", fields))).await.ok();
    }

    /// Waits until a Schema's current status has this reason.
    pub async fn until(&self, name: &str, reason: &str) -> Value {
        until(reason, TIMEOUT, async || {
            let it: Value = self.kubectl(&format!("get rschema {name} -ojson"), "").await.ok().parse().expect("JSON");
            let is = it["status"]["observedGeneration"] == it["metadata"]["generation"]
                && it["status"]["conditions"][0]["reason"] == reason;
            if is { Ok(it) } else { Err(it["status"].clone()) }
        })
        .await
    }
}

pub async fn until_metric(operator: &Operator, part: &str, least: f64) {
    until(part, TIMEOUT, async || {
        let value = operator.metric(part).await;
        (value >= least).then_some(()).ok_or(value)
    })
    .await;
}
