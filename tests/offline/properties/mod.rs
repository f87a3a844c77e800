//! Property tests: the algebra of levels, and equal verdicts for equivalent schemas.

mod avro;
mod json;
mod laws;
mod protobuf;
