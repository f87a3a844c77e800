//! Property tests: the algebra of levels, and equal verdicts for equivalent schemas.

#[path = "../support/generate/mod.rs"]
mod generate;

mod avro;
mod json;
mod laws;
mod protobuf;
