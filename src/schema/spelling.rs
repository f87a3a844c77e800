//! Whether two texts of one schema are spelled alike, so that every registry's lookup takes one for the other.

use serde_json::Value;

pub(crate) use super::canonical::protobuf::merged_spelling_of_dotted_options;
use super::canonical::protobuf::tokens;
use crate::api::SchemaType;

/// White space does not count. Neither do comments in Protobuf, or the order of keys in Avro.
pub(crate) fn is_spelled_alike(schema_type: SchemaType, one: &str, other: &str) -> bool {
    let value = |text| serde_json::from_str::<Value>(text).ok();
    match schema_type {
        SchemaType::Protobuf => one == other || tokens(one).is_ok_and(|own| Ok(own) == tokens(other)),
        SchemaType::Json => without_white_space(one).eq(without_white_space(other)),
        SchemaType::Avro => {
            without_white_space(one).eq(without_white_space(other))
                || value(one).is_some_and(|own| Some(own) == value(other))
        }
    }
}

/// Whether a lookup of this text can give another result with Confluent's normalization than without.
pub(crate) fn depends_on_normalization(schema_type: SchemaType, text: &str) -> bool {
    match schema_type {
        SchemaType::Protobuf => super::needs_normalize(text),
        SchemaType::Avro => serde_json::from_str(text).is_ok_and(|root| any_node(&root, is_rewritten_in_avro)),
        SchemaType::Json => serde_json::from_str::<Value>(text).is_ok_and(|mut root| {
            root.sort_all_objects();
            !is_spelled_alike(schema_type, text, &root.to_string())
        }),
    }
}

/// Normalization writes the default `0` of a double as `0.0`, and drops a type's empty doc.
fn is_rewritten_in_avro(node: &Value) -> bool {
    let has_whole_default = any_node(&node["default"], Value::is_i64);
    let is_named_type = matches!(node["type"].as_str(), Some("record" | "enum" | "fixed"));
    (has_whole_default && any_node(&node["type"], |name| name == "double" || name == "float"))
        || (is_named_type && node["doc"] == "")
}

fn any_node(node: &Value, matches: fn(&Value) -> bool) -> bool {
    match node {
        _ if matches(node) => true,
        Value::Array(items) => items.iter().any(|item| any_node(item, matches)),
        Value::Object(members) => members.values().any(|member| any_node(member, matches)),
        _ => false,
    }
}

fn without_white_space(json: &str) -> impl Iterator<Item = u8> {
    let (mut is_in_string, mut is_escaped) = (false, false);
    json.bytes().filter(move |byte| {
        let is_kept = is_in_string || !byte.is_ascii_whitespace();
        is_in_string ^= *byte == b'"' && !is_escaped;
        is_escaped = *byte == b'\\' && !is_escaped;
        is_kept
    })
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::whole_default(SchemaType::Avro, r#"{"fields": [{"type": ["double", "null"], "default": 0}]}"#, true)]
    #[case::fraction(SchemaType::Avro, r#"{"fields": [{"type": "double", "default": 0.0}]}"#, false)]
    #[case::long(SchemaType::Avro, r#"{"fields": [{"type": "long", "default": 0, "doc": ""}]}"#, false)]
    #[case::empty_doc(SchemaType::Avro, r#"{"type": "record", "doc": ""}"#, true)]
    #[case::sorted(SchemaType::Json, r#"{"title": "A", "type": "string"}"#, false)]
    #[case::unsorted(SchemaType::Json, r#"{"type": "string", "title": "A"}"#, true)]
    fn normalization_changes_some_texts(#[case] schema_type: SchemaType, #[case] text: &str, #[case] expected: bool) {
        assert_eq!(depends_on_normalization(schema_type, text), expected);
    }

    #[rstest]
    #[case::indented(SchemaType::Json, "{\r\n\t\"a\": \"x\\\\\", \"b\": \"y z\"\n}", true)]
    #[case::sorted(SchemaType::Json, r#"{"b":"y z","a":"x\\"}"#, false)]
    #[case::sorted_avro(SchemaType::Avro, r#"{"b":"y z","a":"x\\"}"#, true)]
    #[case::space_in_a_string(SchemaType::Avro, r#"{"a":"x\\","b":"yz"}"#, false)]
    fn only_formatting_is_ignored(#[case] schema_type: SchemaType, #[case] text: &str, #[case] expected: bool) {
        assert_eq!(is_spelled_alike(schema_type, r#"{"a":"x\\","b":"y z"}"#, text), expected);
    }
}
