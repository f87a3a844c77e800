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
