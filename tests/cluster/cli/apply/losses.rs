//! What `apply` does not register, although the registry would accept it.

use rstest::rstest;
use serde_json::json;
use test_support::harness::workspace::manifest;

use super::*;

const ORIGINAL: &str = "user_id:int=0";
const RENAMED: &str = "userId:int=0";
const ACKNOWLEDGED: &str =
    "acknowledge: [{subject: orders-value, code: RenameWithoutAlias, path: Order.user_id, reason: unused}]\n";

async fn registered(flavour: Flavour, fields: &str) -> Setting {
    let setting = Setting::on(flavour).await;
    if flavour == Flavour::Apicurio {
        setting.fake.behind("PUT", "/config", json!({"compatibility": "NONE"}));
    }
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    setting.commit_orders(fields);
    setting.apply("--new-registry", 0, "registered").await;
    setting
}

fn commit_message(setting: &Setting, body: &str) {
    setting
        .workspace
        .write("schemas/m-value.proto", format!("syntax = \"proto3\";\nmessage M {{ bool b = 9; {body} }}\n"));
    setting.workspace.commit();
}

#[rstest]
#[tokio::test]
async fn loss_is_rejected_on_each_registry_until_it_is_acknowledged(
    #[values(Flavour::Confluent, Flavour::Karapace, Flavour::Redpanda, Flavour::Apicurio)] flavour: Flavour,
) {
    let setting = registered(flavour, ORIGINAL).await;
    setting.commit_orders(RENAMED);

    setting.plan("", 1, "error[RenameWithoutAlias]").await;
    let output = setting.apply_without_writes("", 1, r#"path: "Order.user_id@"#).await;
    assert!(!output.contains("warning[RenameWithoutAlias]"), "{output}");

    setting.workspace.write("registrar.yaml", format!("include: [schemas]\n{ACKNOWLEDGED}"));
    setting.workspace.commit();
    setting.apply("", 0, "registered: version 2").await;
}

#[tokio::test]
async fn loss_only_warns_on_a_disposable_registry_and_its_revert_passes_anywhere() {
    let setting = registered(Flavour::Confluent, ORIGINAL).await;
    setting.commit_orders(RENAMED);
    setting.apply("--disposable", 0, "warning[RenameWithoutAlias]").await;

    setting.commit_orders(ORIGINAL);

    setting.apply("", 0, "version 3").await;
}

#[tokio::test]
async fn earlier_release_keeps_the_acknowledgement_of_its_commit() {
    let setting = Setting::with_releases(Flavour::Confluent, "include: [schemas]\nreleases: 'v*'\n").await;
    let project = setting.workspace.read("registrar.yaml");
    setting.release("v1", &format!("{A} {ORIGINAL}"));
    setting.workspace.write("registrar.yaml", format!("{project}{ACKNOWLEDGED}"));
    setting.release("v2", &format!("{A} {RENAMED}"));
    setting.workspace.write("registrar.yaml", project);
    setting.release("v3", &format!("{A} {RENAMED} note:int=0"));

    setting.apply("", 0, "").await;

    assert_eq!(setting.sizes("orders-value"), [1, 2, 2, 3]);
}

#[tokio::test]
async fn key_keeps_its_id_when_a_shared_type_is_edited_and_reverted() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\navroTypes: References\n");
    setting.workspace.write("schemas/orders-key.avsc", record("Key", "id:Id"));
    let edit = |fields| {
        setting.workspace.write("schemas/Id.avsc", record("Id", fields));
        setting.workspace.commit();
    };
    edit(A);
    setting.apply("--new-registry", 0, "registered").await;
    edit(B);
    setting.apply_without_writes("", 1, "error[KeySchemaChanged]").await;
    // The operator registers the shared type by itself.
    setting.register("Id.avsc", "Id", B);

    edit(A);

    setting.apply("", 0, "").await;
    assert_eq!((setting.sizes("Id.avsc"), setting.sizes("orders-key")), (vec![1, 2, 1], vec![1]));
}

/// Karapace cannot make an earlier version the latest again.
#[rstest]
#[case::misreads_the_latest(&["int32 n = 1;", "int64 n = 1;"], "int32 n = 1;", 0, "warning[ValuesMayNotFit]")]
#[case::number_is_reused(&["", "string note = 2;", ""], "string extra = 2;", 1, "error[NumberReused]")]
#[tokio::test]
async fn reverted_version_that_stays_the_latest_still_counts(
    #[case] applied: &[&str],
    #[case] change: &str,
    #[case] code: i32,
    #[case] part: &str,
) {
    let setting = Setting::on(Flavour::Karapace).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    for body in applied {
        commit_message(&setting, body);
        setting.apply("--new-registry", 0, "").await;
    }

    commit_message(&setting, change);

    let line = format!("check --against-git HEAD~ --timeout 120 --registry {}", setting.fake.url());
    setting.workspace.expect(&line, code, part).await;
    setting.apply_without_writes("", code, part).await;
}

/// The last text of `applied` is a revert.
#[rstest]
#[case::reverted_field_gets_another_number(&["", "int64 n = 3;", ""], "int64 n = 4;", 1, "")]
#[case::returned_field_gets_another_number(&["int64 n = 3;", "reserved 3;", "int64 n = 3;"], "reserved 3; int64 n = 4;", 1, "error[NumberChanged]")]
#[case::loss_of_the_revert(&["int32 n = 1;", "int64 n = 1;", "int32 n = 1;"], "int32 n = 1; bool c = 2;", 0, "registered")]
#[case::advice_for_a_reused_number(&["", "int64 n = 3;", ""], "int32 n = 3;", 1, "another name and an unused number")]
#[case::that_advice_is_followed(&["", "int64 n = 3;", ""], "reserved 3; int32 m = 4;", 0, "registered")]
#[tokio::test]
async fn change_after_a_revert_has_the_same_losses_on_each_registry(
    #[case] applied: &[&str],
    #[case] change: &str,
    #[case] code: i32,
    #[case] part: &str,
    #[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour,
) {
    let setting = Setting::on(flavour).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    for body in applied {
        commit_message(&setting, body);
        setting.apply("--new-registry", 0, "").await;
    }

    commit_message(&setting, change);

    setting.apply("", code, part).await;
}

#[tokio::test]
async fn backward_is_assumed_on_apicurio_until_none_is_declared() {
    let setting = registered(Flavour::Apicurio, "id:string").await;
    setting.commit_orders("id:long");

    setting.apply_without_writes("", 1, "not BACKWARD compatible").await;

    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: NONE\n");
    setting.workspace.commit();
    setting.apply("", 0, "registered: version 2").await;
}

#[tokio::test]
async fn override_passes_the_assumed_level() {
    let setting = registered(Flavour::Apicurio, "id:string").await;
    setting.commit_orders("id:long");
    let output = setting.plan("--verbose", 1, "not BACKWARD compatible").await;
    assert!(!output.contains("compatibility: NONE"), "{output}");
    let line = output.lines().find(|line| line.contains("- {subject:")).expect("an offer");
    let line = line.replace("WHY THIS IS SAFE", "no data yet");

    setting.workspace.write("registrar.yaml", format!("include: [schemas]\noverrides:\n{line}\n"));
    setting.workspace.commit();

    setting.apply("", 0, "registered: version 2").await;
}

#[rstest]
#[case::by_default("--new-registry", 1, "is not in force")]
#[case::disposable("--disposable", 0, "registered")]
#[tokio::test]
async fn rule_that_the_registry_drops_fails_the_run(#[case] flag: &str, #[case] code: i32, #[case] part: &str) {
    let setting = Setting::new().await;
    let rule = "ruleSet: {domainRules: [{name: pii, kind: TRANSFORM, mode: WRITEREAD, type: ENCRYPT, tags: [PII]}]}";
    setting.workspace.write("users.yaml", manifest("users-value", rule, &record("User", A)));
    setting.workspace.commit();

    setting.apply(flag, code, part).await;
}
