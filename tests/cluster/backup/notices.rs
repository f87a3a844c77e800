//! The plan says when the registry stays in IMPORT mode, and that GUIDs may change.

use serde_json::json;
use test_support::fake::Flavour;

use super::support::*;

#[tokio::test]
async fn backup_from_import_mode_leaves_the_target_in_it() {
    let (_source_fake, source) = started(Flavour::Confluent).await;
    let (_target_fake, target) = started(Flavour::Confluent).await;
    add(&source, "users", "User", "mail:string").await;
    source.put("/mode?force=true", json!({"mode": "IMPORT"})).await;
    let workspace = back_up(source.url()).await;

    workspace.expect(&restore(target.url(), ""), 3, "the registry stays in IMPORT mode").await;
    workspace.expect(&restore(target.url(), "--apply"), 0, "the registry stays in IMPORT mode").await;

    assert_eq!(target.get("/mode").await["mode"], "IMPORT");
}

#[tokio::test]
async fn guid_of_a_respelled_text_is_reported() {
    let (source_fake, source) = started(Flavour::Confluent).await;
    let (_target_fake, target) = started(Flavour::Confluent).await;
    source_fake.store_verbatim("old", "AVRO", r#"{"name": "Old", "type": "record", "fields": []}"#);
    add(&source, "users", "User", "mail:string").await;
    let workspace = back_up(source.url()).await;

    workspace.expect(&restore(target.url(), ""), 3, "GUIDs may change").await;
    workspace.expect(&restore(target.url(), "--apply"), 0, "(1):\n  \"old\" version 1 (id 1) had GUID").await;
}
