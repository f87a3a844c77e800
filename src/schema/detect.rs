//! Detects a schema's format from its text, because a forgotten `schemaType` defaults to AVRO.

use serde_json::Value;

use super::canonical::json::parse_json;
use super::json_text::reader;
use super::text::TextError;
use crate::api::SchemaType;

/// The keywords that can start a Protobuf file.
const PROTOBUF: [&str; 8] = ["syntax", "edition", "package", "import", "option", "message", "enum", "service"];
/// Keys that occur only in JSON Schema.
const JSON: [&str; 8] = ["$schema", "properties", "$defs", "definitions", "$ref", "allOf", "anyOf", "oneOf"];

/// Returns an error that names the real format, if the text is clearly not of the declared one.
pub fn is_plainly_another_type(schema_type: SchemaType, text: &str) -> Option<TextError> {
    looks_like(text).filter(|other| *other != schema_type).map(TextError::OfAnotherType)
}

fn looks_like(text: &str) -> Option<SchemaType> {
    let text = reader::skip_layout(text);
    let text = text.trim_start();
    if !text.starts_with('{') {
        let first = text.split(|character: char| !character.is_ascii_alphabetic()).next().unwrap_or_default();
        return PROTOBUF.contains(&first).then_some(SchemaType::Protobuf);
    }
    let Ok(Value::Object(schema)) = parse_json(text, true) else { return None };
    match schema.get("type").and_then(Value::as_str) {
        Some("record" | "enum" | "fixed") if schema.contains_key("name") => Some(SchemaType::Avro),
        Some("object" | "number" | "integer") => Some(SchemaType::Json),
        _ => JSON.iter().any(|key| schema.contains_key(*key)).then_some(SchemaType::Json),
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::protobuf("// Orders\nsyntax = \"proto3\";\nmessage Order {}", Some(SchemaType::Protobuf))]
    #[case::protobuf_without_syntax("message Order { optional int32 id = 1; }", Some(SchemaType::Protobuf))]
    #[case::json_schema(r#"{"$schema": "http://json-schema.org/draft-07/schema#"}"#, Some(SchemaType::Json))]
    #[case::json_schema_of_an_object(r#"{"type": "object"}"#, Some(SchemaType::Json))]
    #[case::json_schema_without_type(r#"{"properties": {"id": {}}}"#, Some(SchemaType::Json))]
    #[case::avro(r#"{"type": "record", "name": "Order", "fields": []}"#, Some(SchemaType::Avro))]
    #[case::avro_or_json_schema(r#"{"type": "string"}"#, None)]
    #[case::a_name_of_avro("\"message\"", None)]
    #[case::broken("{\"type\": object}", None)]
    #[case::plain_text("an order", None)]
    #[case::blank("", None)]
    fn schema_type_is_detected_from_syntax_unique_to_it(#[case] text: &str, #[case] expected: Option<SchemaType>) {
        assert_eq!(looks_like(text), expected);
    }

    #[test]
    fn wrong_schema_type_error_suggests_the_detected_type() {
        let told = |schema_type| is_plainly_another_type(schema_type, r#"{"type": "object"}"#).map(|it| it.to_string());
        assert_eq!(told(SchemaType::Avro).as_deref(), Some("this looks like JSON Schema; set schemaType to JSON"));
        assert_eq!(told(SchemaType::Json), None);
    }
}
