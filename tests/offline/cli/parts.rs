//! A file that is only inlined in others has no subject, so nothing that concerns a subject applies to it.

use test_support::harness::workspace::{Workspace, manifest, record};

use crate::cli::repository::{CHECK, committed};

const MONEY: &str = "schemas/Money.avsc";
const ORDERS: &str = "schemas/shop.orders-value.avsc";
const SHARED_REGISTRY: &str = "apiVersion: schemaregistrar.dev/v1alpha1
kind: ClusterSchemaRegistry
metadata: {name: main}
spec: {urls: ['http://registry'], access: [{namespaceSelector: {}, subjects: ['shop.*']}]}
";

fn project(settings: &str) -> Workspace {
    committed(&[
        ("registrar.yaml", &format!("include: [schemas]\noutput: manifests\nsubject: '{{default}}'\n{settings}\n")),
        (MONEY, &record("Money", "cents:long")),
        (ORDERS, &record("Order", "total:Money")),
    ])
}

fn switch_to_inline(workspace: &Workspace) {
    workspace.write("registrar.yaml", workspace.read("registrar.yaml").replace("References", "Inline"));
}

fn add_setting(workspace: &Workspace, line: &str) {
    workspace.write("registrar.yaml", workspace.read("registrar.yaml") + line + "\n");
}

#[tokio::test]
async fn part_gets_no_schema_and_no_denial() {
    let workspace = project("registryRef: {kind: ClusterSchemaRegistry, name: main}");
    workspace.write("registry.yaml", SHARED_REGISTRY);

    let generated = workspace.expect("generate", 0, "up to date: 1.").await;

    assert!(generated.contains("no Schema for shared types that are only inlined: schemas/Money.avsc"), "{generated}");
    workspace.expect("check --fail-on advice", 0, "2 resources: 1 unchanged, 1 valid").await;
}

#[tokio::test]
async fn renaming_a_part_or_giving_it_a_subject_changes_no_subject() {
    let workspace = project("avroTypes: Inline");
    workspace.git(&format!("mv {MONEY} schemas/Amount.avsc"));
    workspace.expect(CHECK, 0, "1 resource: 1 unchanged; 0 warnings").await;
    workspace.commit();

    add_setting(&workspace, "rules: [{files: Amount.avsc, subject: shop.amounts-value}]");
    workspace.expect(CHECK, 0, "; 0 warnings").await;
}

#[tokio::test]
async fn only_the_level_of_its_user_judges_a_part() {
    let workspace = project("avroTypes: Inline\nrules: [{files: '*-value.avsc', compatibility: FORWARD}]");

    workspace.write(MONEY, record("Money", "cents:long unit:string"));
    workspace.expect(CHECK, 0, "1 resource: 1 changed").await;

    workspace.write(MONEY, record("Money", "cents:string"));
    workspace.expect(CHECK, 1, "schemas/Money.avsc:2:").await;
}

#[tokio::test]
async fn shared_type_that_moves_away_from_its_rule_is_rejected() {
    let workspace = project("avroTypes: Inline\nrules: [{files: schemas/Money.avsc, subject: shop.money-value}]");
    workspace.git(&format!("mv {MONEY} schemas/Amount.avsc"));

    workspace.expect(CHECK, 1, "moved away from its rule").await;
}

#[tokio::test]
async fn earlier_manifest_of_a_part_is_kept_current_until_it_is_deleted() {
    let workspace = project("avroTypes: References");
    let generated = workspace.expect("generate", 0, "up to date: 2.").await;
    let manifest = generated.split(':').next().unwrap();
    switch_to_inline(&workspace);
    workspace.write(MONEY, record("Money", "cents:long tax:int=0"));

    workspace.expect("generate", 0, &format!("{manifest} can be deleted, because {MONEY} is only inlined")).await;
    assert!(workspace.read(manifest).contains("tax"));
    workspace.commit();

    workspace.remove(manifest);
    workspace.expect("generate --check", 0, "up to date: 1.").await;
    workspace.expect(CHECK, 0, "; 0 warnings").await;
}

/// The check of the walkthrough, as far as it concerns subjects.
const STRICT_CHECK: &str = "check --against-git HEAD --fail-on StaleOutput,SubjectChanged";

/// The last use of Money goes, and its file stays.
async fn project_with_unused_type() -> Workspace {
    let workspace = project("avroTypes: Inline\nreadyWhen: Registered");
    workspace.write(ORDERS, record("Order", "id:int=0 total:Money"));
    workspace.expect("generate", 0, "").await;
    workspace.commit();
    workspace.write(ORDERS, record("Order", "id:int=0"));
    workspace.expect("generate", 0, "").await;
    workspace
}

#[rstest::rstest]
#[case::delete(|workspace: &Workspace| workspace.remove(MONEY))]
#[case::exclude(|workspace: &Workspace| add_setting(workspace, "exclude: [schemas/Money.avsc]"))]
#[case::name(|workspace: &Workspace| add_setting(workspace, "rules: [{files: Money.avsc, subject: shop.money-value}]"))]
#[tokio::test]
async fn part_that_loses_its_last_user_fails_until_the_advice_is_followed(#[case] follow_advice: fn(&Workspace)) {
    let workspace = project_with_unused_type().await;
    workspace.expect(STRICT_CHECK, 1, r#"the subject "Money.avsc" of its own; delete this file"#).await;

    follow_advice(&workspace);

    workspace.expect("generate", 0, "").await;
    workspace.expect(STRICT_CHECK, 0, "1 changed").await;
}

#[tokio::test]
async fn unused_type_that_was_merged_can_be_deleted_or_used_again() {
    let workspace = project_with_unused_type().await;
    workspace.commit();

    workspace.git("revert --no-commit HEAD");
    workspace.expect(STRICT_CHECK, 0, "returns to an earlier version").await;

    workspace.git("reset --quiet --hard");
    workspace.remove(MONEY);
    workspace.expect("generate", 0, "").await;
    workspace.expect(STRICT_CHECK, 0, "; 0 warnings").await;
}

#[tokio::test]
async fn record_of_an_idl_file_that_loses_its_last_user_is_named() {
    let protocol = |fields: &str| format!("protocol Shop {{ record Coupon {{ int a; }} record Order {{ {fields} }} }}");
    let workspace =
        committed(&[("registrar.yaml", "include: [.]"), ("shop.avdl", &protocol("int id; Coupon coupon;"))]);

    workspace.write("shop.avdl", protocol("int id;"));

    workspace.expect(STRICT_CHECK, 1, r#"delete the record "Coupon""#).await;
}

#[tokio::test]
async fn files_that_only_inline_each_other_keep_their_subjects() {
    let workspace = project("avroTypes: Inline");
    for (name, other) in [("Parent", "Child"), ("Child", "Parent")] {
        let optional = record(name, "other:OTHER").replace(r#""OTHER""#, &format!(r#"["null", "{other}"]"#));
        workspace.write(&format!("schemas/{name}.avsc"), optional);
    }

    workspace.expect("generate", 0, "up to date: 3.").await;
}

#[tokio::test]
async fn rule_with_a_level_for_a_part_is_judged() {
    let workspace = project("avroTypes: Inline\nrules: [{files: Money.avsc, compatibility: FULL}]");

    workspace.write(MONEY, record("Money", "tax:int=0"));

    workspace.expect(CHECK, 1, "not FULL compatible").await;
}

#[tokio::test]
async fn handwritten_schema_cannot_reference_a_part() {
    let workspace = project("avroTypes: References");
    let generated = workspace.expect("generate", 0, "").await;
    let file = generated.split(':').next().unwrap();
    let name = file.trim_start_matches("manifests/").trim_end_matches(".yaml");
    let references = format!("references: [{{name: Money, schemaRef: {{name: {name}}}}}]");
    workspace.write("fees.yaml", manifest("shop.fees-value", &references, &record("Fee", "amount:Money")));
    switch_to_inline(&workspace);
    workspace.expect("generate", 0, "").await;
    workspace.expect("check", 0, "").await;

    workspace.remove(file);

    workspace.expect("check", 1, "is not generated, because schemas/Money.avsc is only inlined").await;
}

#[tokio::test]
async fn reformatted_manifest_keeps_its_references() {
    let (workspace, manifest) = (project("avroTypes: References"), "manifests/shop.orders-value.yaml");
    workspace.expect("generate", 0, "up to date: 2.").await;
    workspace.write("registrar.yaml", workspace.read("registrar.yaml").replace("avroTypes: References", ""));
    workspace.write(manifest, workspace.read(manifest).replace("\n  ", "\n    "));

    workspace.expect("generate", 0, "up to date: 2.").await;

    assert!(workspace.read(manifest).contains("references:"));
}
