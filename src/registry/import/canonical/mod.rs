//! The text that Apicurio 3.3 hashes to find a schema whose spelling differs. Pure.
//!
//! Its import computes that hash without the references, and its lookup with them, so we have to supply it. A text that
//! is not Apicurio's harms no id: only the lookup of another spelling fails.

mod avro;
mod json;
mod protobuf;

use crate::api::SchemaType;
use crate::schema::Reference;

/// `referenced` has the direct and indirect references. None if the text cannot be read.
pub fn canonical_text(schema_type: SchemaType, text: &str, referenced: &[Reference<'_>]) -> Option<String> {
    match schema_type {
        SchemaType::Avro => avro::canonical(text, referenced),
        SchemaType::Json => json::canonical(text),
        SchemaType::Protobuf => Some(protobuf::canonical(text)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::avro_inlines_a_reference_once(
        SchemaType::Avro,
        r#"{"name":"b.B","type":"record","doc":"d","fields":[{"name":"x","type":["null","a.A"]},{"name":"y","type":"a.A"}]}"#,
        concat!(
            r#"{"type":"record","name":"B","namespace":"b","doc":"","fields":[{"name":"x","type":["null","#,
            r#"{"type":"fixed","name":"A","namespace":"a","doc":"","size":2}],"doc":"","default":null},"#,
            r#"{"name":"y","type":"a.A","doc":""}]}"#
        )
    )]
    #[case::json_is_sorted(SchemaType::Json, r#"{"b": [1.50, 1e8, 7], "a": {}}"#, r#"{"a":{},"b":[1.5,1.0E8,7]}"#)]
    #[case::protobuf_gets_blank_lines(
        SchemaType::Protobuf,
        "syntax = \"proto3\";\npackage p;\n\nmessage M {\n  int32 a = 1;\n  int32 b = 2;\n}\n",
        concat!(
            "// Proto schema formatted by Wire, do not edit.\n// Source: \n\n",
            "syntax = \"proto3\";\n\npackage p;\n\nmessage M {\n  int32 a = 1;\n\n  int32 b = 2;\n}\n"
        )
    )]
    fn text_is_spelled_as_apicurio_does(#[case] schema_type: SchemaType, #[case] text: &str, #[case] expected: &str) {
        let referenced = [Reference { name: "a.A", text: r#"{"type":"fixed","name":"A","namespace":"a","size":2}"# }];
        assert_eq!(canonical_text(schema_type, text, &referenced).as_deref(), Some(expected));
    }

    #[test]
    fn unknown_avro_name_has_no_canonical_text() {
        assert_eq!(canonical_text(SchemaType::Avro, r#"["null","Unknown"]"#, &[]), None);
    }
}
