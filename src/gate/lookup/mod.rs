//! Finds the registered version of each schema file or manifest. It only reads the registry.
//!
//! `input` reads the files, `wait` polls the registry, and `search` goes through the versions of one subject.

pub mod comparison;
pub mod input;
pub mod outcome;
pub mod search;
pub mod wait;
