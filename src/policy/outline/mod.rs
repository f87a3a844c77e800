//! The types and fields of a schema, in one form for all formats.
//!
//! It has everything in the schema's own text, and the imported types that the schema uses.

mod avro;
mod item;
pub(super) mod json;
pub(super) mod protobuf;

pub use item::{Item, ItemKind, Outline, documents};

use super::version::Version;
use crate::api::SchemaType;

/// Reads a version's outline. Fails if a text does not parse.
pub fn outline(version: &Version) -> Result<Outline, String> {
    match version.schema_type {
        SchemaType::Avro => avro::outline(version),
        SchemaType::Json => json::outline(version),
        SchemaType::Protobuf => protobuf::outline(version),
    }
}
