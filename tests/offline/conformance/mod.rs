//! The engine's verdicts match those recorded from real registries.
//!
//! The repository contains a subset of the cases. Set CONFORMANCE_VECTORS to a directory to run the full set. Each test
//! prints its case count.

mod avro;
mod bug_reports;
mod clients;
mod confluent_8_4;
mod documented_changes;
mod histories;
mod json;
mod karapace_apicurio;
mod protobuf;
mod source_locations;
mod subject_model;
mod table_sinks;
pub mod vectors;
