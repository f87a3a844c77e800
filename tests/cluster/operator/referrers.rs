//! A deletion must not break a referrer, even if the operator's account cannot see it.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::TIMEOUT;

use crate::fixture::orders::{LIST, V1, WITH_COUPON};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;

pub const DELETE: &str = "DELETE /subjects/{}";

/// Registers two versions of `orders`, and another client's subject that references the first. Returns that subject.
///
/// Karapace protects only the latest version from a soft delete.
pub async fn reference_an_older_version(stage: &Stage<'_>, policy: &str) -> String {
    for (text, version) in [(V1, 1), (WITH_COUPON, 2)] {
        stage.apply_schema("orders", text, json!({"deletionPolicy": policy})).await;
        stage.until_version("orders", version).await;
    }
    let references = json!([{"name": "Order", "subject": stage.subject("orders"), "version": 1}]);
    let referrer = stage.subject("billing");
    stage.registry.register_referring(&referrer, "AVRO", LIST, references).await.ok();
    referrer
}

/// Deletes the Schema, and asserts that it is Stalled. After a mere failure it would be released in ten minutes.
pub async fn assert_blocks_without_a_delete(stage: &Stage<'_>, fake: &Fake) {
    stage.try_delete("Schema", "orders").await;
    assert_eq!(fake.count(DELETE), 0, "a referenced subject was deleted");
    let blocked = stage.until("Schema", "orders", "Stalled", TIMEOUT, |it| it.is("Stalled")).await;
    assert!(blocked.reason() == "DeletionBlocked" && blocked.message().contains("referenc"), "{blocked}");
    assert_eq!(fake.count(DELETE), 0);
}

/// Deletes the referrer, and asserts that the waiting deletion then completes.
async fn assert_deleted_after(stage: &Stage<'_>, fake: &Fake, referrer: &str) {
    for query in ["", "?permanent=true"] {
        assert_eq!(fake.behind("DELETE", &format!("/subjects/{referrer}{query}"), json!(null)).status, 200);
    }
    stage.until_gone("Schema", "orders").await;
    assert!(stage.registry.versions(&stage.subject("orders")).await.is_empty());
}

fn forbid(fake: &Fake, route: &str) {
    fake.fail(route, usize::MAX, Fault::Reply(Answer::error(403, 403, "Forbidden (missing required ACLs)")));
}

/// Redpanda requires a registry-wide permission for these routes. Like Confluent, it checks references itself.
fn forbid_listing_referrers(fake: &Fake) {
    forbid(fake, "GET /subjects/{}/versions/{}/referencedby");
    forbid(fake, "GET /schemas/ids/{}/versions");
}

#[rstest]
#[tokio::test]
async fn a_referrer_that_acls_hide_blocks_the_deletion(#[values("SoftDelete", "HardDelete")] policy: &str) {
    let (stage, fake) = Stage::with_fake(&format!("hidden-{}", policy.to_lowercase()), Flavour::Karapace).await;
    let referrer = reference_an_older_version(&stage, policy).await;
    fake.hide(&[&referrer]);

    assert_blocks_without_a_delete(&stage, &fake).await;

    fake.hide(&[]);
    assert_deleted_after(&stage, &fake, &referrer).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn a_referrer_whose_id_is_forbidden_blocks_the_deletion() {
    let (stage, fake) = Stage::with_fake("forbidden-referrer", Flavour::Confluent).await;
    let referrer = reference_an_older_version(&stage, "SoftDelete").await;
    forbid(&fake, "GET /schemas/ids/{}/versions");

    assert_blocks_without_a_delete(&stage, &fake).await;

    assert_deleted_after(&stage, &fake, &referrer).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn unreferenced_subject_is_deleted_without_permission_to_list_referrers() {
    let (stage, fake) = Stage::with_fake("unlisted-none", Flavour::Confluent).await;
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    forbid_listing_referrers(&fake);

    stage.delete("Schema", "orders").await;

    assert!(stage.registry.versions(&stage.subject("orders")).await.is_empty());
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn registry_blocks_the_deletion_when_referrers_cannot_be_listed() {
    let (stage, fake) = Stage::with_fake("unlisted-referrer", Flavour::Confluent).await;
    let referrer = reference_an_older_version(&stage, "SoftDelete").await;
    forbid_listing_referrers(&fake);

    stage.start_deleting("Schema", "orders").await;

    let is_rejected = |it: &Snapshot| it.message().contains("referenc") && fake.count(DELETE) > 0;
    stage.until("Schema", "orders", "blocked by the registry", TIMEOUT, is_rejected).await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1, 2]);
    assert_deleted_after(&stage, &fake, &referrer).await;
    stage.end_without_vetting().await;
}
