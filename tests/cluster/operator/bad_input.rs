//! Bad user input or a bad registry response sets a clear condition on that resource and affects no other.

use futures::future::join_all;
use kube::api::{Patch, PatchParams};
use serde_json::json;
use test_support::harness::{TIMEOUT, until};

use crate::fixture::broken_servers::{Habit, Hostile};
use crate::fixture::registries::shared_registry;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

const FINE: &str = r#"{"type": "record", "name": "Fine", "fields": [{"name": "id", "type": "string"}]}"#;

const JSON_SCHEMA: &str =
    r#"{"$schema": "http://json-schema.org/draft-07/schema#", "type": "object", "properties": {}}"#;

/// The CRD's limit on `spec.schema`, in code points.
const BOUND: usize = 524_288;

/// Asserts that the message is one short line about this resource.
fn assert_clear(it: &Snapshot, about: &str) {
    let message = it.message();
    assert!(message.len() <= 1024 && !message.contains('\n') && message.len() > 20, "not one clear line: {message:?}");
    assert!(message.contains(about), "nothing of {about:?}: {message:?}");
}

#[tokio::test]
async fn invalid_schema_text_is_reported_in_one_clear_line() {
    let stage = Stage::new("bad-texts").await;
    let deep_protobuf = "syntax = \"proto3\"; ".to_owned() + &"message M {".repeat(40_000) + &"}".repeat(40_000);
    let deep_json = "[".repeat(100_000) + &"]".repeat(100_000);
    let twice =
        r#"{"type": "record", "name": "R", "fields": [{"name": "a", "type": "int"}, {"name": "a", "type": "int"}]}"#;
    let unknown = r#"{"type": "record", "name": "R", "fields": [{"name": "a", "type": "strng"}]}"#;
    let bad: [(&str, &str, &str, &str); 18] = [
        ("blank", "AVRO", " \n\t", "blank"),
        ("empty", "JSON", "", "blank"),
        ("open-brace", "AVRO", "{", "JSON"),
        ("two-values", "AVRO", "\"int\" \"int\"", "JSON"),
        ("control-characters", "AVRO", "\"in\u{0}t\"", "JSON"),
        ("deep-avro", "AVRO", &deep_json, "500 levels"),
        ("deep-json", "JSON", &deep_json, "500 levels"),
        ("deep-protobuf", "PROTOBUF", &deep_protobuf, "500 levels"),
        (
            "unknown-type",
            "AVRO",
            unknown,
            "in field \"a\", unknown type \"strng\"; define it in the schema, or add it to spec.references",
        ),
        ("no-name", "AVRO", r#"{"type": "record", "fields": []}"#, "AVRO schema"),
        ("field-twice", "AVRO", twice, "AVRO schema: record \"R\" has two fields named \"a\""),
        ("number", "AVRO", "7", "AVRO schema"),
        ("open-comment", "PROTOBUF", "syntax = \"proto3\"; /* never", "comment"),
        ("unrecognised", "JSON", r#"{"type": "object"}"#, "$schema"),
        ("no-definition", "JSON", r##"{"properties": {"a": {"$ref": "#/definitions/a"}}}"##, "does not resolve"),
        ("json-schema", "AVRO", JSON_SCHEMA, "this looks like JSON Schema; set schemaType to JSON"),
        (
            "protobuf",
            "AVRO",
            "syntax = \"proto3\"; message M {}",
            "this looks like Protobuf; set schemaType to PROTOBUF",
        ),
        ("no-protobuf", "PROTOBUF", "massage M {}", "PROTOBUF schema"),
    ];
    for (name, schema_type, text, _) in &bad {
        let spec = json!({"subject": stage.subject(name), "schemaType": schema_type, "schema": text});
        stage.apply(&stage.resource("Schema", name, spec)).await;
    }
    stage.apply(&stage.schema("fine", FINE)).await;

    for (name, _, _, about) in &bad {
        let it = stage.until_schema_is(name, "False", "InvalidSchema").await;
        assert!(it.is("Stalled"), "{it}");
        assert_clear(&it, about);
        assert_eq!(stage.registry.versions(&stage.subject(name)).await, Vec::<i64>::new(), "{name}");
    }
    stage.until_schema_is("fine", "True", "InSync").await;
    stage.end().await;
}

/// Apicurio would auto-detect the type, then serve the text as Avro.
#[tokio::test]
async fn json_schema_declared_as_avro_is_rejected_at_any_level() {
    let stage = Stage::new("forgotten-type").await;
    for level in ["NONE", "BACKWARD"] {
        let name = level.to_lowercase();
        stage.apply(&stage.config(&name, level)).await;
        stage.apply(&stage.schema(&name, FINE)).await;
        stage.until_schema_is(&name, "True", "InSync").await;
        stage.until_config_is(&name, "True", "InSync").await;
        stage.apply(&stage.schema(&name, JSON_SCHEMA)).await;
        let rejected = stage.until_schema_is(&name, "False", "InvalidSchema").await;
        assert_clear(&rejected, "set schemaType to JSON");
        assert_eq!(stage.registry.versions(&stage.subject(&name)).await, [1], "under {level}");
    }
    stage.end().await;
}

#[tokio::test]
async fn text_at_the_size_limit_is_registered_and_a_longer_one_is_rejected_at_admission() {
    let stage = Stage::new("long-texts").await;
    let filled = |length: usize| {
        let around = r#"{"type": "record", "name": "Long", "doc": "", "fields": []}"#;
        around.replace(r#""doc": """#, &format!(r#""doc": "{}""#, "x".repeat(length - around.len())))
    };
    stage.apply(&stage.schema("long", &filled(BOUND))).await;
    stage.until_schema_is("long", "True", "InSync").await;

    let too_long = stage.schema("too-long", &filled(BOUND + 1));
    let rejection = stage.api("Schema").patch("too-long", &PatchParams::apply("user"), &Patch::Apply(too_long)).await;
    let rejection = rejection.expect_err("the definition bounds it").to_string();
    assert!(rejection.contains("spec.schema: Too long"), "{}", &rejection[..rejection.len().min(500)]);
    stage.end().await;
}

#[tokio::test]
async fn subject_names_with_special_characters_stay_distinct() {
    let stage = Stage::new("odd-subjects").await;
    let odd = [
        "a/b", "a:b", "a+b", "a%b", "a%2Fb", "a#b", "a?b", "a&b", "a;b", "a b", "a\\b", "a=b", "a\"b", "a<b>", "äöü",
        "ключ", "注文", "🦀", "a..b", "a/../b", ".a", "a.", " a", "A/B", "-a", "{a}", "[a]", "a|b", "a^b", "a`b",
        "a@b", "a,b", "a*b",
    ];
    let subject = |odd: &str| format!("odd-subjects.{odd}");
    let name = |number: usize| format!("odd-{number}");
    for (number, odd) in odd.iter().enumerate() {
        stage.apply(&stage.resource("Schema", &name(number), json!({"subject": subject(odd), "schema": FINE}))).await;
        let config = json!({"subject": subject(odd), "compatibility": "FULL"});
        stage.apply(&stage.resource("SubjectConfig", &name(number), config)).await;
    }
    for (number, odd) in odd.iter().enumerate() {
        let it = stage.until_schema_is(&name(number), "True", "InSync").await;
        assert_eq!(it.text("/status/subject"), subject(odd));
        stage.until_config_is(&name(number), "True", "InSync").await;
        // Avoids the version list, where Apicurio treats * as a wildcard.
        let latest = stage.registry.version(&subject(odd), "latest").await.expect("it is registered");
        assert_eq!((latest["version"].as_i64(), latest["subject"].as_str()), (Some(1), Some(subject(odd).as_str())));
        assert_eq!(stage.registry.level(&subject(odd)).await.as_deref(), Some("FULL"), "{odd}");
    }
    stage.end().await;
}

#[tokio::test]
async fn invalid_subject_name_is_reported() {
    let stage = Stage::new("bad-subjects").await;
    let bad =
        [("dots", ".."), ("dot", "."), ("blank", "  "), ("line", "a\nb"), ("nul", "a\u{0}b"), ("reserved", "__GLOBAL")];
    for (name, subject) in bad {
        stage.apply(&stage.resource("Schema", name, json!({"subject": subject, "schema": FINE}))).await;
        stage.apply(&stage.resource("SubjectConfig", name, json!({"subject": subject, "compatibility": "FULL"}))).await;
    }
    // A name that only this registry rejects is not a registry failure either.
    let rejected = format!("{}\u{2028}b", stage.subject("refused"));
    stage.apply(&stage.resource("Schema", "refused", json!({"subject": rejected, "schema": FINE}))).await;
    let it = stage.until_schema_is("refused", "False", "InvalidSubject").await;
    assert!(it.is("Stalled") && it.message().contains(r#"subject name "bad-subjects.refused\u{2028}b" ("#), "{it}");
    let registries = stage.record.history("SchemaRegistry", "default");
    assert!(registries.iter().all(|it| it.observed() == -1 || it.reason() == "Connected"), "{registries:#?}");

    for (name, _) in bad {
        let it = stage.until_schema_is(name, "False", "InvalidSubject").await;
        assert!(it.is("Stalled"), "{it}");
        assert_clear(&it, "subject");
        let it = stage.until_config_is(name, "False", "InvalidSubject").await;
        assert!(it.is("Stalled"), "{it}");
        assert_clear(&it, "subject");
    }
    stage.end().await;
}

#[tokio::test]
async fn invalid_server_responses_affect_only_the_resources_that_use_that_server() {
    const HABITS: [(&str, Habit, &str); 8] = [
        ("page", Habit::Page, "RegistryError"),
        ("bad-gateway", Habit::BadGateway, "RegistryUnavailable"),
        ("nothing", Habit::Nothing, "RegistryError"),
        ("other-json", Habit::OtherJson, "RegistryError"),
        ("deep-json", Habit::DeepJson, "RegistryError"),
        ("endless", Habit::Endless, "RegistryError"),
        ("dripping", Habit::Dripping, "RegistryUnavailable"),
        ("redirect", Habit::Redirect, "RegistryError"),
    ];
    let stage = Stage::new("hostile").await;
    let servers = join_all(HABITS.map(|(_, habit, _)| Hostile::start(habit))).await;
    for ((name, habit, _), server) in HABITS.iter().zip(&servers) {
        let mut registry = stage.registry_resource(name, &server.url());
        if *habit == Habit::Dripping {
            registry["spec"]["limits"]["timeoutSeconds"] = json!(1);
        }
        stage.apply(&registry).await;
        let spec = json!({"registryRef": {"name": name}, "subject": stage.subject(name), "schema": FINE});
        stage.apply(&stage.resource("Schema", name, spec)).await;
    }
    stage.apply(&stage.schema("fine", FINE)).await;
    stage.until_schema_is("fine", "True", "InSync").await;

    for (name, _, reason) in HABITS {
        let registry = stage.until_registry_is(name, "False", reason).await;
        assert_clear(&registry, name);
        let schema = stage.until_schema_is(name, "False", reason).await;
        assert_clear(&schema, name);
        assert!(schema.latest().is_none() && schema.applied().is_none(), "nothing is known of it: {schema}");
    }
    stage.end().await;
}

/// Uses a looser CRD, as another release might install.
#[tokio::test]
async fn undecodable_object_is_reported_and_others_still_reconcile() {
    let world = World::lease_and_discard("undecodable").await;
    let stage = Stage::bare(&world, "undecodable", &shared_registry().await.url()).await;
    stage.apply(&stage.default_registry()).await;
    stage.apply(&stage.schema("before", FINE)).await;
    stage.until_schema_is("before", "True", "InSync").await;
    loosen(&world, "schemas", "/driftPolicy", json!({"type": "string"})).await;
    loosen(&world, "schemaregistries", "/driftCheckSeconds", json!({"x-kubernetes-preserve-unknown-fields": true}))
        .await;

    let mut odd = stage.schema("odd", FINE);
    odd["spec"]["driftPolicy"] = json!("Sometimes");
    let mut often = stage.registry_resource("often", stage.registry.url());
    often["spec"]["driftCheckSeconds"] = json!("often");
    until("the loosened definitions to hold", TIMEOUT, async || {
        for it in [&odd, &often] {
            let (kind, name) = (it["kind"].as_str().unwrap(), it["metadata"]["name"].as_str().unwrap());
            stage
                .api(kind)
                .patch(name, &PatchParams::apply("user"), &Patch::Apply(it))
                .await
                .map_err(|it| it.to_string())?;
        }
        Ok::<_, String>(())
    })
    .await;
    let spec = json!({"registryRef": {"name": "often"}, "subject": stage.subject("dependent"), "schema": FINE});
    stage.apply(&stage.resource("Schema", "dependent", spec)).await;
    stage.apply(&stage.schema("after", FINE)).await;

    let it = stage.until_schema_is("odd", "False", "InvalidResource").await;
    assert!(it.is("Stalled"), "{it}");
    assert_clear(&it, "Sometimes");
    let it = stage.until_registry_is("often", "False", "InvalidResource").await;
    assert_clear(&it, "Expected i32"); // the value itself may be a secret
    let it = stage.until_schema_is("dependent", "False", "InvalidResource").await;
    assert_clear(&it, "SchemaRegistry \"often\"");
    stage.until_schema_is("after", "True", "InSync").await;

    // A previously valid resource keeps its recorded state.
    stage.patch("Schema", "after", json!({"spec": {"driftPolicy": "Sometimes"}})).await;
    let it = stage.until_schema_is("after", "False", "InvalidResource").await;
    assert_eq!((it.latest(), it.applied(), it.is("Stalled")), (Some(1), Some(1), true), "{it}");

    // Other resources still reconcile, and the invalid ones recover once corrected.
    let other = FINE.replace("Fine", "Finer");
    stage.apply(&stage.config("before", "NONE")).await;
    stage.until_config_is("before", "True", "InSync").await;
    stage.apply(&stage.schema("before", &other)).await;
    stage.until_schema_is("before", "True", "InSync").await;
    stage.apply(&stage.schema("odd", FINE)).await;
    stage.patch("Schema", "after", json!({"spec": {"driftPolicy": "Report"}})).await;
    for name in ["odd", "after"] {
        stage.until_schema_is(name, "True", "InSync").await;
    }
    stage.end().await;
}

/// Replaces the schema of one field of spec.
pub async fn loosen(world: &World, plural: &str, field: &str, schema: serde_json::Value) {
    let path = format!("/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties{field}");
    let patch = json!([{"op": "replace", "path": path, "value": schema}]).to_string();
    let crd = format!("crd/{plural}.schemaregistrar.dev");
    world.server.kubectl(&["patch", &crd, "--type=json", "--patch", &patch], "").await.ok();
}
