//! Outlines a schema of any format.

use super::outline::Outline;
use super::{avro, json, protobuf};
use crate::compat::formats::Parsed;

pub(super) fn outline_of(schema: &Parsed) -> Outline {
    match schema {
        Parsed::Avro(schema) => avro::outline(schema),
        Parsed::Json(schema) => json::outline(schema),
        Parsed::Protobuf(schema) => protobuf::outline(schema),
    }
}
