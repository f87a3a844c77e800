//! `check`, `plan`, `generate`, `export`, `history` and `explain`, with real git, registries, parsers and a browser.

// Setup failures fail the test.
#![allow(clippy::panic)]

#[path = "../fake/mod.rs"]
mod fake;
#[path = "../harness/mod.rs"]
mod harness;

mod check;
mod cluster;
mod generate;
mod live;
mod outputs;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
