//! Compresses `spec.schema` in the watch cache, where it would be the largest use of memory.
//!
//! Only a Schema's own reconcile reads the text, after [`unpack`]. Other readers of the cache must not.

use std::borrow::Cow;

use base64::prelude::{BASE64_STANDARD, Engine};

use crate::api::{NamingStrategy, Schema};

/// A text that happens to start with this is always packed, so the marker is unambiguous.
const MARKER: char = '\0';
const MIN_BYTES: usize = 1024;

pub fn pack(schema: &mut Schema) {
    // Claims derive a record name from the cached text.
    let names_subject = schema.spec.subject_naming.as_ref().is_some_and(|it| it.strategy != NamingStrategy::TopicName);
    let text = &mut schema.spec.schema;
    if text.starts_with(MARKER) || text.len() >= MIN_BYTES && !names_subject {
        *text =
            format!("{MARKER}{}", BASE64_STANDARD.encode(miniz_oxide::deflate::compress_to_vec(text.as_bytes(), 3)));
    }
}

pub fn unpack(cached: &Schema) -> Cow<'_, Schema> {
    let inflate = |packed| {
        String::from_utf8(miniz_oxide::inflate::decompress_to_vec(&BASE64_STANDARD.decode(packed).ok()?).ok()?).ok()
    };
    let mut schema = Cow::Borrowed(cached);
    if let Some(text) = cached.spec.schema.strip_prefix(MARKER).and_then(inflate) {
        schema.to_mut().spec.schema = text;
    }
    schema
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_text_round_trips() {
        for text in ["", "\"int\"", "\0AwA=", &"ü\n".repeat(2000)] {
            let mut schema = Schema::new("a", serde_json::from_value(serde_json::json!({"schema": text})).unwrap());
            pack(&mut schema);
            assert!(schema.spec.schema.len() < MIN_BYTES);
            assert_eq!(unpack(&schema).spec.schema, text);
        }
    }
}
