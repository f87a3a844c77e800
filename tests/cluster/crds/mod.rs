//! Validation, defaulting and printing of the chart's CRDs on a real API server.

// Setup failures fail the test.
#![allow(clippy::unwrap_used)]

mod fields;
mod immutable;
mod kubectl;
mod size;
mod status;
mod stored;
mod unknown;

use crate::fixture::control_planes::without_operator;
use kube::api::{DynamicObject, PostParams};
use kube::core::GroupVersionKind;
use kube::discovery::ApiResource;
use kube::{Api, Client};
use serde_json::{Value, json};

/// The resources of a kind in the namespace `default`.
async fn resources(kind: &str) -> Api<DynamicObject> {
    let plural = match kind {
        "SchemaRegistry" => "schemaregistries",
        "Schema" => "schemas",
        "SchemaConsumer" => "schemaconsumers",
        "SubjectConfig" => "subjectconfigs",
        other => unreachable!("{other} is no kind of ours"),
    };
    let client: Client = without_operator().await.client().await;
    let kind = GroupVersionKind::gvk("schemaregistrar.dev", "v1alpha1", kind);
    Api::namespaced_with(client, "default", &ApiResource::from_gvk_with_plural(&kind, plural))
}

fn resource(kind: &str, spec: &Value) -> DynamicObject {
    let name = format!("r-{:012x}", fastrand::u64(..1 << 48));
    let object = json!({
        "apiVersion": "schemaregistrar.dev/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec,
    });
    serde_json::from_value(object).unwrap()
}

/// A spec with only the required fields.
fn least(kind: &str) -> Value {
    match kind {
        "SchemaRegistry" => json!({"urls": ["http://registry:8081"]}),
        "Schema" | "SchemaConsumer" => json!({"schema": "\"string\""}),
        _ => json!({}),
    }
}

/// The minimal spec plus `fields`.
fn spec(kind: &str, fields: &Value) -> Value {
    let mut spec = least(kind);
    for (name, value) in fields.as_object().unwrap() {
        spec[name] = value.clone();
    }
    spec
}

/// Creates a resource, or returns the API server's error.
async fn create(kind: &str, spec: &Value) -> Result<DynamicObject, String> {
    answer(resources(kind).await.create(&PostParams::default(), &resource(kind, spec)).await)
}

/// Creates a resource with one spec, and replaces it by another.
async fn change(kind: &str, before: &Value, after: &Value) -> Result<DynamicObject, String> {
    let mut object = create(kind, before).await.expect("the spec before the change is in order");
    object.data["spec"] = after.clone();
    let name = object.metadata.name.clone().unwrap();
    answer(resources(kind).await.replace(&name, &PostParams::default(), &object).await)
}

fn answer(result: kube::Result<DynamicObject>) -> Result<DynamicObject, String> {
    match result {
        Ok(object) => Ok(object),
        Err(kube::Error::Api(rejection)) if rejection.code == 422 => Err(rejection.message),
        Err(other) => panic!("neither taken nor refused: {other}"),
    }
}

/// Expects acceptance. Any other value is a substring of the expected error.
const TAKEN: &str = "";

fn assert_answer(answer: Result<DynamicObject, String>, expected: &str) {
    match answer {
        Ok(object) => assert_eq!(TAKEN, expected, "it was taken: {}", object.data),
        Err(rejection) => {
            assert!(expected != TAKEN && rejection.contains(expected), "expected {expected:?}: {rejection}")
        }
    }
}
