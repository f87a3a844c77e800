//! What the tests, the demo and the benchmarks share.
//!
//! It does not depend on the product, so an edit of the product does not rebuild it.

pub mod changes;
pub mod fake;
pub mod generated_changes;
pub mod harness;
pub mod tables;
pub mod workloads;

/// The root of the repository.
pub const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
