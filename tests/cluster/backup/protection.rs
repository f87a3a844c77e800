//! A restore locks its target before it reads the subjects' settings, and unlocks it if it then cannot go on.

use serde_json::json;
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::workspace::Workspace;

use super::support::*;
use crate::fixture::plain::Plain;

/// A backup of twenty subjects, and an empty target.
async fn wiped() -> (Workspace, Fake, Plain) {
    let (_fake, source) = started(Flavour::Confluent).await;
    for number in 0..20 {
        add(&source, &format!("topic-{number}"), &format!("Event{number}"), "id:int").await;
    }
    let (fake, target) = started(Flavour::Confluent).await;
    (back_up(source.url()).await, fake, target)
}

#[tokio::test]
async fn lock_precedes_every_request_about_a_subject() {
    let (workspace, fake, target) = wiped().await;

    workspace.expect(&restore(target.url(), "--apply"), 0, "Restored 20 versions").await;

    let log = fake.log();
    let before_lock = log.iter().take_while(|logged| logged.route != "PUT /mode");
    assert_eq!(before_lock.filter(|logged| logged.request.path.concat().contains("topic-")).count(), 0);
    assert_eq!(fake.count("PUT /mode"), 2, "the lock and its end");
}

#[rstest::rstest]
#[case("READWRITE")]
#[case("READONLY")]
#[tokio::test]
async fn conflict_in_a_subjects_settings_leaves_the_target_as_it_was(#[case] mode: &str) {
    let (workspace, fake, target) = wiped().await;
    target.set_config("topic-7", json!({"alias": "other"})).await;
    target.put("/mode", json!({"mode": mode})).await;
    let before = fake.backup();

    workspace.expect(&restore(target.url(), "--apply"), 1, "while its subject is an alias").await;

    let after = fake.backup();
    assert_eq!((after.modes, after.next_id, after.subjects.len()), (before.modes, before.next_id, 0));
}

#[tokio::test]
async fn forbidden_read_after_the_lock_leaves_the_target_as_it_was() {
    let (workspace, fake, target) = wiped().await;
    fake.fail("PUT /mode", 1, Fault::Hold);
    let forbid = async {
        fake.until_count("PUT /mode", 1).await;
        fake.fail("GET /config/{}", usize::MAX, Fault::Reply(Answer::error(403, 40301, "User is denied")));
        fake.release();
    };
    let line = restore(target.url(), "--apply");

    tokio::join!(workspace.expect(&line, 2, ""), forbid);

    assert_eq!((target.get("/mode").await["mode"].as_str(), fake.backup().subjects.len()), (Some("READWRITE"), 0));
}

fn denied() -> Fault {
    Fault::Reply(Answer::error(403, 40301, "User is denied operation"))
}

/// The modes that are in force. The global scope reads the same with READWRITE as with none.
fn modes(fake: &Fake) -> Vec<(String, String)> {
    fake.backup().modes.into_iter().filter(|(scope, mode)| !scope.is_empty() || mode != "READWRITE").collect()
}

#[rstest::rstest]
#[case::placeholder_is_invalid("POST /subjects/{}/versions", Fault::Reply(Answer::error(422, 42201, "Invalid schema")))]
#[case::quota_is_used_up("POST /subjects/{}/versions", Fault::Reply(Answer::error(422, 403, "Schema limit reached")))]
#[case::account_may_not_register("POST /subjects/{}/versions", denied())]
#[case::id_is_ignored("POST /subjects/{}/versions", Fault::Reply(Answer::ok(json!({"id": 1}))))]
#[case::placeholder_is_dropped("POST /subjects/{}/versions", Fault::Reply(Answer::ok(json!({"id": 1020}))))]
#[case::account_may_not_delete("DELETE /subjects/{}/versions/{}", denied())]
#[case::account_may_not_set_the_mode("PUT /mode", denied())]
#[tokio::test]
async fn refused_protection_leaves_the_modes_as_they_were(
    #[case] route: &str,
    #[case] fault: Fault,
    #[values("READWRITE", "READONLY")] mode: &str,
) {
    let (workspace, fake, target) = wiped().await;
    target.set_mode("topic-7", "READONLY").await;
    target.put("/mode", json!({"mode": mode})).await;
    let before = modes(&fake);
    fake.fail(route, usize::MAX, fault);

    workspace.expect(&restore(target.url(), "--apply"), 2, "the registry's modes are as they were").await;

    assert_eq!(modes(&fake), before);
    fake.heal();
    workspace.expect(&restore(target.url(), "--apply"), 0, "Restored 20 versions").await;
    assert_eq!((modes(&fake), target.versions(RESERVED).await), (before, vec![]));
}

#[tokio::test]
async fn forbidden_import_is_listed_and_the_registry_is_unlocked() {
    let (workspace, fake, target) = wiped().await;
    // The first is the placeholder.
    fake.fail("POST /subjects/{}/versions", 1, Fault::Delay(Default::default()));
    fake.fail("POST /subjects/{}/versions", usize::MAX, denied());

    workspace.expect(&restore(target.url(), "--apply"), 1, "needs the right to write subject").await;

    assert_eq!(modes(&fake), []);
    fake.heal();
    assert_eq!(add(&target, "new", "New", "id:int").await, 1021, "the old ids stay reserved");
    workspace.expect(&restore(target.url(), "--apply"), 0, "read everything back").await;
    workspace.expect(&verify(target.url()), 0, "Every id").await;
    assert_eq!(target.versions(RESERVED).await, [0; 0]);
}

#[tokio::test]
async fn conflict_that_arises_before_the_lock_leaves_the_modes_as_they_were() {
    let (workspace, fake, target) = wiped().await;
    fake.fail("PUT /mode", 1, Fault::Hold);
    let register = async {
        fake.until_count("PUT /mode", 1).await;
        add(&target, "late", "Late", "id:int").await;
        fake.release();
    };
    let line = restore(target.url(), "--apply");

    tokio::join!(workspace.expect(&line, 1, "the registry's modes are as they were"), register);

    assert_eq!(modes(&fake), []);
}

#[rstest::rstest]
#[case::forbidden(denied())]
#[case::gateway_blocks_the_method(Fault::Reply(Answer::empty(405)))]
#[case::rejected(Fault::Reply(Answer::error(422, 42205, "Not permitted")))]
#[tokio::test]
async fn version_that_may_not_be_soft_deleted_keeps_the_lock_until_it_is(#[case] refusal: Fault) {
    let ((_fake, source), (fake, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    add(&source, "users", "User", "mail:string").await;
    add(&source, "users", "User", "mail:string age:int=0").await;
    soft_delete(&source, "users", 2).await;
    let (workspace, line) = (back_up(source.url()).await, restore(target.url(), "--apply"));
    fake.fail("DELETE /subjects/{}/versions/{}", 1, Fault::Delay(Default::default()));
    fake.fail("DELETE /subjects/{}/versions/{}", usize::MAX, refusal);

    workspace.expect(&line, 2, "may stay in IMPORT mode").await;

    fake.heal();
    workspace.expect(&line, 0, "read everything back").await;
    assert_eq!((target.versions("users").await, modes(&fake)), (vec![1], vec![]));
}

#[tokio::test]
async fn context_is_unlocked_by_an_account_that_may_not_delete() {
    let ((_fake, source), (fake, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    add(&source, ":.eu:users", "User", "mail:string").await;
    for route in ["DELETE /subjects/{}/versions/{}", "DELETE /mode/{}"] {
        fake.fail(route, usize::MAX, denied());
    }

    back_up(source.url()).await.expect(&restore(target.url(), "--apply"), 2, "modes are as they were").await;

    add(&target, ":.eu:new", "New", "id:int").await;
}

#[rstest::rstest]
#[case::expired_token("POST /subjects/{}/versions", Answer::empty(401), "--username and --password-file")]
#[case::gateway_rejects_the_path("GET /config/{}", Answer::empty(400), "any proxy in front of it")]
#[tokio::test]
async fn advice_is_for_the_command_line(#[case] route: &str, #[case] answer: Answer, #[case] advice: &str) {
    let (workspace, fake, target) = wiped().await;
    // The scope above all contexts is read first.
    fake.fail("GET /config/{}", 1, Fault::Delay(Default::default()));
    fake.fail(route, usize::MAX, Fault::Reply(answer));

    let output = workspace.pipe(&restore(target.url(), "--apply --subject topic-1"), "").await.stderr;

    assert!(!output.contains("spec.") && !output.contains("deletionPolicy"), "{output}");
    assert!(output.contains(advice), "{output}");
}

#[tokio::test]
async fn note_that_a_refused_restore_could_not_remove_changes_no_later_mode() {
    let (workspace, fake, target) = wiped().await;
    target.put("/mode", json!({"mode": "READONLY"})).await;
    for route in ["DELETE /subjects/{}/versions/{}", "DELETE /mode/{}"] {
        fake.fail(route, usize::MAX, denied());
    }
    let refused = workspace.expect(&restore(target.url(), "--apply"), 2, "").await;
    fake.heal();
    target.put("/mode", json!({"mode": "READWRITE"})).await;

    workspace.expect(&restore(target.url(), "--apply"), 0, "Restored 20 versions").await;

    assert_eq!(modes(&fake), []);
    assert!(refused.contains("modes are as they were"), "{refused}");
}
