//! Finds a schema element in the schema's text. May use `model`.

pub mod avro;
pub mod json;
pub mod protobuf;
pub mod spans;
