//! Finds the policies of registry resources in the files that a check has not read.

use std::path::Path;

use crate::repository::formats::document::split_documents;
use crate::repository::formats::source::extension;
use crate::repository::renderers::cached_tree::CachedTree;

/// Whether a file is a manifest with a registry resource that has policies.
pub fn declares_policies(file: &Path, files: &CachedTree<'_>) -> bool {
    matches!(&*extension(file), "yaml" | "yml") && split_documents(&files.text(file)).any(is_registry_with_policies)
}

fn is_registry_with_policies(document: &str) -> bool {
    document.contains("policies:")
        && document.lines().any(|line| line.starts_with("kind:") && line.contains("SchemaRegistry"))
}
