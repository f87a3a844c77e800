//! Reproduces the registry's checkers, quirks and traversal order included. May use `model`.

pub mod avro;
pub mod json;
pub mod protobuf;
