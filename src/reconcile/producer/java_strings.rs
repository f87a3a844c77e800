//! The property `avro.java.string`. A generated class may add it to every string, and a serializer may remove it from
//! every string. So a registered text must have it everywhere or nowhere. Pure.

use serde_json::Value;

use super::obstacle::LookupProblem;

pub const JAVA_STRING: &str = "avro.java.string";

/// What `export`, `init` and the advice say about a registered text with the property.
pub const NEEDS_JAVA_STRINGS: &str =
    "the registered text has avro.java.string, so Java producers find it only without avro.remove.java.properties";

pub fn has_java_strings(text: &str) -> bool {
    text.contains(&format!("\"{JAVA_STRING}\""))
}

/// A producer either removes the property or keeps it, so its setting fits only one of two such versions.
pub fn change_of_java_strings(old_has_them: bool, new_has_them: bool) -> Option<LookupProblem> {
    match (old_has_them, new_has_them) {
        (true, false) => Some(LookupProblem::JavaStringsDropped),
        (false, true) => Some(LookupProblem::JavaStringsAdded),
        _ => None,
    }
}

/// Whether the texts of one schema have the property, but not on every string.
pub fn has_some_java_strings<'a>(mut texts: impl Iterator<Item = &'a str> + Clone) -> bool {
    texts.clone().any(has_java_strings)
        && texts.any(|text| serde_json::from_str(text).is_ok_and(|root| has_plain_string(&root)))
}

fn has_plain_string(node: &Value) -> bool {
    match node {
        Value::String(name) => name == "string",
        Value::Array(branches) => branches.iter().any(has_plain_string),
        Value::Object(members) => match node["type"].as_str() {
            // The compiler leaves a logical type as it is.
            Some("string") => !members.contains_key(JAVA_STRING) && !members.contains_key("logicalType"),
            Some("map") => !members.contains_key(JAVA_STRING) || has_plain_string(&node["values"]),
            Some("array") => has_plain_string(&node["items"]),
            _ => node["fields"].as_array().into_iter().flatten().any(|field| has_plain_string(&field["type"])),
        },
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    const MARKED: &str = r#"{"type": "string", "avro.java.string": "String"}"#;

    #[rstest::rstest]
    #[case::nowhere(&[r#""string""#], false)]
    #[case::everywhere(&[MARKED, r#"{"type": "string", "logicalType": "uuid"}"#], false)]
    #[case::optional(&[MARKED, r#"["null", "string"]"#], true)]
    #[case::map_keys(&[MARKED, r#"{"type": "map", "values": "int"}"#], true)]
    #[case::on_the_field(&[r#"{"fields": [{"type": "string", "avro.java.string": "String"}]}"#], true)]
    fn the_property_must_be_on_every_string_or_on_none(#[case] texts: &[&str], #[case] expected: bool) {
        assert_eq!(super::has_some_java_strings(texts.iter().copied()), expected);
    }
}
