//! The tests that need no server: the engine, the command line, and the repository's own files.

// Setup failures fail the test.
#![allow(clippy::panic)]

mod generate;

mod cli;
mod conformance;
mod properties;
mod pure;
mod soundness;
