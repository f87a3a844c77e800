//! `check` passes no change in silence that a level outside its paths, or in an unreadable file, may reject.

use rstest::rstest;
use test_support::harness::workspace::{Workspace, manifest, record};

use crate::cli::repository::{CHECK, committed};

const CHECK_APP: &str = "check app --against-git HEAD";
const ENTRY: &str = "urls: ['http://a'], levels: [{subjects: ['ord*'], compatibility: FULL}]";

fn resource(kind: &str, metadata: &str, spec: &str) -> String {
    format!("apiVersion: schemaregistrar.dev/v1alpha1\nkind: {kind}\nmetadata: {{{metadata}}}\nspec: {{{spec}}}\n")
}

fn registry(spec: &str) -> String {
    resource("SchemaRegistry", "name: default", spec)
}

/// The change removes a field, which BACKWARD accepts and FULL rejects.
fn removing_a_field(platform: &str) -> Workspace {
    let schema = |fields| manifest("orders", "", &record("Order", fields));
    let workspace = committed(&[("platform/all.yaml", platform), ("app/orders.yaml", &schema("a:int b:int"))]);
    workspace.write("app/orders.yaml", schema("a:int"));
    workspace
}

#[rstest]
#[case::entry(registry(ENTRY), CHECK_APP)]
#[case::global(registry("urls: ['http://a'], global: {compatibility: FULL}"), CHECK_APP)]
#[case::subject_config(resource("SubjectConfig", "name: orders", "compatibility: FULL"), CHECK_APP)]
#[case::only_the_registry_has_a_namespace(resource("SchemaRegistry", "name: default, namespace: shop", ENTRY), CHECK)]
#[tokio::test]
async fn level_that_may_reject_the_change_is_named(#[case] platform: String, #[case] line: &str) {
    let output = removing_a_field(&platform).expect(line, 0, "[FileSkipped]").await;
    assert!(output.contains("platform/all.yaml") && output.contains("level FULL"), "{output}");
}

#[rstest]
#[case::level_accepts_the_change(registry(&ENTRY.replace("FULL", "BACKWARD")))]
#[case::another_pattern(registry(&ENTRY.replace("ord*", "cdc.*")))]
#[case::another_registry(resource("SchemaRegistry", "name: other", ENTRY))]
#[case::another_subject(resource("SubjectConfig", "name: payments", "compatibility: FULL"))]
#[tokio::test]
async fn level_that_cannot_reject_the_change_gets_no_warning(#[case] platform: String) {
    let output = removing_a_field(&platform).expect(CHECK_APP, 0, "1 changed").await;
    assert!(!output.contains("FileSkipped"), "{output}");
}

#[tokio::test]
async fn change_gets_no_verdict_while_its_registry_resource_has_a_syntax_error() {
    removing_a_field(&registry(&format!("{ENTRY}, oops: ["))).expect(CHECK, 2, "[NotChecked]").await;
}

/// The Schema uses a shared registry, which has a field of a newer release.
fn on_newer_platform(level: &str, fields: &str) -> Workspace {
    let spec = format!(
        "urls: ['http://a'], global: {{compatibility: {level}}}, access: [{{namespaceSelector: {{}}}}], quota: 3"
    );
    let schema =
        |fields| manifest("orders", "registryRef: {kind: ClusterSchemaRegistry, name: main}", &record("Order", fields));
    let platform = resource("ClusterSchemaRegistry", "name: main", &spec);
    let workspace = committed(&[("platform/all.yaml", &platform), ("app/orders.yaml", &schema("a:int b:int"))]);
    workspace.write("app/orders.yaml", schema(fields));
    workspace
}

/// Makes the platform's folder a checkout of another repository.
fn move_platform_out(workspace: &Workspace) {
    workspace.git("rm --quiet --cached platform/all.yaml");
    workspace.git("-c user.name=test -c user.email=test@example.com commit --quiet --message=moved");
    workspace.git("init --quiet platform");
}

#[rstest]
#[case::accepted("BACKWARD", "a:int", 0)]
#[case::rejected("FULL", "a:int", 1)]
#[case::other_direction("FORWARD", "a:int b:int c:int", 0)]
#[tokio::test]
async fn unknown_field_of_an_untouched_shared_registry_only_warns(
    #[case] level: &str,
    #[case] fields: &str,
    #[case] code: i32,
    #[values(false, true)] is_foreign: bool,
) {
    let workspace = on_newer_platform(level, fields);
    if is_foreign {
        move_platform_out(&workspace);
    }

    let output = workspace.expect(&format!("{CHECK} --verbose"), code, "spec.quota: unknown field, which").await;

    assert!(output.contains("1 compared") && !output.contains("LevelLoosened"), "{output}");
}

#[tokio::test]
async fn unknown_field_of_a_shared_registry_fails_its_own_check() {
    let workspace = on_newer_platform("BACKWARD", "a:int b:int");
    workspace.expect("check platform", 1, "error[InvalidResource]: spec.quota").await;

    workspace.write("platform/all.yaml", workspace.read("platform/all.yaml").replace("quota: 3", "quota: 4"));

    workspace.expect(CHECK, 1, "error[InvalidResource]: spec.quota").await;
}

#[rstest]
#[tokio::test]
async fn unknown_value_of_a_shared_registry_still_withholds_the_verdict(#[values(false, true)] is_foreign: bool) {
    let workspace = on_newer_platform("FUL", "a:int");
    if is_foreign {
        move_platform_out(&workspace);
    }

    workspace.expect(CHECK, 2, "[NotChecked]").await;
}

/// Unlike a file without permissions, this one cannot even be read by root.
#[cfg(target_os = "linux")]
#[tokio::test]
async fn file_of_a_kustomization_that_cannot_be_read_is_named() {
    let workspace = removing_a_field("");
    workspace.write("prod/kustomization.yaml", "resources: [../app/orders.yaml, level.yaml]\n");
    workspace.link("prod/level.yaml", "/proc/self/mem");

    workspace.expect(CHECK_APP, 0, "prod/level.yaml").await;
}

#[tokio::test]
async fn edit_of_a_read_only_subject_gets_a_warning() {
    let platform = resource("SubjectConfig", "name: orders", "mode: READONLY");
    let output = removing_a_field(&platform).expect(CHECK, 0, "[ApplyWouldRefuse]").await;
    assert!(output.contains("declares the mode READONLY"), "{output}");
}

#[tokio::test]
async fn compare_finds_the_subject_config_of_a_derived_subject() {
    let config = resource("SubjectConfig", "name: orders-value", "compatibility: FULL");
    let file =
        |fields| manifest("order", "subjectNaming: {topic: orders}", &record("Order", fields)) + "---\n" + &config;
    let workspace = committed(&[("old.yaml", &file("a:int b:int")), ("new.yaml", &file("a:int"))]);

    workspace.expect("compare old.yaml new.yaml", 1, "is not FULL compatible").await;
}

const RESETS: &str = "resetRemovedSettings: true";

fn with_entry(fields: &str) -> String {
    registry(&format!("urls: ['http://a'], levels: [{{{fields}}}]"))
}

fn with_global(name: &str, level: &str) -> String {
    let global = if level.is_empty() { String::new() } else { format!("global: {{compatibility: {level}}}") };
    resource("SchemaRegistry", &format!("name: {name}"), &format!("urls: ['http://{name}'], {global}")) + "---\n"
}

fn config(spec: &str) -> String {
    resource("SubjectConfig", "name: cdc", spec)
}

#[rstest]
#[case::pattern_is_added(
    with_entry("subjects: [a], compatibility: NONE, loosen: true"),
    with_entry("subjects: [a, b], compatibility: NONE, loosen: true"),
    false
)]
#[case::entry_is_tightened(
    with_entry("subjects: [a], compatibility: NONE, loosen: true"),
    with_entry("subjects: [a], compatibility: FULL"),
    false
)]
#[case::pattern_is_dropped(
    with_entry("subjects: [a, b], compatibility: NONE, loosen: true"),
    with_entry("subjects: [a], compatibility: NONE, loosen: true"),
    false
)]
#[case::policy_resets_it(config("compatibility: NONE, mode: READONLY, deletionPolicy: Reset"), String::new(), false)]
#[case::looser_than_the_global_level(with_global("default", "FULL") + &config("compatibility: BACKWARD"), with_global("default", "FULL"), false)]
#[case::retained(config("compatibility: NONE, deletionPolicy: Retain"), String::new(), true)]
#[case::beside_another_registry(with_global("a", "FULL, mode: READONLY") + &with_global("b", "FULL, mode: READONLY"), with_global("a", "FULL") + &with_global("b", "FULL, mode: READONLY"), true)]
#[case::registry_resource_is_renamed(with_global("a", "NONE"), with_global("b", "NONE"), false)]
#[tokio::test]
async fn only_a_looser_setting_that_stays_gets_a_warning(
    #[case] old: String,
    #[case] new: String,
    #[case] warns: bool,
) {
    let invalid = resource("Schema", "name: other", "schema: 5");
    let workspace = committed(&[("platform/all.yaml", &old), ("app/invalid.yaml", &invalid)]);
    workspace.write("platform/all.yaml", new);

    let output = workspace.expect(CHECK, 0, "").await;

    assert_eq!(output.contains("Retained]"), warns, "{output}");
}

#[tokio::test]
async fn first_global_level_gets_a_warning_if_it_is_none() {
    let workspace = committed(&[("registry.yaml", &with_global("default", ""))]);
    workspace.write("registry.yaml", with_global("default", "NONE"));

    workspace.expect(CHECK, 0, "[LevelLoosened]").await;
}

#[tokio::test]
async fn removed_global_level_still_judges_a_change() {
    let workspace =
        removing_a_field(&registry(&format!("urls: ['http://a'], {RESETS}, global: {{compatibility: FULL}}")));
    workspace.write("platform/all.yaml", registry(&format!("urls: ['http://a'], {RESETS}")));

    workspace.expect(CHECK, 1, "not FULL").await;
}

#[tokio::test]
async fn field_in_registrar_yaml_does_not_count_for_the_operator() {
    let schema = |field| manifest("orders", field, &record("Order", "a:int"));
    let registry = registry("urls: ['http://a']");
    let workspace = committed(&[
        ("registrar.yaml", RESETS),
        ("registry.yaml", &registry),
        ("a.yaml", &schema("compatibility: FORWARD")),
    ]);

    workspace.write("a.yaml", schema(""));

    workspace.expect(CHECK, 0, "the level FORWARD is no longer declared, but the registry keeps it").await;
}
