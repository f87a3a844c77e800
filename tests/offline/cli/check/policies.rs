//! `check` applies the policies of a change and of its base.

use rstest::rstest;
use serde_json::json;
use test_support::harness::workspace::{Workspace, manifest, record};

use crate::cli::repository::VERBOSE;
use crate::cli::repository::committed;

const CHECK: &str = "check --against-git HEAD";
const ORDERS: &str = "schemas/orders-value.avsc";
const SNAKE_CASE: &str = "policies: [{name: house, enforcement: Block, fieldNames: snake_case}]\n";
const GUIDE: &str = include_str!("../../../../docs/guides/policies.md");

fn registry(kind: &str, name: &str, spec: &str) -> String {
    let spec: String = spec.lines().map(|line| format!("  {line}\n")).collect();
    format!(
        "apiVersion: schemaregistrar.dev/v1alpha1\nkind: {kind}\nmetadata: {{name: {name}}}\nspec:\n  urls: ['http://a']\n{spec}"
    )
}

/// A repository with an old violation, and a new one in its working tree.
fn with_new_violation(file: &str, text: &str) -> Workspace {
    let workspace = committed(&[(file, text), (ORDERS, &record("Order", "userId:int"))]);
    workspace.write(ORDERS, record("Order", "userId:int zipCode:int=0"));
    workspace
}

#[rstest]
#[case::removed(None)]
#[case::only_warns(Some(SNAKE_CASE.replace("Block", "Warn")))]
#[case::exception(Some(SNAKE_CASE.replace("}]", ", exceptions: [{subjects: ['*'], rule: fieldNames, reason: old}]}]")))]
#[tokio::test]
async fn edit_of_a_policy_counts_only_once_it_is_merged(#[case] edited: Option<String>) {
    let workspace = with_new_violation("registrar.yaml", SNAKE_CASE);
    edited.map_or_else(|| workspace.remove("registrar.yaml"), |text| workspace.write("registrar.yaml", text));

    let output = workspace.expect(CHECK, 1, "only once it is merged").await;
    assert_eq!(output.matches("[PolicyViolation]").count(), 1, "{output}");

    workspace.git("commit --quiet --message=policy registrar.yaml");
    workspace.expect(CHECK, 0, "1 changed").await;
}

#[rstest]
#[case::whole_repository(CHECK)]
#[case::only_the_inner_project("check schemas --against-git HEAD")]
#[tokio::test]
async fn nearer_project_file_does_not_lift_a_policy(#[case] line: &str) {
    let workspace = with_new_violation("registrar.yaml", SNAKE_CASE);
    workspace.write("schemas/registrar.yaml", "include: [.]\n");
    workspace.git("add schemas/registrar.yaml");
    workspace.git("commit --quiet --message=project");

    workspace.expect(line, 1, "orders-value.avsc:3:3: error[PolicyViolation]").await;
}

#[rstest]
#[case::own_registry(&[registry("SchemaRegistry", "default", SNAKE_CASE)])]
#[case::shared_registry(&[registry("SchemaRegistry", "default", ""), registry("ClusterSchemaRegistry", "main", &format!("{SNAKE_CASE}access: [{{namespaceSelector: {{}}}}]"))])]
#[tokio::test]
async fn policy_of_a_registry_resource_applies_even_if_the_change_removes_it(#[case] registries: &[String]) {
    let schema = |fields| manifest("orders", "schemaType: AVRO", &record("Order", fields));
    let workspace = committed(&[("registry.yaml", &registries.join("---\n")), ("orders.yaml", &schema("userId:int"))]);
    workspace.write("orders.yaml", schema("userId:int zipCode:int=0"));
    workspace.expect(CHECK, 1, "orders.yaml:9:7: error[PolicyViolation]").await;

    workspace.write("registry.yaml", registry("SchemaRegistry", "default", ""));
    workspace.expect(CHECK, 1, "only once it is merged").await;
}

#[tokio::test]
async fn policy_of_a_base_directory_applies() {
    let (old, new) = (record("Order", "id:int"), record("Order", "id:int zipCode:int=0"));
    let workspace =
        committed(&[("old/registrar.yaml", SNAKE_CASE), ("old/a-value.avsc", &old), ("new/a-value.avsc", &new)]);

    workspace.expect("check new --against old", 1, "only once it is merged").await;
}

#[tokio::test]
async fn policy_outside_the_named_paths_is_mentioned() {
    let workspace = with_new_violation("platform/registry.yaml", &registry("SchemaRegistry", "default", SNAKE_CASE));

    workspace.expect("check schemas --against-git HEAD", 0, "the policies in platform/registry.yaml were not").await;
    workspace.expect("check schemas platform/registry.yaml --against-git HEAD", 1, "error[PolicyViolation]").await;
}

#[tokio::test]
async fn every_file_with_policies_outside_the_named_paths_is_mentioned() {
    let workspace = with_new_violation("platform/a.yaml", &registry("SchemaRegistry", "a", SNAKE_CASE));
    workspace.write("platform/b.yaml", registry("SchemaRegistry", "b", SNAKE_CASE));

    workspace.expect("check schemas --against-git HEAD", 0, "in platform/a.yaml, platform/b.yaml were not").await;
}

#[tokio::test]
async fn inherited_tag_may_not_be_replaced() {
    let policy = "policies: [{name: p, enforcement: Block, tags: [{fields: [email], tag: PII}]}]";
    let workspace = committed(&[("registrar.yaml", policy)]);
    for field in ["metadata: {tags: {'**.email': [PII]}}", "schemaType: AVRO", "metadata: {tags: {'**.email': [X]}}"] {
        workspace.commit();
        workspace.write("orders.yaml", manifest("orders", field, &record("Order", "email:string")));
    }

    workspace.expect(CHECK, 1, "lacks the tag").await;
}

#[tokio::test]
async fn revert_may_not_remove_a_tag() {
    let untagged = record("Order", "email:string");
    let tagged = untagged.replace(r#"{"name""#, r#"{"confluent:tags": ["PII"], "name""#);
    let workspace = committed(&[(ORDERS, &untagged)]);
    workspace.write("registrar.yaml", "policies: [{name: p, enforcement: Block, tags: [{fields: [email], tag: PII}]}]");
    workspace.write(ORDERS, tagged);
    workspace.commit();

    workspace.write(ORDERS, untagged);

    workspace.expect(CHECK, 1, "lacks the tag").await;
}

#[tokio::test]
async fn violation_is_only_a_warning_without_a_base() {
    let workspace = with_new_violation("registrar.yaml", SNAKE_CASE);

    workspace.expect("check", 1, "rejected by policy").await;
    std::fs::remove_dir_all(workspace.0.join(".git")).unwrap();
    workspace.expect("check", 0, "policies only warn here").await;
    workspace.expect("check --fail-on PolicyViolation", 1, "2 errors").await;
}

#[tokio::test]
async fn no_override_is_offered_for_a_change_that_a_policy_blocks() {
    let workspace =
        with_new_violation("registrar.yaml", "policies: [{name: p, enforcement: Block, minimumLevel: BACKWARD}]");
    workspace.write(ORDERS, record("Order", "userId:int total:int"));

    let output = workspace.expect(CHECK, 1, r#"not BACKWARD compatible, and rejected by policy "p""#).await;

    assert!(!output.contains("fingerprint"), "{output}");
}

#[tokio::test]
async fn import_that_only_the_registry_has_is_not_passed() {
    let references = "references: [{name: Card, subject: common.card, version: latest}]";
    let workspace =
        committed(&[("registrar.yaml", &SNAKE_CASE.replace("name: house", "name: house, subjects: [orders]"))]);
    workspace.write("orders.yaml", manifest("orders", references, &record("Order", "card:Card")));

    workspace.expect(CHECK, 2, "check it with --registry").await;
}

#[tokio::test]
async fn import_from_a_schema_that_the_policy_does_not_bind_is_judged() {
    let registries = [registry("SchemaRegistry", "default", SNAKE_CASE), registry("SchemaRegistry", "other", "")];
    let card =
        |registry| manifest("card", &format!("registryRef: {{name: {registry}}}"), &record("Card", "cardId:int"));
    let references = "references: [{name: Card, schemaRef: {name: card}}]";

    for (registry, code, part) in [("other", 1, r#"imported from subject "card""#), ("default", 0, "1 new")] {
        let workspace = committed(&[("registry.yaml", &registries.join("---\n")), ("card.yaml", &card(registry))]);
        workspace.write("orders.yaml", manifest("orders", references, &record("Order", "card:Card")));
        workspace.expect(CHECK, code, part).await;
    }
}

#[tokio::test]
async fn new_label_of_a_namespace_lifts_a_policy_only_once_it_is_merged() {
    let policies = SNAKE_CASE.replace("house", "house, namespaceSelector: {matchLabels: {tier: public}}");
    let namespace =
        |tier| format!("apiVersion: v1\nkind: Namespace\nmetadata: {{name: shop, labels: {{tier: {tier}}}}}\n");
    let in_shop = |text: String| text.replacen("metadata: {", "metadata: {namespace: shop, ", 1);
    let schema = |fields| in_shop(manifest("orders", "schemaType: AVRO", &record("Order", fields)));
    let workspace = committed(&[
        ("registry.yaml", &in_shop(registry("SchemaRegistry", "default", &policies))),
        ("namespace.yaml", &namespace("public")),
        ("orders.yaml", &schema("id:int")),
    ]);
    workspace.write("orders.yaml", schema("id:int zipCode:int=0"));
    workspace.write("namespace.yaml", namespace("private"));
    workspace.expect(CHECK, 1, "only once it is merged").await;

    workspace.git("commit --quiet --message=label namespace.yaml");
    workspace.expect(CHECK, 0, "1 changed").await;
}

#[tokio::test]
async fn fixes_for_avro_idl_are_written_in_it() {
    let policies =
        SNAKE_CASE.replace("fieldNames: snake_case", "require: [Documentation, EnumDefault, NullableDefault]");
    let workspace = committed(&[("registrar.yaml", &policies)]);
    workspace.write("order.avdl", "schema Order; enum State { NEW } record Order { union { int, null } a; State b; }");
    let output = workspace.expect(CHECK, 1, "add a /** */ comment").await;
    assert!(output.contains(r#""} = UNKNOWN;""#) && output.contains(r#""= null""#), "{output}");

    let fixed = "schema Order; /** s */ enum State { NEW, UNKNOWN } = UNKNOWN;
        /** o */ record Order { /** a */ union { null, int } a = null; /** b */ State b; }";
    workspace.write("order.avdl", fixed);
    workspace.expect(CHECK, 0, " new").await;
}

#[rstest]
#[case::level_without_effect("minimumLevel: NONE", "policies.0.minimumLevel: must be one of BACKWARD")]
#[case::field("fieldName: snake_case", "policies.0.fieldName: unknown field; did you mean fieldNames?")]
#[case::requirement("require: [EnumDefaults]", "policies.0.require.0: must be one of Documentation, EnumDefault")]
#[case::code("failOn: [RenameWithoutAlis]", "did you mean RenameWithoutAlias?")]
#[case::code_that_no_change_has("failOn: [SubjectFrozen]", "policies.0.failOn.0: must be one of")]
#[case::exception("fields: [id], exceptions: [{subjects: [a], rule: feilds, reason: old}]", "did you mean fields?")]
#[case::no_rule("enforcement: Block", "a policy needs a rule")]
#[case::no_subjects("fields: [id], subjects: []", "must be at least 1")]
#[case::repeated_name("fields: [id]}, {name: p, fields: [id]", "is listed twice")]
#[tokio::test]
async fn misspelt_policy_is_an_error(#[case] rest: &str, #[case] message: &str) {
    let policies = format!("policies: [{{name: p, {rest}}}]");
    let (in_project, in_registry) = (policies.clone(), registry("SchemaRegistry", "default", &policies));

    with_new_violation("registrar.yaml", &in_project).expect("check", 2, message).await;
    let workspace = with_new_violation("registry.yaml", &in_registry);
    workspace.expect("check", 1, message).await;
    workspace.expect("audit", 2, message).await;
}

#[tokio::test]
async fn only_a_first_version_gets_advice_on_its_traps() {
    let open = |title| json!({"$schema": "http://json-schema.org/draft-07/schema#", "title": title, "type": "object"});
    let state = json!({"type": "enum", "name": "State", "symbols": ["NEW"]});
    let workspace = committed(&[("registrar.yaml", "compatibility: FULL\n"), ("a-value.json", &open("A").to_string())]);
    workspace.write("a-value.json", open("B").to_string());
    workspace.expect(CHECK, 0, "0 warnings").await;

    workspace.write("b-value.json", open("A").to_string());
    workspace.write("c-value.avsc", state.to_string());
    workspace.write("c-key.avsc", state.to_string());
    let output = workspace.expect(CHECK, 0, "2 warnings").await;
    assert!(output.contains("warning[ModelLeftOpen]") && output.contains("warning[EnumWithoutDefault]"), "{output}");
}

/// The first block of the guide after a text, without its fences.
fn block_after(text: &str) -> &'static str {
    let block = GUIDE.split_once(text).and_then(|(_, rest)| rest.split("```").nth(1)).expect(text);
    block.split_once('\n').expect("a block has lines").1
}

#[tokio::test]
async fn guide_shows_the_real_output() {
    let policy = block_after("Add a policy to");
    let workspace = committed(&[("registrar.yaml", policy), (ORDERS, &record("Order", "userId:int"))]);
    let assert_shown = async |lead: &str, code| {
        let (line, shown) = block_after(lead).split_once('\n').unwrap();
        let line = line.trim_start_matches("$ schema-registrar ");
        assert_eq!(workspace.expect(line, code, "").await, shown);
    };
    assert_shown("`audit` counts", 0).await;

    let policy = format!("{policy}    enforcement: Block\n");
    workspace.write("registrar.yaml", &policy);
    workspace.commit();
    workspace.git("branch --move --force main");
    workspace.write(ORDERS, record("Order", "userId:int zipCode:int=0"));
    assert_shown("now fails:", 1).await;

    workspace.write("registrar.yaml", policy + block_after("## Grant an exception"));
    workspace.git("commit --quiet --message=exception registrar.yaml");
    workspace.expect(CHECK, 0, "0 warnings").await;
}

fn event(fields: &str) -> String {
    let text = record("Event", &format!("event_id:string occurred_at:long {fields}"));
    text.replace(r#""name""#, r#""doc": "Text.", "name""#)
}

#[rstest]
#[case::public_addition("Public events", "public.a-value", &[event("a:int=0"), event("a:int=0 b:long=0")], None)]
#[case::public_rename("Public events", "public.a-value", &[event("user:int=0"), event("user_id:int=0")], Some("RenameWithoutAlias"))]
#[case::public_removal("Public events", "public.a-value", &[event("a:int"), event("b:long=0")], Some("minimumLevel"))]
#[case::public_first_version("Public events", "public.a-value", &[record("Event", "a:int")], Some("fields"))]
#[case::private_first_version("Public events", "shop.a-value", &[record("Event", "a:int")], None)]
#[case::cdc_column_dropped("Change data", "cdc.a-value", &[record("R", "id:int a:int"), record("R", "id:int")], None)]
#[case::cdc_column_returns_as_text(
    "Change data",
    "cdc.a-value",
    &[record("R", "id:int a:int"), record("R", "id:int"), record("R", r#"id:int a:string="""#)],
    Some("minimumLevel")
)]
#[case::cdc_key_widened("Change data", "cdc.a-key", &[record("K", "id:int"), record("K", "id:long")], Some("minimumLevel"))]
#[case::personal_untagged("Personal data", "a", &[record("R", "workEmail:string")], Some("tags"))]
#[case::personal_tagged(
    "Personal data", "a", &[record("R", "workEmail:string").replace(r#"{"name""#, r#"{"confluent:tags": ["PII"], "name""#)], None
)]
#[tokio::test]
async fn example_of_the_guide_does_what_it_says(
    #[case] heading: &str,
    #[case] subject: &str,
    #[case] versions: &[String],
    #[case] violated: Option<&str>,
) {
    let spec = block_after(&format!("### {heading}")).split_once("spec:\n").unwrap().1;
    let workspace = committed(&[("registry.yaml", &(registry("SchemaRegistry", "default", "") + spec))]);
    for text in versions {
        workspace.commit();
        workspace.write("schema.yaml", manifest("schema", &format!("subject: {subject}"), text));
    }

    match violated {
        Some(rule) => workspace.expect(CHECK, 1, &format!(", rule {rule}: ")).await,
        None => workspace.expect(CHECK, 0, "").await,
    };
}

#[rstest]
#[tokio::test]
async fn override_is_offered_only_if_an_access_rule_allows_it(#[values(true, false)] is_allowed: bool) {
    let access = format!("access: [{{namespaceSelector: {{}}, allow: {{override: {is_allowed}}}}}]");
    let schema =
        |fields| manifest("orders", "registryRef: {kind: ClusterSchemaRegistry, name: main}", &record("Order", fields));
    let workspace = committed(&[
        ("main.yaml", &registry("ClusterSchemaRegistry", "main", &access)),
        ("orders.yaml", &schema("id:int")),
    ]);
    workspace.write("orders.yaml", schema("id:string"));

    let output = workspace.expect(VERBOSE, 1, "not BACKWARD compatible").await;
    assert_eq!(output.contains("to register it anyway"), is_allowed, "{output}");
}
