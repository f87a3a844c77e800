//! A backup says what it does not hold.

use serde_json::json;
use test_support::fake::{Answer, Deployment, Fake, Fault, Flavour};
use test_support::harness::S3;
use test_support::harness::workspace::Workspace;

use super::operator::{backed_up, until_backup_has};
use super::support::*;
use crate::fixture::world::shared;

const HIDDEN: &str = "subjects that ACLs hide from this account";
const KEYS: &str = "the keys of encrypted fields";

fn backup(fake: &Fake) -> String {
    format!("backup --to {FILE} {}", flags(&fake.url()))
}

#[rstest::rstest]
#[tokio::test]
async fn every_command_says_that_the_listing_may_have_been_filtered(
    #[values(Flavour::Redpanda, Flavour::Confluent)] flavour: Flavour,
) {
    let ((fake, registry), workspace) = (started(flavour).await, Workspace::new());
    add(&registry, "users", "User", "mail:string").await;
    add(&registry, "salaries", "Salary", "cents:long").await;
    fake.hide(&["salaries"]);

    for line in [backup(&fake), format!("verify {FILE}"), restore(registry.url(), "")] {
        let output = workspace.expect(&line, 0, HIDDEN).await;
        assert!(!output.contains(KEYS), "{output}");
    }
}

#[tokio::test]
async fn condition_of_the_operator_names_the_gaps() {
    let Some(store) = S3::start("s3-gaps").await else { return };
    let (stage, _fake) = backed_up(shared().await, "backup-gaps", &store, 1).await;

    let registry = until_backup_has(&stage, 0, 0).await;

    assert!(registry.condition("BackedUp").unwrap()["message"].as_str().unwrap().contains(HIDDEN), "{registry}");
    stage.end().await;
}

#[tokio::test]
async fn keys_of_encrypted_fields_are_named_as_missing() {
    let ((fake, registry), workspace) = (started(Flavour::Confluent).await, Workspace::new());
    add(&registry, "users", "User", "mail:string").await;
    // The fake is the community edition, which stores no rules.
    let mut listed = registry.get("/schemas").await;
    listed[0]["ruleSet"] = json!({"domainRules": [{"name": "pii", "kind": "TRANSFORM", "type": "ENCRYPT"}]});
    fake.fail("GET /schemas", usize::MAX, Fault::Reply(Answer::ok(listed)));

    workspace.expect(&backup(&fake), 0, KEYS).await;

    assert_eq!(workspace.expect(&format!("verify {FILE}"), 0, "intact").await.matches(KEYS).count(), 1);
}

#[tokio::test]
async fn confluent_cloud_is_asked_for_guids_and_its_catalog_is_named_as_missing() {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.fail("GET /v1/metadata/version", usize::MAX, Fault::Reply(Answer::error(404, 404, "HTTP 404 Not Found")));

    Workspace::new().expect(&backup(&fake), 0, "create the tags before a restore").await;

    let header = ("confluent-accept-unknown-properties".to_owned(), "true".to_owned());
    assert!(fake.log().iter().all(|logged| logged.headers.contains(&header)));
}

#[rstest::rstest]
#[case::hidden([7, 6, 1], vec![("", "READONLY_OVERRIDE")])]
#[case::visible([8, 3, 1], vec![("", "READONLY_OVERRIDE"), ("users", "READONLY_OVERRIDE")])]
#[tokio::test]
async fn global_override_is_not_taken_for_the_mode_of_each_subject(
    #[case] release: [u32; 3],
    #[case] expected: Vec<(&str, &str)>,
) {
    let ((fake, source), (target_fake, target)) =
        (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    fake.deploy(Deployment::of_release(release));
    fill_portable(&source).await;
    source.set_mode("users", "READONLY_OVERRIDE").await;
    source.put("/mode", json!({"mode": "READONLY_OVERRIDE"})).await;

    let output = back_up(source.url()).await.expect(&restore(target.url(), "--apply"), 0, "Restored 10").await;

    let modes = target_fake.backup().modes;
    assert_eq!(modes.iter().map(|(scope, mode)| (scope.as_str(), mode.as_str())).collect::<Vec<_>>(), expected);
    assert_eq!(output.contains("the modes of subjects and contexts"), expected.len() == 1, "{output}");
}

#[tokio::test]
async fn restore_writes_nothing_to_a_registry_that_hides_its_modes() {
    let ((_fake, source), (fake, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    fake.deploy(Deployment::of_release([7, 6, 1]));
    add(&source, "users", "User", "mail:string").await;
    fake.behind("PUT", "/mode", json!({"mode": "READONLY_OVERRIDE"}));
    let (workspace, line) = (back_up(source.url()).await, restore(target.url(), "--apply --accept-loss"));

    workspace.expect(&line, 2, "set that to READONLY").await;

    assert_eq!(writes(&fake), 0);
    target.put("/mode", json!({"mode": "READONLY"})).await;
    workspace.expect(&line, 0, "Restored 1 version").await;
}

#[tokio::test]
async fn the_mode_none_is_no_mode() {
    let ((fake, source), (target_fake, target)) =
        (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    add(&source, "users", "User", "mail:string").await;
    fake.fail("GET /mode/{}", usize::MAX, Fault::Reply(Answer::ok(json!({"mode": "NONE"}))));

    back_up(source.url()).await.expect(&restore(target.url(), "--apply"), 0, "Restored 1 version").await;

    assert_eq!(target_fake.count("PUT /mode/{}"), 0);
}

#[tokio::test]
async fn apicurio_without_the_native_api_of_release_3_is_named_as_too_old() {
    let fake = Fake::start(Flavour::Apicurio).await;
    fake.fail("GET /apis/registry/v3/search/versions", usize::MAX, Fault::Reply(Answer::empty(404)));

    Workspace::new().expect(&backup(&fake), 2, "backups and restores need Apicurio 3").await;
}

#[rstest::rstest]
#[case("GET /config/{}", "the route /config/SUBJECT is missing")]
#[case("GET /mode/{}", "the route /mode/SUBJECT is missing")]
#[tokio::test]
async fn settings_whose_route_a_gateway_hides_are_named_as_missing(#[case] route: &str, #[case] gap: &str) {
    let ((fake, registry), workspace) = (started(Flavour::Confluent).await, Workspace::new());
    add(&registry, "users", "User", "mail:string").await;
    assert!(!workspace.expect(&backup(&fake), 0, "Backed up").await.contains(gap));
    fake.fail(route, usize::MAX, Fault::Reply(Answer::text(404, "text/html", "<html>Not Found</html>")));

    workspace.expect(&backup(&fake), 0, gap).await;
}
