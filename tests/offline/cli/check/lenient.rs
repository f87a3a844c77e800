//! A new optional property of an open JSON Schema needs one key in registrar.yaml, and then passes in silence.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::workspace::Workspace;

use crate::cli::repository::{CHECK, committed};

const USERS: &str = "schemas/users-value.json";
const PROJECT: &str = "include: [schemas]\noutput: manifests\n";
const LENIENT: &str = "compatibilityPolicy: LENIENT";

fn object(properties: Value, required: &[&str]) -> Value {
    json!({"type": "object", "properties": properties, "required": required})
}

fn with_note(wrap: fn(Value) -> Value, required: &[&str]) -> Workspace {
    let text = |schema| format!("{:#}", wrap(schema));
    let workspace = committed(&[("registrar.yaml", PROJECT), (USERS, &text(object(json!({"id": {}}), &[])))]);
    workspace.write(USERS, text(object(json!({"id": {}, "note": {"type": "string"}}), required)));
    workspace
}

fn nullable(schema: Value) -> Value {
    object(json!({"user": {"oneOf": [{"type": "null"}, schema]}}), &[])
}

#[rstest]
#[case::at_the_top(|schema| schema, LENIENT)]
#[case::in_a_branch(nullable, LENIENT)]
#[case::by_a_rule(|schema| schema, "rules: [{files: '*.json', compatibilityPolicy: LENIENT}]")]
#[tokio::test]
async fn printed_fix_makes_the_change_pass(#[case] wrap: fn(Value) -> Value, #[case] setting: &str) {
    let workspace = with_note(wrap, &[]);
    let output = workspace.expect(CHECK, 1, &format!("help: set {LENIENT} in registrar.yaml")).await;
    assert!(!output.contains("{}") && !output.contains("warning["), "{output}");

    workspace.write("registrar.yaml", format!("{PROJECT}{setting}"));

    workspace.expect(CHECK, 0, "; 0 warnings").await;
}

#[tokio::test]
async fn required_property_also_has_to_become_optional() {
    let workspace = with_note(|schema| schema, &["note"]);
    workspace.expect(CHECK, 1, &format!("make property \"note\" optional, and set {LENIENT}")).await;
}

#[tokio::test]
async fn registry_without_the_policy_gets_the_other_fix() {
    let workspace = with_note(|schema| schema, &[]);
    let output = workspace.expect(&format!("{CHECK} --profile confluent-7.9"), 1, "without a type").await;
    assert!(!output.contains("LENIENT"), "{output}");
}

#[tokio::test]
async fn key_generates_a_subject_config_and_its_revert_is_announced() {
    let workspace = with_note(|schema| schema, &[]);
    workspace.write("registrar.yaml", format!("{PROJECT}{LENIENT}"));
    workspace.expect("generate", 0, "").await;
    assert!(workspace.read("manifests/config_users-value.yaml").contains(LENIENT));
    workspace.expect(CHECK, 0, "; 0 warnings").await;
    workspace.commit();

    workspace.git("revert --no-commit HEAD");

    workspace.expect(CHECK, 0, "LENIENT -> the inherited policy").await;
}

#[tokio::test]
async fn subject_with_its_own_subject_config_gets_the_policy_there() {
    let workspace = with_note(|schema| schema, &[]);
    let config = "apiVersion: schemaregistrar.dev/v1alpha1\nkind: SubjectConfig\nmetadata: {name: users-value}\n";
    workspace.write("config.yaml", format!("{config}spec: {{compatibility: BACKWARD}}"));
    workspace.expect(CHECK, 1, "LENIENT in a SubjectConfig").await;

    workspace.write("registrar.yaml", format!("{PROJECT}{LENIENT}"));

    workspace.expect(CHECK, 1, "set it in your own SubjectConfig instead").await;
}
