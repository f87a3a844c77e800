//! The repository's own files, as input for tests.

use std::fs;
use std::path::{Path, PathBuf};

pub const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// The text files at or below `path`, with their content. Paths are relative to the repository.
pub fn texts(path: impl AsRef<Path>) -> Vec<(PathBuf, String)> {
    let (path, full) = (path.as_ref(), Path::new(ROOT).join(&path));
    let Ok(entries) = fs::read_dir(&full) else {
        return Vec::from_iter(fs::read_to_string(full).ok().map(|text| (path.to_owned(), text)));
    };
    let names = entries.map(|entry| entry.expect("a readable entry").file_name());
    names.filter(|name| name != "target" && name != ".git").flat_map(|name| texts(path.join(name))).collect()
}

/// Every Markdown file.
pub fn pages() -> Vec<(PathBuf, String)> {
    texts("").into_iter().filter(|(path, _)| path.extension().is_some_and(|it| it == "md")).collect()
}
