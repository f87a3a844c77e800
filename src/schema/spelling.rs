//! Whether two texts of one schema are spelled alike, so that every registry's lookup takes one for the other.

use serde_json::Value;

use crate::api::SchemaType;

/// White space does not count in JSON. Neither does the order of keys in Avro.
pub(crate) fn is_spelled_alike(schema_type: SchemaType, one: &str, other: &str) -> bool {
    let value = |text| serde_json::from_str::<Value>(text).ok();
    match schema_type {
        SchemaType::Protobuf => one == other,
        SchemaType::Json => without_white_space(one).eq(without_white_space(other)),
        SchemaType::Avro => {
            without_white_space(one).eq(without_white_space(other))
                || value(one).is_some_and(|own| Some(own) == value(other))
        }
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
    #[case::indented(SchemaType::Json, "{\r\n\t\"a\": \"x\\\\\", \"b\": \"y z\"\n}", true)]
    #[case::sorted(SchemaType::Json, r#"{"b":"y z","a":"x\\"}"#, false)]
    #[case::sorted_avro(SchemaType::Avro, r#"{"b":"y z","a":"x\\"}"#, true)]
    #[case::space_in_a_string(SchemaType::Avro, r#"{"a":"x\\","b":"yz"}"#, false)]
    fn only_formatting_is_ignored(#[case] schema_type: SchemaType, #[case] text: &str, #[case] expected: bool) {
        assert_eq!(is_spelled_alike(schema_type, r#"{"a":"x\\","b":"y z"}"#, text), expected);
    }
}
