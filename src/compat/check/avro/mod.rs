//! The compatibility checker of Java's Avro library.

pub mod checker;
pub mod fast_path;
pub mod findings;
pub mod hash;
pub mod rules;
