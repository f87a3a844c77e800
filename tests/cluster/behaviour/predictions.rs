//! `plan` predicts the operator's decision or says that it cannot, even if settings change in the same input.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::workspace::{Workspace, record};

use crate::fixture::features::Feature;
use crate::fixture::stage::{Stage, with_spec};

/// Runs a command on these resources, and returns its report on the first one of this kind.
pub async fn prediction(command: &str, input: &[Value], kind: &str) -> Prediction {
    let workspace = Workspace::new();
    let documents: Vec<_> = input.iter().map(Value::to_string).collect();
    workspace.write("new/input.yaml", documents.join("\n---\n"));
    Prediction::of(&workspace, command, kind).await
}

/// A command's report on one resource.
pub struct Prediction(Value);

impl Prediction {
    /// Runs a command on the directory `new`, and takes its entry for the first resource of this kind.
    pub async fn of(workspace: &Workspace, command: &str, kind: &str) -> Prediction {
        let ran = workspace.pipe(&format!("{command} new --output json"), "").await;
        let report: Value = serde_json::from_str(&ran.stdout).unwrap_or_else(|_| panic!("{command}: {}", ran.stderr));
        let entry = report["resources"].as_array().into_iter().flatten().find(|entry| entry["kind"] == kind);
        Prediction(entry.unwrap_or_else(|| panic!("no {kind} in {report:#}")).clone())
    }

    /// Whether the report predicts this action, without a reservation.
    pub fn is(&self, action: &str) -> bool {
        self.0["action"] == action && !self.is_unsure()
    }

    fn is_unsure(&self) -> bool {
        self.0.to_string().contains("cannot predict")
    }
}

impl std::fmt::Display for Prediction {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} ({}; {})", self.0["action"], self.0["summary"], self.0["findings"])
    }
}

pub fn plan_command(stage: &Stage<'_>) -> String {
    format!("plan --timeout 120 --registry {}", stage.registry.url())
}

/// The fields of the SubjectConfig and of the Schema `orders`. Null means no SubjectConfig.
struct Input(Value, Value);

impl Input {
    fn resources(&self, stage: &Stage<'_>) -> Vec<Value> {
        let resource = |kind, fields: &Value| {
            with_spec(stage.resource(kind, "orders", json!({"subject": stage.subject("orders")})), fields.clone())
        };
        let config = self.0.is_object().then(|| resource("SubjectConfig", &self.0));
        config.into_iter().chain([resource("Schema", &self.1)]).collect()
    }

    /// Applies the settings and then the Schema, in the operator's order. Returns the outcome, named as `plan` names
    /// it.
    async fn apply(&self, stage: &Stage<'_>) -> &'static str {
        let subject = stage.subject("orders");
        let before = stage.registry.versions(&subject).await;
        let resources = self.resources(stage);
        let (schema, configs) = resources.split_last().expect("there is a Schema");
        for config in configs {
            stage.apply(config).await;
            stage.until_config_is("orders", "True", "InSync").await;
        }
        stage.apply(schema).await;
        let is_ready = stage.until_decided("Schema", "orders").await.is("Ready");
        match (is_ready, stage.registry.versions(&subject).await == before) {
            (false, _) => "rejected",
            (true, true) => "unchanged",
            (true, false) => "update",
        }
    }
}

fn avro(fields: &str) -> Value {
    json!({"schema": record("Item", fields)})
}

fn avro_with(fields: &str, property: &str, value: &str) -> Value {
    json!({"schema": record("Item", fields), "metadata": {"properties": {property: value}}})
}

fn reserving(fields: &str) -> Value {
    avro_with(fields, "confluent:reserved", "zz")
}

fn major(version: &str, fields: &str) -> Value {
    avro_with(fields, "major", version)
}

/// A text that normalization changes.
fn protobuf(normalize: bool) -> Value {
    let text = r#"syntax = "proto3"; package t; message A { B b = 1; } message B { string s = 1; }"#;
    json!({"schemaType": "PROTOBUF", "schema": text, "normalize": normalize})
}

fn validating(is_on: bool) -> Value {
    json!({"validateFields": is_on})
}

fn group(property: &str) -> Value {
    json!({"compatibility": "BACKWARD", "compatibilityGroup": property})
}

fn forced_major(version: &str) -> Value {
    json!({"compatibilityGroup": "major", "overrideMetadata": {"properties": {"major": version}}})
}

fn mode(mode: &str) -> Value {
    json!({"mode": mode})
}

#[rstest]
#[case::normalize_turned_on(
    "normalize", Input(json!(null), protobuf(false)), Input(json!(null), protobuf(true)), "update"
)]
#[case::reserved_field_unused(
    "unused",
    Input(validating(true), reserving("id:int")),
    Input(validating(true), reserving("id:int ok:int=0")),
    "update"
)]
#[case::reserved_field_used(
    "used",
    Input(validating(true), reserving("id:int")),
    Input(validating(true), reserving("id:int zz:int=0")),
    "rejected"
)]
#[case::reserved_field_inherited(
    "inherited",
    Input(validating(true), reserving("id:int")),
    Input(validating(true), avro("id:int ok:int=0")),
    "update"
)]
#[case::validation_turned_on(
    "on",
    Input(validating(false), reserving("id:int")),
    Input(validating(true), reserving("id:int zz:int=0")),
    "rejected"
)]
#[case::validation_turned_off(
    "off",
    Input(validating(true), reserving("id:int")),
    Input(validating(false), reserving("id:int zz:int=0")),
    "update"
)]
#[case::group_added(
    "grouped",
    Input(group(""), major("1", "id:int")),
    Input(group("major"), major("2", "id:string")),
    "update"
)]
#[case::group_removed(
    "ungrouped",
    Input(group("major"), major("1", "id:int")),
    Input(group(""), major("2", "id:string")),
    "rejected"
)]
#[case::new_group(
    "major",
    Input(group("major"), major("1", "id:int")),
    Input(group("major"), major("2", "id:string")),
    "update"
)]
#[case::group_renamed(
    "regrouped",
    Input(group("major"), major("1", "id:int")),
    Input(group("other"), major("2", "id:string")),
    "rejected"
)]
#[case::new_group_by_override_metadata(
    "overridden",
    Input(forced_major("1"), avro("id:int")),
    Input(forced_major("2"), avro("id:string")),
    "update"
)]
#[case::made_read_only(
    "frozen",
    Input(mode("READWRITE"), avro("id:int")),
    Input(mode("READONLY"), avro("id:long")),
    "rejected"
)]
#[tokio::test]
async fn plan_predicts_the_outcome_of_a_schema_under_changed_settings(
    #[case] name: &str,
    #[case] old: Input,
    #[case] new: Input,
    #[case] outcome: &str,
) {
    let feature = if new.0["mode"].is_string() { Feature::PlainModes } else { Feature::Settings };
    let Some(stage) = Stage::with(&format!("predict-{name}"), feature).await else { return };
    assert_eq!(old.apply(&stage).await, "update");

    let predicted = prediction(&plan_command(&stage), &new.resources(&stage), "Schema").await;

    assert_eq!(new.apply(&stage).await, outcome, "the operator's decision");
    // The registry checks reserved fields only under its current settings.
    if old.0["validateFields"] != new.0["validateFields"] && new.0["validateFields"] == true {
        assert!(predicted.is_unsure(), "plan cannot know the outcome, but says {predicted}");
    } else {
        assert!(predicted.is(outcome), "the outcome is {outcome}, but plan says {predicted}");
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn plan_predicts_a_level_and_a_version_in_the_apply_that_lifts_read_only() {
    let Some(stage) = Stage::with("predict-lifted", Feature::PlainModes).await else { return };
    assert_eq!(Input(mode("READWRITE"), avro("id:int")).apply(&stage).await, "update");
    assert_eq!(Input(mode("READONLY"), avro("id:int")).apply(&stage).await, "unchanged");
    let new = Input(mode("READWRITE"), json!({"schema": record("Item", "id:string"), "compatibility": "NONE"}));

    let predicted = prediction(&plan_command(&stage), &new.resources(&stage), "Schema").await;

    assert_eq!(new.apply(&stage).await, "update", "the operator's decision");
    assert!(predicted.is("update"), "plan says {predicted}");
    stage.end_without_vetting().await;
}

/// Another client has made the subject read-only.
#[rstest]
#[case::new_version("version", "Schema", avro("id:long"), "rejected")]
#[case::level_of_a_schema("own-level", "Schema", json!({"schema": record("Item", "id:int"), "compatibility": "FULL"}), "rejected")]
#[case::level("level", "SubjectConfig", json!({"compatibility": "FULL"}), "rejected")]
#[case::setting("setting", "SubjectConfig", json!({"normalize": true}), "rejected")]
#[case::level_with_a_writable_mode("lifted", "SubjectConfig", json!({"compatibility": "FULL", "mode": "READWRITE"}), "update")]
#[case::level_with_the_same_mode("kept", "SubjectConfig", json!({"compatibility": "FULL", "mode": "READONLY"}), "rejected")]
#[tokio::test]
async fn plan_predicts_which_writes_a_read_only_subject_rejects(
    #[case] name: &str,
    #[case] kind: &'static str,
    #[case] fields: Value,
    #[case] outcome: &str,
) {
    let Some(stage) = Stage::with(&format!("predict-mode-{name}"), Feature::PlainModes).await else { return };
    let subject = stage.subject("orders");
    stage.register("orders", &record("Item", "id:int"), 1).await;
    stage.registry.set_mode(&subject, "READONLY").await;
    let input = [with_spec(stage.resource(kind, "orders", json!({"subject": subject})), fields)];

    let predicted = prediction(&plan_command(&stage), &input, kind).await;

    stage.apply(&input[0]).await;
    let decided = stage.until_decided(kind, "orders").await;
    assert_eq!(decided.is("Ready"), outcome == "update", "the operator's decision: {decided}");
    assert!(predicted.is(outcome), "the outcome is {outcome}, but plan says {predicted}");
    stage.end_without_vetting().await;
}

#[rstest]
#[case::tightened("FULL", "id:long", "rejected")]
#[case::loosened("NONE", "id:string", "update")]
#[tokio::test]
async fn plan_applies_a_global_level_from_the_same_input(
    #[case] level: &str,
    #[case] fields: &str,
    #[case] outcome: &str,
) {
    let Some(stage) = Stage::in_context(&format!("predict-global-{}", level.to_lowercase()), &[]).await else { return };
    stage.register("orders", &record("Item", "id:int"), 1).await;
    let global = json!({"context": stage.namespace, "global": {"compatibility": level}});
    let input = [with_spec(stage.default_registry(), global), stage.schema("orders", &record("Item", fields))];

    let predicted = prediction(&plan_command(&stage), &input, "Schema").await;

    stage.apply(&input[0]).await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.apply(&input[1]).await;
    let decided = stage.until_decided("Schema", "orders").await;
    assert_eq!(decided.is("Ready"), outcome == "update", "the operator's decision: {decided}");
    assert!(predicted.is(outcome), "the outcome is {outcome}, but plan says {predicted}");
    stage.end_without_vetting().await;
}
