//! The files of one revision. The working directory, a base directory and a commit all look the same through [`Tree`].

pub mod changes;
pub mod commit;
pub mod disk;
pub mod git;
pub mod merged;
mod sparse;
pub mod unread;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use self::unread::UnreadLog;
use super::formats::file_names::{PROJECT_FILE, is_schema_name};
use super::formats::source::{InputError, decode_text};

/// The size limit of a file with resources, or of standard input, in MiB.
pub const MAX_MIB: u64 = 64;

/// The limit on symbolic links that one walk follows. Links to directories with more links multiply quickly.
const MAX_FOLLOWED_LINKS: usize = 20_000;

fn check_link_limit(followed: usize, directory: &Path) -> Result<(), InputError> {
    if followed > MAX_FOLLOWED_LINKS {
        let directory = super::paths::display(directory);
        return Err(InputError::TooManyLinks { directory, limit: MAX_FOLLOWED_LINKS });
    }
    Ok(())
}

/// Whether a file is read through its git filter, whoever asks for it.
fn is_always_input(path: &Path) -> bool {
    is_schema_name(path) || super::paths::file_name(path) == PROJECT_FILE
}

/// Entries by absolute path. A path may lead through symbolic links.
pub type TreeListing = BTreeMap<PathBuf, TreeEntry>;

#[derive(Clone)]
pub struct TreeEntry {
    /// The path with symbolic links resolved.
    pub real: PathBuf,
    /// Whether the last component is a link.
    pub is_link: bool,
    /// The git object id, under which the parsed content can be cached.
    pub id: Option<Rc<str>>,
    pub omission: Option<Omission>,
}

/// Why a file or directory is listed but not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Omission {
    #[error("ignored by git")]
    Ignored,
    #[error("installed packages")]
    Packages,
    #[error("a link to nothing, or to one of its own parent directories")]
    BrokenLink,
    #[error("not a regular file")]
    Special,
    #[error("a link that leaves the repository")]
    Outside,
    #[error("a submodule whose commit is not available")]
    Submodule,
}

impl TreeEntry {
    pub fn omitted(path: &Path, why: Omission) -> TreeEntry {
        TreeEntry { real: path.to_owned(), is_link: false, id: None, omission: Some(why) }
    }
}

pub trait Tree {
    /// The file at a path, or the files below it. Empty if it does not exist.
    fn list(&self, path: &Path) -> Result<TreeListing, InputError>;

    /// The entry at a path. None unless it is a file.
    fn file(&self, path: &Path) -> Option<TreeEntry>;

    fn has_file(&self, path: &Path) -> bool {
        self.file(path).is_some()
    }

    /// Reads at most `limit` bytes of a file, as they are stored.
    fn read(&self, entry: &TreeEntry, limit: u64) -> std::io::Result<Vec<u8>>;

    /// Whether the `stored` bytes only stand for a file's text, as under LFS.
    fn is_filtered(&self, _entry: &TreeEntry, stored: &[u8]) -> bool {
        git::filters::is_pointer(stored)
    }

    /// The text of such a file. That may need a download.
    fn read_filtered(&self, entry: &TreeEntry) -> std::io::Result<Vec<u8>>;

    /// What git has failed to deliver for this tree.
    fn unread(&self) -> &UnreadLog;

    /// Announces files that will be read in this order.
    fn read_ahead(&self, _entries: &[&TreeEntry]) {}

    /// The name of a file in messages.
    fn name(&self, path: &Path) -> String;

    /// Whether a directory is the top of a git repository.
    fn is_top(&self, directory: &Path) -> bool;

    /// The top of the git repository that holds a path.
    fn top_of<'a>(&self, path: &'a Path) -> Option<&'a Path> {
        path.ancestors().find(|directory| self.is_top(directory))
    }

    /// Whether a file lies in the repository that holds `other`, wherever its links lead.
    fn is_in_repository_of(&self, file: &Path, other: &Path) -> bool {
        let top = self.top_of(other).unwrap_or(super::paths::current_directory());
        let top = self.on_disk(top).and_then(|top| dunce::canonicalize(top).ok()).unwrap_or_else(|| top.to_owned());
        self.file(file).is_some_and(|entry| entry.real.starts_with(top))
    }

    /// Where another program finds a path. None for a commit.
    fn on_disk(&self, _path: &Path) -> Option<PathBuf> {
        None
    }

    /// The paths of the files below a directory. It follows no links, and is quicker than a listing.
    fn walk_files(&self, directory: &Path) -> Vec<PathBuf>;

    /// Reads a text file of at most `mib` MiB. None if there is no such file.
    fn text(&self, path: &Path, mib: u64) -> Option<Result<String, InputError>> {
        read_text(self, path, mib)
    }
}

fn read_text(tree: &(impl Tree + ?Sized), path: &Path, mib: u64) -> Option<Result<String, InputError>> {
    let entry = tree.file(path)?;
    let bytes = match tree.read(&entry, (mib << 20) + 1) {
        Ok(stored) if is_always_input(path) && tree.is_filtered(&entry, &stored) => tree.read_filtered(&entry),
        other => other,
    };
    let bytes = bytes.map_err(|error| InputError::Unreadable { file: tree.name(path), error });
    Some(bytes.and_then(|bytes| decode_text(tree.name(path), &bytes, mib)))
}
