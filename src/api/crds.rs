//! The CustomResourceDefinitions of all kinds, as installed.

use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::{
    CustomResourceDefinition, JSON, JSONSchemaProps, JSONSchemaPropsOrArray,
};
use kube::CustomResourceExt;
use serde::ser::Error as _;
use serde_json::Value;
use serde_saphyr::ser::Error;

use super::cluster_registry;
use super::consumer::SchemaConsumer;
use super::schema::Schema;
use super::schema_registry::SchemaRegistry;
use super::subject_config::SubjectConfig;

type Derive = fn() -> CustomResourceDefinition;

/// Each kind, the definition that its type derives, and the generated schema of its spec.
const KINDS: [(&str, Derive, &str); 5] = [
    ("SchemaRegistry", SchemaRegistry::crd, include_str!("spec_schemas/SchemaRegistry.json")),
    ("ClusterSchemaRegistry", cluster_registry::crd, include_str!("spec_schemas/ClusterSchemaRegistry.json")),
    ("Schema", Schema::crd, include_str!("spec_schemas/Schema.json")),
    ("SubjectConfig", SubjectConfig::crd, include_str!("spec_schemas/SubjectConfig.json")),
    ("SchemaConsumer", SchemaConsumer::crd, include_str!("spec_schemas/SchemaConsumer.json")),
];

pub(crate) fn kind_names() -> impl Iterator<Item = &'static str> {
    KINDS.into_iter().map(|(name, ..)| name)
}

/// The OpenAPI schema of a kind's spec. Deriving it would take almost half of a small command's time.
pub(crate) fn spec_schema(kind: &str) -> Option<Value> {
    let (.., text) = KINDS.into_iter().find(|(name, ..)| *name == kind)?;
    text.parse().ok()
}

fn as_installed(mut crd: CustomResourceDefinition) -> CustomResourceDefinition {
    for schema in crd.spec.versions.iter_mut().filter_map(|version| version.schema.as_mut()) {
        if let Some(root) = &mut schema.open_api_v3_schema {
            default_the_status(root);
            walk(root, &mut |schema| {
                join_lines(schema);
                count_null_as_unset(schema);
            });
        }
    }
    // Pruning a CRD deletes all its resources, and runs their deletion policies.
    let protection = [
        ("argocd.argoproj.io/sync-options", "Prune=false,Delete=false"),
        ("kustomize.toolkit.fluxcd.io/prune", "disabled"),
    ];
    crd.metadata.annotations = Some(protection.map(|(key, value)| (key.into(), value.into())).into());
    crd
}

/// Every CustomResourceDefinition, in the order of their names.
pub fn crds() -> Vec<CustomResourceDefinition> {
    let mut all: Vec<_> = KINDS.into_iter().map(|(_, derive, _)| as_installed(derive())).collect();
    all.sort_by(|a, b| a.metadata.name.cmp(&b.metadata.name));
    all
}

/// Serializes a CRD as YAML that YAML 1.1 parsers (kubectl, Helm) read correctly.
pub fn to_yaml(crd: &CustomResourceDefinition) -> Result<String, Error> {
    let mut value = serde_json::to_value(crd).map_err(Error::custom)?;
    write_whole_numbers_whole(&mut value);
    serde_saphyr::to_string(&value)
}

/// Without `observedGeneration: -1`, kstatus considers a new resource reconciled.
fn default_the_status(root: &mut JSONSchemaProps) {
    if let Some(status) = root.properties.as_mut().and_then(|properties| properties.get_mut("status")) {
        status.default = Some(JSON(serde_json::json!({"observedGeneration": -1})));
    }
}

/// Visits a schema and all nested field and item schemas.
fn walk(schema: &mut JSONSchemaProps, visit: &mut impl FnMut(&mut JSONSchemaProps)) {
    visit(schema);
    for field in schema.properties.iter_mut().flat_map(|properties| properties.values_mut()) {
        walk(field, visit);
    }
    if let Some(JSONSchemaPropsOrArray::Schema(items)) = &mut schema.items {
        walk(items, visit);
    }
}

/// Removes the line breaks of doc comments from a description.
fn join_lines(schema: &mut JSONSchemaProps) {
    if let Some(description) = &mut schema.description {
        let paragraphs = description.split("\n\n").map(|paragraph| paragraph.replace('\n', " "));
        *description = paragraphs.collect::<Vec<_>>().join("\n\n");
    }
}

/// Makes `field:` without a value mean unset. In a nullable enum field, the API server would reject it.
fn count_null_as_unset(schema: &mut JSONSchemaProps) {
    schema.nullable = None;
}

/// Writes bounds as 600 instead of 600.0.
fn write_whole_numbers_whole(value: &mut Value) {
    match value {
        Value::Number(number) => {
            let whole = number.as_f64().filter(|float| number.is_f64() && float.fract() == 0.0 && float.abs() < 1e15);
            if let Some(whole) = whole {
                *value = Value::from(whole as i64);
            }
        }
        Value::Array(items) => items.iter_mut().for_each(write_whole_numbers_whole),
        Value::Object(entries) => entries.values_mut().for_each(write_whole_numbers_whole),
        Value::Null | Value::Bool(_) | Value::String(_) => {}
    }
}
