//! Deletion policies of Schemas.

use serde_json::json;
use test_support::harness::until_next_second;

use crate::fixture::features::Feature;
use crate::fixture::orders::{LIST, V1, WITH_COUPON};
use crate::fixture::stage::Stage;

/// Registers `orders`, and `list`, which references it.
pub async fn register_pair(stage: &Stage<'_>, policy: &str) {
    let own = V1.replace("\"id\"", &format!("{:?}", stage.namespace.replace('-', "_")));
    stage.apply_schema("orders", &own, json!({"deletionPolicy": policy})).await;
    let references = json!([{"name": "Order", "schemaRef": {"name": "orders"}}]);
    stage.apply_schema("list", LIST, json!({"deletionPolicy": policy, "references": references})).await;
    stage.until_version("list", 1).await;
}

#[rstest::rstest]
#[tokio::test]
async fn referenced_subject_is_deleted_only_after_its_dependents(#[values("SoftDelete", "HardDelete")] policy: &str) {
    let features = if policy == "SoftDelete" { &[Feature::SoftDeletedReferrers][..] } else { &[] };
    let Some(stage) = Stage::with_all(&format!("delete-{}", policy.to_lowercase()), features).await else { return };
    register_pair(&stage, policy).await;
    stage.kubectl("delete rschema orders --wait=false").await;
    stage
        .until_message("Schema", "orders", &format!("referenced by version 1 of subject {:?}", stage.subject("list")))
        .await;
    stage.delete("Schema", "list").await;
    stage.until_event("Schema", "orders", "Normal CleanedUp").await;
    stage.kubectl("wait --for=delete rschema/orders --timeout=150s").await;
    let prefix = stage.subject("");
    let with_deleted = stage.registry.get(&format!("/subjects?deleted=true&limit=100000&subjectPrefix={prefix}")).await;
    for subject in ["orders", "list"].map(|it| stage.subject(it)) {
        assert!(stage.registry.versions(&subject).await.is_empty());
        assert_eq!(with_deleted.as_array().unwrap().contains(&json!(subject)), policy == "SoftDelete");
    }
    recreate(&stage).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn a_soft_deleted_subject_keeps_its_id_and_can_be_used_again() {
    let stage = Stage::new("delete-soft").await;
    stage.apply_schema("orders", &V1.replace("\"id\"", "\"soft\""), json!({"deletionPolicy": "SoftDelete"})).await;
    let id = stage.until_version("orders", 1).await.object["status"]["id"].clone();

    stage.delete("Schema", "orders").await;

    assert!(stage.registry.versions(&stage.subject("orders")).await.is_empty());
    assert!(stage.registry.get(&format!("/schemas/ids/{id}")).await["schema"].as_str().unwrap().contains("soft"));
    recreate(&stage).await;
    stage.end_without_vetting().await;
}

/// A deletion must not look like a wiped registry, or prevent a new Schema for the subject.
async fn recreate(stage: &Stage<'_>) {
    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    stage.until_schema_is("orders", "True", "InSync").await;
}

#[tokio::test]
async fn deletion_keeps_a_subject_that_is_retained_claimed_by_another_schema_or_drifted() {
    let stage = Stage::new("delete-kept").await;
    assert!(stage.register("retained", V1, 1).await.object["metadata"]["finalizers"].is_null());
    for name in ["claimed", "changed"] {
        stage.apply_schema(name, V1, json!({"deletionPolicy": "HardDelete"})).await;
        stage.until_version(name, 1).await;
    }
    until_next_second().await;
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

#[tokio::test]
async fn subject_claimed_in_another_namespace_is_kept_even_after_the_registry_resource_is_deleted() {
    let (leaving, staying) = (Stage::new("delete-leaving").await, Stage::new("claim-staying").await);
    let subject = leaving.subject("orders");
    leaving.apply_schema("orders", V1, json!({"deletionPolicy": "HardDelete"})).await;
    leaving.until_version("orders", 1).await;
    until_next_second().await;
    staying.apply_schema("orders", V1, json!({"subject": subject})).await;
    staying.until_schema_is("orders", "False", "SubjectConflict").await;

    leaving.delete("SchemaRegistry", "default").await;
    leaving.delete("Schema", "orders").await;

    assert_eq!(staying.registry.versions(&subject).await, [1]);
    staying.until_version("orders", 1).await;
    tokio::join!(leaving.end(), staying.end());
}

/// Karapace still lists the referrer's id, which then resolves only with `deleted=true`.
#[tokio::test]
async fn soft_deleted_referrer_of_an_older_version_does_not_block_deletion() {
    let stage = Stage::new("delete-former-referrer").await;
    let (subject, user) = (stage.subject("orders"), stage.subject("list"));
    let apply = async |text: &str, version| {
        let own = text.replace("\"id\"", "\"former\"");
        stage.apply_schema("orders", &own, json!({"deletionPolicy": "SoftDelete"})).await;
        stage.until_version("orders", version).await;
    };
    apply(V1, 1).await;
    let references = json!([{"name": "Order", "subject": subject, "version": 1}]);
    stage.registry.register_referring(&user, "AVRO", LIST, references).await.ok();
    apply(WITH_COUPON, 2).await;
    stage.registry.delete(&user).await;

    stage.delete("Schema", "orders").await;

    assert!(stage.registry.versions(&subject).await.is_empty());
    stage.end_without_vetting().await;
}
