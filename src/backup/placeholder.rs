//! The schema of a reserved id. Every registry must accept it, and no message may decode with it. Pure.

use serde_json::Value;

use crate::registry::archive::model::{ArchivedVersion, RESERVED_IDS, context_scope};

/// A decoder allocates one block before it finds the message too short.
const BLOCK_BYTES: usize = 16 << 20;
/// Together they are longer than any message.
const BLOCKS: usize = 8;

/// Each block is in a union, whose index also fails a decoder that accepts a short block.
/// An empty union would be simpler, but Avro's C++ library rejects it.
pub fn text(id: i64) -> String {
    let definition = format!(r#"{{"type":"fixed","name":"Block","size":{BLOCK_BYTES}}}"#);
    let field = |number: usize| {
        let block = if number == 1 { &definition } else { r#""Block""# };
        format!(r#"{{"name":"reserved{number}","type":[{block}]}}"#)
    };
    let fields: Vec<_> = (1..=BLOCKS).map(field).collect();
    format!(r#"{{"type":"record","name":"{}","fields":[{}]}}"#, record_name(id), fields.join(","))
}

fn record_name(id: i64) -> String {
    format!("ReservedId{id}")
}

/// Also true for those of release 0.3.0, which have other fields.
pub fn is_placeholder(version: &ArchivedVersion) -> bool {
    let name = &version.subject[context_scope(&version.subject).len()..];
    let is_named = |schema: Value| schema["name"] == record_name(version.id);
    name == RESERVED_IDS && serde_json::from_str(&version.schema).is_ok_and(is_named)
}
