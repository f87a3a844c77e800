//! `apply` loosens a level only if the newest commit asks for that, says so, and resets what is no longer declared.

use rstest::rstest;
use serde_json::json;
use test_support::harness::workspace::manifest;

use super::*;

const SUBJECT: &str = "orders-value";
const LOOSENING_ENTRY: &str = "levels: [{subjects: ['*'], compatibility: NONE, loosen: true}]";

impl Setting {
    fn write_registry(&self, fields: &str) {
        let spec = format!("urls: ['http://a'], {fields}");
        self.workspace.write("platform/registry.yaml", resource("SchemaRegistry", "default", &spec));
    }

    fn write_schema(&self, field: &str) {
        self.workspace.write("app/orders.yaml", manifest(SUBJECT, field, &record("Order", A)));
    }

    fn set_level(&self, level: &str) {
        self.fake.behind("PUT", &format!("/config/{SUBJECT}"), json!({"compatibility": level}));
    }

    fn level_in_force(&self) -> String {
        self.level(SUBJECT).or_else(|| self.level("")).unwrap_or("BACKWARD".to_owned())
    }

    async fn check(&self, more: &str, code: i32, part: &str) -> String {
        self.workspace.expect(&self.exact_line(more).replacen("apply", "check", 1), code, part).await
    }
}

/// The subject is registered, and one commit declares it without a level.
async fn registered(registry_fields: &str) -> Setting {
    let setting = Setting::new().await;
    setting.register(SUBJECT, "Order", A);
    setting.write_registry(registry_fields);
    setting.write_schema("");
    setting.workspace.commit();
    setting
}

/// Commits NONE in one of four places.
fn declare_none(setting: &Setting, place: &str, registry_fields: &str) {
    match place {
        "schema" => setting.write_schema("compatibility: NONE"),
        "config" => {
            setting.workspace.write("app/level.yaml", resource("SubjectConfig", SUBJECT, "compatibility: NONE"))
        }
        "entry" => setting.write_registry(&format!("{LOOSENING_ENTRY}, {registry_fields}")),
        _ => setting.write_registry(&format!("global: {{compatibility: NONE}}, {registry_fields}")),
    }
    setting.workspace.commit();
}

async fn loosen(setting: &Setting, place: &str, registry_fields: &str) {
    declare_none(setting, place, registry_fields);
    let output = setting.apply("--global", 0, "[LevelLoosened]").await;
    assert!(output.contains("from BACKWARD to NONE"), "{output}");
    assert_eq!(setting.level_in_force(), "NONE");
}

#[rstest]
#[tokio::test]
async fn revert_of_a_loosening_is_announced_and_reset(
    #[values("schema", "config", "entry", "global")] place: &str,
    #[values("resetRemovedSettings: true", "")] field: &str,
) {
    let setting = registered(field).await;
    loosen(&setting, place, field).await;

    setting.workspace.git("revert --no-edit HEAD");

    let offline = setting.workspace.expect("check --against-git HEAD~1", 0, "").await;
    assert!(!offline.contains("[LevelRetained]"), "{offline}");
    let output = setting.apply("--global", 0, "BACKWARD").await;
    let is_of_subject = matches!(place, "schema" | "config");
    assert_eq!(offline.contains("would reset"), is_of_subject, "{offline}");
    assert_eq!(output.contains("warning[LevelReset]"), is_of_subject, "{output}");
    assert_eq!(output.matches("warning[").count(), usize::from(is_of_subject), "{output}");
    assert_eq!((setting.level(SUBJECT), setting.level_in_force()), (None, "BACKWARD".to_owned()));
    setting.apply_without_writes("--global", 0, "").await;
}

#[rstest]
#[case::lenient("compatibilityPolicy: LENIENT", false)]
#[case::freeze("mode: READONLY", true)]
#[case::other_direction("compatibility: FORWARD", true)]
#[tokio::test]
async fn revert_only_tightens_by_default(#[case] field: &str, #[case] stays: bool) {
    let setting = registered("").await;
    setting.workspace.write("app/level.yaml", resource("SubjectConfig", SUBJECT, field));
    setting.workspace.commit();
    setting.apply("", 0, "").await;

    setting.workspace.git("revert --no-edit HEAD");

    let offline = setting.workspace.expect("check --against-git HEAD~1", 0, "").await;
    assert_eq!(offline.contains("would reset"), !stays, "{offline}");
    setting.fake.clear_log();
    setting.apply("", 0, "").await;
    assert_eq!(writes(&setting.fake).is_empty(), stays);
}

#[tokio::test]
async fn commit_that_cannot_be_read_does_not_hide_a_removed_level() {
    let field = "resetRemovedSettings: true";
    let setting = registered(field).await;
    loosen(&setting, "config", field).await;
    setting.workspace.write("app/level.yaml", resource("SubjectConfig", SUBJECT, "compatibility: [NONE"));
    setting.workspace.commit();
    setting.workspace.remove("app/level.yaml");
    setting.workspace.commit();

    setting.apply("", 0, "BACKWARD").await;

    assert_eq!(setting.level(SUBJECT), None);
}

#[tokio::test]
async fn registrar_yaml_resets_the_level_of_a_plain_file() {
    let setting = Setting::with_history(&[A]).await;
    for (level, expected) in
        [("compatibility: NONE", "NONE"), ("", "BACKWARD"), ("compatibility: FULL", "FULL"), ("", "FULL")]
    {
        setting.workspace.write("registrar.yaml", format!("resetRemovedSettings: true\n{level}\n"));
        setting.workspace.commit();

        let output = setting.apply("", 0, "").await;

        assert_eq!(setting.level_in_force(), expected);
        assert_eq!(output.contains("keeps the level FULL"), (level, expected) == ("", "FULL"), "{output}");
    }
}

#[tokio::test]
async fn new_schema_that_lowers_the_level_of_its_subject_gets_a_warning() {
    let setting = Setting::new().await;
    setting.register(SUBJECT, "Order", A);
    setting.set_level("FULL_TRANSITIVE");
    setting.workspace.commit();
    setting.write_schema("compatibility: BACKWARD");

    setting.check("--against-git HEAD --fail-on LevelLoosened", 1, "from FULL_TRANSITIVE to BACKWARD").await;
    setting.workspace.commit();
    setting.apply_without_writes("--fail-on LevelLoosened", 1, "from FULL_TRANSITIVE to BACKWARD").await;
}

#[tokio::test]
async fn offered_override_guesses_no_level() {
    let setting = Setting::with_history(&[A]).await;
    setting.set_level("FULL_TRANSITIVE");
    setting.workspace.write(ORDERS, record("Order", "id:long"));

    setting.check("--against-git HEAD --verbose", 1, "compatibility: FULL_TRANSITIVE").await;
    let offline =
        setting.workspace.expect("check --against-git HEAD -v", 1, "compatibility: LEVEL_IN_THE_REGISTRY").await;

    let rule = offline.lines().find(|line| line.contains("LEVEL_IN_THE_REGISTRY")).unwrap();
    setting.workspace.write("registrar.yaml", format!("rules:\n{rule}\n"));
    setting.apply_without_writes("", 2, "must be one of").await;
}

#[rstest]
#[case::misspelt_level("compatibility: FUL")]
#[case::misspelt_key("compatability: FULL")]
#[case::syntax_error("compatibility: [FULL")]
#[case::valid("compatibility: FULL")]
#[tokio::test]
async fn entry_leaves_the_subject_of_a_file_outside_the_path_alone(
    #[case] spec: &str,
    #[values(true, false)] has_project_file: bool,
) {
    let setting = Setting::new().await;
    setting.register(SUBJECT, "Order", A);
    setting.set_level("FULL");
    setting.write_registry(LOOSENING_ENTRY);
    setting.workspace.write("app/level.yaml", resource("SubjectConfig", SUBJECT, spec));
    if has_project_file {
        setting.workspace.write("registrar.yaml", "include: [app]\n");
    }
    setting.workspace.commit();

    let is_known = has_project_file && spec == "compatibility: FULL";
    setting.apply_without_writes("--global platform", 0, if is_known { "" } else { "app/level.yaml" }).await;
}

#[tokio::test]
async fn schema_does_not_loosen_below_an_entry_outside_the_path() {
    let setting = registered("levels: [{subjects: ['*'], compatibility: FULL}]").await;
    setting.apply("--global", 0, "FULL").await;
    setting.write_schema("compatibility: NONE");
    setting.workspace.commit();

    setting.apply_without_writes("app", 2, "platform/registry.yaml declares FULL").await;
}

#[rstest]
#[tokio::test]
async fn job_of_an_old_commit_does_not_loosen_again(#[values("schema", "config", "entry", "global")] place: &str) {
    let setting = registered("").await;
    declare_none(&setting, place, "");
    setting.workspace.git("revert --no-edit HEAD");
    let is_global = place == "global";
    setting.write_registry(if is_global {
        "global: {compatibility: FULL}"
    } else {
        "levels: [{subjects: ['*'], compatibility: FULL}]"
    });
    setting.workspace.commit();
    setting.apply("--global", 0, "FULL").await;

    setting.workspace.git("checkout --quiet --detach HEAD~2");

    setting.apply_without_writes("--global", 0, "stays FULL").await;
}

#[tokio::test]
async fn subject_config_of_another_registry_does_not_exempt_a_subject() {
    let setting = registered("levels: [{subjects: ['*'], compatibility: FULL}]").await;
    let config = resource("SubjectConfig", SUBJECT, "compatibility: NONE, registryRef: {name: other}");
    setting.workspace.write("other/level.yaml", config);
    setting.workspace.write("other/registry.yaml", resource("SchemaRegistry", "other", "urls: ['http://b']"));
    setting.workspace.write("registrar.yaml", "include: [app]\n");
    setting.workspace.remove("app/orders.yaml");
    setting.workspace.write("app/.keep", "");
    setting.workspace.commit();

    setting.apply("--global platform", 0, "").await;

    assert_eq!(setting.level_in_force(), "FULL");
}

#[tokio::test]
async fn subjects_of_an_entry_follow_a_change_of_the_global_settings() {
    let setting = registered("").await;
    for normalize in [true, false] {
        setting.write_registry(&format!(
            "global: {{normalize: {normalize}}}, levels: [{{subjects: ['*'], compatibility: FULL}}]"
        ));
        setting.workspace.commit();

        setting.apply("--global", 0, "").await;

        assert_eq!(setting.fake.backup().configs[SUBJECT]["normalize"], normalize);
    }
}

#[tokio::test]
async fn revert_beside_an_entry_needs_no_global_flag() {
    let fields = "resetRemovedSettings: true, levels: [{subjects: ['*'], compatibility: BACKWARD_TRANSITIVE}]";
    let setting = registered(fields).await;
    loosen(&setting, "config", fields).await;
    setting.workspace.git("revert --no-edit HEAD");

    setting.apply("", 0, "").await;

    assert_eq!(setting.level_in_force(), "BACKWARD_TRANSITIVE");
}

#[tokio::test]
async fn job_of_an_old_commit_does_not_lift_a_later_freeze() {
    let setting = registered("resetRemovedSettings: true").await;
    for mode in [", mode: READONLY", "", ", mode: READONLY"] {
        setting
            .workspace
            .write("app/level.yaml", resource("SubjectConfig", SUBJECT, &format!("compatibility: FULL{mode}")));
        setting.workspace.commit();
        setting.apply("", 0, "").await;
        assert_eq!(setting.fake.backup().modes.contains_key(SUBJECT), !mode.is_empty());
    }

    setting.workspace.git("checkout --quiet --detach HEAD~1");

    setting.apply_without_writes("", 0, "").await;
}

#[rstest]
#[tokio::test]
async fn revert_that_a_run_has_missed_is_still_reset(#[values("schema", "config", "entry", "global")] place: &str) {
    let field = "";
    let setting = registered(field).await;
    loosen(&setting, place, field).await;
    setting.workspace.git("revert --no-edit HEAD");
    setting.workspace.commit();
    setting.workspace.commit();

    setting.workspace.expect(&setting.exact_line("").replacen("apply", "plan", 1), 3, "-> BACKWARD").await;
    if ["entry", "global"].contains(&place) {
        setting.apply_without_writes("", 0, "or run apply with --global").await;
    }
    setting.apply("--global", 0, "-> BACKWARD").await;

    assert_eq!(setting.level_in_force(), "BACKWARD");
}

#[tokio::test]
async fn copy_of_a_reverted_global_level_is_reset() {
    let field = "resetRemovedSettings: true";
    let setting = registered(field).await;
    loosen(&setting, "global", field).await;
    setting.workspace.write("app/level.yaml", resource("SubjectConfig", SUBJECT, "normalize: true"));
    setting.workspace.commit();
    setting.apply("--global", 0, "").await;
    setting.workspace.git("revert --no-edit HEAD~1");

    setting.apply("--global", 0, "").await;

    assert_eq!(setting.level_in_force(), "BACKWARD");
    assert_eq!(setting.fake.backup().configs[SUBJECT]["normalize"], true);
}

/// A commit has set NONE and registered a break, and its revert is committed. `level` is what the Schema had before.
async fn reverted_break(registry_fields: &str, level: &str) -> Setting {
    let setting = registered(registry_fields).await;
    setting.write_schema(level);
    setting.workspace.commit();
    setting.apply("", 0, "").await;
    setting.workspace.write("app/orders.yaml", manifest(SUBJECT, "compatibility: NONE", &record("Order", "id:long")));
    setting.workspace.commit();
    setting.apply("", 0, "version 2").await;
    setting.workspace.git("revert --no-edit HEAD");
    setting
}

#[rstest]
#[case::removed("", "BACKWARD")]
#[case::replaced("compatibility: FULL", "FULL")]
#[tokio::test]
async fn rejected_revert_still_ends_its_none(
    #[case] level: &str,
    #[case] in_force: &str,
    #[values("resetRemovedSettings: true", "")] field: &str,
) {
    let setting = reverted_break(field, level).await;

    let output = setting.apply("", 1, r#"ended the looser setting of "orders-value""#).await;

    assert!(!output.contains("until a run passes"), "{output}");
    assert_eq!((setting.level_in_force().as_str(), setting.sizes(SUBJECT).len()), (in_force, 2));
    setting.apply_without_writes("", 1, "nothing was written").await;

    // The revert of the revert passes again.
    setting.workspace.git("revert --no-edit HEAD");
    setting.apply("", 0, "").await;
    assert_eq!(setting.level_in_force(), "NONE");
}

#[rstest]
#[tokio::test]
async fn rejected_job_of_an_old_commit_ends_no_none(#[values("", "compatibility: FULL")] level: &str) {
    let setting = reverted_break("", level).await;
    setting.workspace.git("revert --no-edit HEAD");
    setting.workspace.git("branch --force applied");
    setting.workspace.git("checkout --quiet HEAD~1");

    setting.apply_without_writes("--against-git applied", 1, "nothing was written").await;
}

#[tokio::test]
async fn rejected_run_lifts_no_freeze() {
    let setting = registered("resetRemovedSettings: true").await;
    setting.workspace.write("app/level.yaml", resource("SubjectConfig", SUBJECT, "mode: READONLY"));
    setting.workspace.commit();
    setting.apply("", 0, "").await;
    setting.workspace.write("app/level.yaml", resource("SubjectConfig", SUBJECT, "compatibility: BACKWARD"));
    setting.workspace.write("app/orders.yaml", manifest(SUBJECT, "", &record("Order", "id:long")));
    setting.workspace.commit();

    setting.apply_without_writes("", 1, "stays in force until a run passes").await;
}

#[tokio::test]
async fn declared_global_none_is_not_called_undeclared() {
    let setting = registered("global: {compatibility: NONE}").await;
    setting.workspace.write("app/orders.yaml", manifest(SUBJECT, "", &record("Order", "id:long")));
    setting.workspace.commit();

    let output = setting.apply("--global", 0, "version 2").await;

    assert!(!output.contains("UndeclaredLevelNone"), "{output}");
}

#[tokio::test]
async fn missed_revert_of_any_weaker_level_is_reset() {
    let setting = registered("global: {compatibility: FULL}").await;
    setting.write_schema("compatibility: BACKWARD");
    setting.workspace.commit();
    setting.apply("--global", 0, "BACKWARD").await;
    setting.workspace.git("revert --no-edit HEAD");
    setting.workspace.commit();

    setting.apply("--global", 0, "").await;

    assert_eq!(setting.level_in_force(), "FULL");
}

#[rstest]
#[tokio::test]
async fn deleted_schema_gets_a_warning_only_for_a_weaker_level(#[values("FULL", "FORWARD", "NONE")] level: &str) {
    let setting = registered("").await;
    setting.write_schema(&format!("compatibility: {level}"));
    setting.workspace.commit();
    setting.apply("", 0, level).await;
    setting.workspace.remove("app/orders.yaml");
    setting.workspace.commit();

    let output = setting.apply_without_writes("", 0, "").await;

    assert_eq!(output.contains("[LevelRetained]"), level == "NONE", "{output}");
}
