//! Schemas with references converge in any apply order, and references count in verdicts and adoption.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::TIMEOUT;

use crate::fixture::features::Feature;
use crate::fixture::stage::{Stage, with_spec};

/// An Avro record with one field of each of these types. `revision` adds optional fields.
pub fn record(name: &str, uses: &[&str], revision: usize) -> String {
    let used = uses.iter().map(|used| json!({"name": used, "type": used}));
    let added = (0..revision).map(|at| json!({"name": format!("added{at}"), "type": "int", "default": 0}));
    json!({"type": "record", "name": name, "fields": used.chain(added).collect::<Vec<_>>()}).to_string()
}

pub fn node(stage: &Stage<'_>, name: &str, uses: &[&str], revision: usize, follow: &str) -> Value {
    let references = uses.iter().map(|used| json!({"name": used, "schemaRef": {"name": used}, "follow": follow}));
    with_spec(stage.schema(name, &record(name, uses, revision)), json!({"references": references.collect::<Value>()}))
}

/// The reference name, the referring text, and three referenced texts: original, compatible and breaking.
fn texts(schema_type: &str) -> (&'static str, String, [String; 3]) {
    match schema_type {
        "AVRO" => {
            let money = |kind| {
                json!({"type": "record", "name": "Money", "fields": [{"name": "cents", "type": kind}]}).to_string()
            };
            ("Money", record("Order", &["Money"], 0), ["int", "long", "string"].map(money))
        }
        "PROTOBUF" => {
            let order = r#"syntax = "proto3"; import "money.proto"; message Order { Money total = 1; }"#;
            let money = |kind| format!(r#"syntax = "proto3"; message Money {{ {kind} cents = 1; }}"#);
            ("money.proto", order.into(), ["int32", "int64", "string"].map(money))
        }
        _ => {
            let draft = "http://json-schema.org/draft-07/schema#";
            let order = json!({"$schema": draft, "type": "object", "properties": {"total": {"$ref": "money.json"}}});
            let money = |kind| json!({"$schema": draft, "type": kind}).to_string();
            ("money.json", order.to_string(), ["integer", "number", "string"].map(money))
        }
    }
}

#[rstest]
#[case::avro("AVRO")]
#[case::protobuf("PROTOBUF")]
#[case::json("JSON")]
#[tokio::test]
async fn a_reference_is_registered_adopted_followed_and_checked(#[case] schema_type: &str) {
    let features = if schema_type == "JSON" { &[Feature::JsonReferenceChecks][..] } else { &[] };
    let Some(stage) = Stage::with_all(&format!("refs-{}", schema_type.to_lowercase()), features).await else { return };
    let (name, order, money) = texts(schema_type);
    let typed = |name, text| with_spec(stage.schema(name, text), json!({"schemaType": schema_type}));
    let unchecked_money = |at: usize| with_spec(typed("money", &money[at]), json!({"compatibility": "NONE"}));
    let order = |follow| {
        let reference = json!({"name": name, "schemaRef": {"name": "money"}, "follow": follow});
        with_spec(typed("order", &order), json!({"references": [reference]}))
    };

    stage.apply(&order("OnOwnChange")).await;
    assert!(stage.until_schema_is("order", "False", "ReferenceNotFound").await.message().contains(r#"Schema "money""#));
    stage.apply(&unchecked_money(0)).await;
    let id = stage.until_version("money", 1).await.object["status"]["id"].clone();
    let expected = json!([{"name": name, "subject": stage.subject("money"), "version": 1, "id": id}]);
    assert_eq!(stage.until_version("order", 1).await.object["status"]["references"], expected);

    stage.apply(&unchecked_money(1)).await;
    assert!(stage.until_version("money", 2).await.object["status"]["brokenDependents"].is_null());
    stage.until("Schema", "order", "behind", TIMEOUT, |it| it.advice("ReferenceBehind").is_some()).await;
    stage.delete("Schema", "order").await;
    stage.apply(&order("OnOwnChange")).await;
    assert_eq!(stage.until_version("order", 1).await.object["status"]["references"], expected);
    stage.apply(&order("Always")).await;
    assert!(stage.until_version("order", 2).await.advice("ReferenceBump").is_none());

    stage.apply(&unchecked_money(2)).await;
    let broken = stage.until_version("money", 3).await;
    assert_eq!(broken.text("/status/brokenDependents/0/name"), "order", "{broken}");
    assert!(stage.until_schema_is("order", "False", "Incompatible").await.message().contains("string"));
    assert_eq!(stage.registry.versions(&stage.subject("order")).await, [1, 2]);
    stage.delete("Schema", "order").await;
    stage.until("Schema", "money", "unused", TIMEOUT, |it| it.object["status"]["brokenDependents"].is_null()).await;
    stage.end().await;
}

#[tokio::test]
async fn a_subject_is_referenced_by_number_or_as_latest() {
    let stage = Stage::new("refs-subject").await;
    stage.watch_for_drift().await;
    let money = stage.subject("money");
    let order = |name, version: Value| {
        let reference = json!({"name": "money", "subject": money, "version": version, "follow": "Always"});
        with_spec(stage.schema(name, &record(name, &["money"], 0)), json!({"references": [reference]}))
    };
    stage.apply_all(&[order("pinned", json!(1)), order("floating", json!("latest"))]).await;
    stage.until_message("Schema", "pinned", r#"no version 1 of subject "refs-subject.money""#).await;
    for version in [1, 2] {
        stage.registry.register(&money, "AVRO", &record("money", &[], version as usize)).await.ok();
        stage.until_version("floating", version).await;
        assert!(stage.until_version("pinned", 1).await.advice("PinnedReferenceNotPortable").is_some());
    }
    stage.delete("Schema", "pinned").await;
    stage.apply(&order("pinned", json!(2))).await;
    let other = stage.until_schema_is("pinned", "False", "NotAdopted").await;
    assert!(other.message().contains(r#"adds reference "money" to version 2"#), "{other}");

    let back =
        json!({"name": "floating", "subject": stage.subject("floating"), "version": "latest", "follow": "Always"});
    stage.apply(&with_spec(stage.schema("money", &record("money", &[], 2)), json!({"references": [back]}))).await;
    stage.until_message("Schema", "money", "refs-subject.money -> refs-subject.floating -> refs-subject.money").await;
    stage.end().await;
}

#[tokio::test]
async fn reference_cycle_is_reported_on_every_member_until_it_is_broken() {
    let stage = Stage::new("refs-cycle").await;
    for (name, used) in [("a", "b"), ("b", "c"), ("c", "a"), ("outside", "a")] {
        stage.apply(&node(&stage, name, &[used], 0, "Always")).await;
    }
    for cycle in ["a -> b -> c -> a", "b -> c -> a -> b", "c -> a -> b -> c"] {
        let member = stage.until_message("Schema", &cycle[..1], cycle).await;
        assert!(member.reason() == "ReferenceCycle" && member.is("Stalled"), "{member}");
    }
    stage.until_message("Schema", "outside", r#"Schema "a" to become Ready (it is ReferenceCycle)"#).await;
    stage.apply(&node(&stage, "c", &[], 0, "Always")).await;
    stage.until_version("outside", 1).await;
    stage.end().await;
}

#[tokio::test]
async fn change_propagates_through_a_diamond_dependency_with_one_version_per_schema() {
    let stage = Stage::new("refs-diamond").await;
    let graph: [(&str, &[&str]); 4] =
        [("top", &["base", "high"]), ("high", &["low"]), ("low", &["base"]), ("base", &[])];
    stage.apply_all(&graph.map(|(name, uses)| node(&stage, name, uses, 0, "Always"))).await;
    stage.until_version("top", 1).await;
    stage.apply(&node(&stage, "base", &[], 1, "Always")).await;
    let top = stage.until_version("top", 2).await;
    assert!(top.object["status"]["references"].as_array().unwrap().iter().all(|it| it["version"] == 2), "{top}");
    stage.end().await;
}

#[tokio::test]
async fn a_diamond_with_two_versions_of_one_subject_is_not_registered() {
    let stage = Stage::new("refs-mixed").await;
    let edited = |revision| {
        [
            node(&stage, "top", &["mid", "base"], revision, "OnOwnChange"),
            node(&stage, "base", &[], revision, "OnOwnChange"),
        ]
    };
    stage.apply(&node(&stage, "mid", &["base"], 0, "OnOwnChange")).await;
    stage.apply_all(&edited(0)).await;
    stage.until_version("top", 1).await;
    stage.apply_together(&edited(1)).await;
    stage.until_message("Schema", "top", r#"at version 2, and at version 1 by "refs-mixed.mid""#).await;
    assert_eq!(stage.registry.versions(&stage.subject("top")).await, [1]);
    stage.apply(&node(&stage, "mid", &["base"], 0, "Always")).await;
    stage.until_version("top", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn latest_reference_waits_for_an_edit_of_its_target_in_the_same_apply() {
    let stage = Stage::new("refs-latest").await;
    stage.apply(&node(&stage, "base", &[], 0, "Always")).await;
    let references = json!({"references": [{"name": "mid", "subject": stage.subject("mid"), "version": "latest"}]});
    for version in [1, 2] {
        let top = with_spec(stage.schema("top", &record("top", &["mid"], version)), references.clone());
        stage.apply_together(&[top, node(&stage, "mid", &["base"], version, "Always")]).await;
        assert_eq!(
            stage.until_version("top", version as i64).await.object["status"]["references"][0]["version"],
            version
        );
    }
    stage.end().await;
}

#[tokio::test]
async fn rejected_dependency_does_not_stop_other_references_from_updating() {
    let stage = Stage::new("refs-blocked").await;
    stage.registry.set_level(&stage.subject("base"), "BACKWARD").await;
    let graph: [(&str, &[&str]); 4] = [("top", &["mid", "other"]), ("mid", &["base"]), ("other", &[]), ("base", &[])];
    stage.apply_all(&graph.map(|(name, uses)| node(&stage, name, uses, 0, "Always"))).await;
    stage.until_version("top", 1).await;
    let broken = stage.schema("base", &record("base", &["int"], 0));
    stage
        .apply_together(&[broken, node(&stage, "mid", &["base"], 1, "Always"), node(&stage, "other", &[], 1, "Always")])
        .await;
    assert_eq!(stage.until_version("top", 2).await.object["status"]["references"][1]["version"], 2);
    stage.end().await;
}

#[tokio::test]
async fn stale_manifest_is_not_registered_when_its_reference_has_a_newer_version() {
    let stage = Stage::new("stale-reference").await;
    stage.apply(&node(&stage, "money", &[], 0, "OnOwnChange")).await;
    for revision in [0, 1] {
        stage.apply(&node(&stage, "order", &["money"], revision, "OnOwnChange")).await;
        stage.until_version("order", revision as i64 + 1).await;
    }
    stage.apply(&node(&stage, "money", &[], 1, "OnOwnChange")).await;
    stage.until_version("money", 2).await;
    stage.delete("Schema", "order").await;

    stage.apply(&with_spec(node(&stage, "order", &["money"], 0, "OnOwnChange"), json!({"adoption": "Update"}))).await;

    assert_eq!(stage.until_decided("Schema", "order").await.reason(), "NotLatest");
    assert_eq!(stage.registry.versions(&stage.subject("order")).await, [1, 2]);
    stage.end_without_vetting().await;
}
