//! The released alerts fire as they did, and each alert links to its runbook.

use serde_json::Value;
use test_support::harness;

use crate::chart::{documents, rendered, the};

const ALERTS: &str = "--set=monitoring.alerts=true";

fn rules(documents: &[Value]) -> Vec<Value> {
    the("PrometheusRule", documents)["spec"]["groups"][0]["rules"].as_array().expect("a list of rules").clone()
}

#[tokio::test]
async fn released_alerts_keep_their_conditions_and_labels() {
    // The links depend on the project's address.
    let flags = [ALERTS, "--set=monitoring.runbookUrl=null"];
    let released = harness::helm_offline(&[&["template", "demo", super::RELEASED], &flags[..]].concat()).await.ok();
    let released = rules(&documents(&released));

    let current = rules(&rendered(&flags).await);

    assert_eq!(current[..released.len()], released);
}

#[tokio::test]
async fn each_alert_links_to_its_own_runbook() {
    let page = include_str!("../../../docs/reference/alerts.md");
    let runbooks: Vec<_> = page.lines().filter_map(|line| line.strip_prefix("## SchemaRegistrar")).collect();

    let rules = rules(&rendered(&[ALERTS]).await);

    assert_eq!(rules.len(), runbooks.len());
    for rule in rules {
        let (name, link) = (rule["alert"].as_str().unwrap(), rule["annotations"]["runbook_url"].as_str().unwrap());
        assert!(runbooks.contains(&name.trim_start_matches("SchemaRegistrar")), "{name} has no runbook");
        assert!(link.ends_with(&format!("/docs/reference/alerts.md#{}", name.to_lowercase())), "{link}");
    }
}
