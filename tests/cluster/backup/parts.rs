//! A move of some subjects keeps their level and reserves every id, whether the backup or the restore selects them.

use axum::http::{Method, StatusCode};
use axum::response::IntoResponse;
use rstest::rstest;
use serde_json::json;
use test_support::fake::{Fault, Flavour};
use test_support::harness::workspace::{Workspace, record};
use test_support::harness::{self, Process, Registry, TIMEOUT};

use super::support::*;
use crate::fixture::plain::Plain;

/// The flags of the backup and of the restore that select the subjects of a unit.
fn selecting(unit: &str, is_in_backup: bool) -> (String, String) {
    let flag = format!(" --subject {unit}.*");
    if is_in_backup { (flag, String::new()) } else { (String::new(), flag) }
}

async fn move_unit(source: &Plain, target: &Plain, unit: &str, is_in_backup: bool) -> Workspace {
    let (in_backup, in_restore) = selecting(unit, is_in_backup);
    let workspace = Workspace::new();
    workspace.expect(&format!("backup --to {FILE} {}{in_backup}", flags(source.url())), 0, "Backed up").await;
    workspace.expect(&restore(target.url(), &format!("--apply --accept-loss{in_restore}")), 0, "Restored").await;
    workspace
}

async fn accepts_a_break(registry: &Plain, subject: &str, name: &str) -> bool {
    registry.register(subject, "AVRO", &record(name, "id:string")).await.status == 200
}

#[rstest]
#[tokio::test]
async fn two_units_move_to_apicurio_with_their_levels_and_ids(#[values(true, false)] is_in_backup: bool) {
    let (fake, source) = started(Flavour::Karapace).await;
    add(&source, "money", "Money", "id:int").await;
    source.set_level("money", "FULL").await;
    add_referrer(&source, "shop.refunds", "Money", "money").await;
    add(&source, "money", "Money", "id:int note:int=0").await;
    add(&source, "shop.orders", "Order", "id:int").await;
    let key_id = add(&source, "shop.orders-key", "Key", "id:int").await;
    // Far above the margin that the ids of the first unit would get.
    fake.ids_from(5_000);
    let later_id = add(&source, "billing.invoices", "Invoice", "id:int").await;
    add(&source, "billing.invoices-key", "Key", "id:int").await;
    add_referrer(&source, "billing.refunds", "Money", "money").await;
    let server = Registry::start_with(&format!("units-{is_in_backup}"), &[]).await;
    let target = Plain::new(&server.url());

    move_unit(&source, &target, "shop", is_in_backup).await;

    assert!(!accepts_a_break(&target, "shop.orders", "Order").await);
    assert_eq!(target.versions("money").await, [1, 2]);
    assert_eq!(target.level("money").await.as_deref(), Some("FULL"));
    assert!(add(&target, "shop.new", "New", "id:int").await > later_id);

    add(&source, "billing.invoices-key", "Key", "id:int draft:int=0").await;
    soft_delete(&source, "billing.invoices-key", 2).await;
    let second_key_id = add(&source, "billing.invoices-key", "Key", "id:int region:int=0").await;
    let newest_money_id = add(&source, "money", "Money", "id:int note:int=0 more:int=0").await;

    let workspace = move_unit(&source, &target, "billing", is_in_backup).await;

    let id_of = async |subject, version| target.version(subject, version).await.unwrap()["id"].clone();
    assert_eq!(id_of("billing.invoices-key", "1").await, key_id);
    assert_eq!(id_of("billing.invoices-key", "latest").await, second_key_id);
    assert_eq!(target.versions("billing.invoices-key").await, [1, 3]);
    assert_eq!(id_of("money", "latest").await, newest_money_id);
    assert_eq!(id_of("billing.refunds", "latest").await, id_of("shop.refunds", "latest").await);
    assert!(!accepts_a_break(&target, "billing.invoices", "Invoice").await);
    assert_eq!(add(&target, "billing.invoices", "Invoice", "id:int").await, later_id);
    assert_eq!(target.get("/config").await["compatibilityLevel"], "NONE");
    if is_in_backup {
        workspace.expect(&verify(target.url()), 0, "Every id").await;
    }
}

/// The URL of a proxy that forwards every request to an Apicurio, except for the deletes.
fn without_deletes(url: &str) -> String {
    let (origin, path) = url.split_at(url.find("/apis").unwrap());
    let (origin, listener) = (origin.to_owned(), harness::free_listener());
    let address = listener.local_addr().unwrap();
    let forward = async move |request: axum::extract::Request| {
        let (parts, body) = request.into_parts();
        if parts.method == Method::DELETE {
            return StatusCode::FORBIDDEN.into_response();
        }
        let request = harness::http().request(parts.method, format!("{origin}{}", parts.uri)).headers(parts.headers);
        let answer = request.body(axum::body::to_bytes(body, usize::MAX).await.unwrap()).send().await.unwrap();
        (answer.status(), answer.headers().clone(), answer.bytes().await.unwrap()).into_response()
    };
    tokio::spawn(axum::serve(listener, axum::Router::new().fallback(forward)).into_future());
    format!("http://{address}{path}")
}

#[tokio::test]
async fn next_run_soft_deletes_what_an_interrupted_move_to_apicurio_left_live() {
    let (_fake, source) = started(Flavour::Karapace).await;
    add(&source, "shop.orders-key", "Key", "id:int").await;
    add(&source, "billing.invoices-key", "Key", "id:int").await;
    add(&source, "billing.invoices-key", "Key", "id:int draft:int=0").await;
    soft_delete(&source, "billing.invoices-key", 2).await;
    let server = Registry::start_with("interrupted-move", &[]).await;
    let (target, workspace) = (Plain::new(&server.url()), back_up(source.url()).await);
    workspace.expect(&restore(target.url(), "--apply --accept-loss --subject shop.*"), 0, "Restored").await;
    let rest = "--apply --accept-loss";
    workspace.expect(&restore(&without_deletes(target.url()), rest), 2, "soft-delete").await;
    assert_eq!(target.versions("billing.invoices-key").await, [1, 2]);

    workspace.expect(&restore(target.url(), rest), 0, "").await;

    assert_eq!(target.versions("billing.invoices-key").await, [1]);

    // A version that a person has enabled again stays. Apicurio lists its times in whole seconds.
    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    let native = target.url().replace("ccompat/v7", "registry/v3");
    let state = "/groups/default/artifacts/billing.invoices-key/versions/2/state";
    let enabled = harness::http().put(format!("{native}{state}")).header("content-type", "application/json");
    enabled.body(r#"{"state": "ENABLED"}"#).send().await.unwrap().error_for_status().unwrap();
    workspace.expect(&restore(target.url(), rest), 0, "stays live in the registry").await;
    assert_eq!(target.versions("billing.invoices-key").await, [1, 2]);
}

#[rstest]
#[tokio::test]
async fn level_on_a_subject_keeps_the_settings_of_the_target_in_force(#[values(true, false)] is_in_backup: bool) {
    let ((_source, source), (_target, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    source.put("/config", json!({"compatibility": "FULL"})).await;
    add(&source, "shop.orders", "Order", "id:int").await;
    target.put("/config", json!({"compatibility": "NONE", "normalize": true})).await;

    move_unit(&source, &target, "shop", is_in_backup).await;

    let config = target.get("/config/shop.orders").await;
    assert_eq!((&config["compatibilityLevel"], &config["normalize"]), (&json!("FULL"), &json!(true)));
}

#[tokio::test]
async fn verify_fails_until_the_inherited_level_is_in_force() {
    let ((_source, source), (fake, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    add(&source, "shop.orders", "Order", "id:int").await;
    let workspace = move_unit(&source, &target, "shop", true).await;
    assert_eq!(fake.count("PUT /config/{}"), 0);
    target.put("/config", json!({"compatibility": "NONE"})).await;

    workspace.expect(&verify(target.url()), 1, r#"inherited compatibility "BACKWARD", and has "NONE""#).await;

    workspace.expect(&restore(target.url(), "--apply"), 0, "").await;
    workspace.expect(&verify(target.url()), 0, "Every id").await;
}

#[tokio::test]
async fn verify_finds_a_shared_type_whose_referrer_has_not_moved() {
    let ((_source, source), (_target, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    add(&source, "money", "Money", "id:int").await;
    add_referrer(&source, "shop.refunds", "Money", "money").await;
    add_referrer(&source, "billing.refunds", "Money", "money").await;
    let workspace = move_unit(&source, &target, "shop", true).await;
    workspace.remove(FILE);
    workspace.expect(&format!("backup --to {FILE} {} --subject billing.*", flags(source.url())), 0, "Backed up").await;

    workspace.expect(&verify(target.url()), 1, "Missing (1)").await;
}

#[tokio::test]
async fn version_whose_number_a_producer_has_taken_fails_verify_until_it_is_registered_again() {
    let ((_source, source), (fake, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    add(&source, "shop.orders", "Order", "id:int").await;
    fake.ids_from(5_000);
    add(&target, "shop.orders", "Order", "id:int note:int=0").await;

    let workspace = move_unit(&source, &target, "shop", true).await;

    workspace.expect(&verify(target.url()), 1, "its producers do not find it").await;
    add(&target, "shop.orders", "Order", "id:int").await;
    workspace.expect(&verify(target.url()), 0, "Every id").await;
}

#[tokio::test]
async fn partial_backup_of_an_earlier_release_restores_with_a_warning() {
    let ((_fake, target), workspace) = (started(Flavour::Confluent).await, Workspace::new());
    workspace.write(FILE, include_bytes!("part-0.8.0.jsonl.gz"));

    let warning = "does not say which level its subjects inherited";
    workspace.expect(&restore(target.url(), "--apply"), 0, warning).await;

    workspace.expect(&verify(target.url()), 0, warning).await;
    assert_eq!(target.versions("shop.orders").await, [1]);
}

#[rstest]
#[tokio::test]
async fn stopped_restore_says_how_to_go_on(#[values("INT", "TERM")] signal: &str) {
    const IMPORT: &str = "POST /subjects/{}/versions";
    let ((_source, source), (fake, target)) = (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    add(&source, "orders", "Order", "id:int").await;
    let (workspace, line) = (back_up(source.url()).await, restore(target.url(), "--apply"));
    fake.fail(IMPORT, 1, Fault::NeverAnswer);
    let mut process = Process::start("restore", workspace.command(&line), &workspace.0.join("restore.log"));
    fake.until_count(IMPORT, 1).await;

    process.signal(signal);

    let status = process.exit(TIMEOUT).await;
    assert_eq!(status.code(), Some(2));
    assert!(process.log_tail().contains("IMPORT mode; keep the producers stopped, and run the same command again"));
    workspace.expect(&line, 0, "Restored 1 version").await;
    assert_eq!(target.get("/mode").await["mode"], "READWRITE");
}
