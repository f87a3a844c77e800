//! A restore never overwrites, deletes or revives what the target has, whoever else writes to it.

use serde_json::json;
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::workspace::{Workspace, record};

use super::support::*;
use crate::fixture::plain::Plain;

/// A backup of [`fill_portable`], and an empty target.
async fn wiped() -> (Workspace, Fake, Plain) {
    let (_fake, source) = started(Flavour::Confluent).await;
    fill_portable(&source).await;
    let (fake, target) = started(Flavour::Confluent).await;
    (back_up(source.url()).await, fake, target)
}

#[tokio::test]
async fn conflict_stops_the_restore_and_is_listed_with_both_schemas() {
    let (workspace, fake, target) = wiped().await;
    add(&target, "keys", "Key", "id:string").await;
    fake.ids_from(500);
    add(&target, "users", "User", "mail:string").await;
    let before = dump(&target).await;
    fake.clear_log();

    let output = workspace.expect(&restore(target.url(), "--apply"), 1, "Add --skip-conflicts").await;

    for part in [
        r#"id 1 of "money" version 1 stands for another schema"#,
        r#"before:   {"type":"record","name":"Money""#,
        r#"registry: {"type":"record","name":"Key""#,
        r#""orders" version 1 (id 2) references "money" version 1, which has a conflict"#,
        r#"id 3: "users" version 1 becomes the soft-deleted version 5"#,
        "into an empty registry.\nAdd --skip-conflicts only if that is impossible",
        "old messages with ids 1, 2 then fail or are misread",
    ] {
        assert!(output.contains(part), "{part} is not in {output}");
    }
    assert_eq!(writes(&fake), 0);
    let output = workspace.expect(&restore(target.url(), "--apply --skip-conflicts"), 1, "Restored 7 versions").await;
    assert!(output.contains("Ids that do not stand for their schemas in the registry (2):\n  id 1: "), "{output}");
    workspace.expect(&restore(target.url(), "--apply --skip-conflicts"), 1, "Nothing to restore").await;
    let after = dump(&target).await;
    let mut had = before.iter().filter(|(path, _)| path.ends_with("deleted=true"));
    assert!(had.all(|(path, version)| after[path] == *version), "{after:#?}");
    workspace.expect(&verify(target.url()), 1, "Conflicts (2)").await;
    workspace
        .expect(&restore(target.url(), "--id 1 --apply --skip-conflicts"), 1, "2 versions cannot be restored")
        .await;
}

#[tokio::test]
async fn deletions_and_settings_of_the_target_stay() {
    let (fake, registry) = started(Flavour::Confluent).await;
    add(&registry, "users", "User", "mail:string").await;
    add(&registry, "orders", "Order", "id:string").await;
    let mut target = fake.backup();
    add(&registry, "users", "User", "mail:string age:int=0").await;
    soft_delete(&registry, "users", 1).await;
    registry.set_level("orders", "FULL").await;
    let workspace = back_up(registry.url()).await;
    target.soft_delete("orders", None);
    fake.restore(target);
    registry.set_level("orders", "NONE").await;
    registry.put("/mode", json!({"mode": "READONLY"})).await;

    workspace.expect(&restore(registry.url(), "--apply"), 0, "Left as the registry has it (3)").await;

    assert_eq!((registry.versions("users").await, registry.versions("orders").await), (vec![1, 2], vec![]));
    assert_eq!(registry.level("orders").await.as_deref(), Some("NONE"));
    assert_eq!(fake.backup().modes.into_iter().collect::<Vec<_>>(), [(String::new(), "READONLY".to_owned())]);
}

#[tokio::test]
async fn version_that_a_producer_registers_before_the_lock_is_not_overwritten() {
    let (workspace, fake, target) = wiped().await;
    fake.fail("PUT /mode", 1, Fault::Hold);
    let produce = async {
        fake.until_count("PUT /mode", 1).await;
        add(&target, "users", "User", "nickname:string").await;
        fake.release();
    };
    let line = restore(target.url(), "--apply");

    tokio::join!(workspace.expect(&line, 1, "The restore stopped"), produce);

    assert!(target.texts("users").await.concat().contains("nickname"));
    assert_eq!(target.get("/subjects?deleted=true").await, json!([RESERVED, "users"]));
    workspace.expect(&restore(target.url(), "--apply --skip-conflicts"), 1, "Restored").await;
    assert_eq!(target.get("/mode").await["mode"], "READWRITE");
}

#[tokio::test]
async fn producer_during_the_import_is_refused_or_gets_an_id_above_the_margin() {
    let (workspace, fake, target) = wiped().await;
    target.set_mode("open", "READWRITE").await;
    fake.fail("POST /subjects/{}/versions", 1, Fault::Delay(Default::default()));
    fake.fail("POST /subjects/{}/versions", 1, Fault::Hold);
    let produce = async {
        fake.until_count("POST /subjects/{}/versions", 2).await;
        let refused = target.register("users", "AVRO", &record("User", "nickname:string")).await.status;
        let id = add(&target, "open", "Open", "id:int").await;
        fake.release();
        (refused, id)
    };
    let line = restore(target.url(), "--apply");

    let (_, produced) = tokio::join!(workspace.expect(&line, 0, "Restored 10 versions"), produce);

    assert_eq!(produced, (422, 1011));
    workspace.expect(&verify(target.url()), 0, "Every id").await;
}

#[tokio::test]
async fn rejected_version_is_reported_and_the_registry_is_opened_again() {
    let (workspace, fake, target) = wiped().await;
    fake.fail("POST /subjects/{}/versions", 1, Fault::Delay(Default::default()));
    fake.fail("POST /subjects/{}/versions", 1, Fault::Reply(Answer::error(422, 42201, "Invalid schema")));

    let output = workspace.expect(&restore(target.url(), "--apply"), 1, "Restored 9 versions").await;

    assert!(output.contains(r#"import "a/b c" version 1 with id 1: "#), "{output}");
    assert_eq!(target.get("/mode").await["mode"], "READWRITE");
}

#[tokio::test]
async fn write_that_the_registry_accepts_and_drops_fails_the_restore() {
    let (workspace, fake, target) = wiped().await;
    fake.fail("DELETE /subjects/{}/versions/{}", usize::MAX, Fault::Reply(Answer::ok(json!(1))));

    workspace.expect(&restore(target.url(), "--apply"), 2, "but does not show the result").await;
}

#[tokio::test]
async fn id_that_karapace_keeps_after_a_permanent_delete_is_a_conflict() {
    let (workspace, ..) = wiped().await;
    let (_fake, target) = started(Flavour::Karapace).await;
    add(&target, "keys", "Key", "id:string").await;
    hard_delete(&target, "keys", 1).await;

    workspace
        .expect(&restore(target.url(), "-o topic --accept-loss"), 1, r#"id 1 of "money" version 1 stands for"#)
        .await;
}
