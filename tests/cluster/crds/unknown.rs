//! kubectl rejects unknown fields, or warns about them if validation is relaxed.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::Output;

use crate::crds::{least, resource};
use crate::fixture::control_planes::without_operator;

async fn create(kind: &str, validate: &str) -> Output {
    let mut spec = least(kind);
    spec["compatability"] = json!("FULL");
    let object = serde_json::to_string(&resource(kind, &spec)).unwrap();
    let arguments = ["create", "--namespace=default", validate, "--output=json", "-f", "-"];
    without_operator().await.kubectl(&arguments, &object).await
}

#[rstest]
#[tokio::test]
async fn unknown_field_is_rejected_or_pruned_with_a_warning(
    #[values("SchemaRegistry", "Schema", "SubjectConfig", "SchemaConsumer")] kind: &str,
) {
    let refused_by_default = create(kind, "--validate=true").await.rejected();
    assert!(refused_by_default.contains(r#"unknown field "spec.compatability""#), "{refused_by_default}");

    let warned = create(kind, "--validate=warn").await;
    assert!(warned.stderr.contains(r#"Warning: unknown field "spec.compatability""#), "{}", warned.stderr);
    let stored: Value = serde_json::from_str(&warned.ok()).unwrap();
    assert_eq!(stored["spec"]["compatability"], Value::Null);
}
