//! Reads schemas and resources from files, directories and git.

pub mod catalog;
pub mod document;
pub mod git;
pub mod imports;
pub mod manifest;
pub mod pinpoint;
pub mod position;
pub mod project;
pub mod source;
pub mod tree;
mod unwrap;
pub mod validate;
