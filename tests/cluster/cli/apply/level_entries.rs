//! `plan` lists what `spec.levels` would change, and `apply` writes it only with `--global`.

use rstest::rstest;
use test_support::harness::workspace::manifest;

use super::*;

/// `fields` continues the only entry, which matches `cdc.*`.
fn declare(setting: &Setting, fields: &str) {
    let spec = format!("urls: ['http://a'], levels: [{{subjects: ['cdc.*'], {fields}}}]");
    setting.workspace.write("platform/registry.yaml", resource("SchemaRegistry", "default", &spec));
    setting.workspace.commit();
}

fn write_orders(setting: &Setting, fields: &str) {
    setting.workspace.write("app/orders.yaml", manifest("cdc.orders", "schemaType: AVRO", &record("Order", fields)));
}

#[tokio::test]
async fn registry_resource_needs_no_schema_to_set_levels() {
    let setting = Setting::new().await;
    declare(&setting, "compatibility: FULL");
    setting.plan("", 0, "matches no subject").await;
    setting.register("cdc.orders", "Order", A);

    setting.plan("", 3, "cdc.orders: BACKWARD -> FULL").await;
    setting.apply_without_writes("", 0, "only --global writes spec.levels").await;
    setting.apply("--global", 0, "cdc.orders").await;

    assert_eq!(setting.level("cdc.orders").as_deref(), Some("FULL"));
    setting.apply_without_writes("--global", 0, "").await;
}

#[tokio::test]
async fn new_subject_gets_the_level_and_only_global_loosens_it() {
    let setting = Setting::new().await;
    write_orders(&setting, "id:int");
    declare(&setting, "compatibility: FULL");
    setting.apply("--new-registry --global", 0, "registered").await;
    assert_eq!(setting.level("cdc.orders").as_deref(), Some("FULL"));

    write_orders(&setting, "id:string");
    declare(&setting, "compatibility: NONE, loosen: true");

    setting.apply_without_writes("", 1, "not FULL").await;
    setting.apply("--global", 0, "registered").await;
}

#[tokio::test]
async fn level_that_is_not_written_still_binds_a_change() {
    let setting = Setting::new().await;
    write_orders(&setting, "id:int");
    declare(&setting, "compatibility: FULL");
    setting.apply("--new-registry", 0, "registered").await;
    assert_eq!(setting.level("cdc.orders"), None);

    write_orders(&setting, "id:long");
    setting.workspace.commit();

    setting.apply_without_writes("", 1, "not FULL").await;
}

#[rstest]
#[case::whole_repository("")]
#[case::outside_the_path("platform")]
#[tokio::test]
async fn subject_config_takes_precedence(#[case] path: &str) {
    let setting = Setting::new().await;
    setting.register("cdc.orders", "Order", A);
    setting.register("cdc.other", "Order", A);
    setting.fake.behind("PUT", "/config/cdc.orders", serde_json::json!({"compatibility": "FULL"}));
    setting.workspace.write("registrar.yaml", "include: [app]\n");
    setting.workspace.write("app/level.yaml", resource("SubjectConfig", "cdc.orders", "compatibility: FULL"));
    declare(&setting, "compatibility: NONE, loosen: true");

    assert!(!setting.plan(path, 3, "cdc.other").await.contains("FULL -> NONE"));
    setting.apply(&format!("--global {path}"), 0, "cdc.other").await;

    assert_eq!(setting.level("cdc.orders").as_deref(), Some("FULL"));
}
