//! Reproduces the registry's checkers, including their quirks and traversal order. Within `compat`, it depends only on
//! `model`.

pub mod avro;
pub mod json;
pub mod protobuf;
