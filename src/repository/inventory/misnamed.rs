//! Recognises a schema file that no command reads, because of its name.

use std::path::Path;

use crate::repository::formats::shape::{self, AVRO_PRIMITIVES};
use crate::repository::paths;
use crate::repository::project::names_a_subject;
use crate::repository::tree::{Tree, TreeEntry};
use crate::schema::encoding::decode_lossy;
use crate::schema::json_text::Json;

pub const MISNAMED: &str = "it looks like a schema, but its name does not end in .avsc, .avdl, .proto or .json; rename \
                            it, or give it a rule with schemaType in registrar.yaml";

const SAMPLE_BYTES: u64 = 4_096;

/// `path` has no extension that is read. Its name is tested first, so that most files need not be opened.
pub fn is_misnamed_schema(tree: &dyn Tree, path: &Path, entry: &TreeEntry) -> bool {
    suggests_a_schema(paths::file_name(path))
        && tree
            .unread()
            .may_fail(|| tree.read(entry, SAMPLE_BYTES))
            .is_ok_and(|start| starts_like_a_schema(&decode_lossy(&start)))
}

fn suggests_a_schema(name: &str) -> bool {
    let name = name.to_lowercase();
    let Some((stem, extension)) = name.rsplit_once('.') else { return names_a_subject(&name) };
    let is_misspelt = |known: &&str| strsim::damerau_levenshtein(known, extension) <= 1;
    let is_similar = ["avro", "pb", "protobuf", "txt"].contains(&extension)
        || extension.contains("schema")
        || ["avsc", "avdl", "proto", "json"].iter().any(is_misspelt);
    let is_backup = name.ends_with('~') || ["bak", "orig"].contains(&extension);
    (names_a_subject(stem) || is_similar) && !is_backup
}

fn starts_like_a_schema(text: &str) -> bool {
    let text = text.trim();
    if text.starts_with(['{', '[', '"']) {
        let is_primitive = AVRO_PRIMITIVES.contains(&text.trim_matches('"'));
        let has_shape = Json::read(text).is_ok_and(|json| shape::schema_type(&json).is_some());
        return is_primitive || has_shape || shape::intended_type(text).is_some();
    }
    let opens_a_block = |line: &str, keyword| line.starts_with(keyword) && line.contains('{');
    text.lines().any(|line| {
        line.starts_with("syntax = \"proto")
            || line.starts_with("@namespace(")
            || opens_a_block(line, "message ")
            || opens_a_block(line, "protocol ")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const RECORD: &str = r#"{"type": "record", "name": "A", "fields": []}"#;

    #[rstest::rstest]
    #[case("t-value.avcs", RECORD, true)]
    #[case("t-value", RECORD, true)]
    #[case("Order.AVRO", RECORD, true)]
    #[case("order.prot", "// An order.\nsyntax = \"proto3\";", true)]
    #[case("order.avd", "protocol Shop {}", true)]
    #[case("k-key.avcs", "\"string\"\n", true)]
    #[case("q-value.pb", "edition = \"2023\";\nmessage Q {}", true)]
    #[case("h.avschema", RECORD, true)]
    #[case::backup("t-value.avsc~", RECORD, false)]
    #[case::container_with_data("orders.avro", "Obj\u{1}avro.schema{\"type\":\"record\"}", false)]
    #[case::messages("orders.jsonl", r#"{"id": 1}"#, false)]
    #[case::prose("notes.txt", "Use \"type\": \"record\" here.", false)]
    #[case::source_code("Order.java", RECORD, false)]
    fn name_and_content_must_both_suggest_a_schema(#[case] name: &str, #[case] text: &str, #[case] expected: bool) {
        assert_eq!(suggests_a_schema(name) && starts_like_a_schema(text), expected);
    }
}
