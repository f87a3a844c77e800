//! Applications purge their own subjects, and nobody is woken for it.

use rstest::rstest;
use serde_json::json;
use test_support::fake::Fake;
use test_support::harness::S3;

use super::guided::*;
use super::operator::{backed_up, spec, until_backup_has};
use super::support::*;
use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

const CHANGELOG: &str = "totals-changelog-value";

/// Declares the pattern. Each new value of `keep` is an edit, which causes a backup.
async fn declare(stage: &Stage<'_>, store: &S3, keep: u32) {
    let mut fields = spec(store, keep);
    fields["transientSubjects"] = json!(["*-changelog-*"]);
    stage.connect(fields).await;
}

/// Deletes subjects permanently in one step, so that no backup sees them soft-deleted.
fn purge_at_once(fake: &Fake, subjects: &[&str]) {
    let mut purged = fake.backup();
    purged.subjects.retain(|subject, _| !subjects.contains(&subject.as_str()));
    fake.restore(purged);
}

#[rstest]
#[case::purge("purge", None)]
#[case::rollback("rollback", Some("has lost id 2"))]
#[case::id_is_shared_with_another_subject("shared", Some("has lost id 2"))]
#[tokio::test]
async fn newest_id_may_go_only_in_a_purge_of_transient_subjects(#[case] event: &str, #[case] loss: Option<&str>) {
    let namespace = format!("transient-{event}");
    let Some(store) = S3::start(&format!("s3-{namespace}")).await else { return };
    let (stage, fake) = backed_up(shared().await, &namespace, &store, 30).await;
    register_all(&stage, &["a"]).await;
    let earlier = fake.backup();
    let subjects = if event == "shared" { vec![CHANGELOG, "users-value"] } else { vec![CHANGELOG] };
    for subject in &subjects {
        add(&stage.registry, subject, "Total", "id:int").await;
    }
    declare(&stage, &store, 29).await;
    until_backup_has(&stage, 1 + subjects.len() as i64, 2).await;

    if event == "rollback" {
        fake.restore(earlier);
    } else {
        purge_at_once(&fake, &subjects);
        declare(&stage, &store, 28).await;
        until_backup_has(&stage, 1, 2).await;
        fake.compact();
    }

    if let Some(loss) = loss {
        expect_stopped(&stage, "b").await;
        until_lost(&stage, loss).await;
    } else {
        stage.apply(&stage.schema("b", &text("b"))).await;
        assert!(stage.until_decided("Schema", "b").await.is("Ready"));
        until_backup_has(&stage, 2, 2).await;
        assert!(stage.record.all().iter().all(|found| found.state("IdsIntact") != "False"));
    }
    stage.end_without_vetting().await;
}

/// The Schema `a` has id 1. A changelog had id 2, until it was purged.
async fn after_undeclared_purge(namespace: &str, store: &S3) -> (Stage<'static>, Fake) {
    let (stage, fake) = backed_up(shared().await, namespace, store, 30).await;
    register_all(&stage, &["a"]).await;
    add(&stage.registry, CHANGELOG, "Total", "id:int").await;
    stage.connect(spec(store, 29)).await;
    until_backup_has(&stage, 2, 2).await;
    purge_at_once(&fake, &[CHANGELOG]);
    stage.connect(spec(store, 28)).await;
    until_ids_are_missing(&stage, "no longer has id 2").await;
    (stage, fake)
}

#[tokio::test]
async fn loss_of_an_id_that_no_schema_has_stops_only_writes() {
    let Some(store) = S3::start("s3-only-writes").await else { return };
    let (stage, fake) = after_undeclared_purge("only-writes", &store).await;

    fake.compact();

    expect_stopped(&stage, "b").await;
    stage.apply_schema("a", &text("a"), json!({"driftPolicy": "Ignore"})).await;
    let converged = stage.until_decided("Schema", "a").await;
    assert!(converged.is("Ready"), "{converged}");
    stage.apply(&stage.config("a", "FULL")).await;
    stage.until_config_is("a", "False", "RegistryIdentityChanged").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn alarm_names_the_subject_and_the_pattern_that_ends_it() {
    let Some(store) = S3::start("s3-offered-pattern").await else { return };
    let (stage, _fake) = after_undeclared_purge("offered-pattern", &store).await;
    let event = stage.until_event("SchemaRegistry", "default", "Warning IdsMissing").await;
    assert!(
        event.contains(CHANGELOG) && event.ends_with(r#"add "*-changelog-*" to spec.transientSubjects"#),
        "{event}"
    );

    declare(&stage, &store, 28).await;

    stage.until_event("SchemaRegistry", "default", "Normal IdsIntact").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn transient_id_that_goes_with_an_ordinary_one_is_missing_too() {
    let Some(store) = S3::start("s3-transient-retention").await else { return };
    let (stage, fake) = backed_up(shared().await, "transient-retention", &store, 30).await;
    add(&stage.registry, CHANGELOG, "Total", "id:int").await;
    add(&stage.registry, "users-value", "User", "id:int").await;
    register_all(&stage, &["a"]).await;
    declare(&stage, &store, 29).await;
    until_backup_has(&stage, 3, 3).await;

    purge_at_once(&fake, &[CHANGELOG, "users-value"]);
    declare(&stage, &store, 28).await;

    let registry = until_ids_are_missing(&stage, "no longer has id").await;
    assert!(ids_message(&registry).contains("ids 1-2"), "{registry}");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn subject_that_a_schema_manages_is_never_transient() {
    let Some(store) = S3::start("s3-transient-managed").await else { return };
    let (stage, fake) = backed_up(shared().await, "transient-managed", &store, 30).await;
    let (name, subject) = ("a-changelog-b", stage.subject("a-changelog-b"));
    stage.register(name, V1, 1).await;
    stage.register(name, WITH_COUPON, 2).await;
    declare(&stage, &store, 29).await;
    until_backup_has(&stage, 2, 2).await;

    for query in ["", "?permanent=true"] {
        fake.behind("DELETE", &format!("/subjects/{subject}/versions/1{query}"), json!(null));
    }
    declare(&stage, &store, 28).await;

    until_ids_are_missing(&stage, "no longer has id 1").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn blocking_consumer_of_an_absent_transient_subject_gets_a_warning() {
    let (stage, _fake, _) =
        connected(shared().await, "transient-read", json!({"transientSubjects": ["*orders"]})).await;

    stage.apply(&stage.consumer("billing", json!({"schema": V1, "enforcement": "Block"}))).await;

    let event = stage.until_event("SchemaConsumer", "billing", "Warning SubjectTransient").await;
    assert!(event.contains("spec.transientSubjects"), "{event}");
    stage.end_without_vetting().await;
}
