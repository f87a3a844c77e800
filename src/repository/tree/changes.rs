//! The files that differ between the working tree and an earlier revision.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::{MAX_MIB, Tree, TreeEntry};
use crate::repository::formats::source::InputError;

/// Says whether a file's two entries differ, if it can tell without reading them again.
pub type QuickComparison<'a> = dyn FnMut(&Path, [&TreeEntry; 2]) -> Option<bool> + 'a;

pub struct Changes {
    /// Edited, added and deleted files.
    files: BTreeSet<PathBuf>,
}

impl Changes {
    /// Takes what git reports. A directory among the paths is a submodule or a link.
    pub fn of_paths(changed: Vec<PathBuf>, trees: [&dyn Tree; 2]) -> Result<Changes, InputError> {
        let mut files = BTreeSet::new();
        for path in changed {
            if path.is_dir() || trees[1].is_top(&path) {
                files.extend(differing_files(&path, trees, &mut |_, _| None)?);
            } else {
                files.insert(path);
            }
        }
        Ok(Changes { files })
    }

    /// Compares the files below a directory. `trees` are the working tree and the earlier revision.
    pub fn by_content(
        directory: &Path,
        trees: [&dyn Tree; 2],
        shortcut: &mut QuickComparison<'_>,
    ) -> Result<Changes, InputError> {
        Ok(Changes { files: differing_files(directory, trees, shortcut)?.into_iter().collect() })
    }

    pub fn files(&self) -> impl Iterator<Item = &PathBuf> {
        self.files.iter()
    }

    /// Like [`has`](Self::has), without following links.
    pub fn lists(&self, path: &Path) -> bool {
        self.files.contains(path)
    }

    /// Whether a file changed, or the file that it is a link to.
    pub fn has(&self, path: &Path) -> bool {
        self.changed_file_at(path).is_some()
    }

    /// The changed file that a path leads to.
    pub fn changed_file_at(&self, path: &Path) -> Option<PathBuf> {
        if let Some(file) = self.files.get(path) {
            return Some(file.clone());
        }
        let real = dunce::canonicalize(path).ok()?;
        self.files.get(&real).cloned()
    }

    /// The changed files at or below a path.
    pub fn below<'a>(&'a self, path: &'a Path) -> impl Iterator<Item = &'a PathBuf> {
        self.files.range(path.to_owned()..).take_while(move |file| file.starts_with(path))
    }
}

/// Lists the edited, added and deleted files below a directory.
fn differing_files(
    directory: &Path,
    [current_tree, earlier_tree]: [&dyn Tree; 2],
    shortcut: &mut QuickComparison<'_>,
) -> Result<Vec<PathBuf>, InputError> {
    let current = current_tree.list(directory)?;
    let mut earlier = earlier_tree.list(directory)?;
    earlier.retain(|_, entry| entry.omission.is_none());

    let mut differing = Vec::new();
    for (path, entry) in current.into_iter().filter(|(_, entry)| entry.omission.is_none()) {
        let Some(old) = earlier.remove(&path) else {
            differing.push(path);
            continue;
        };
        let differs = match shortcut(&path, [&entry, &old]) {
            Some(differs) => differs,
            None => contents_differ(current_tree, &entry, earlier_tree, &old),
        };
        if differs {
            differing.push(path);
        }
    }
    // The remaining files were deleted.
    differing.extend(earlier.into_keys());
    Ok(differing)
}

/// Compares two files, ignoring line endings. A file that cannot be read counts as different.
fn contents_differ(current_tree: &dyn Tree, current: &TreeEntry, earlier_tree: &dyn Tree, earlier: &TreeEntry) -> bool {
    let Ok(mut current) = current_tree.read(current, MAX_MIB << 20) else { return true };
    let Ok(mut earlier) = earlier_tree.read(earlier, MAX_MIB << 20) else { return true };
    current.retain(|byte| *byte != b'\r');
    earlier.retain(|byte| *byte != b'\r');
    current != earlier
}
