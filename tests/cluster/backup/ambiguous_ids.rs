//! An id that has two schemas in Karapace is reported, and keeps the one that consumers got.

use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::Workspace;

use super::support::*;
use crate::fixture::plain::Plain;

/// Id 1 has a soft-deleted schema in "old", and the served one in "users".
async fn karapace_with_two_schemas_under_one_id() -> (Fake, Plain) {
    let (fake, source) = started(Flavour::Karapace).await;
    add(&source, "old", "Old", "id:int").await;
    soft_delete(&source, "old", 1).await;
    fake.ids_from(1);
    assert_eq!(add(&source, "users", "User", "mail:string").await, 1);
    (fake, source)
}

#[tokio::test]
async fn backup_and_verify_warn() {
    let (_fake, source) = karapace_with_two_schemas_under_one_id().await;
    let workspace = Workspace::new();
    let warning = r#"id 1 has several schemas: consumers get that of "users" version 1"#;

    workspace.expect(&format!("backup --to {FILE} {}", flags(source.url())), 0, warning).await;
    workspace.expect(&format!("verify {FILE}"), 0, warning).await;
    workspace.expect(&verify(source.url()), 0, warning).await;
}

#[tokio::test]
async fn restore_gives_the_id_the_schema_that_the_source_served() {
    let (_source_fake, source) = karapace_with_two_schemas_under_one_id().await;
    let (_target_fake, target) = started(Flavour::Confluent).await;
    let workspace = back_up(source.url()).await;

    workspace.expect(&restore(target.url(), "--apply --accept-loss --skip-conflicts"), 0, "Restored 1 version").await;

    assert!(target.get("/schemas/ids/1").await["schema"].to_string().contains("User"));
    workspace.expect(&verify(target.url()), 0, "Every id").await;
}
