//! What `apply` writes, and what it prints.

use rstest::rstest;
use serde_json::json;
use test_support::harness::workspace::{consumer, manifest};

use super::*;

const PROJECT: &str = "include: [schemas]\ncompatibility: FULL\n";

#[rstest]
#[tokio::test]
async fn references_and_levels_are_written_once(
    #[values(Flavour::Confluent, Flavour::Karapace, Flavour::Redpanda)] flavour: Flavour,
) {
    let setting = Setting::on(flavour).await;
    setting.workspace.write("registrar.yaml", format!("{PROJECT}avroTypes: References\n"));
    setting.workspace.write("schemas/Money.avsc", record("Money", "cents:long"));
    setting.workspace.write(ORDERS, record("Order", "total:Money"));
    setting.workspace.write("users.yaml", manifest("users-value", "schemaType: AVRO", &record("User", A)));
    setting.workspace.write("level.yaml", resource("SubjectConfig", "users-value", "compatibility: FORWARD"));
    setting.workspace.commit();

    setting.apply("--new-registry", 0, "Schema orders-value: registered: version 1, id ").await;

    setting.apply_without_writes("--verbose", 0, "Schema orders-value: unchanged: version 1, id ").await;
    let store = setting.fake.backup();
    assert_eq!(store.latest("orders-value").unwrap().references[0]["subject"], "Money.avsc");
    assert_eq!(["orders-value", "users-value"].map(|it| setting.level(it).unwrap()), ["FULL", "FORWARD"]);
}

#[tokio::test]
async fn json_has_the_version_and_id_of_every_subject() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("schemas/users-value.avsc", record("User", A));
    setting.workspace.commit();

    let report = setting.workspace.report(&setting.line("")).await;

    let row = |entry: &Value| json!(["subject", "action", "written", "version", "id"].map(|key| &entry[key]));
    assert_eq!(
        report["resources"].as_array().unwrap().iter().map(row).collect::<Vec<_>>(),
        [json!(["orders-value", "unchanged", false, 1, 1]), json!(["users-value", "create", true, 1, 2])]
    );
}

#[tokio::test]
async fn one_rejection_stops_every_write() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("schemas/users-value.avsc", record("User", A));
    setting.commit_orders("id:int");

    let output = setting.apply_without_writes("", 1, "TYPE_MISMATCH").await;

    assert!(output.contains("nothing was written"), "{output}");
}

#[tokio::test]
async fn level_is_set_before_the_version_of_the_same_commit() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: NONE\n");
    setting.commit_orders("id:int");

    setting.apply("", 0, "changed the level to NONE, and registered: version 2").await;
}

#[tokio::test]
async fn referrer_follows_its_changed_reference() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", REFERENCES);
    setting.workspace.write(ORDERS, record("Order", "total:Money"));
    for (fields, version) in [("cents:long", 1), ("cents:long unit:int=0", 2)] {
        setting.workspace.write("schemas/Money.avsc", record("Money", fields));
        setting.workspace.commit();

        setting.apply("--new-registry", 0, &format!("orders-value: registered: version {version}")).await;

        assert_eq!(setting.fake.backup().latest("orders-value").unwrap().references[0]["version"], version);
    }
}

#[tokio::test]
async fn removed_file_deletes_nothing() {
    let setting = Setting::new().await;
    setting.workspace.write("users.yaml", manifest("users-value", "deletionPolicy: HardDelete", &record("User", A)));
    setting.workspace.write("orders.yaml", manifest("orders-value", "schemaType: AVRO", &record("Order", A)));
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "2 new").await;
    setting.workspace.remove("users.yaml");
    setting.workspace.commit();

    setting.apply_without_writes("--against-git HEAD~1", 0, "1 unchanged").await;
}

#[rstest]
#[case::blocking("enforcement: Block", 1, vec![2])]
#[case::warning("enforcement: Warn", 0, vec![2, 1])]
#[tokio::test]
async fn only_a_blocking_consumer_holds_a_change(#[case] field: &str, #[case] code: i32, #[case] sizes: Vec<usize>) {
    let setting = Setting::new().await;
    let (old, new) = (record("Order", "id:string total:int"), record("Order", A));
    setting.workspace.write("billing.yaml", consumer("billing", "orders-value", field, &old));
    setting.workspace.write("orders.yaml", manifest("orders-value", "schemaType: AVRO", &old));
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "").await;
    setting.workspace.write("orders.yaml", manifest("orders-value", "schemaType: AVRO", &new));
    setting.workspace.commit();

    setting.apply("", code, "billing").await;

    assert_eq!(setting.sizes("orders-value"), sizes);
}

/// Commits a break of `orders-value` with the override that `apply` offers.
pub async fn commit_overridden_break(setting: &Setting, project: &str) {
    setting.workspace.write("registrar.yaml", project);
    setting.commit_orders("id:int");
    let report = setting.workspace.report(&setting.line("")).await;
    let offer = &report["resources"][0]["override"];
    let entry = json!({
        "subject": "orders-value", "reason": "a test",
        "fingerprint": offer["fingerprint"], "replacesFingerprint": offer["replacesFingerprint"],
    });
    setting.workspace.write("registrar.yaml", format!("{project}overrides: [{entry}]\n"));
    setting.workspace.commit();
}

#[tokio::test]
async fn override_registers_a_break_and_restores_the_declared_level() {
    let setting = Setting::with_history(&[A]).await;
    commit_overridden_break(&setting, PROJECT).await;

    setting.apply("", 0, "registered: version 2").await;

    assert_eq!(setting.level("orders-value").as_deref(), Some("FULL"));
    setting.apply_without_writes("--verbose", 0, "unchanged: version 2").await;
}

#[tokio::test]
async fn override_needs_a_declared_level() {
    let setting = Setting::with_history(&[A]).await;
    commit_overridden_break(&setting, "include: [schemas]\n").await;

    setting.apply_without_writes("", 1, "declare this subject's compatibility").await;
}

#[rstest]
#[case::registry_resource(Some("global: {compatibility: FULL}"), false)]
#[case::project(None, true)]
#[case::project_beside_a_registry_resource(Some("management: Full"), true)]
#[tokio::test]
async fn global_level_binds_always_and_is_written_only_when_asked(
    #[case] registry_field: Option<&str>,
    #[case] is_in_project: bool,
) {
    let setting = Setting::new().await;
    let write = |fields| {
        setting.workspace.write("orders.yaml", manifest("orders-value", "schemaType: AVRO", &record("Order", fields)))
    };
    if let Some(field) = registry_field {
        setting
            .workspace
            .write("registry.yaml", resource("SchemaRegistry", "default", &format!("urls: ['http://a'], {field}")));
    }
    if is_in_project {
        setting.workspace.write("registrar.yaml", "globalCompatibility: FULL\n");
    }
    write("id:string total:int");
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "only --global writes them").await;
    assert_ne!(setting.level("").as_deref(), Some("FULL"));

    write(A);
    setting.workspace.commit();
    setting.apply_without_writes("", 1, "FULL").await;

    write("id:string total:int");
    setting.workspace.commit();
    setting.apply("--global", 0, "applied the global settings").await;
    assert_eq!(setting.level("").as_deref(), Some("FULL"));
    setting.apply_without_writes("--global", 0, "").await;
}

#[tokio::test]
async fn large_plan_lists_the_subjects_and_still_finds_a_foreign_one() {
    let setting = Setting::new().await;
    for number in 0..200 {
        setting.workspace.write(&format!("schemas/{number:03}-value.avsc"), record("Order", B));
    }
    setting.register("199-value", "Order", A);
    setting.workspace.commit();

    setting.apply_without_writes("--new-registry", 1, "199 new, 1 rejected").await;

    let reads =
        setting.fake.log().iter().filter(|logged| logged.request.path.ends_with(&["latest".to_owned()])).count();
    // The listing follows the hundredth absent subject.
    assert!((100..150).contains(&reads), "{reads}");
}

#[tokio::test]
async fn version_that_serializers_would_miss_is_reported_and_normalize_cures_it() {
    let setting = Setting::new().await;
    let text = r#"syntax = "proto3"; package t; message A { B b = 1; } message B { string s = 1; }"#;
    setting.workspace.write("registrar.yaml", PROJECT);
    setting.workspace.write("schemas/orders-value.proto", text);
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "warning[NotNormalized]").await;
    setting.apply_without_writes("", 0, "from before this change: 1 NotNormalized").await;
    setting.apply_without_writes("--verbose", 0, "set normalize: [PROTOBUF] in registrar.yaml").await;

    setting.workspace.write("registrar.yaml", format!("{PROJECT}normalize: [PROTOBUF]\n"));
    setting.workspace.commit();
    let output = setting.apply("", 0, "registered: version 2").await;
    assert!(output.contains("0 warnings"), "{output}");

    setting.apply_without_writes("", 0, "1 unchanged; 0 warnings").await;
}
