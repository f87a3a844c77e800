//! Names files as code hosts expect them: relative to the repository's root, and not to the current directory.

use std::path::{Path, PathBuf};

use crate::repository::formats::source;
use crate::repository::paths;
use crate::repository::tree::git;

/// The top directory of the current repository, if there is one.
pub struct RepositoryRoot(Option<PathBuf>);

impl RepositoryRoot {
    pub fn find() -> RepositoryRoot {
        RepositoryRoot(git::repository_root(paths::current_directory()).ok())
    }

    /// `file` is a name in the report. Standard input and a file outside the repository keep theirs.
    pub fn path_from_root(&self, file: &str) -> String {
        let absolute = paths::absolute(Path::new(file));
        let top = self.0.as_ref().filter(|_| file != source::STANDARD_INPUT);
        top.and_then(|top| absolute.strip_prefix(top).ok()).map_or_else(|| file.to_owned(), paths::with_slashes)
    }
}
