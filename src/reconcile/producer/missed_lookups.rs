//! Whether a schema is of a kind that its registry is known not to find. Pure.

use crate::api::SchemaType;
use crate::registry::Stored;
use crate::registry::products::dialect::MissedLookup;
use crate::schema::protobuf::annotations::Comments;
use crate::schema::protobuf::{self, Body, FieldType};

/// The first of a registry's `known` misses that applies to a schema.
pub fn first_that_applies(known: &[MissedLookup], schema: &Stored) -> Option<MissedLookup> {
    let text = &*schema.text;
    known.iter().copied().find(|miss| match (miss, schema.schema_type) {
        (MissedLookup::AnyProtobuf, SchemaType::Protobuf) => true,
        (MissedLookup::ProtobufWithComment, SchemaType::Protobuf) => Comments::any_after_header(text),
        (MissedLookup::ProtobufWithMap, SchemaType::Protobuf) => has_map(text),
        // The producers of a union take its id.
        (MissedLookup::AvroWithReferences, SchemaType::Avro) => {
            !schema.references.is_empty() && !text.trim_start().starts_with('[')
        }
        _ => false,
    })
}

fn has_map(text: &str) -> bool {
    let Ok(file) = protobuf::outline(text) else { return false };
    file.definitions().any(|definition| match &definition.body {
        Body::Message(message) => message.all_fields().any(|field| matches!(field.field_type, FieldType::Map(_))),
        Body::Enum(_) => false,
    })
}
