//! Confluent's JSON Schema checker.

pub mod additional;
pub mod array;
pub mod branch_dedup;
pub mod budget;
pub mod checker;
pub mod combined;
pub mod findings;
pub mod fixpoint;
pub mod matching;
pub mod node;
pub mod object;
pub mod order;
pub mod percent_quirk;
pub mod scalar;
