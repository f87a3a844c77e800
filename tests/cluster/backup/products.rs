//! A restore keeps every id on each product, or lists the loss beforehand.
//!
//! The tests that take a [`Server`] run on real registries if their variables name empty ones, and are then recorded.
//! After changing the requests of a backup or a restore, record them on six newly started servers. The two with `_7`
//! run Confluent 7.6.1:
//!
//! ```text
//! export BACKUP_SOURCE_CONFLUENT=URL BACKUP_TARGET_CONFLUENT=URL BACKUP_BETWEEN_CONFLUENT=URL
//! export BACKUP_SOURCE_KARAPACE=URL BACKUP_SOURCE_CONFLUENT_7=URL BACKUP_TARGET_CONFLUENT_7=URL
//! cargo test --test cluster backup::products
//! ```

use reqwest::Method;
use serde_json::json;
use test_support::fake::{Answer, Deployment, Fake, Fault, Flavour};
use test_support::harness::workspace::record;

use super::support::*;
use crate::fixture::plain::Plain;
use crate::qualify::proxy::Proxy;

enum Server {
    Fake(Fake),
    Real(Proxy),
}

impl Server {
    async fn start(variable: &str, flavour: Flavour) -> (Server, Plain) {
        let server = match std::env::var(variable) {
            Ok(url) => Server::Real(Proxy::start(&url, true).await.expect("a URL")),
            Err(_) => Server::Fake(Fake::start(flavour).await),
        };
        let plain = Plain::new(&match &server {
            Server::Fake(fake) => fake.url(),
            Server::Real(proxy) => proxy.url(),
        });
        (server, plain)
    }

    async fn older_confluent(variable: &str) -> (Server, Plain) {
        let (server, plain) = Server::start(variable, Flavour::Confluent).await;
        if let Server::Fake(fake) = &server {
            fake.deploy(Deployment::of_release([7, 6, 1]));
        }
        (server, plain)
    }

    async fn save_recording(self, name: &str) {
        if let Server::Real(proxy) = self {
            let path = format!("{}/tests/support/fake/recordings/{name}.jsonl", env!("CARGO_MANIFEST_DIR"));
            std::fs::write(path, proxy.recording().await).expect("the recording is written");
        }
    }
}

#[tokio::test]
async fn confluent_to_confluent_keeps_everything() {
    let (source_server, source) = Server::start("BACKUP_SOURCE_CONFLUENT", Flavour::Confluent).await;
    let (target_server, target) = Server::start("BACKUP_TARGET_CONFLUENT", Flavour::Confluent).await;
    let deleted_id = fill_confluent(&source).await;
    let workspace = back_up(source.url()).await;
    workspace.expect(&restore(source.url(), ""), 0, "Nothing to restore").await;
    workspace.expect(&verify(target.url()), 1, "does not have 17 versions").await;
    let empty = dump(&target).await;
    workspace.expect(&restore(target.url(), ""), 3, "To import (17)").await;
    assert_same(&dump(&target).await, &empty, "a plan writes nothing");

    workspace.expect(&restore(target.url(), "--apply"), 0, "Restored 17 versions").await;

    assert_same(&dump(&target).await, &dump(&source).await, "restored");
    assert_eq!(workspace.report(&verify(target.url())).await["differences"], json!([]));
    workspace.expect(&restore(target.url(), "--apply"), 0, "Nothing to restore").await;
    assert_eq!(target.send(Method::GET, &format!("/schemas/ids/{deleted_id}"), None).await.status, 404);
    assert_eq!(add(&target, "new", "New", "id:int").await, deleted_id + 1001);
    one_lost_id_is_restored_into_a_live_registry(&workspace, &target).await;
    imports_that_a_restore_avoids_succeed(&target).await;
    super::spares::lost_ids_come_back_as_spares(&target, "--apply", 0).await;
    source_server.save_recording("backup-confluent-8.3.1").await;
    target_server.save_recording("restore-confluent-8.3.1").await;
}

async fn one_lost_id_is_restored_into_a_live_registry(
    workspace: &test_support::harness::workspace::Workspace,
    target: &Plain,
) {
    let id = target.version("users", 1).await.expect("it was restored")["id"].clone();
    target.set_mode("users", "READONLY").await;
    let before = dump(target).await;
    target.set_mode("users", "READWRITE").await;
    hard_delete(target, "users", 1).await;
    target.set_mode("users", "READONLY").await;

    workspace.expect(&restore(target.url(), &format!("--id {id} --apply")), 0, "Restored 1 version,").await;

    assert_same(&dump(target).await, &before, "one id");
}

/// Holds the fake to the traps, which the other tests then rely on.
async fn imports_that_a_restore_avoids_succeed(target: &Plain) {
    let import = async |id: i64, version: i64, name: &str| {
        target.post("traps", json!({"id": id, "version": version, "schema": record(name, "id:int")})).await.status
    };
    target.put("/mode/traps?force=true", json!({"mode": "IMPORT"})).await;
    assert_eq!([import(5001, 1, "First").await, import(5001, 2, "Other").await], [200, 422]);
    assert_eq!(import(5002, 1, "Second").await, 200);
    assert_eq!(target.version("traps", 1).await.expect("overwritten")["id"], 5002);
    soft_delete(target, "traps", 1).await;
    assert_eq!((import(5002, 1, "Second").await, target.versions("traps").await), (200, vec![1]), "revived");
    soft_delete(target, "traps", 1).await;
    assert_eq!(import(5002, 2, "Second").await, 200);
    assert_eq!(target.get("/subjects/traps/versions?deleted=true").await, json!([2]), "version 1 is purged");
}

#[tokio::test]
async fn confluent_7_to_8_and_back_keeps_everything_but_guids() {
    let (source_server, source) = Server::older_confluent("BACKUP_SOURCE_CONFLUENT_7").await;
    let (_server, current) = Server::start("BACKUP_BETWEEN_CONFLUENT", Flavour::Confluent).await;
    let (target_server, target) = Server::older_confluent("BACKUP_TARGET_CONFLUENT_7").await;
    let deleted_id = fill_confluent(&source).await;
    let before = dump(&source).await;
    source.put("/mode", json!({"mode": "READONLY_OVERRIDE"})).await;
    back_up(source.url()).await.expect(&verify(source.url()), 0, "the modes of subjects and contexts").await;
    source.put("/mode", json!({"mode": "READWRITE"})).await;
    let original = back_up(source.url()).await;

    original.expect(&restore(current.url(), "--apply"), 0, "Restored 17 versions").await;
    original.expect(&verify(current.url()), 0, "Every id").await;

    let upgraded = back_up(current.url()).await;
    let plan = upgraded.expect(&restore(target.url(), "--apply"), 1, "GUIDs are lost").await;
    for subject in ["contracts", "prices"] {
        assert!(plan.contains(&format!("{subject:?} has metadata or normalize")), "{plan}");
    }
    upgraded.expect(&restore(target.url(), "--apply --accept-loss"), 0, "Restored 19 versions").await;
    original.expect(&verify(target.url()), 0, "Every id").await;
    assert_same(&dump(&target).await, &before, "restored");
    assert_eq!(add(&target, "new", "New", "id:int").await, deleted_id + 2001);
    one_lost_id_is_restored_into_a_live_registry(&original, &target).await;
    super::spares::lost_ids_come_back_as_spares(&target, "--apply --accept-loss", 0).await;
    source_server.save_recording("backup-confluent-7.6.1").await;
    target_server.save_recording("restore-confluent-7.6.1").await;
}

#[tokio::test]
async fn karapace_to_confluent_keeps_ids_and_deletions() {
    let (server, source) = Server::start("BACKUP_SOURCE_KARAPACE", Flavour::Karapace).await;
    let (_fake, target) = started(Flavour::Confluent).await;
    fill_portable(&source).await;
    let workspace = back_up(source.url()).await;
    workspace.expect(&verify(source.url()), 0, "Every id").await;

    workspace.expect(&restore(target.url(), "--apply"), 1, "may respell the text").await;
    workspace.expect(&restore(target.url(), "--apply --accept-loss"), 0, "Restored 10 versions").await;

    workspace.expect(&verify(target.url()), 0, "Every id").await;
    assert_eq!((target.versions("users").await, target.versions("retired").await), (vec![1, 4], vec![]));
    assert_eq!(target.version("users", 4).await.unwrap()["id"], source.version("users", 4).await.unwrap()["id"]);
    assert_eq!(target.level("users").await.as_deref(), Some("FULL"));
    server.save_recording("backup-karapace-6.2.0").await;
}

#[rstest::rstest]
#[case::karapace(Flavour::Karapace, [6, 2, 4], "Context JsonReferences Reference Metadata Guid Text Deletion Settings Mode", 4)]
#[case::redpanda(Flavour::Redpanda, [26, 2, 0], "Metadata Guid Text Settings", 0)]
#[tokio::test]
async fn confluent_to_another_product_lists_each_loss_first(
    #[case] flavour: Flavour,
    #[case] release: [u32; 3],
    #[case] losses: &str,
    #[case] left_out: usize,
) {
    let ((_source_fake, source), (fake, target)) = (started(Flavour::Confluent).await, started(flavour).await);
    fake.deploy(Deployment::of_release(release));
    let deleted_id = fill_confluent(&source).await;
    let workspace = back_up(source.url()).await;

    let refused = workspace.report(&restore(target.url(), "--apply")).await;
    let codes: Vec<_> =
        refused["plan"]["losses"].as_array().unwrap().iter().flat_map(|loss| loss["code"].as_str()).collect();
    assert_eq!((codes.join(" ").as_str(), writes(&fake)), (losses, 0));

    workspace
        .expect(&restore(target.url(), "--apply --accept-loss"), 0, &format!("Restored {} v", 17 - left_out))
        .await;

    let verified = workspace.report(&verify(target.url())).await;
    assert_eq!((verified["missing"].as_array().unwrap().len(), &verified["conflicts"]), (left_out, &json!([])));
    assert_eq!((target.versions("users").await, target.level("users").await), (vec![1, 4], Some("FULL".into())));
    assert_eq!(add(&target, "new", "New", "id:int").await, deleted_id + 1001);
    workspace.expect(&restore(target.url(), "--accept-loss"), 0, "Nothing to restore").await;
    back_up(target.url()).await.expect(&verify(target.url()), 0, "Every id").await;
}

#[tokio::test]
async fn older_karapace_is_refused_and_gets_records_for_its_topic() {
    let ((_source_fake, source), (fake, target)) = (started(Flavour::Karapace).await, started(Flavour::Karapace).await);
    fill_portable(&source).await;
    let workspace = back_up(source.url()).await;

    workspace
        .expect(&restore(target.url(), "--apply"), 2, "would ignore the ids; upgrade it to 6.2.4, or add -o topic")
        .await;
    let records = workspace.pipe(&restore(target.url(), "-o topic"), "").await.ok();

    let keys: Vec<_> = records.lines().filter_map(|line| Some(line.split_once('\t')?.0)).collect();
    let position = |subject: &str| {
        let key = format!(r#"{{"keytype":"SCHEMA","subject":"{subject}","version":1,"magic":1}}"#);
        keys.iter().position(|known| *known == key).expect(subject)
    };
    assert!(position("money") < position("orders") && keys[0].contains(RESERVED), "{records}");
    assert!(keys.contains(&r#"{"keytype":"CONFIG","subject":null,"magic":0}"#), "{records}");
    assert_eq!((keys.len(), records.matches(r#""deleted":true"#).count(), writes(&fake)), (13, 3, 0));
}

#[tokio::test]
async fn registry_that_ignores_the_id_gets_no_schema_of_the_backup() {
    let ((_source_fake, source), (fake, target)) =
        (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    fill_portable(&source).await;
    let workspace = back_up(source.url()).await;
    fake.fail("POST /subjects/{}/versions", usize::MAX, Fault::Reply(Answer::ok(json!({"id": 1}))));

    workspace.expect(&restore(target.url(), "--apply"), 2, "stored the schema under id 1").await;

    assert_eq!(fake.count("POST /subjects/{}/versions"), 1, "only the placeholder");
}

#[tokio::test]
async fn the_operator_sees_the_modes_of_karapace_6_2_4() {
    let fake = Fake::start(Flavour::Karapace).await;
    fake.deploy(Deployment::of_release([6, 2, 4]));
    fake.behind("PUT", "/mode", json!({"mode": "IMPORT"}));
    let stage =
        crate::fixture::stage::Stage::bare(crate::fixture::world::shared().await, "karapace-modes", &fake.url()).await;
    stage.connect(json!({})).await;

    assert_eq!(stage.until_registry_is("default", "True", "Connected").await.text("/status/mode"), "IMPORT");
    stage.end().await;
}
