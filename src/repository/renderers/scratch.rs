//! A temporary copy of some files, for a program that must not see the working tree.

use std::path::{Component, Path, PathBuf};

use tempfile::TempDir;

use crate::repository::paths;
use crate::repository::tree::{MAX_MIB, Tree};

/// A temporary directory, below which a file has its absolute path.
pub struct ScratchDirectory {
    root: PathBuf,
    _guard: TempDir,
}

fn describe(error: std::io::Error) -> String {
    format!("cannot copy its files to a temporary directory: {error}")
}

impl ScratchDirectory {
    pub fn new() -> Result<ScratchDirectory, String> {
        let guard = tempfile::tempdir().map_err(describe)?;
        Ok(ScratchDirectory { root: dunce::canonicalize(guard.path()).map_err(describe)?, _guard: guard })
    }

    pub fn path_of(&self, path: &Path) -> PathBuf {
        self.root.join(path.components().filter(|part| matches!(part, Component::Normal(_))).collect::<PathBuf>())
    }

    pub fn write(&self, path: &Path, bytes: &[u8]) -> Result<(), String> {
        let target = self.path_of(path);
        std::fs::create_dir_all(paths::parent(&target)).and_then(|()| std::fs::write(target, bytes)).map_err(describe)
    }

    /// A missing file is left for the program to report.
    pub fn copy(&self, tree: &dyn Tree, from: &Path, to: &Path) -> Result<(), String> {
        let Some(entry) = tree.file(from) else { return Ok(()) };
        self.write(to, &tree.read(&entry, MAX_MIB << 20).map_err(describe)?)
    }

    /// A program's message, with the paths that the user knows.
    pub fn restore_repository_paths(&self, message: &str) -> String {
        let message = message.replace(&*self.root.to_string_lossy(), "");
        let has_name = paths::current_directory().file_name().is_some();
        if has_name { message.replace(&format!("{}/", paths::current_directory().display()), "") } else { message }
    }
}
