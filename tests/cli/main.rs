//! End-to-end tests of the binary's output and exit codes.

mod bad_input;
mod command;
mod golden;
mod hostile;
mod inputs;
mod readme;
mod references;
#[path = "../tables/mod.rs"]
mod rows;
mod streams;
mod tables;
mod types;
mod verdicts;
