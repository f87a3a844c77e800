//! The engine's verdicts match those recorded from real registries.
//!
//! The repository contains a subset of the cases. Set CONFORMANCE_VECTORS to a directory to run the full set. Each test
//! prints its case count.

mod avro;
mod field_tables;
mod histories;
mod json;
mod locate;
mod others;
mod protobuf;
mod reports;
mod rows;
mod subject;
#[path = "../support/tables/mod.rs"]
mod tables;
mod vectors;
