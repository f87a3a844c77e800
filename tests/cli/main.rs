//! The command line, run as a program. Only the tests in [`live`] need servers or tools other than git.

// Setup failures fail the test.
#![allow(clippy::panic)]

#[path = "../support/fake/mod.rs"]
mod fake;
#[path = "../support/harness/mod.rs"]
mod harness;
#[path = "../support/tables/mod.rs"]
mod tables;

mod repository;

mod action;
mod check;
mod compare;
mod export;
mod generate;
mod init;
mod live;
mod usage;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
