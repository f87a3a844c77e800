//! The operator's verdict is the registry's, and a rejected change is never registered.

use serde_json::json;

use crate::fixture::stage::Stage;
use crate::operator::levels::{avro_cases, follow, record};

#[tokio::test]
async fn avro_changes_get_the_registrys_verdict_under_every_level() {
    let stage = Stage::new("avro-levels").await;
    follow(&stage, &avro_cases()).await;
    stage.end().await;
}

/// Each version passes BACKWARD against its predecessor, but the third cannot read the first.
#[tokio::test]
async fn a_history_that_is_backward_at_each_step_may_break_backward_transitive() {
    const A: &str = r#"{"name": "a", "type": "int"}"#;
    const B: &str = r#"{"name": "b", "type": "int"}"#;
    const B_OR_0: &str = r#"{"name": "b", "type": "int", "default": 0}"#;
    let history = [record(A), record(&format!("{A}, {B_OR_0}")), record(&format!("{A}, {B}"))];

    let stage = Stage::new("transitive").await;
    for level in ["BACKWARD", "BACKWARD_TRANSITIVE"] {
        let name = level.to_lowercase().replace('_', "-");
        stage.apply(&stage.config(&name, level)).await;
        stage.until_config_is(&name, "True", "InSync").await;
        for text in &history[..2] {
            stage.apply(&stage.schema(&name, text)).await;
            stage.until_schema_is(&name, "True", "InSync").await;
        }
        stage.apply(&stage.schema(&name, &history[2])).await;
    }
    let step_by_step = stage.until_schema_is("backward", "True", "InSync").await;
    assert_eq!(step_by_step.latest(), Some(3));
    let with_all = stage.until_schema_is("backward-transitive", "False", "Incompatible").await;
    assert_eq!(with_all.latest(), Some(2));
    assert_eq!(with_all.text("/status/compatibility/comparedVersions"), "1, 2");
    assert_eq!(stage.registry.versions(&stage.subject("backward-transitive")).await, [1, 2]);
    stage.end().await;
}

#[rstest::rstest]
#[case::json("JSON", r#"{"$schema": "http://json-schema.org/draft-07/schema#", "type": "number"}"#, ("number", "boolean"))]
#[case::protobuf("PROTOBUF", r#"syntax = "proto3"; message Rejected { string a = 1; }"#, ("string", "int64"))]
#[tokio::test]
async fn changed_field_type_is_rejected_in_json_schema_and_protobuf(
    #[case] format: &str,
    #[case] text: &str,
    #[case] edit: (&str, &str),
) {
    let stage = Stage::new(&format!("rejects-{}", format.to_lowercase())).await;
    stage.apply_schema("orders", text, json!({"schemaType": format})).await;
    stage.until_version("orders", 1).await;

    stage.apply_schema("orders", &text.replace(edit.0, edit.1), json!({"schemaType": format})).await;

    assert!(stage.until_schema_is("orders", "False", "Incompatible").await.is("Stalled"));
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end().await;
}
