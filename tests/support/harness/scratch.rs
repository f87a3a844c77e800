//! Scratch directories for test servers and files.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Once;

/// A directory under `target/tmp`, named after its user and this process.
///
/// It is kept for debugging. The next run removes the directories of exited processes, unless `KEEP_SCRATCH` is set.
#[derive(Debug)]
pub struct Scratch(PathBuf);

impl Scratch {
    /// Makes the folder `target/tmp/<name>.<number>.<pid>`; two of one name get different numbers.
    pub fn new(name: &str) -> Self {
        let root = &super::target::tmp();
        static CLEAN_UP: Once = Once::new();
        if std::env::var_os("KEEP_SCRATCH").is_none() {
            CLEAN_UP.call_once(|| remove_abandoned(root));
        }
        let pid = std::process::id();
        let mut number = 1;
        loop {
            let folder = root.join(format!("{name}.{number}.{pid}"));
            match fs::create_dir(&folder) {
                Ok(()) => return Self(folder),
                Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => number += 1,
                Err(error) => panic!("cannot make {}: {error}", folder.display()),
            }
        }
    }

    /// A folder that another process has made.
    pub(super) fn existing(folder: PathBuf) -> Self {
        Self(folder)
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    pub fn join(&self, name: &str) -> PathBuf {
        self.0.join(name)
    }

    /// Writes a file into the folder and returns its path.
    pub fn write(&self, name: &str, text: &str) -> PathBuf {
        let path = self.join(name);
        fs::write(&path, text).unwrap_or_else(|error| panic!("cannot write {}: {error}", path.display()));
        path
    }
}

/// Removes the folders of processes that no longer run. Errors are ignored: another run may be removing the same ones.
fn remove_abandoned(root: &Path) {
    for entry in fs::read_dir(root).into_iter().flatten().flatten() {
        let path = entry.path();
        let pid = path.extension().and_then(|pid| pid.to_str()).and_then(|pid| pid.parse::<u32>().ok());
        if pid.is_some_and(|pid| !Path::new("/proc").join(pid.to_string()).exists()) {
            let _ = fs::remove_dir_all(&path);
        }
    }
}
