//! The released alerts fire as they did, and each alert links to its runbook.

use serde_json::Value;
use test_support::harness;

use crate::chart::{documents, rendered, the};

const ALERTS: &str = "--set=monitoring.alerts=true";

fn rules(documents: &[Value]) -> Vec<Value> {
    the("PrometheusRule", documents)["spec"]["groups"][0]["rules"].as_array().expect("a list of rules").clone()
}

#[rstest::rstest]
#[case::of_0_6("0176c93d")]
#[case::of_0_7("2c68fc68")]
#[tokio::test]
async fn released_alerts_keep_their_conditions_and_labels(#[case] commit: &str) {
    let released = format!("{}/tests/cluster/chart/released/{commit}.tgz", env!("CARGO_MANIFEST_DIR"));
    let mut released = rules(&documents(&harness::helm_offline(&["template", "demo", &released, ALERTS]).await.ok()));
    // The links depend on the project's address.
    for rule in &mut released {
        rule["annotations"].as_object_mut().unwrap().remove("runbook_url");
    }

    let mut current = rules(&rendered(&[ALERTS, "--set=monitoring.runbookUrl=null"]).await);

    // This one has a second condition, which only keeps it firing.
    let down = current.iter_mut().find(|rule| rule["alert"] == "SchemaRegistrarRegistryDown").unwrap();
    let (condition, extension) = down["expr"].as_str().unwrap().split_once(" or ").unwrap();
    assert!(extension.ends_with(r#"ALERTS{alertname="SchemaRegistrarRegistryDown",alertstate="firing"})"#));
    down["expr"] = Value::from(condition);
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
