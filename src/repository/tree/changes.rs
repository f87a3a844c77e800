//! The files that differ between the working tree and an earlier revision.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::{Entry, MAX_MIB, Tree};
use crate::repository::formats::source::InputError;

/// Says whether a file's two entries differ, if it can tell without reading them again.
pub type Shortcut<'a> = dyn FnMut(&Path, [&Entry; 2]) -> Option<bool> + 'a;

pub struct Changes {
    /// Edited, added and deleted files.
    files: BTreeSet<PathBuf>,
}

impl Changes {
    /// Takes what git reports. A directory among the paths is a submodule or a link.
    pub fn of_paths(changed: Vec<PathBuf>, trees: [&dyn Tree; 2]) -> Result<Changes, InputError> {
        let mut files = BTreeSet::new();
        for path in changed {
            files.extend(if path.is_dir() { differing_files(&path, trees, &mut |_, _| None)? } else { vec![path] });
        }
        Ok(Changes { files })
    }

    pub fn by_content(
        directory: &Path,
        trees: [&dyn Tree; 2],
        shortcut: &mut Shortcut<'_>,
    ) -> Result<Changes, InputError> {
        Ok(Changes { files: differing_files(directory, trees, shortcut)?.into_iter().collect() })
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
        self.files.get(path).or_else(|| self.files.get(&dunce::canonicalize(path).ok()?)).cloned()
    }

    /// The changed files at or below a path.
    pub fn below<'a>(&'a self, path: &'a Path) -> impl Iterator<Item = &'a PathBuf> {
        self.files.range(path.to_owned()..).take_while(move |file| file.starts_with(path))
    }
}

/// Line endings do not count. A file that cannot be read may differ.
fn differing_files(
    directory: &Path,
    trees: [&dyn Tree; 2],
    shortcut: &mut Shortcut<'_>,
) -> Result<Vec<PathBuf>, InputError> {
    let (current, mut earlier) = (trees[0].list(directory)?, trees[1].list(directory)?);
    let content = |side: usize, entry: &Entry| {
        let bytes = trees[side].read(entry, MAX_MIB << 20).ok()?;
        Some(bytes.into_iter().filter(|byte| *byte != b'\r').collect::<Vec<_>>())
    };
    earlier.retain(|_, entry| entry.omission.is_none());
    let mut differing = Vec::new();
    for (path, entry) in current.into_iter().filter(|(_, entry)| entry.omission.is_none()) {
        let differs = |old: Entry| {
            shortcut(&path, [&entry, &old])
                .unwrap_or_else(|| content(0, &entry).is_none_or(|own| Some(own) != content(1, &old)))
        };
        if earlier.remove(&path).is_none_or(differs) {
            differing.push(path);
        }
    }
    Ok(differing.into_iter().chain(earlier.into_keys()).collect())
}
