//! Numbered cases from public bug reports, each with the registry's verdict.

mod avro;
mod json;
mod protobuf;
mod table;
