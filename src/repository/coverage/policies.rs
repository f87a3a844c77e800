//! Finds the policies of registry resources in the files that a check has not read.

use std::path::Path;

use crate::repository::formats::document::split_documents;
use crate::repository::formats::source::extension;
use crate::repository::renderers::cached_tree::CachedTree;

/// Whether a file is a manifest with a registry resource that has policies.
pub fn declares_policies(file: &Path, files: &CachedTree<'_>) -> bool {
    let has_policies = |document: &str| {
        let is_kind = |line: &str| line.starts_with("kind:") && line.contains("SchemaRegistry");
        document.contains("policies:") && document.lines().any(is_kind)
    };
    ["yaml", "yml"].contains(&&*extension(file)) && split_documents(&files.text(file)).into_iter().any(has_policies)
}
