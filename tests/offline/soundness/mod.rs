//! Checks compatible verdicts against real data: Avro decodes, JSON instances stay valid, and Protobuf decodes without
//! loss.
//!
//! The engine reproduces the registries' false accepts. Each format lists the known ones and prints their counts; any
//! other fails the test.

mod avro;
mod avro_aliases;
mod avro_data_loss;
mod consumers;
mod java_decoding;
mod json;
mod json_advice_paths;
mod json_instances;
mod json_known_gaps;
mod losses;
mod protobuf;
mod tally;
mod values;
mod verdict;
