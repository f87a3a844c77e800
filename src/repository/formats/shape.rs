//! Distinguishes schemas from example messages and configuration, by the shape of their JSON.

use std::sync::LazyLock;

use regex::Regex;

use super::unwrap::is_keyword;
use crate::api::SchemaType;
use crate::schema::json_text::{Json, Value};

const JSON_TYPES: [&str; 7] = ["object", "array", "string", "number", "integer", "boolean", "null"];
pub const AVRO_PRIMITIVES: [&str; 8] = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"];

/// The schema format, or None for data. An invalid schema still counts, so that its error is reported.
pub fn schema_type(json: &Json) -> Option<SchemaType> {
    if is_avro(json) {
        Some(SchemaType::Avro)
    } else {
        (is_clearly_json_schema(json) || has_keywords(json)).then_some(SchemaType::Json)
    }
}

fn is_avro(json: &Json) -> bool {
    let is_definition = |node: &Json| {
        matches!(node.get_text("type"), Some("record" | "enum" | "fixed"))
            && ["fields", "symbols", "size", "namespace"].iter().any(|key| node.get(key).is_some())
    };
    let is_word = |name: &str| name.chars().all(|c| c.is_alphanumeric() || matches!(c, '.' | '_'));
    let is_full_name =
        |name: &str| name.rsplit_once('.').is_some_and(|(_, short)| short.starts_with(char::is_uppercase));
    let is_name =
        |branch: &Json| branch.as_text().is_some_and(|name| AVRO_PRIMITIVES.contains(&name) || is_full_name(name));
    match json.as_list() {
        Some(branches) => {
            branches.iter().any(is_definition)
                || (branches.iter().any(is_name) && branches.iter().all(|branch| branch.as_text().is_some_and(is_word)))
        }
        None => is_definition(json),
    }
}

/// Whether it names a JSON Schema draft, or uses keywords in a way that data hardly does.
pub fn is_clearly_json_schema(json: &Json) -> bool {
    let members = ["properties", "definitions", "$defs", "patternProperties"].iter().filter_map(|key| json.get(key));
    let members: Vec<_> = members.flat_map(|object| object.by_key().into_values()).collect();
    // An Elasticsearch mapping has properties with types too, such as `keyword`.
    let has_foreign_type = members.iter().any(|member| member.get_text("type").is_some() && !has_type(member));
    let has_members = members.iter().any(|member| is_subschema(member)) && (has_type(json) || !has_foreign_type);
    let has_branches =
        ["allOf", "anyOf", "oneOf"].iter().filter_map(|key| json.get(key)?.as_list()).flatten().any(is_subschema);
    let draft = json.get_text("$schema");

    draft.is_some_and(|draft| draft.contains("//json-schema.org/"))
        || (!is_other_kind_of_document(json) && (has_members || has_branches))
}

fn is_subschema(json: &Json) -> bool {
    has_type(json)
        || ["$ref", "enum", "const", "allOf", "anyOf", "oneOf", "properties", "pattern"]
            .iter()
            .any(|key| json.get(key).is_some())
}

/// Whether `type` names a JSON Schema type, allowing for one typo.
fn has_type(json: &Json) -> bool {
    let is_type = |node: &Json| {
        node.as_text().is_some_and(|word| {
            word.len() < 10 && JSON_TYPES.iter().any(|known| strsim::damerau_levenshtein(known, word) <= 1)
        })
    };
    json.get("type").is_some_and(|kind| is_type(kind) || kind.as_list().is_some_and(|all| all.iter().any(is_type)))
}

/// Whether an object's keys look like JSON Schema. Vendor keywords are allowed next to `type`, `$ref` or `enum`.
fn has_keywords(json: &Json) -> bool {
    let Value::Object(members) = &json.value else { return false };
    let known = members.iter().filter(|member| is_keyword(&member.key)).count();
    let is_data = json.get("$schema").is_some() || json.get("items").and_then(Json::as_list).is_some();
    match json.get("type") {
        Some(kind) => {
            !is_other_kind_of_document(json)
                && (kind.as_text().is_some_and(|word| JSON_TYPES.contains(&word))
                    || (has_type(json) && known * 2 >= members.len()))
        }
        None => {
            json.get_text("$ref").is_some()
                || json.get("enum").and_then(Json::as_list).is_some()
                || (known == members.len() && !is_data)
        }
    }
}

/// A Kubernetes object, an API description, or a registry's answer.
fn is_other_kind_of_document(json: &Json) -> bool {
    ["apiVersion", "openapi", "swagger", "asyncapi"].iter().any(|key| json.get_text(key).is_some())
        || (json.get_text("subject").is_some() && json.get_text("schema").or(json.get_text("definition")).is_some())
}

/// The type of a text that is not valid JSON, if it was meant as a schema.
pub fn intended_type(text: &str) -> Option<SchemaType> {
    static SIGNS: LazyLock<Vec<(Regex, SchemaType)>> = LazyLock::new(|| {
        let signs = [
            (r#""type"\s*:\s*"(record|enum|fixed)""#, SchemaType::Avro),
            (r#"//json-schema\.org/|"type"\s*:\s*"object"|"properties"\s*:\s*\{\s*"[^"]*"\s*:\s*\{"#, SchemaType::Json),
        ];
        signs.into_iter().filter_map(|(pattern, schema_type)| Some((Regex::new(pattern).ok()?, schema_type))).collect()
    });
    SIGNS.iter().find(|(pattern, _)| pattern.is_match(text)).map(|sign| sign.1)
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::draft(r#"{"$schema": "http://json-schema.org/draft-07/schema#", "x": 1}"#, Some(SchemaType::Json))]
    #[case::vendor_draft(
        r#"{"$schema": "urn:v", "self": {}, "type": "object", "properties": {"a": {"type": "string"}}}"#,
        Some(SchemaType::Json)
    )]
    #[case::only_definitions(r#"{"definitions": {"a": {"type": "string"}}, "version": 1}"#, Some(SchemaType::Json))]
    #[case::misspelt_type(r#"{"type": "strng"}"#, Some(SchemaType::Json))]
    #[case::vendor_keyword(r#"{"type": "string", "javaType": "X"}"#, Some(SchemaType::Json))]
    #[case::many_vendor_keywords(
        r#"{"type": "string", "connect.name": "a", "connect.version": 1}"#,
        Some(SchemaType::Json)
    )]
    #[case::reference(r#"{"$ref": "a.json", "javaType": "X"}"#, Some(SchemaType::Json))]
    #[case::enumeration(r#"{"enum": ["A"], "javaEnumNames": ["a"]}"#, Some(SchemaType::Json))]
    #[case::union_with_a_short_name(r#"["null", "Order"]"#, Some(SchemaType::Avro))]
    #[case::accepts_everything("{}", Some(SchemaType::Json))]
    #[case::record(r#"{"type": "record", "name": "A", "fields": []}"#, Some(SchemaType::Avro))]
    #[case::union(r#"["null", "shop.Order"]"#, Some(SchemaType::Avro))]
    #[case::example_message(r#"{"type": "packed", "grams": 3}"#, None)]
    #[case::example_with_items(r#"{"items": [{"sku": "a"}]}"#, None)]
    #[case::geojson(r#"{"type": "Feature", "properties": {"name": "x"}}"#, None)]
    #[case::follows_a_schema(r#"{"$schema": "./renovate.json", "extends": []}"#, None)]
    #[case::swagger(r#"{"swagger": "2.0", "definitions": {"a": {"type": "string"}}}"#, None)]
    #[case::search_mapping(
        r#"{"dynamic": false, "properties": {"a": {"type": "integer"}, "b": {"type": "keyword"}}}"#,
        None
    )]
    #[case::list_of_messages(r#"[{"id": 1}]"#, None)]
    fn schemas_are_distinguished_from_data_by_shape(#[case] text: &str, #[case] expected: Option<SchemaType>) {
        assert_eq!(schema_type(&Json::read(text).unwrap()), expected);
    }
}
