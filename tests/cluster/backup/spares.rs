//! A free id comes back under a spare version if its own number is taken, and producers notice nothing.

use serde_json::json;
use test_support::fake::{Deployment, Fault, Flavour};
use test_support::harness::workspace::{Workspace, record};
use test_support::harness::{Process, Registry};

use super::support::*;
use crate::fixture::plain::Plain;

/// A backup in which "coins" has id 7001, its referrer "purses" 7002, and "buyers" 7003.
pub async fn backup_of_lost_ids() -> Workspace {
    let (fake, source) = started(Flavour::Confluent).await;
    fake.ids_from(7001);
    source.put("/config", json!({"compatibility": "FORWARD"})).await;
    add(&source, "coins", "Coin", "cents:long").await;
    add_referrer(&source, "purses", "Coin", "coins").await;
    add(&source, "buyers", "Buyer", "mail:string").await;
    back_up(source.url()).await
}

/// Gives version 1 of "coins" to another schema, and that of "buyers" to the same schema with a new id.
pub async fn take_the_numbers(target: &Plain) -> (i64, i64) {
    (add(target, "coins", "Coin", "euros:double").await, add(target, "buyers", "Buyer", "mail:string").await)
}

/// The whole story, for any registry that can reference a spare. The backup is of Confluent. On another product, `verify`
/// takes the restore for a move, and fails because no producer finds the coin.
pub async fn lost_ids_come_back_as_spares(target: &Plain, options: &str, exit_of_verify: i32) {
    let workspace = backup_of_lost_ids().await;
    let (coin_id, buyer_id) = take_the_numbers(target).await;
    let planned = r#"id 7001: "coins" version 1 becomes the soft-deleted version 2"#;

    let output = workspace.expect(&restore(target.url(), options), 0, planned).await;

    assert!(output.contains(r#""purses" version 1 will reference a spare"#), "{output}");
    for (id, subject, part) in [(7001, "coins", "cents"), (7002, "purses", "WithCoin"), (7003, "buyers", "mail")] {
        let served = target.get(&format!("/schemas/ids/{id}?subject={subject}")).await;
        assert!(served["schema"].to_string().contains(part), "{served}");
    }
    assert_eq!(target.get("/schemas/ids/7002").await["references"][0]["version"], 2);
    assert_eq!(target.get("/subjects/coins/versions/2?deleted=true").await["id"], 7001);
    assert_eq!(target.get("/subjects/coins/versions/latest").await["id"], coin_id);
    workspace.expect(&restore(target.url(), options), 0, "Nothing to restore").await;
    workspace
        .expect(&verify(target.url()), exit_of_verify, r#""coins" version 1: number (version 2 in the registry)"#)
        .await;

    let buyer = record("Buyer", "mail:string");
    assert_eq!(target.lookup("buyers", "AVRO", &buyer, &json!([])).await, Some(1));
    assert_eq!(add(target, "buyers", "Buyer", "mail:string").await, buyer_id);
    add(target, "buyers", "Buyer", "mail:string age:int=0").await;
    assert_eq!(target.versions("buyers").await, [1, 3]);
    workspace.expect(&verify(target.url()), exit_of_verify, "Every id").await;
}

#[tokio::test]
async fn on_confluent() {
    let (fake, target) = started(Flavour::Confluent).await;
    lost_ids_come_back_as_spares(&target, "--apply", 0).await;
    assert!(fake.backup().modes.keys().all(|scope| !scope.contains("restore-note")));
}

#[tokio::test]
async fn on_real_apicurio() {
    let server = Registry::start_with("spares", &[]).await;
    lost_ids_come_back_as_spares(&Plain::new(&server.url()), "--apply --accept-loss", 1).await;
}

#[rstest::rstest]
#[case::karapace(Flavour::Karapace, [6, 2, 4], "")]
#[case::part_on_karapace(Flavour::Karapace, [6, 2, 4], "--subject *")]
#[case::redpanda(Flavour::Redpanda, [26, 2, 0], "")]
#[tokio::test]
async fn referrer_of_a_spare_stays_a_conflict(#[case] flavour: Flavour, #[case] release: [u32; 3], #[case] part: &str) {
    let (fake, target) = started(flavour).await;
    fake.deploy(Deployment::of_release(release));
    let workspace = backup_of_lost_ids().await;
    take_the_numbers(&target).await;

    let line = restore(target.url(), &format!("--apply --accept-loss --skip-conflicts {part}"));
    let output = workspace.expect(&line, 1, "Restored 2 versions").await;

    assert!(output.contains("in the registry (1):\n  id 7002: "), "{output}");
    assert!(target.get("/schemas/ids/7001").await["schema"].to_string().contains("cents"));
    assert_eq!((target.versions("coins").await, target.versions("buyers").await), (vec![1], vec![1]));
}

#[tokio::test]
async fn spare_that_a_killed_restore_left_live_is_soft_deleted() {
    let (fake, target) = started(Flavour::Confluent).await;
    let workspace = backup_of_lost_ids().await;
    take_the_numbers(&target).await;
    let line = restore(target.url(), "--id 7002 --apply");
    // The first delete is that of the placeholder.
    fake.fail("DELETE /subjects/{}/versions/{}", 1, Fault::Delay(Default::default()));
    fake.fail("DELETE /subjects/{}/versions/{}", 1, Fault::NeverAnswer);
    let mut process = Process::start("restore", workspace.command(&line), &workspace.0.join("killed.log"));
    fake.until_count("DELETE /subjects/{}/versions/{}", 2).await;
    process.kill();
    assert_eq!(target.versions("coins").await, [1, 2]);

    workspace.expect(&line, 0, "Restored 1 version").await;

    assert_eq!((target.versions("coins").await, target.versions("purses").await), (vec![1], vec![1]));
    assert!(fake.backup().modes.is_empty());
}

#[tokio::test]
async fn referrer_keeps_its_reference_if_the_same_schema_has_taken_that_number() {
    let (_fake, target) = started(Flavour::Confluent).await;
    let workspace = backup_of_lost_ids().await;
    add(&target, "coins", "Coin", "cents:long").await;

    workspace.expect(&restore(target.url(), "--apply"), 0, "Restored 3 versions").await;

    let references = json!([{"name": "Coin", "subject": "coins", "version": 1}]);
    assert_eq!(target.lookup("purses", "AVRO", &record("WithCoin", "part:Coin"), &references).await, Some(1));
    workspace.expect(&verify(target.url()), 0, "Every id").await;
}
