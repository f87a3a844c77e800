//! What the name of a file says about its content.

use std::path::Path;

use super::source::extension;
use crate::repository::paths;

pub const PROJECT_FILE: &str = "registrar.yaml";

/// Whether a directory walk reads this file.
pub fn is_candidate(path: &Path) -> bool {
    paths::file_name(path) != PROJECT_FILE
        && (is_schema_name(path) || matches!(&*extension(path), "json" | "yaml" | "yml" | "avpr"))
}

/// Whether the extension alone makes it a schema.
pub fn is_schema_name(path: &Path) -> bool {
    matches!(&*extension(path), "avsc" | "avdl" | "proto" | "jsonschema")
}

pub fn is_yaml(path: &Path) -> bool {
    matches!(&*extension(path), "yaml" | "yml")
}
