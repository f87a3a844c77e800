//! Deletion policies of Schemas.

use serde_json::json;

use super::fake::{Fault, Flavour};
use super::orders::{V1, WITH_COUPON};
use super::stage::{Stage, with_spec};
use std::time::Duration;

/// References `Order`.
pub const LIST: &str = r#"{"type": "record", "name": "List", "fields": [{"name": "first", "type": "Order"}]}"#;

/// Registers `orders`, and `list`, which references it.
async fn register_pair(stage: &Stage<'_>, policy: &str) {
    let own = V1.replace("\"id\"", &format!("{:?}", stage.namespace.replace('-', "_")));
    stage.apply_schema("orders", &own, json!({"deletionPolicy": policy})).await;
    let references = json!([{"name": "Order", "schemaRef": {"name": "orders"}}]);
    stage.apply_schema("list", LIST, json!({"deletionPolicy": policy, "references": references})).await;
    stage.until_version("list", 1).await;
}

#[rstest::rstest]
#[tokio::test]
async fn dependents_are_deleted_first(#[values("SoftDelete", "HardDelete")] policy: &str) {
    let stage = Stage::new(&format!("delete-{}", policy.to_lowercase())).await;
    register_pair(&stage, policy).await;
    stage.kubectl("delete rschema orders --wait=false").await;
    stage.until_message("Schema", "orders", &format!("referenced by {:?}", stage.subject("list"))).await;
    stage.delete("Schema", "list").await;
    stage.until_event("Schema", "orders", "Normal CleanedUp").await;
    let url = format!("{}/subjects?deleted=true&limit=100000", stage.registry.url());
    let with_deleted = crate::harness::http().get(url).send().await.unwrap().text().await.unwrap();
    for subject in ["orders", "list"].map(|it| stage.subject(it)) {
        assert!(stage.registry.versions(&subject).await.is_empty());
        assert_eq!(with_deleted.contains(&subject), policy == "SoftDelete");
    }
    recreate(&stage).await;
    stage.end_without_vetting().await;
}

/// A deletion must not look like a wiped registry, or prevent a new Schema for the subject.
async fn recreate(stage: &Stage<'_>) {
    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    stage.until_schema_is("orders", "True", "InSync").await;
}

#[tokio::test]
async fn a_subject_that_is_retained_claimed_or_changed_is_kept() {
    let stage = Stage::new("delete-kept").await;
    assert!(stage.register("retained", V1, 1).await.object["metadata"]["finalizers"].is_null());
    for name in ["claimed", "changed"] {
        stage.apply_schema(name, V1, json!({"deletionPolicy": "HardDelete"})).await;
        stage.until_version(name, 1).await;
    }
    // Creation times have a resolution of one second.
    tokio::time::sleep(Duration::from_secs(1)).await;
    stage.apply_schema("renamed", V1, json!({"subject": stage.subject("claimed")})).await;
    stage.until_schema_is("renamed", "False", "SubjectConflict").await;
    stage.registry.register(&stage.subject("changed"), "AVRO", WITH_COUPON).await.ok();
    for name in ["retained", "claimed", "changed"] {
        stage.delete("Schema", name).await;
        assert!(stage.registry.versions(&stage.subject(name)).await.contains(&1), "{name}");
    }
    assert!(stage.until_event("Schema", "changed", "Warning LeftInRegistry").await.contains("latest version (2)"));
    stage.until_version("renamed", 1).await;
    stage.end().await;
}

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
async fn a_namespace_is_deleted_within_a_minute() {
    let cases = ["Retain", "SoftDelete", "HardDelete"]
        .map(|policy| ["up", "down", "hanging"].map(|outage| Box::pin(delete_namespace(policy, outage))));
    futures::future::join_all(cases.into_iter().flatten()).await;
}
