//! The container image, and the scripts and workflow that release it.

mod lint;
mod pod;
mod publication;
mod tarball;

use std::path::{Path, PathBuf};

/// The path of a file in the repository.
fn source(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}
