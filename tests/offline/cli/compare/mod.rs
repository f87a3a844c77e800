//! The output and exit codes of `compare`.

mod bad_input;
mod command;
mod control_characters;
mod golden;
mod guide;
mod inputs;
mod references;
mod streams;
mod tables;
mod types;
mod verdicts;
