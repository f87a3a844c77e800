//! Finds the registered version of each schema file or manifest. It only reads the registry.
//!
//! `input` reads the files, and `wait` polls the registry.

pub mod input;
pub mod wait;
