//! The JSON Schemas in `integrations/json-schema` match the CRDs, accept the examples and reject typos.
//!
//! `UPDATE_CRDS=1 cargo test --test offline pure::` writes those of the resources. A unit test writes that of `registrar.yaml`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use rstest::rstest;
use schema_registrar::api::crds;
use serde_json::{Value, json};

use crate::pure::crds::the_folder_holds_exactly;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
const API_VERSION: &str = "schemaregistrar.dev/v1alpha1";
const DRAFT: &str = "http://json-schema.org/draft-07/schema#";

/// Translates OpenAPI to JSON Schema. Like kubectl, the result rejects unknown fields and accepts a field without a value.
fn translate(schema: &mut Value) {
    let required = schema["required"].as_array().cloned().unwrap_or_default();
    let keywords = schema.as_object_mut().expect("a schema is an object");
    if keywords.contains_key("x-kubernetes-int-or-string") {
        keywords.insert("type".to_owned(), json!(["integer", "string"]));
    }
    keywords.retain(|keyword, _| !keyword.starts_with("x-kubernetes-") && keyword != "format");
    if keywords.contains_key("properties") {
        keywords.insert("additionalProperties".to_owned(), json!(false));
    }
    for (name, field) in keywords.get_mut("properties").and_then(Value::as_object_mut).into_iter().flatten() {
        translate(field);
        if !required.contains(&json!(name)) {
            allow_null(field);
        }
    }
    for keyword in ["items", "additionalProperties"] {
        keywords.get_mut(keyword).filter(|nested| nested.is_object()).into_iter().for_each(translate);
    }
}

fn allow_null(field: &mut Value) {
    let mut types = field["type"].as_array().cloned().unwrap_or_else(|| vec![field["type"].clone()]);
    types.push(json!("null"));
    field["type"] = json!(types);
    if let Some(values) = field.get_mut("enum").and_then(Value::as_array_mut) {
        values.push(Value::Null);
    }
}

/// kubeconform's name for a kind's file.
fn file_name(kind: &str) -> String {
    format!("{}_v1alpha1.json", kind.to_lowercase())
}

/// One file for each kind, and `all.json`, which selects one of them by `kind`.
fn generated() -> BTreeMap<String, Value> {
    let (mut files, mut kinds, mut branches) = (BTreeMap::new(), Vec::new(), Vec::new());
    for crd in crds() {
        let (kind, crd) = (crd.spec.names.kind.clone(), json!(crd));
        let mut schema = crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"].clone();
        translate(&mut schema);
        schema["$schema"] = json!(DRAFT);
        schema["required"] = json!(["apiVersion", "kind", "metadata", "spec"]);
        schema["properties"]["apiVersion"] = json!({"enum": [API_VERSION]});
        schema["properties"]["kind"] = json!({"enum": [kind]});
        schema["properties"]["metadata"] = json!({"type": "object"});
        schema["properties"]["status"] = json!({"description": "Written by the operator.", "type": ["object", "null"]});
        let is_kind = json!({"properties": {"kind": {"const": kind}}, "required": ["kind"]});
        branches.push(json!({"if": is_kind, "then": {"$ref": file_name(&kind)}}));
        files.insert(file_name(&kind), schema);
        kinds.push(kind);
    }
    let all = json!({
        "$schema": DRAFT,
        "description": "Any resource of Schema Registrar. Documents of other API groups are not checked.",
        "if": {"properties": {"apiVersion": {"pattern": "^schemaregistrar\\.dev/"}}, "required": ["apiVersion"], "type": "object"},
        "then": {"properties": {"kind": {"enum": kinds}}, "required": ["kind"], "allOf": branches},
    });
    files.insert("all.json".to_owned(), all);
    files
}

/// The errors of a document against `all.json`.
fn errors(document: &Value) -> Vec<String> {
    let files = generated();
    let mut schema = files["all.json"].clone();
    for branch in schema["then"]["allOf"].as_array_mut().expect("a list") {
        branch["then"] = files[branch["then"]["$ref"].as_str().expect("a file name")].clone();
    }
    errors_against(&schema, document)
}

fn errors_against(schema: &Value, document: &Value) -> Vec<String> {
    let validator = jsonschema::draft7::new(schema).expect("the schema is valid");
    validator.iter_errors(document).map(|error| error.to_string()).collect()
}

#[test]
fn the_json_schemas_are_generated_from_the_crds() {
    let files = generated().into_iter().map(|(name, schema)| (name, format!("{schema:#}\n")));
    the_folder_holds_exactly("integrations/json-schema/schemaregistrar.dev", files.collect());
}

#[test]
fn every_example_is_valid() {
    let mut kinds = std::collections::BTreeSet::new();
    for folder in ["examples", "examples/platform", "examples/references", "examples/consumers"] {
        let paths = fs::read_dir(Path::new(ROOT).join(folder)).unwrap().map(|entry| entry.unwrap().path());
        for path in paths.filter(|path| path.is_file()) {
            for document in serde_saphyr::from_multiple::<Value>(&fs::read_to_string(&path).unwrap()).unwrap() {
                assert_eq!(errors(&document), [""; 0], "{}", path.display());
                kinds.extend((document["apiVersion"] == API_VERSION).then(|| document["kind"].to_string()));
            }
        }
    }
    assert_eq!(kinds.len(), crds().len(), "the examples cover every kind: {kinds:?}");
}

#[rstest]
#[case::field_without_a_value("Schema", json!({"schema": "\"int\"", "compatibility": null}), None)]
#[case::latest_version("Schema", json!({"schema": "x", "references": [{"name": "a", "subject": "a", "version": "latest"}]}), None)]
#[case::misspelt_field("Schema", json!({"schema": "\"int\"", "compatability": "FULL"}), Some("compatability"))]
#[case::misspelt_nested_field("SchemaRegistry", json!({"urls": ["http://a"], "tls": {"caReff": {}}}), Some("caReff"))]
#[case::misspelt_level("SubjectConfig", json!({"compatibility": "BACKWARDS"}), Some("BACKWARDS"))]
#[case::misspelt_kind("Shema", json!({}), Some("Shema"))]
#[case::missing_required_field("SchemaRegistry", json!({}), Some("urls"))]
fn a_resource_is_validated_by_its_kind(#[case] kind: &str, #[case] spec: Value, #[case] named: Option<&str>) {
    let errors = errors(&json!({"apiVersion": API_VERSION, "kind": kind, "metadata": {"name": "a"}, "spec": spec}));
    assert!(named.map_or(errors.is_empty(), |name| errors.concat().contains(name)), "{errors:?}");
}

#[rstest]
#[case::example(include_str!("../../../examples/generate/registrar.yaml"), true)]
#[case::all_keys(
    "{registryRef: {kind: ClusterSchemaRegistry, name: a}, rules: [{files: a, schemaType: JSON, compatibility: FULL}]}",
    true
)]
#[case::misspelt_key("{includes: [a]}", false)]
#[case::misspelt_level("{rules: [{files: a, compatibility: FUL}]}", false)]
#[case::override_without_a_reason("{overrides: [{subject: a, fingerprint: b, replacesFingerprint: c}]}", false)]
fn a_project_file_is_validated(#[case] yaml: &str, #[case] is_valid: bool) {
    let schema = fs::read_to_string(Path::new(ROOT).join("integrations/json-schema/registrar.json")).unwrap();
    let errors = errors_against(&schema.parse().unwrap(), &serde_saphyr::from_str(yaml).unwrap());
    assert_eq!(errors.is_empty(), is_valid, "{errors:?}");
}
