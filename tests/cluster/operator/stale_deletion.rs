//! A deletion confirms that something is absent, because one node of a registry may still be replaying its topic.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Fake, Fault, Flavour};

use crate::fixture::orders::V1;
use crate::fixture::stage::Stage;
use crate::fixture::timings::{BRIEF, outlast_stale_reads};
use crate::fixture::world::shared;
use crate::operator::referrers::{DELETE, assert_blocks_without_a_delete, reference_an_older_version};

const LATEST: &str = "GET /subjects/{}/versions/latest";
const VERSIONS: &str = "GET /subjects/{}/versions";

/// Keeps the default drift interval, so that no drift check takes a stale answer that is meant for the deletion.
async fn on_karapace(namespace: &str) -> (Stage<'static>, Fake) {
    let fake = Fake::start(Flavour::Karapace).await;
    let stage = Stage::bare(shared().await, namespace, &fake.url()).await;
    stage.set_timings(outlast_stale_reads);
    stage.connect_and_wait(json!({})).await;
    (stage, fake)
}

/// The replaying node takes the next request to this route, and the ready node all others.
fn answer_stale(fake: &Fake, route: &str) {
    fake.fail(route, 1, Fault::Reply(Answer::error(404, 40401, "Subject not found.")));
}

#[rstest]
#[case::soft("stale-soft", "SoftDelete", &[LATEST])]
#[case::hard("stale-hard", "HardDelete", &[LATEST, VERSIONS, VERSIONS])]
#[case::the_delete_itself("stale-delete", "SoftDelete", &[DELETE])]
#[tokio::test]
async fn deletion_continues_after_a_stale_404(#[case] namespace: &str, #[case] policy: &str, #[case] routes: &[&str]) {
    let (stage, fake) = on_karapace(namespace).await;
    stage.apply_schema("orders", V1, json!({"deletionPolicy": policy})).await;
    stage.until_version("orders", 1).await;
    routes.iter().for_each(|route| answer_stale(&fake, route));

    stage.delete("Schema", "orders").await;

    let (store, subject) = (fake.backup(), stage.subject("orders"));
    assert!(!store.is_live(&subject), "the subject was kept: {:?}", stage.events("Schema", "orders").await);
    assert_eq!(store.exists(&subject), policy == "SoftDelete");
    stage.end_without_vetting().await;
}

#[rstest]
#[case::versions("stale-versions", VERSIONS)]
#[case::referrers("stale-referrers", "GET /subjects/{}/versions/{}/referencedby")]
#[tokio::test]
async fn stale_404_does_not_hide_a_referrer_from_a_deletion(#[case] namespace: &str, #[case] route: &str) {
    let (stage, fake) = on_karapace(namespace).await;
    reference_an_older_version(&stage, "SoftDelete").await;
    answer_stale(&fake, route);

    assert_blocks_without_a_delete(&stage, &fake).await;

    stage.patch("Schema", "orders", json!({"spec": {"deletionPolicy": "Retain"}})).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn config_reset_continues_after_a_stale_404() {
    let (stage, fake) = on_karapace("stale-reset").await;
    let subject = stage.subject("orders");
    stage.registry.register(&subject, "AVRO", V1).await.ok();
    stage.apply_config("orders", json!({"compatibility": "NONE", "deletionPolicy": "Reset"})).await;
    stage.until_config_is("orders", "True", "InSync").await;
    answer_stale(&fake, "GET /config/{}");

    stage.delete("SubjectConfig", "orders").await;

    fake.heal();
    assert_eq!(stage.registry.level(&subject).await, None, "{:?}", stage.events("SubjectConfig", "orders").await);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn finalizer_is_removed_when_the_subject_stays_absent() {
    let (stage, fake) = on_karapace("stale-absent").await;
    stage.set_timings(|timings| timings.readback_timeout = BRIEF);
    stage.apply_schema("orders", V1, json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    fake.behind("DELETE", &format!("/subjects/{}", stage.subject("orders")), json!(null));

    stage.delete("Schema", "orders").await;

    stage.until_event("Schema", "orders", "Normal CleanedUp").await;
    stage.end_without_vetting().await;
}
