//! The schema of a reserved id is valid in every registry, and decodes no message.

use serde_json::json;
use test_support::fake::Flavour;
use test_support::harness::{programs, python, tools};

use super::support::*;
use crate::fixture::plain::Plain;
use crate::serializers::{REQUIREMENTS, script};

/// Leaves a registry as release 0.3.0 did after it had imported its placeholder.
async fn add_released_placeholder(registry: &Plain, id: i64) {
    let schema =
        json!({"type": "record", "name": format!("ReservedId{id}"), "fields": [{"name": "reserved", "type": []}]});
    registry.put("/mode?force=true", json!({"mode": "IMPORT"})).await;
    registry.post(RESERVED, json!({"id": id, "version": id, "schema": schema.to_string()})).await.ok();
}

#[tokio::test]
async fn no_message_decodes_with_a_reserved_id() {
    if programs::on_path("python3").is_none() {
        return programs::skip("python3 is not installed");
    }
    let ((_source_fake, source), (_fake, target)) =
        (started(Flavour::Confluent).await, started(Flavour::Redpanda).await);
    add(&source, "users", "User", "mail:string").await;
    back_up(source.url()).await.expect(&restore(target.url(), "--apply --accept-loss"), 0, "above 1001").await;

    let mut decode = python::with(REQUIREMENTS);
    decode.args([&script("reserved_id.py").await, target.url(), "1001"]);

    assert_eq!(tools::run("python3", decode, "").await.ok().trim(), "7 of 7");
}

#[tokio::test]
async fn restore_that_release_0_3_0_began_is_finished() {
    let ((_source_fake, source), (_fake, target)) =
        (started(Flavour::Confluent).await, started(Flavour::Confluent).await);
    add(&source, "users", "User", "mail:string").await;
    add_released_placeholder(&target, 1001).await;

    back_up(source.url()).await.expect(&restore(target.url(), "--apply"), 0, "Restored 1 version").await;

    assert_eq!(target.get(&format!("/subjects/{RESERVED}/versions?deleted=true")).await, json!([1001]));
    assert_eq!((target.versions(RESERVED).await, add(&target, "new", "New", "id:int").await), (vec![], 1002));
}

#[tokio::test]
async fn backup_with_a_placeholder_of_release_0_3_0_is_restored_into_redpanda() {
    let ((_source_fake, source), (_fake, target)) =
        (started(Flavour::Confluent).await, started(Flavour::Redpanda).await);
    add(&source, "users", "User", "mail:string").await;
    add_released_placeholder(&source, 1001).await;
    soft_delete(&source, RESERVED, 1001).await;
    source.put("/mode", json!({"mode": "READWRITE"})).await;
    let workspace = back_up(source.url()).await;

    workspace.expect(&restore(target.url(), "--apply --accept-loss"), 0, "Restored 2 versions").await;

    workspace.expect(&verify(target.url()), 0, "Every id").await;
}
