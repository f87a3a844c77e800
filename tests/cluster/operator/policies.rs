//! Policies judge pending changes, and nothing but their own exceptions passes a blocking one.

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{Workspace, record};

use crate::fixture::judge::engine;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::World;

const BLOCKED: &str = "PolicyViolation";

fn policies(enforcement: &str, mut rules: Value) -> Value {
    (rules["name"], rules["contact"], rules["enforcement"]) = (json!("house"), json!("#platform"), json!(enforcement));
    json!({"policies": [rules]})
}

fn order(fields: &str) -> String {
    record("Order", fields)
}

async fn under(namespace: &str, registry: Value) -> (Stage<'static>, Fake) {
    let (stage, fake) = Stage::with_fake(namespace, Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    fake.set_cluster_id(namespace);
    stage.connect_and_wait(registry).await;
    (stage, fake)
}

async fn assert_blocked(stage: &Stage<'_>, part: &str, versions: &[i64]) {
    let blocked = stage.until_schema_is("orders", "False", BLOCKED).await;
    assert!(blocked.is("Stalled") && blocked.message().contains(part), "{blocked}");
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, versions);
}

#[tokio::test]
async fn blocked_change_is_registered_once_an_exception_is_added_and_nothing_else_is_woken() {
    let (stage, fake) = under("policy-exception", json!({})).await;
    stage.register("users", &order("userId:int"), 1).await;
    stage.register("orders", &order("userId:int"), 1).await;
    let mut registry = policies("Block", json!({"fieldNames": "snake_case"}));
    stage.connect_and_wait(registry.clone()).await;

    stage.register("orders", &order("userId:int total:int=0"), 2).await;
    stage.apply(&stage.schema("orders", &order("userId:int total:int=0 zipCode:int=0"))).await;
    assert_blocked(&stage, r#""house" (#platform), rule fieldNames: field "Order.zipCode""#, &[1, 2]).await;

    fake.clear_log();
    registry["policies"][0]["exceptions"] = json!([{"subjects": ["*"], "rule": "fieldNames", "reason": "old"}]);
    stage.connect(registry).await;
    assert_eq!(stage.until_version("orders", 3).await.advice(BLOCKED), None);
    let requests: Vec<_> = fake.log().iter().map(|logged| format!("{:?}", logged.request)).collect();
    assert!(!requests.iter().any(|request| request.contains(&stage.subject("users"))), "{requests:#?}");
    stage.end().await;
}

#[tokio::test]
async fn warning_stays_in_status_until_it_is_acknowledged_or_the_text_changes() {
    let (stage, _fake) = under("policy-warns", policies("Warn", json!({"fieldNames": "snake_case"}))).await;

    assert!(stage.register("orders", &order("userId:int"), 1).await.advice(BLOCKED).is_some());
    assert!(stage.recheck("orders").await.advice(BLOCKED).is_some_and(|it| it.contains(r#"name it "user_id""#)));
    assert_eq!(stage.register("orders", &order("userId:int total:int=0"), 2).await.advice(BLOCKED), None);

    let known = json!({"acknowledge": [{"code": BLOCKED, "reason": "known"}]});
    stage.apply_schema("orders", &order("userId:int total:int=0 zipCode:int=0"), known).await;
    assert!(
        stage.until_version("orders", 3).await.object["status"]["advice"].as_array().is_none_or(|all| {
            all.iter().all(|advice| advice["code"] != BLOCKED && advice["code"] != "UnknownCode")
        })
    );
    stage.end().await;
}

#[tokio::test]
async fn acknowledgement_does_not_pass() {
    let (stage, _fake) = under("policy-ack", policies("Block", json!({"failOn": ["RenameWithoutAlias"]}))).await;
    stage.register("orders", &order("user:int=0"), 1).await;

    let known = ["RenameWithoutAlias", BLOCKED].map(|code| json!({"code": code, "reason": "known"}));
    stage.apply_schema("orders", &order("user_id:int=0"), json!({"acknowledge": known})).await;

    assert_blocked(&stage, "rule RenameWithoutAlias", &[1]).await;
    stage.end().await;
}

#[tokio::test]
async fn override_does_not_pass() {
    let (stage, fake) = under("policy-override", json!({})).await;
    let applied = stage.register("orders", &order("id:int"), 1).await;
    stage.apply(&stage.schema("orders", &order("id:string"))).await;
    let rejected = stage.until_schema_is("orders", "False", "Incompatible").await;
    stage.connect_and_wait(policies("Block", json!({"minimumLevel": "BACKWARD"}))).await;
    assert_blocked(&stage, "rule minimumLevel", &[1]).await;

    let (new, old) = (rejected.text("/status/candidate"), applied.text("/status/lastApplied/fingerprint"));
    let permit = json!({"override": {"fingerprint": new, "replacesFingerprint": old, "reason": "a test"}});
    stage.apply_schema("orders", &order("id:string"), permit).await;

    assert_blocked(&stage, "rule minimumLevel", &[1]).await;
    assert_eq!(fake.count("PUT /config/{}"), 0);
    stage.end().await;
}

fn open_object(properties: Value) -> String {
    json!({"$schema": "http://json-schema.org/draft-07/schema#", "type": "object", "properties": properties})
        .to_string()
}

#[rstest::rstest]
#[case::level_none("none", json!({"compatibility": "NONE"}), "AVRO", [order("id:int"), order("id:string")])]
#[case::compatibility_group("group", json!({"compatibility": "BACKWARD", "compatibilityGroup": "major"}), "AVRO", [order("id:int"), order("id:string")])]
#[case::lenient(
    "lenient",
    json!({"compatibility": "BACKWARD", "compatibilityPolicy": "LENIENT"}),
    "JSON",
    [open_object(json!({})), open_object(json!({"a": {"type": "string"}}))]
)]
#[tokio::test]
async fn setting_does_not_pass(
    #[case] name: &str,
    #[case] config: Value,
    #[case] format: &str,
    #[case] texts: [String; 2],
) {
    let (stage, _fake) = under(&format!("policy-{name}"), policies("Block", json!({"minimumLevel": "BACKWARD"}))).await;
    let major = |number: &str| json!({"schemaType": format, "metadata": {"properties": {"major": number}}});
    stage.apply_config("orders", config).await;
    stage.apply_schema("orders", &texts[0], major("1")).await;
    stage.until_version("orders", 1).await;

    stage.apply_schema("orders", &texts[1], major("2")).await;
    assert_blocked(&stage, "rule minimumLevel", &[1]).await;

    // The setting does pass the registry.
    stage.connect(json!({})).await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn soft_delete_of_the_subject_does_not_pass_and_keeps_old_violations_old() {
    let (stage, _fake) = under("policy-deleted", json!({})).await;
    stage.apply_schema("orders", &order("userId:int"), json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("orders", 1).await;
    stage.connect_and_wait(policies("Block", json!({"minimumLevel": "BACKWARD", "fieldNames": "snake_case"}))).await;
    stage.delete("Schema", "orders").await;

    stage.apply(&stage.schema("orders", &order("userId:string"))).await;
    assert_blocked(&stage, "the soft-deleted version 1", &[]).await;

    stage.register("orders", &order("userId:int total:int=0"), 2).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn soft_delete_of_an_old_version_does_not_pass_a_transitive_level() {
    let (stage, fake) = under("policy-old", policies("Block", json!({"minimumLevel": "FULL_TRANSITIVE"}))).await;
    stage.register("orders", &order("id:int a:int=0"), 1).await;
    stage.register("orders", &order("id:int"), 2).await;
    let deleted = fake.behind("DELETE", &format!("/subjects/{}/versions/1", stage.subject("orders")), Value::Null);
    assert_eq!(deleted.status, 200);

    stage.apply(&stage.schema("orders", &order(r#"id:int a:string="""#))).await;

    assert_blocked(&stage, "the soft-deleted version 1", &[2]).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn import_from_a_subject_outside_the_policy_does_not_pass() {
    let rules = json!({"subjects": ["*orders*"], "tags": [{"fields": ["*email*"], "tag": "PII"}]});
    let (stage, _fake) = under("policy-import", policies("Block", rules)).await;
    stage.register("person", &record("Person", "email:string"), 1).await;
    let mut spec = json!({"references": [{"name": "Person", "schemaRef": {"name": "person"}}]});

    stage.apply_schema("orders", &order("buyer:Person"), spec.clone()).await;
    assert_blocked(&stage, r#"field "Person.email" lacks the tag "PII""#, &[]).await;

    spec["metadata"] = json!({"tags": {"**.email": ["PII"]}});
    stage.apply_schema("orders", &order("buyer:Person"), spec).await;
    stage.until_version("orders", 1).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn import_from_a_schema_of_another_registry_resource_does_not_pass() {
    let (stage, fake) = under("policy-owner", policies("Block", json!({"fieldNames": "snake_case"}))).await;
    stage.apply(&stage.registry_resource("other", &fake.url())).await;
    stage.apply_schema("person", &record("Person", "lastName:string"), json!({"registryRef": {"name": "other"}})).await;
    stage.until_version("person", 1).await;

    let references = json!({"references": [{"name": "Person", "subject": stage.subject("person"), "version": 1}]});
    stage.apply_schema("orders", &order("buyer:Person"), references).await;

    assert_blocked(&stage, "Person.lastName", &[]).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn violation_that_the_operator_rejects_is_not_old_for_a_pull_request() {
    let (stage, _fake) = under("policy-merged", policies("Block", json!({"fieldNames": "snake_case"}))).await;
    let (merged, workspace) = (stage.schema("orders", &order("userId:int")), Workspace::new());
    stage.apply(&merged).await;
    assert_blocked(&stage, "Order.userId", &[]).await;
    workspace.use_cluster(stage.world.server.admin());
    workspace.write("orders.yaml", merged.to_string());
    workspace.commit();

    workspace.write("orders.yaml", stage.schema("orders", &order("userId:int total:int=0")).to_string());
    for line in ["check --cluster", "check --cluster --against-git HEAD"] {
        workspace.expect(line, 1, "Order.userId").await;
    }

    workspace.write("orders.yaml", stage.schema("orders", &order(r#"buyer:string="""#)).to_string());
    workspace.expect("check --cluster --against-git HEAD", 0, "check with --registry").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn own_registry_resource_does_not_pass_and_the_selector_follows_the_namespace() {
    let (world, fake) = (World::lease("policy-shared").await, Fake::start(Flavour::Confluent).await);
    let stage = Stage::bare(&world, "policy-shared", &fake.url()).await;
    let selector = json!({"matchExpressions": [{"key": "sandbox", "operator": "DoesNotExist"}]});
    let mut spec = policies("Block", json!({"namespaceSelector": selector, "fieldNames": "snake_case"}));
    (spec["urls"], spec["access"]) = (json!([fake.url()]), json!([{"namespaceSelector": {}}]));
    stage.apply(&stage.resource("ClusterSchemaRegistry", "main", spec)).await;
    stage.kubectl("wait --for=condition=Ready rcregistry/main --timeout=150s").await;
    stage.connect_and_wait(json!({})).await;

    stage.apply(&stage.schema("orders", &order("userId:int"))).await;
    assert_blocked(&stage, "rule fieldNames", &[]).await;

    stage.kubectl("label namespace policy-shared sandbox=yes").await;
    stage.until_version("orders", 1).await;
    stage.end().await;
}

#[tokio::test]
async fn first_version_gets_advice_and_an_adopted_one_does_not() {
    let (stage, _fake) = under("first-version", json!({})).await;
    let text = open_object(json!({"a": {"type": "string"}}));
    stage.registry.register(&stage.subject("adopted"), "JSON", &text).await.ok();

    for (name, expected) in [("new", true), ("adopted", false)] {
        stage.apply_schema(name, &text, json!({"schemaType": "JSON"})).await;
        assert_eq!(stage.until_version(name, 1).await.advice("ModelLeftOpen").is_some(), expected, "{name}");
    }
    stage.end().await;
}

#[tokio::test]
async fn status_records_the_rule_that_rejects_a_change() {
    let (stage, _fake) = Stage::with_fake("violated-rules", Flavour::Confluent).await;
    stage
        .connect_and_wait(json!({"policies": [{"name": "house", "enforcement": "Block", "fieldNames": "snake_case"}]}))
        .await;

    stage.apply(&stage.schema("orders", &record("Order", "zipCode:int"))).await;

    let rejected = stage.until_schema_is("orders", "False", BLOCKED).await;
    let expected = json!([{"policy": "house", "rule": "fieldNames", "path": "Order.zipCode"}]);
    assert_eq!(rejected.object["status"]["violatedRules"], expected);
    stage.end().await;
}

#[tokio::test]
async fn legacy_text_is_excused_in_a_revert_and_a_retry_topic() {
    let (stage, _fake) = under("policy-legacy", json!({})).await;
    let legacy = order("id:int userId:int=0");
    stage.register("orders", &legacy, 1).await;
    stage.register("orders", &order("id:int"), 2).await;
    stage.register("excepted", &order("zipCode:int"), 1).await;
    let exceptions = json!([{"subjects": ["*excepted*"], "rule": "fieldNames", "reason": "old"}]);
    stage.connect_and_wait(policies("Block", json!({"fieldNames": "snake_case", "exceptions": exceptions}))).await;

    for (name, text, reason) in [
        ("orders", &legacy, "InSync"),
        ("retry", &legacy, "InSync"),
        ("similar", &order("userId:int=0"), BLOCKED),
        ("copy", &order("zipCode:int"), BLOCKED),
    ] {
        stage.apply(&stage.schema(name, text)).await;
        let decided = stage.until_decided("Schema", name).await;
        assert_eq!(decided.reason(), reason, "{decided}");
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn change_that_breaks_a_table_is_held_and_a_revert_is_not() {
    let (stage, _fake) = under("policy-tables", policies("Block", json!({"failOn": ["BreaksTable"]}))).await;
    stage.register("orders", &order("total:int"), 1).await;

    stage.apply(&stage.schema("orders", &order("total:double"))).await;
    assert_blocked(&stage, "stores 19.99 as 19", &[1]).await;
    let described = stage.kubectl("describe schemas.schemaregistrar.dev orders").await;
    let expected = [r#"column "total" is int in version 1, and now double"#, "keep it as int, and add an optional"];
    assert!(expected.iter().all(|part| described.contains(part)), "{described}");

    assert_eq!(stage.register("orders", &order("total:int exact:double=0"), 2).await.advice(BLOCKED), None);
    let reverted = stage.register("orders", &order("total:int"), 3).await;
    assert!(reverted.advice(BLOCKED).is_some_and(|advice| advice.contains("returns to a live version")), "{reverted}");

    stage.apply(&stage.schema("orders", &order("total:int exact:int=0"))).await;
    assert_blocked(&stage, "is double in version 2, and now int", &[1, 2, 3]).await;
    stage.end().await;
}

#[tokio::test]
async fn placeholder_in_a_policy_and_its_exception_stands_for_the_namespace() {
    let rules = json!({"subjects": ["{namespace}.*"], "fieldNames": "snake_case"});
    let mut registry = policies("Block", rules);
    let (stage, _fake) = under("policy-placeholder", registry.clone()).await;
    let schema = stage.schema("orders", &order("userId:int"));
    let check = async |registry: &Value, code: i32| {
        let workspace = Workspace::new();
        workspace.write("registry.yaml", with_spec(stage.default_registry(), registry.clone()).to_string());
        workspace.commit();
        workspace.write("orders.yaml", schema.to_string());
        workspace.expect("check --against-git HEAD", code, "").await;
    };

    check(&registry, 1).await;
    stage.apply(&schema).await;
    assert_blocked(&stage, "rule fieldNames", &[]).await;

    let exception = json!({"subjects": ["{namespace}.orders"], "rule": "fieldNames", "reason": "old"});
    registry["policies"][0]["exceptions"] = json!([exception]);
    check(&registry, 0).await;
    stage.connect(registry).await;
    stage.until_version("orders", 1).await;
    stage.end().await;
}
