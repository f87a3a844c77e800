//! A backup has everything that the registry has, or it fails and writes nothing.

use serde_json::{Value, json};
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::workspace::{Workspace, record};

use super::support::*;

const LIST: &str = "GET /schemas";

/// A registry with more versions than one page has.
async fn large() -> Fake {
    let fake = Fake::start(Flavour::Confluent).await;
    for number in 0..1010 {
        fake.store_verbatim(
            &format!("subject-{}", number / 101),
            "AVRO",
            &record("Row", &format!("field{number}:int")),
        );
    }
    fake
}

fn backup(fake: &Fake) -> String {
    format!("backup --to {FILE} {}", flags(&fake.url()))
}

#[rstest::rstest]
#[tokio::test]
async fn permanent_delete_between_two_pages_skips_no_version(#[values(1, 4)] pages_before: usize) {
    let (fake, workspace) = (large().await, Workspace::new());
    fake.fail(LIST, pages_before, Fault::Delay(Default::default()));
    fake.fail(LIST, 1, Fault::Hold);
    let delete = async {
        fake.until_count(LIST, pages_before + 1).await;
        for query in ["", "?permanent=true"] {
            fake.behind("DELETE", &format!("/subjects/subject-0/versions/1{query}"), Value::Null);
        }
        fake.release();
    };
    let line = backup(&fake);

    tokio::join!(workspace.expect(&line, 0, "Backed up 1009 versions"), delete);

    workspace.expect(&verify(&fake.url()), 0, "Every id").await;
}

#[rstest::rstest]
#[case::list_lacks_subjects(LIST, "cut at 3", "but not all of its versions")]
#[case::list_lacks_its_last_version(LIST, "cut at 9", r#"lists subject "users" but not all"#)]
#[case::list_is_forbidden(LIST, "403", "denied access (403)")]
#[case::config_is_forbidden("GET /config/{}", "403", "denied access (403)")]
#[case::mode_is_forbidden("GET /mode/{}", "403", "denied access (403)")]
#[tokio::test]
async fn incomplete_read_fails_the_backup(#[case] route: &str, #[case] fault: &str, #[case] message: &str) {
    let ((fake, registry), workspace) = (started(Flavour::Confluent).await, Workspace::new());
    fill_portable(&registry).await;
    let all = registry.get("/schemas?deleted=true").await;
    let answer = match fault.strip_prefix("cut at ") {
        Some(length) => Answer::ok(json!(all.as_array().unwrap()[..length.parse().unwrap()])),
        None => Answer::error(403, 40301, "User is denied operation"),
    };
    fake.fail(route, usize::MAX, Fault::Reply(answer));

    workspace.expect(&backup(&fake), 2, message).await;

    assert!(!workspace.0.join(FILE).exists());
}

#[tokio::test]
async fn reference_that_acls_hide_fails_the_backup() {
    let ((fake, registry), workspace) = (started(Flavour::Karapace).await, Workspace::new());
    fill_portable(&registry).await;
    fake.hide(&["money"]);

    let line = format!("{} --subject orders", backup(&fake));
    workspace.expect(&line, 2, r#""orders" version 1 references "money" version 1, which the registry does not"#).await;
}

#[tokio::test]
async fn loading_registry_is_not_backed_up() {
    let fake = Fake::start(Flavour::Karapace).await;
    fake.replay(Some(fake.backup()));

    Workspace::new().expect(&backup(&fake), 2, "still loading").await;
}

#[tokio::test]
async fn partial_backup_says_so_and_its_restore_locks_only_its_subjects() {
    let ((source_fake, source), (fake, target)) =
        (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    fill_confluent(&source).await;
    let workspace = Workspace::new();
    workspace
        .expect(&format!("{} --subject none", backup(&source_fake)), 2, "no subject of the registry matches")
        .await;
    let line = format!("{} --subject ord*", backup(&source_fake));
    workspace.expect(&line, 0, "2 versions of 2 subjects, only ord* and their references").await;

    workspace.expect(&restore(target.url(), "--apply"), 0, "Restored 2 versions").await;

    workspace.expect(&verify(target.url()), 0, "Every id").await;
    assert_eq!((fake.count("PUT /mode"), fake.count("PUT /config")), (0, 0));
    assert_eq!(fake.backup().modes.into_iter().collect::<Vec<_>>(), [("money".to_owned(), "READONLY".to_owned())]);
}

#[tokio::test]
async fn global_level_that_changes_during_the_backup_is_not_taken_for_an_inherited_one() {
    let ((fake, source), (_target_fake, target)) =
        (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    add(&source, "users", "User", "mail:string").await;
    source.put("/config", json!({"compatibility": "FULL"})).await;
    back_up(source.url()).await;
    // The last request of a backup to this route asks for the inherited level.
    let reads = fake.count("GET /config");
    fake.fail("GET /config", reads - 1, Fault::Delay(Default::default()));
    fake.fail("GET /config", 1, Fault::Hold);
    let change = async {
        fake.until_count("GET /config", 2 * reads).await;
        fake.behind("PUT", "/config", json!({"compatibility": "FORWARD"}));
        fake.release();
    };

    let (workspace, ()) = tokio::join!(back_up(source.url()), change);

    workspace.expect(&restore(target.url(), "--apply"), 0, "Restored 1 version").await;
    assert_eq!(target.get("/config").await["compatibilityLevel"], "FORWARD");
}
