//! The commands on a Confluent that merges its scopes.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::Flavour;
use test_support::harness::workspace::Workspace;

use super::writes::commit_overridden_break;
use super::{A, Setting, resource, writes};
use crate::backup::support::flags;

/// A registry with this global level, in which the config of `orders-value` has nothing but `normalize`.
async fn normalizing_under(global: &str) -> Setting {
    let setting = Setting::on(Flavour::Confluent84).await;
    setting.fake.behind("PUT", "/config", json!({"compatibility": global}));
    setting.fake.behind("PUT", "/config/orders-value", json!({"normalize": true}));
    setting.commit_orders(A);
    setting.apply("--new-registry", 0, "registered").await;
    setting
}

fn stored_config(setting: &Setting) -> Value {
    json!(setting.fake.backup().configs["orders-value"])
}

#[tokio::test]
async fn declared_backward_is_written_under_a_global_none_and_then_read_once() {
    let setting = normalizing_under("NONE").await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: BACKWARD\n");
    setting.workspace.commit();

    setting.apply("", 0, "changed the level from NONE to BACKWARD").await;

    assert_eq!(stored_config(&setting), json!({"compatibility": "BACKWARD", "normalize": true}));
    setting.apply_without_writes("--verbose", 0, "unchanged").await;
    let log = setting.fake.log();
    let reads: Vec<_> = log.iter().filter(|logged| logged.request.path == ["config", "orders-value"]).collect();
    assert!(
        !reads.is_empty() && reads.iter().all(|logged| !logged.request.query.is_empty()),
        "only the level in force"
    );
}

#[tokio::test]
async fn level_that_may_be_inherited_is_written_only_before_the_global_one_changes() {
    let setting = normalizing_under("BACKWARD").await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: BACKWARD\n");
    setting.workspace.commit();
    setting.apply_without_writes("--verbose", 0, "unchanged").await;

    setting
        .workspace
        .write("registrar.yaml", "include: [schemas]\ncompatibility: BACKWARD\nglobalCompatibility: NONE\n");
    setting.workspace.commit();
    setting.apply("--global", 0, "NONE").await;

    assert_eq!(stored_config(&setting), json!({"compatibility": "BACKWARD", "normalize": true}));
}

#[tokio::test]
async fn loss_of_old_readers_is_rejected_under_an_inherited_full() {
    let setting = normalizing_under("FULL").await;
    let order =
        |field: Value| json!({"type": "record", "name": "Order", "fields": [{"name": "id", "type": "string"}, field]});
    let versions = [
        (json!({"name": "note", "type": "string", "default": ""}), 0, "registered"),
        (json!({"name": "remark", "type": "string", "default": "", "aliases": ["note"]}), 1, "loses data"),
    ];
    for (field, code, part) in versions {
        setting.workspace.write(super::ORDERS, order(field).to_string());
        setting.workspace.commit();
        setting.apply("", code, part).await;
    }
}

#[rstest]
#[tokio::test]
async fn export_declares_no_inherited_level(#[values("FULL", "BACKWARD")] global: &str) {
    let setting = normalizing_under(global).await;

    setting.workspace.expect(&format!("export --dir out {}", flags(&setting.fake.url())), 0, "exported").await;

    let manifest = setting.workspace.read("out/orders-value.yaml");
    assert!(manifest.contains("normalize: true") && !manifest.contains("compatibility"), "{manifest}");
}

#[tokio::test]
async fn override_needs_no_declared_level_and_writes_none() {
    let setting = normalizing_under("FULL_TRANSITIVE").await;
    commit_overridden_break(&setting, "include: [schemas]\n").await;
    let plan = setting.dry_run("", 3, "would register").await;
    assert!(!plan.contains("also declare"), "{plan}");
    setting.fake.clear_log();

    setting.apply("", 0, "registered: version 2").await;

    assert_eq!(writes(&setting.fake), ["POST /subjects/{}/versions"]);
    setting.apply_without_writes("--verbose", 0, "unchanged: version 2").await;
}

#[tokio::test]
async fn override_that_has_to_lower_the_level_needs_a_declared_one() {
    let setting = normalizing_under("FULL").await;
    setting.fake.behind("PUT", "/config", json!({"validateFields": true}));
    commit_overridden_break(&setting, "include: [schemas]\n").await;

    setting.apply_without_writes("", 1, "declare this subject's compatibility").await;
}

#[tokio::test]
async fn check_under_a_declared_logical_policy_is_lenient_and_offers_no_override() {
    let workspace = Workspace::new();
    let write = |properties: Value| {
        let text = json!({"type": "object", "properties": properties}).to_string();
        workspace.write("orders.yaml", resource("Schema", "orders", &format!("schemaType: JSON, schema: '{text}'")));
    };
    workspace.write("config.yaml", resource("SubjectConfig", "orders", "compatibilityPolicy: LOGICAL_V3"));
    write(json!({"id": {"type": "string"}}));
    workspace.commit();

    write(json!({"id": {"type": "string"}, "note": {"type": "string"}}));
    workspace.expect("check .", 0, "BACKWARD compatible").await;
    workspace.expect("check . --profile confluent-8.3", 1, "not BACKWARD compatible").await;

    write(json!({"id": {"type": "integer"}}));
    let report = workspace.expect("check .", 1, "LOGICAL_V3 allows no exception").await;
    assert!(!report.contains("override"), "{report}");
}
