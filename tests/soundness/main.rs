//! Checks compatible verdicts against real data: Avro decodes, JSON instances stay valid, and Protobuf decodes without
//! loss.
//!
//! The engine reproduces the registries' false accepts. Each format lists the known ones and prints their counts; any
//! other fails the test.

#[path = "../support/generate/mod.rs"]
mod generate;
#[path = "../conformance/vectors.rs"]
mod vectors;

mod aliases;
mod avro;
mod consumers;
mod instances;
mod java;
mod json;
mod json_places;
mod json_spots;
mod protobuf;
mod resolution;
mod tally;
mod verdict;
