//! `check` binds a Schema to the rules of every resource that reaches its registry, wherever that resource stands.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::workspace::{Workspace, record};

use crate::cli::repository::committed;

const CHECK: &str = "check --against-git HEAD";
const CHECK_APP: &str = "check app --against-git HEAD";

fn resource(kind: &str, namespace: Option<&str>, name: &str, spec: Value) -> String {
    let metadata = json!({"name": name, "namespace": namespace});
    format!("---\napiVersion: schemaregistrar.dev/v1alpha1\nkind: {kind}\nmetadata: {metadata}\nspec: {spec}\n")
}

fn with(mut spec: Value, fields: Value) -> Value {
    spec.as_object_mut().expect("an object").extend(fields.as_object().expect("an object").clone());
    spec
}

fn shared(fields: Value) -> String {
    let spec = json!({"urls": ["http://a"], "access": [{"namespaceSelector": {}}]});
    resource("ClusterSchemaRegistry", None, "main", with(spec, fields))
}

fn registry(namespace: &str, fields: Value) -> String {
    resource("SchemaRegistry", Some(namespace), "default", with(json!({"urls": ["http://a"]}), fields))
}

fn config(namespace: &str, level: &str) -> String {
    resource("SubjectConfig", Some(namespace), "orders", json!({"compatibility": level}))
}

fn global(level: &str) -> Value {
    json!({"global": {"compatibility": level}})
}

fn levels(level: &str, loosen: bool) -> Value {
    json!({"levels": [{"subjects": ["ord*"], "compatibility": level, "loosen": loosen}]})
}

fn only_full() -> String {
    shared(json!({"access": [{"namespaceSelector": {}, "allow": {"levels": ["FULL"]}}]}))
}

fn schema(fields: &str, spec: Value) -> String {
    resource("Schema", Some("shop"), "orders", with(json!({"schema": record("Order", fields)}), spec))
}

/// The tenant removes a field, which BACKWARD accepts and FULL rejects.
fn removing_a_field(platform_file: &str, platform: &str, own_registry: Value, spec: Value) -> Workspace {
    let workspace = committed(&[
        ("registrar.yaml", "include: [app]\n"),
        (platform_file, platform),
        ("app/registry.yaml", &registry("shop", own_registry)),
        ("app/orders.yaml", &schema("a:int b:int", json!({}))),
    ]);
    workspace.write("app/orders.yaml", schema("a:int", spec));
    workspace
}

#[rstest]
#[case::shared_global_level(shared(global("FULL")), json!({}), 1, "not FULL")]
#[case::tenant_cannot_replace_it(shared(global("FULL")), global("NONE"), 1, "not FULL")]
#[case::global_level_of_another_namespace(registry("platform", global("FULL")), json!({}), 1, "not FULL")]
#[case::another_registry(shared(global("FULL")), json!({"urls": ["http://b"]}), 0, "BACKWARD compatible")]
#[case::one_identity_and_two_urls(
    registry("platform", json!({"identity": "prod"})) + &config("platform", "FULL"),
    json!({"identity": "prod", "urls": ["http://b"]}), 1, "not FULL"
)]
#[case::subject_outside_the_rules(
    shared(json!({"access": [{"namespaceSelector": {}, "subjects": ["shop.*"]}]})), json!({}), 1, "AccessDenied"
)]
#[case::labels_are_unknown(
    shared(json!({"access": [{"namespaceSelector": {"matchLabels": {"team": "shop"}}}]})), json!({}), 0, "1 changed"
)]
#[case::undecodable_shared_registry(shared(global("FUL")), json!({}), 2, "NotChecked")]
#[case::undecodable_other_registry(shared(global("FUL")), json!({"urls": ["http://b"]}), 0, "1 changed")]
#[case::urls_are_no_list(shared(json!({"urls": "http://a"})), json!({}), 2, "NotChecked")]
#[case::shared_with_a_syntax_error(shared(json!({})) + "  oops: [\n", json!({"urls": ["http://a/"]}), 2, "NotChecked")]
#[case::tenant_with_a_syntax_error(registry("bank", json!({})) + "  oops: [\n", json!({}), 0, "1 changed")]
#[case::invalid_tenant_loosens_nothing(registry("bank", with(global("NONE"), json!({"verdict": "x"}))), json!({}), 0, "BACKWARD")]
#[case::shared_registry_without_a_level(shared(json!({})), global("FULL"), 1, "not FULL")]
#[case::labels_beside_the_rules(
    shared(json!({"access": [{"namespaceSelector": {"matchLabels": {"team": "admin"}}}]}))
        + "---\n{apiVersion: v1, kind: Namespace, metadata: {name: shop}}\n",
    json!({}), 1, "AccessDenied"
)]
#[case::undecodable_level(config("shop", "FUL"), json!({}), 2, "NotChecked")]
#[case::level_with_a_syntax_error(config("shop", "FULL") + "  oops: [\n", json!({}), 2, "NotChecked")]
#[case::other_subject_with_a_syntax_error(
    config("shop", "FULL").replace("orders", "back-orders") + "  oops: [\n", json!({}), 0, "1 changed"
)]
#[tokio::test]
async fn platform_files_bind_a_tenant_with_its_own_connection(
    #[case] platform: String,
    #[case] own_registry: Value,
    #[case] code: i32,
    #[case] expected: &str,
) {
    let workspace = removing_a_field("platform/all.yaml", &platform, own_registry, json!({}));
    workspace.expect(CHECK, code, expected).await;
    workspace.expect(CHECK_APP, code, expected).await;
}

#[rstest]
#[case::shared(shared(levels("FULL", false)), json!({}), 1, "not FULL")]
#[case::another_namespace(registry("platform", levels("FULL", false)), json!({}), 1, "not FULL")]
#[case::another_namespace_loosens(registry("other", levels("NONE", true)), global("FULL"), 1, "not FULL")]
#[case::tenant_cannot_replace_them(shared(levels("FULL", false)), levels("NONE", true), 1, "not FULL")]
#[case::another_registry(shared(levels("FULL", false)), json!({"urls": ["http://b"]}), 0, "BACKWARD compatible")]
#[case::another_direction(String::new(), levels("FORWARD", false), 1, "not FORWARD")]
#[case::without_loosen(String::new(), with(global("FULL"), levels("NONE", false)), 1, "not FULL")]
#[case::with_loosen(String::new(), with(global("FULL"), levels("BACKWARD", true)), 0, "BACKWARD compatible")]
#[case::variable(String::new(), levels("${LEVEL}", true), 0, "this level is a variable")]
#[tokio::test]
async fn level_entries_bind_a_schema(
    #[case] platform: String,
    #[case] own_registry: Value,
    #[case] code: i32,
    #[case] expected: &str,
) {
    let workspace = removing_a_field("platform/all.yaml", &platform, own_registry, json!({}));
    workspace.expect(CHECK, code, expected).await;
    workspace.expect(CHECK_APP, code, expected).await;
}

#[rstest]
#[case::level_stays(registry("shop", levels("BACKWARD", false)), 1, "LevelRetained")]
#[case::loosened(registry("shop", levels("NONE", true)), 0, "even if their level is stricter")]
#[tokio::test]
async fn level_entries_are_edited_with_the_schema(#[case] edited: String, #[case] code: i32, #[case] expected: &str) {
    let workspace = removing_a_field("platform/all.yaml", "", levels("FULL", false), json!({}));
    workspace.write("app/registry.yaml", edited);
    workspace.expect(CHECK, code, expected).await;
}

#[tokio::test]
async fn level_that_no_rule_allows_is_denied_without_the_namespace() {
    let workspace = removing_a_field("platform/all.yaml", &only_full(), json!({}), json!({"compatibility": "NONE"}));
    workspace.expect(CHECK_APP, 1, "does not allow compatibility: NONE").await;
}

#[tokio::test]
async fn denied_subject_config_loosens_nothing() {
    let platform = only_full() + &config("shop", "NONE");
    let workspace = removing_a_field("platform/all.yaml", &platform, json!({}), json!({}));
    workspace.write("app/orders.yaml", schema("a:string", json!({})));
    workspace.expect(CHECK, 1, "not BACKWARD").await;
}

#[tokio::test]
async fn unrelated_shared_registry_permits_no_override() {
    let platform =
        registry("platform", json!({})) + &config("platform", "FULL") + &shared(json!({"urls": ["http://b"]}));
    let workspace = removing_a_field("platform/all.yaml", &platform, json!({}), json!({}));
    let report = workspace.report(CHECK).await;
    let offer = &report["resources"][0]["override"];
    let block = json!({"fingerprint": offer["fingerprint"], "replacesFingerprint": offer["replacesFingerprint"], "reason": "x"});

    workspace.write("app/orders.yaml", schema("a:int", json!({"override": block})));

    workspace.expect(CHECK, 1, "cannot bypass a SubjectConfig in another namespace").await;
}

#[rstest]
#[case::its_consumer("orders", 2, "billing/registrar.yaml")]
#[case::another_consumer("payments", 0, "1 changed")]
#[tokio::test]
async fn unreadable_project_file_stops_only_the_subjects_that_it_names(
    #[case] subject: &str,
    #[case] code: i32,
    #[case] expected: &str,
) {
    let project = format!("consumers: [{{file: a.avsc, subject: {subject}, enforcment: Block}}]\n");
    let workspace = removing_a_field("billing/registrar.yaml", &project, json!({}), json!({}));
    workspace.expect(CHECK_APP, code, expected).await;
}

#[rstest]
#[case::its_rules(only_full(), 1, "AccessDenied")]
#[case::syntax_error(only_full() + "  oops: [\n", 2, "NotChecked")]
#[case::misspelt_key(config("shop", "FULL").replace("compatibility", "compatability"), 2, "compatability")]
#[tokio::test]
async fn files_outside_the_named_path_bind_the_user_of_a_shared_registry(
    #[case] platform: String,
    #[case] code: i32,
    #[case] expected: &str,
) {
    let spec = json!({"compatibility": "NONE", "registryRef": {"kind": "ClusterSchemaRegistry", "name": "main"}});
    let workspace = removing_a_field("platform/all.yaml", &platform, json!({}), spec.clone());
    workspace.commit();
    workspace.write("app/orders.yaml", schema("a:string", spec));
    workspace.expect(CHECK_APP, code, expected).await;
}

#[tokio::test]
async fn example_that_nothing_deploys_grants_no_access() {
    let example = shared(json!({})).replace("main", "example");
    let workspace = removing_a_field("examples/all.yaml", &example, json!({}), json!({"compatibility": "NONE"}));
    workspace.write("app/shared.yaml", only_full());
    workspace.write("app/kustomization.yaml", "resources: [orders.yaml, registry.yaml, shared.yaml]\n");
    workspace.expect(CHECK, 1, "AccessDenied").await;
}

#[tokio::test]
async fn loosening_entry_that_moves_up_is_a_warning() {
    let strict = json!({"subjects": ["cdc.*"], "compatibility": "FULL"});
    let loose = json!({"subjects": ["*"], "compatibility": "NONE", "loosen": true});
    let workspace = removing_a_field("platform/all.yaml", "", json!({"levels": [strict, loose]}), json!({}));
    workspace.write("app/registry.yaml", registry("shop", json!({"levels": [loose, strict]})));
    workspace.expect(CHECK, 0, "even if their level is stricter").await;
}

#[rstest]
#[case::forgotten(json!({}), "", 0, "RegistryRefChanged")]
#[case::own_registry_exists(json!({}), &registry("shop", json!({})), 1, "immutable")]
#[tokio::test]
async fn edit_of_registry_ref_passes_only_if_it_may_be_a_correction(
    #[case] before: Value,
    #[case] others: &str,
    #[case] code: i32,
    #[case] part: &str,
) {
    let repository = committed(&[("a.yaml", &(schema("id:int", json!({"registryRef": before})) + others))]);
    let after = json!({"registryRef": {"kind": "ClusterSchemaRegistry", "name": "main"}});
    repository.write("a.yaml", schema("id:int", after) + others);

    repository.expect(CHECK, code, part).await;
}

/// The API server has refused the correction if the forgotten registry resource exists after all.
#[tokio::test]
async fn revert_of_a_correction_passes_if_it_may_be_needed() {
    let corrected = json!({"registryRef": {"kind": "ClusterSchemaRegistry", "name": "main"}});
    let repository = committed(&[("a.yaml", &schema("id:int", corrected))]);
    repository.write("a.yaml", schema("id:int", json!({})));

    repository.expect(CHECK, 0, "RegistryRefChanged").await;
}

/// A new resource has only this default for a few seconds.
#[tokio::test]
async fn status_without_a_verdict_does_not_rule_out_a_correction() {
    let repository = committed(&[("a.yaml", &schema("id:int", json!({})))]);
    let corrected = schema("id:int", json!({"registryRef": {"kind": "ClusterSchemaRegistry", "name": "main"}}));
    repository.write("a.yaml", corrected + "status: {observedGeneration: -1}\n");

    repository.expect(CHECK, 0, "RegistryRefChanged").await;
}

#[tokio::test]
async fn access_rule_denies_a_level_that_undercuts_another() {
    let main = json!({"registryRef": {"kind": "ClusterSchemaRegistry", "name": "main"}});
    let workspace = committed(&[
        ("platform.yaml", &shared(global("BACKWARD"))),
        ("orders.yaml", &schema("id:int", with(main.clone(), json!({"compatibility": "FULL"})))),
    ]);

    let spec = with(main, json!({"compatibility": "NONE"}));
    workspace.write("config.yaml", resource("SubjectConfig", Some("shop"), "orders", spec));

    workspace.expect(CHECK, 1, "in allow.levels").await;
}
