//! Deletion policies never keep a namespace from being deleted.

use serde_json::json;
use test_support::fake::{Fault, Flavour};

use crate::behaviour::deletion::register_pair;
use crate::fixture::stage::{Stage, with_spec};

async fn delete_namespace(policy: &str, outage: &str) {
    let (stage, fake) =
        Stage::with_fake(&format!("delete-{}-{outage}", policy.to_lowercase()), Flavour::Confluent).await;
    stage.apply_secret("key", json!({"key": "value"})).await;
    stage.connect(json!({"headers": [{"name": "X-Key", "secretKeyRef": {"name": "key", "key": "key"}}]})).await;
    stage.apply(&with_spec(stage.config("orders", "FULL"), json!({"deletionPolicy": "Reset"}))).await;
    register_pair(&stage, policy).await;
    stage.until_config_is("orders", "True", "InSync").await;
    match outage {
        "down" => fake.stop(),
        "hanging" => ["GET /subjects/{}/versions", "GET /config/{}"]
            .iter()
            .for_each(|it| fake.fail(it, usize::MAX, Fault::NeverAnswer)),
        _ => {}
    }
    stage.kubectl(&format!("delete namespace {} --timeout=60s", stage.namespace)).await;
    assert_eq!(
        fake.backup().is_live(&stage.subject("orders")),
        policy == "Retain" || outage != "up",
        "{}",
        stage.namespace
    );
    if outage != "up" {
        let events =
            stage.kubectl(&format!("get events -A --field-selector=involvedObject.name={}", stage.namespace)).await;
        assert!(events.contains("LeftInRegistry") && events.contains(&stage.subject("orders")), "{events}");
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn namespace_is_deleted_within_a_minute_under_any_policy_and_outage() {
    let cases = ["Retain", "SoftDelete", "HardDelete"]
        .map(|policy| ["up", "down", "hanging"].map(|outage| Box::pin(delete_namespace(policy, outage))));
    futures::future::join_all(cases.into_iter().flatten()).await;
}
