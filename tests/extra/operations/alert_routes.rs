//! With the guide's routes in a real Alertmanager, a team hears of a bypass, and not of the registry's faults.

use std::collections::BTreeSet;
use std::process::Command;
use std::sync::{Arc, Mutex};

use serde_json::{Value, json};
use test_support::fake::{Answer, Fake, Fault, Flavour, Store};
use test_support::harness::workspace::record;
use test_support::harness::{
    self, ApiServer, Operator, Preset, Process, Scratch, TIMEOUT, chart, free_port, programs, until,
};

use crate::operations::prometheus::Prometheus;

const GUIDE: &str = include_str!("../../../docs/guides/production.md");
const TEAM_ALERT: &str = r#"ALERTS{alertname="SchemaRegistrarResourceNotReady",alertstate="firing",namespace="shop""#;

/// The firing alerts that were sent, as `receiver alert name reason`.
type Notifications = Arc<Mutex<BTreeSet<String>>>;

struct Alertmanager {
    address: String,
    notifications: Notifications,
    _process: Process,
    _scratch: Scratch,
}

impl Alertmanager {
    /// None if the test is skipped.
    fn start() -> Option<Alertmanager> {
        let program = programs::from_debian("prometheus-alertmanager", "prometheus-alertmanager")?;
        let mut command = Command::new(programs::optional("bwrap", "bubblewrap", "0.11.1")?);
        let (scratch, address) = (Scratch::new("alertmanager"), format!("127.0.0.1:{}", free_port()));
        let notifications = Notifications::default();
        scratch.write("alertmanager.yml", &configuration(&receive(notifications.clone())).to_string());

        // Debian's build reads its templates from a fixed path.
        let templates = program.ancestors().nth(2).expect("it is in usr/bin").join("share/prometheus");
        command.args(["--die-with-parent", "--dev-bind", "/", "/", "--tmpfs", "/usr/share", "--ro-bind"]);
        command.arg(templates).arg("/usr/share/prometheus").arg(program).current_dir(scratch.path());
        command.args(["--config.file=alertmanager.yml", "--storage.path=data", "--cluster.listen-address="]);
        command.args(["--web.listen-address", &address]);
        let process = Process::start("alertmanager", command, &scratch.join("log"));
        Some(Alertmanager { address, notifications, _process: process, _scratch: scratch })
    }

    /// The notifications whose line starts with `start`.
    fn sent(&self, start: &str) -> Vec<String> {
        self.notifications
            .lock()
            .expect("no panic while it was locked")
            .iter()
            .filter(|line| line.starts_with(start))
            .cloned()
            .collect()
    }

    async fn until_sent(&self, line: &str) {
        until(line, TIMEOUT, async || self.sent(line).pop().ok_or_else(|| format!("{:#?}", self.sent("")))).await;
    }
}

/// Starts a webhook receiver, and returns its URL.
fn receive(notifications: Notifications) -> String {
    let listener = harness::free_listener();
    let url = format!("http://{}", listener.local_addr().expect("it is bound"));
    let routes = axum::Router::new().fallback(move |body: String| async move {
        let message: Value = body.parse().expect("JSON");
        for alert in message["alerts"].as_array().into_iter().flatten() {
            let labels = &alert["labels"];
            // That one can fire before Prometheus has scraped the operator for the first time.
            if labels["alertname"] == "SchemaRegistrarNoLeader" {
                continue;
            }
            let words = [&message["receiver"], &labels["alertname"], &labels["name"], &labels["reason"]];
            let words: Vec<_> = words.into_iter().filter_map(Value::as_str).collect();
            notifications.lock().expect("no panic while it was locked").insert(words.join(" "));
        }
    });
    tokio::spawn(axum::serve(listener, routes).into_future());
    url
}

/// The guide's configuration, with a receiver for each of its names, and without waiting.
fn configuration(webhook: &str) -> Value {
    let block = GUIDE.split("# In Alertmanager's configuration\n").nth(1).and_then(|rest| rest.split("```").next());
    let mut config: Value = serde_saphyr::from_str(block.expect("the guide has it")).expect("YAML");
    let receiver = |name| json!({"name": name, "webhook_configs": [{"url": webhook, "send_resolved": false}]});
    config["receivers"] = json!(["platform", "team-shop"].map(receiver));
    config["route"]["group_wait"] = json!("0s");
    config["route"]["group_interval"] = json!("1s");
    config
}

struct Cluster(ApiServer);

impl Cluster {
    async fn apply(&self, kind: &str, namespace: &str, name: &str, mut spec: Value) {
        if kind != "ClusterSchemaRegistry" {
            spec["registryRef"] = json!({"kind": "ClusterSchemaRegistry", "name": "main"});
        }
        let spec = Preset::OptionalKeys.spec(kind, spec);
        let resource = json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec});
        self.0.kubectl(&["apply", "--namespace", namespace, "-f-"], &resource.to_string()).await.ok();
    }

    /// A team's Schemas, one of which references the other, with a level and a consumer.
    async fn release(&self, namespace: &str, fields: &str) {
        let [money, orders] = ["money", "orders"].map(|name| format!("{namespace}.{name}"));
        self.apply("Schema", namespace, &money, json!({"schema": record("Money", &format!("cents:long{fields}"))}))
            .await;
        let references = json!([{"name": "Money", "schemaRef": {"name": money}, "follow": "Always"}]);
        let order = json!({"schema": record("Order", "total:Money"), "references": references});
        self.apply("Schema", namespace, &orders, order).await;
        let level = if fields.is_empty() { "FULL" } else { "FULL_TRANSITIVE" };
        self.apply("SubjectConfig", namespace, &orders, json!({"compatibility": level})).await;
        let reader = json!({"subject": money, "schema": record("Money", &format!("cents:long{fields}"))});
        self.apply("SchemaConsumer", namespace, "reader", reader).await;
    }
}

async fn until_quiet(prometheus: &Prometheus) {
    prometheus.until_data("schema_registrar_registry_up == 1").await;
    prometheus.until_data("absent(schema_registrar_resource_not_ready) and absent(ALERTS)").await;
}

/// Waits until the platform's alert is sent, and each alert of the team has been firing for some seconds.
async fn until_all_fire(prometheus: &Prometheus, alertmanager: &Alertmanager) {
    alertmanager.until_sent("platform SchemaRegistrarRegistryDown main").await;
    let pending = r#"ALERTS{alertname="SchemaRegistrarResourceNotReady",alertstate="pending"}"#;
    let has_fired = format!(r#"count(count_over_time({TEAM_ALERT},name="shop.money"}}[10s]) >= 5)"#);
    prometheus.until_data(&format!("{has_fired} and absent(count({pending}))")).await;
}

/// Two teams' converged resources, with no alert.
struct Platform {
    prometheus: Prometheus,
    alertmanager: Alertmanager,
    _operator: Operator,
    cluster: Cluster,
    fake: Fake,
    /// The registry before the first release.
    empty: Store,
}

impl Platform {
    /// None if the test is skipped.
    async fn start() -> Option<Platform> {
        let (command, alertmanager) = (Prometheus::command()?, Alertmanager::start()?);
        let (cluster, fake) = (Cluster(ApiServer::start("routing").await), Fake::start(Flavour::Confluent).await);
        chart::install(&cluster.0).await;
        let operator = chart::start_operator_with(&cluster.0, &[], &[("POD_NAMESPACE", chart::NAME)]).await;
        let metadata = json!({"name": "registry", "labels": {"schemaregistrar.dev/credentials": "true"}});
        let login = json!({"username": "operator", "password": "secret"});
        let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": login});
        cluster.0.kubectl(&["apply", "--namespace", chart::NAME, "-f-"], &secret.to_string()).await.ok();
        let empty = fake.backup();
        let access = json!([{"namespaceSelector": {}, "subjects": ["{namespace}.*"]}]);
        let global = json!({"compatibility": "BACKWARD"});
        let auth = json!({"basic": {"secretRef": {"name": "registry"}}});
        let main =
            json!({"urls": [fake.url()], "auth": auth, "driftCheckSeconds": 5, "global": global, "access": access});
        cluster.apply("ClusterSchemaRegistry", "default", "main", main).await;
        for namespace in ["shop", "billing"] {
            cluster.0.kubectl(&["create", "namespace", namespace], "").await.ok();
            cluster.release(namespace, "").await;
        }
        let prometheus = Prometheus::start(command, &operator, Some(&alertmanager.address));
        until_quiet(&prometheus).await;
        Some(Platform { prometheus, alertmanager, _operator: operator, cluster, fake, empty })
    }
}

// Each alert takes most of a minute to end, so the events are divided between two tests that wait side by side.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn team_is_not_notified_of_a_fault_of_the_registry() {
    let Some(platform) = Platform::start().await else { return };
    let Platform { prometheus, alertmanager, cluster, fake, .. } = &platform;

    let faults = [
        ("a wrong password", Answer::error(401, 401, "Unauthorized"), " scale:int=2"),
        ("a gateway's error", Answer::text(400, "text/html", "<h1>Bad Request</h1>"), " scale:int=2 sign:int=1"),
    ];
    for (fault, answer, fields) in faults {
        fake.fail("*", usize::MAX, Fault::Reply(answer));
        cluster.release("shop", fields).await;
        until_all_fire(prometheus, alertmanager).await;
        assert_eq!(alertmanager.sent(""), ["platform SchemaRegistrarRegistryDown main"], "during {fault}");
        fake.heal();
        // A rejected login is tried again only after a long pause.
        let request = format!("schemaregistrar.dev/reconcile-requested-at={fault}");
        cluster.0.kubectl(&["annotate", "--overwrite", "rcregistry/main", &request], "").await.ok();
        until_quiet(prometheus).await;
        assert_eq!(alertmanager.sent("team"), [""; 0], "after {fault}");
        alertmanager.notifications.lock().expect("no panic while it was locked").clear();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn team_is_notified_of_a_bypass_and_not_of_a_wipe() {
    let Some(platform) = Platform::start().await else { return };
    let Platform { prometheus, alertmanager, fake, .. } = &platform;

    let full = fake.backup();
    fake.restore(platform.empty.clone());
    until_all_fire(prometheus, alertmanager).await;
    let expected = ["platform SchemaRegistrarIdsMissing main", "platform SchemaRegistrarRegistryDown main"];
    assert_eq!(alertmanager.sent(""), expected);
    fake.restore(full);
    until_quiet(prometheus).await;
    assert_eq!(alertmanager.sent("team"), [""; 0], "after a wipe");

    let newer = json!({"schema": record("Money", "cents:long unit:int=0")});
    fake.behind("POST", "/subjects/billing.money/versions", newer.clone());
    fake.behind("PUT", "/config/shop.money", json!({"compatibility": "NONE"}));
    alertmanager.until_sent("team-shop SchemaRegistrarBypassed shop.money UndeclaredLevel").await;
    // The guide has no route for that team.
    alertmanager.until_sent("platform SchemaRegistrarBypassed billing.money Drifted").await;
    fake.behind("POST", "/subjects/shop.money/versions", newer);
    alertmanager.until_sent("team-shop SchemaRegistrarBypassed shop.money Drifted").await;
    assert_eq!(alertmanager.sent("team").len(), 2, "{:#?}", alertmanager.sent("team"));
}
