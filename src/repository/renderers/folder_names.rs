//! What the name of a folder says about the kustomization in it.

use std::path::Path;

use crate::repository::paths;

pub fn is_preview(directory: &Path) -> bool {
    has_word(directory, &["preview"])
}

pub fn is_shared_layer(directory: &Path) -> bool {
    has_word(directory, &["base", "common", "shared", "default", "template"])
}

/// Whether the directory's name has one of the words, or its plural.
fn has_word(directory: &Path, wanted: &[&str]) -> bool {
    let mut words = paths::file_name(directory).split(['-', '_', '.']).map(|word| word.trim_end_matches('s'));
    words.any(|word| wanted.contains(&word))
}
