//! Recognises and parses single files, and maps a place in their content back to a line.

pub mod document;
pub mod embedded;
pub mod file_names;
pub mod idl;
pub mod json_links;
pub mod level_words;
pub mod manifest;
pub mod outline;
pub mod pinpoint;
pub mod plain;
pub mod position;
pub mod shape;
pub mod source;
mod unwrap;
pub mod validate;
pub mod variables;
pub mod yaml;
pub mod yaml_parser;
