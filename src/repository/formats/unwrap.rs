//! Recognises what a file holds by its content: a schema, a manifest, a registry response, or JSON Schema in YAML.

use serde_json::Value;

use super::manifest::{self, DeclaredSettings, Manifest, ManifestError};
use crate::api::SchemaType;

/// JSON Schema keywords. A non-empty object without one of these or a `$` key would accept everything.
const KEYWORDS: &str = "type properties required items enum const allOf anyOf oneOf not if then else definitions dependencies \
    additionalProperties additionalItems patternProperties propertyNames prefixItems contains uniqueItems pattern format \
    multipleOf minimum maximum exclusiveMinimum exclusiveMaximum minLength maxLength minItems maxItems minProperties \
    maxProperties minContains maxContains dependentRequired dependentSchemas unevaluatedItems unevaluatedProperties \
    contentEncoding contentMediaType";

/// Annotation keywords. A valid schema may consist of these alone.
const ANNOTATIONS: [&str; 7] = ["title", "description", "default", "examples", "deprecated", "readOnly", "writeOnly"];

/// The schema inside a file, and what to call it. None if the file is the schema itself.
pub fn extract_embedded_schema(text: &str, extension: &str) -> Result<Option<(Manifest, &'static str)>, ManifestError> {
    let is_yaml = matches!(extension, "yaml" | "yml");
    let is_json = text.trim_start().starts_with('{');
    let has_key = |key| text.lines().any(|line| line.trim_start_matches([' ', '"', '\'']).starts_with(key));
    if extension == "avdl" {
        return Err(ManifestError::AvroIdl);
    }
    let documents = match serde_json::from_str(text) {
        Ok(json) => vec![json],
        Err(_) if is_yaml => manifest::parse_documents(text)?,
        Err(_)
            if text.contains("schemaregistrar.dev/")
                || (!is_json && (has_key("$schema") || text.lines().any(|line| line.starts_with("type: ")))) =>
        {
            manifest::parse_documents(text).unwrap_or_default()
        }
        Err(_) => return Ok(None),
    };
    let extracted =
        |schema_type, schema| Manifest { schema_type, schema, lines: None, declared: DeclaredSettings::default() };
    Ok(match documents.as_slice() {
        [one] if is_schema(one) && is_json && !is_yaml => None,
        [one] if is_schema(one) => Some((extracted(SchemaType::Json, format!("{one:#}")), "as JSON")),
        [one] if one["schema"].is_string() => Some((
            extracted(manifest::schema_type(one)?, one["schema"].as_str().unwrap_or_default().to_owned()),
            "schema",
        )),
        all if is_yaml || all.iter().any(|document| document["apiVersion"].is_string()) => {
            Some((manifest::read_schema_manifest(text)?, "spec.schema"))
        }
        [one] if one["error_code"].is_number() => return Err(ManifestError::ErrorResponse(one["error_code"].clone())),
        [Value::Object(_)] if is_json && extension != "avsc" => return Err(ManifestError::NotASchema),
        _ => None,
    })
}

fn is_schema(document: &Value) -> bool {
    let Some(object) =
        document.as_object().filter(|_| !(document["apiVersion"].is_string() && document["kind"].is_string()))
    else {
        return false;
    };
    // The export of a version has a `type` or `format` too.
    if document["subject"].is_string() && (document["schema"].is_string() || document["definition"].is_string()) {
        return false;
    }
    object.keys().any(|key| key.starts_with('$') || KEYWORDS.split(' ').any(|keyword| keyword == key))
        || object.keys().all(|key| ANNOTATIONS.contains(&key.as_str()))
}

/// Whether a key belongs to JSON Schema's vocabulary.
pub fn is_keyword(key: &str) -> bool {
    key.starts_with('$') || ANNOTATIONS.contains(&key) || KEYWORDS.split(' ').any(|keyword| keyword == key)
}
