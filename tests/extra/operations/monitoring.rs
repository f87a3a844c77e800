//! The alerts under promtool, and the alerts and the dashboard in a Prometheus that scrapes the operator.

use std::process::Command;

use serde_json::{Value, json};
use test_support::harness::{programs, tools};

use crate::operations::prometheus::Prometheus;
use crate::operations::site::{ROOT, Site};

#[tokio::test]
async fn each_alert_fires_after_its_delay() {
    let Some(mut promtool) = programs::from_debian("promtool", "prometheus").map(Command::new) else { return };
    promtool.args(["test", "rules", &format!("{ROOT}/tests/extra/operations/alerts.yaml")]);
    assert!(tools::run("promtool", promtool, "").await.ok().contains("SUCCESS"));
}

#[tokio::test]
async fn dashboard_has_data_and_an_alert_names_the_team_until_its_schema_is_fixed_or_deleted() {
    let Some(command) = Prometheus::command() else { return };
    let site = Site::new("monitoring", &["--set=monitoring.dashboard=true"]).await;
    site.connect(json!({})).await;
    let operator = site.start(&[]).await;
    let prometheus = Prometheus::start(command, &operator, None);
    for (fields, reason) in [("id:int", "InSync"), ("id:string", "Incompatible")] {
        site.apply("a", fields).await;
        site.until("a", reason).await;
    }
    // The Secret is missing, so no store is contacted. A backup that never succeeded has an age too.
    let backup = json!({"url": "s3://backups", "endpoint": "http://127.0.0.1:1", "secretRef": {"name": "store"}});
    site.connect(json!({"backup": backup})).await;
    let dashboard: Value =
        site.kubectl("get configmap schema-registrar -ojsonpath={.data.*}", "").await.ok().parse().unwrap();
    let queries = dashboard["panels"].as_array().unwrap().iter().map(|it| it["targets"][0]["expr"].as_str().unwrap());
    let exact = [
        r#"schema_registrar_resources{reason="Incompatible",state="stalled"} == 1"#,
        r#"schema_registrar_rejections_total{rule="TYPE_MISMATCH"} == 1"#,
    ];
    for query in queries.chain(exact) {
        prometheus.until_data(&query.replace("$job", "schema-registrar").replace("$__rate_interval", "1m")).await;
    }

    site.apply("b", "id:unknown").await;
    let labels = |name| format!(r#"kind="Schema",namespace="monitoring",name="{name}""#);
    let alert =
        |name| format!(r#"ALERTS{{alertname="SchemaRegistrarResourceNotReady",alertstate="firing",{}}}"#, labels(name));
    for name in ["a", "b"] {
        prometheus.until_data(&alert(name)).await;
    }
    site.apply("a", "id:int").await;
    site.kubectl("delete rschema b", "").await.ok();
    for name in ["a", "b"] {
        prometheus.until_data(&format!("absent(schema_registrar_resource_not_ready{{{}}})", labels(name))).await;
        prometheus.until_data(&format!("absent({})", alert(name))).await;
    }
}
