//! The files that differ between the working tree and an earlier revision.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::{MAX_MIB, Tree};

pub struct Changes {
    /// Edited, added and deleted files.
    files: BTreeSet<PathBuf>,
}

impl Changes {
    /// Takes what git reports. A directory among the paths is a submodule or a link.
    pub fn of_paths(changed: Vec<PathBuf>, trees: [&dyn Tree; 2]) -> Changes {
        let files =
            changed.into_iter().flat_map(|path| if path.is_dir() { differing_files(&path, trees) } else { vec![path] });
        Changes { files: files.collect() }
    }

    pub fn by_content(directory: &Path, trees: [&dyn Tree; 2]) -> Changes {
        Changes { files: differing_files(directory, trees).into_iter().collect() }
    }

    pub fn files(&self) -> impl Iterator<Item = &PathBuf> {
        self.files.iter()
    }

    pub fn lists(&self, path: &Path) -> bool {
        self.files.contains(path)
    }

    /// Whether a file changed, or the file that it is a link to.
    pub fn has(&self, path: &Path) -> bool {
        self.changed_file_at(path).is_some()
    }

    /// The changed file that a path leads to.
    pub fn changed_file_at(&self, path: &Path) -> Option<PathBuf> {
        self.files.get(path).or_else(|| self.files.get(&path.canonicalize().ok()?)).cloned()
    }

    /// The changed files at or below a path.
    pub fn below<'a>(&'a self, path: &'a Path) -> impl Iterator<Item = &'a PathBuf> {
        self.files.range(path.to_owned()..).take_while(move |file| file.starts_with(path))
    }
}

/// Line endings do not count.
fn differing_files(directory: &Path, trees: [&dyn Tree; 2]) -> Vec<PathBuf> {
    let listings = trees.map(|tree| tree.list(directory).unwrap_or_default());
    let content = |side: usize, path: &Path| {
        let entry = listings[side].get(path).filter(|entry| entry.omission.is_none())?;
        trees[side].read(entry, MAX_MIB << 20).ok()
    };
    let differs = |path: &&PathBuf| match (content(0, path), content(1, path)) {
        (Some(one), Some(other)) => {
            let without_returns = |bytes: Vec<u8>| bytes.into_iter().filter(|byte| *byte != b'\r');
            one != other && without_returns(one).ne(without_returns(other))
        }
        (one, other) => one.is_some() != other.is_some(),
    };
    let all: BTreeSet<_> = listings.iter().flat_map(|listing| listing.keys()).collect();
    all.into_iter().filter(differs).cloned().collect()
}
