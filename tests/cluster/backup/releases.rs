//! A restore takes the target's release into account, and needs the user's word where that is hidden.

use serde_json::json;
use test_support::fake::{Answer, Deployment, Fake, Fault, Flavour};
use test_support::harness::workspace::{Workspace, record};

use super::support::*;

const DETECTION: [&str; 4] = ["/v1/metadata/version", "/v1/metadata/id", "/_health", "/status/ready"];

async fn backup_of_one_version() -> Workspace {
    let (_fake, source) = started(Flavour::Confluent).await;
    add(&source, "users", "User", "mail:string").await;
    back_up(source.url()).await
}

fn hide(fake: &Fake, paths: &[&str]) {
    for path in paths {
        fake.fail(
            &format!("GET {path}"),
            usize::MAX,
            Fault::Reply(Answer::text(404, "text/html", "<html>Not Found</html>")),
        );
    }
}

#[rstest::rstest]
#[case::confluent(Flavour::Confluent, [8, 3, 1], &DETECTION, "confluent")]
#[case::karapace(Flavour::Karapace, [6, 2, 4], &DETECTION, "Karapace")]
#[case::redpanda(Flavour::Redpanda, [26, 2, 0], &DETECTION, "REDPANDA")]
#[tokio::test]
async fn hidden_product_is_restored_into_once_it_is_named(
    #[case] flavour: Flavour,
    #[case] release: [u32; 3],
    #[case] hidden: &[&str],
    #[case] name: &str,
) {
    let (workspace, (fake, target)) = (backup_of_one_version().await, started(flavour).await);
    fake.deploy(Deployment::of_release(release));
    hide(&fake, hidden);
    let line = restore(target.url(), "--apply --accept-loss");

    workspace.expect(&line, 2, "--implementation").await;
    assert_eq!(writes(&fake), 0);

    workspace.expect(&format!("{line} --implementation {name}"), 0, "Restored 1 version").await;
    assert_eq!(add(&target, "new", "New", "id:int").await, 1002);
}

#[tokio::test]
async fn older_karapace_that_is_taken_for_a_newer_one_gets_no_schema() {
    let (workspace, (fake, target)) = (backup_of_one_version().await, started(Flavour::Karapace).await);
    hide(&fake, &DETECTION);
    let line = restore(target.url(), "--apply --accept-loss --implementation Karapace");

    workspace.expect(&line, 2, "needs -o topic instead of --apply").await;

    assert_eq!(fake.count("POST /subjects/{}/versions"), 0);
}

#[tokio::test]
async fn misspelt_product_is_an_error() {
    Workspace::new().expect("verify file --implementation confluence", 2, "use one of Confluent, Karapace").await;
}

#[rstest::rstest]
#[case([8, 0, 0], "", false)]
#[case([7, 9, 0], "Guid", false)]
#[case([7, 3, 0], "Metadata Guid Settings", false)]
#[case([7, 2, 2], "Metadata Guid Settings", true)]
#[tokio::test]
async fn plan_lists_what_an_older_confluent_cannot_hold(
    #[case] release: [u32; 3],
    #[case] losses: &str,
    #[case] checks_imports: bool,
) {
    let ((_fake, source), (fake, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    fake.deploy(Deployment::of_release(release));
    fill_confluent(&source).await;

    let plan = back_up(source.url()).await.report(&restore(target.url(), "")).await["plan"].take();

    let codes: Vec<_> = plan["losses"].as_array().unwrap().iter().flat_map(|loss| loss["code"].as_str()).collect();
    assert_eq!(
        (codes.join(" ").as_str(), plan["notices"].to_string().contains("upgrade it to 7.3")),
        (losses, checks_imports)
    );
}

#[rstest::rstest]
#[tokio::test]
async fn newer_karapace_has_contexts_if_it_lists_them(#[values(false, true)] lists_contexts: bool) {
    let fake = Fake::start(Flavour::Karapace).await;
    fake.deploy(Deployment::of_release([6, 2, 4]));
    let health = json!({"karapace_version": "7.0.0", "status": {"schema_registry_ready": true}});
    fake.fail("GET /_health", usize::MAX, Fault::Reply(Answer::ok(health)));
    fake.fail("GET /contexts", if lists_contexts { usize::MAX } else { 0 }, Fault::Reply(Answer::ok(json!(["."]))));

    let report = Workspace::new().report(&format!("backup --to {FILE} {}", flags(&fake.url()))).await;

    assert_eq!(report["backup"]["hasContexts"], lists_contexts);
}

#[tokio::test]
async fn settings_above_all_contexts_are_a_loss_on_confluent_7() {
    let ((_fake, source), (fake, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    fake.deploy(Deployment::of_release([7, 6, 1]));
    add(&source, "users", "User", "mail:string").await;
    source.set_level(":.__GLOBAL:", "FULL_TRANSITIVE").await;
    source.set_mode(":.__GLOBAL:", "READONLY").await;

    let output =
        back_up(source.url()).await.expect(&restore(target.url(), "--apply --accept-loss"), 0, "Restored 1").await;

    assert!(output.contains("are dropped (1):\n  context \":.__GLOBAL:\""), "{output}");
    assert_eq!(target.get("/mode").await["mode"], "READWRITE");
}

#[rstest::rstest]
#[case::in_the_plan(&[], "settings that the registry does not have are dropped (1)")]
#[case::afterwards_if_the_release_is_hidden(&DETECTION[..1], "Not as in the backup after the restore (1)")]
#[tokio::test]
async fn setting_that_the_registry_drops_is_listed(#[case] hidden: &[&str], #[case] heading: &str) {
    let ((_fake, source), (fake, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    fake.deploy(Deployment::of_release([8, 0, 0]));
    hide(&fake, hidden);
    add(&source, "users", "User", "mail:string").await;
    source.set_config("users", json!({"compatibility": "FULL", "compatibilityPolicy": "LENIENT"})).await;

    back_up(source.url()).await.expect(&restore(target.url(), "--apply"), 1, heading).await;
}

#[tokio::test]
async fn json_report_lists_what_the_registry_has_dropped() {
    let ((_fake, source), (fake, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    fake.deploy(Deployment::of_release([8, 0, 0]));
    hide(&fake, &DETECTION[..1]);
    add(&source, "users", "User", "mail:string").await;
    source.set_config("users", json!({"compatibility": "FULL", "compatibilityPolicy": "LENIENT"})).await;

    let report = back_up(source.url()).await.report(&restore(target.url(), "--apply")).await;

    assert!(report["dropped"][0].as_str().is_some_and(|line| line.contains("users")), "{report:#}");
}

#[rstest::rstest]
#[case::release_is_hidden(None)]
#[case::write_fails(Some(Answer::empty(503)))]
#[case::write_is_forbidden(Some(Answer::error(403, 40301, "Denied")))]
#[tokio::test]
async fn live_twin_of_a_spare_is_found_on_confluent_7(#[case] first_answer: Option<Answer>) {
    let (workspace, (fake, target)) = (backup_of_one_version().await, started(Flavour::Confluent).await);
    fake.deploy(Deployment::of_release([7, 6, 1]));
    fake.ids_from(50);
    add(&target, "users", "User", "mail:string").await;
    let line = restore(target.url(), "--apply --accept-loss --subject users");
    match first_answer {
        None => hide(&fake, &DETECTION[..1]),
        Some(answer) => {
            // The first import is the spare.
            fake.fail("POST /subjects/{}/versions", 1, Fault::Delay(Default::default()));
            fake.fail("POST /subjects/{}/versions", 1, Fault::Reply(answer));
            workspace.expect(&line, 2, "the restore is not finished").await;
        }
    }

    workspace.expect(&line, 0, "read everything back").await;

    assert_eq!(target.lookup("users", "AVRO", &record("User", "mail:string"), &json!([])).await, Some(1));
    assert!(fake.backup().modes.is_empty());
}

#[rstest::rstest]
#[case([7, 6, 1], true)]
#[case([7, 9, 0], false)]
#[tokio::test]
async fn plan_says_when_a_second_id_of_a_schema_hides_the_first(#[case] release: [u32; 3], #[case] expected: bool) {
    let (workspace, (fake, target)) = (backup_of_one_version().await, started(Flavour::Confluent).await);
    fake.deploy(Deployment::of_release(release));
    fake.ids_from(50);
    add(&target, "customers", "User", "mail:string").await;

    let output = workspace.expect(&restore(target.url(), "--accept-loss"), 3, "To import (1)").await;

    assert_eq!(
        output.contains(r#""users" version 1 has the same schema as "customers" version 1"#),
        expected,
        "{output}"
    );
}

#[tokio::test]
async fn confluent_without_a_release_must_be_named_only_if_it_has_something_to_erase() {
    let (workspace, (fake, target)) = (backup_of_one_version().await, started(Flavour::Confluent).await);
    hide(&fake, &DETECTION[..1]);
    let (empty, line) = (fake.backup(), restore(target.url(), "--apply"));
    workspace.expect(&line, 0, "Restored 1 version").await;
    fake.restore(empty);
    fake.ids_from(50);
    add(&target, "retired", "Retired", "id:int").await;
    target.delete("retired").await;
    fake.clear_log();

    workspace.expect(&restore(target.url(), ""), 3, "add --implementation Confluent").await;
    workspace.expect(&line, 2, "add --implementation Confluent").await;

    assert_eq!(writes(&fake), 0);
    workspace.expect(&format!("{line} --implementation Confluent"), 0, "Restored 1 version").await;
}

#[tokio::test]
async fn guids_that_a_hidden_release_drops_are_listed() {
    let (workspace, (fake, target)) = (backup_of_one_version().await, started(Flavour::Confluent).await);
    fake.deploy(Deployment::of_release([7, 6, 1]));
    hide(&fake, &DETECTION);

    let line = restore(target.url(), "--apply --implementation Confluent");

    workspace.expect(&line, 1, r#""users" version 1 has no GUID"#).await;
}
