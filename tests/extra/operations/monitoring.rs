//! The alerts under promtool, and the dashboard against a Prometheus that scrapes the operator.

use std::process::Command;

use serde_json::{Value, json};
use test_support::harness::{self, Process, Scratch, free_port, programs, tools, until};

use crate::operations::site::{ROOT, Site, TIMEOUT};

#[tokio::test]
async fn each_alert_fires_after_its_delay() {
    let Some(mut promtool) = programs::from_debian("promtool", "prometheus").map(Command::new) else { return };
    promtool.args(["test", "rules", &format!("{ROOT}/tests/extra/operations/alerts.yaml")]);
    assert!(tools::run("promtool", promtool, "").await.ok().contains("SUCCESS"));
}

#[tokio::test]
async fn every_dashboard_query_has_data() {
    let Some(mut command) = programs::optional("prometheus", "prometheus", "2.34.0").map(Command::new) else { return };
    let site = Site::new("monitoring", &["--set=monitoring.dashboard=true"]).await;
    site.connect(json!({})).await;
    let (operator, scratch, address) =
        (site.start(&[]).await, Scratch::new("prometheus"), format!("127.0.0.1:{}", free_port()));
    let job = json!({"job_name": "operator", "scrape_interval": "1s", "static_configs": [{"targets": [operator.url().trim_start_matches("http://")]}]});
    scratch.write("prometheus.yml", &json!({"scrape_configs": [job]}).to_string());
    command.current_dir(scratch.path()).args([
        "--config.file=prometheus.yml",
        "--storage.tsdb.path=data",
        "--web.listen-address",
        &address,
    ]);
    let _prometheus = Process::start("prometheus", command, &scratch.join("log"));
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
    for query in queries.chain(exact).map(|it| it.replace("$job", "operator").replace("$__rate_interval", "1m")) {
        let url = url::Url::parse_with_params(&format!("http://{address}/api/v1/query"), [("query", &query)]).unwrap();
        until(&query, TIMEOUT, async || {
            let text =
                harness::http().get(url.clone()).send().await.map_err(|it| it.to_string())?.text().await.unwrap();
            text.contains("\"value\":").then_some(()).ok_or(text)
        })
        .await;
    }
}
