//! Builds the graph of a reader and a writer in any format.

use super::cause::Cause;
use super::graph::Graph;
use super::{avro, json, protobuf};
use crate::compat::formats::Parsed;

pub(super) fn resolve(reader: &Parsed, writer: &Parsed) -> Graph {
    match (reader, writer) {
        (Parsed::Avro(reader), Parsed::Avro(writer)) => avro::resolve(reader, writer),
        (Parsed::Protobuf(reader), Parsed::Protobuf(writer)) => protobuf::resolve(reader, writer),
        (Parsed::Json(_), Parsed::Json(_)) => json::resolve(Some(reader), writer),
        _ => Graph::of(Cause::Format { reader: reader.schema_type(), writer: writer.schema_type() }),
    }
}

/// Builds the graph for a reader that reads every field of `writer`.
pub(super) fn outline(writer: &Parsed) -> Graph {
    match writer {
        Parsed::Json(_) => json::resolve(None, writer),
        _ => resolve(writer, writer),
    }
}
