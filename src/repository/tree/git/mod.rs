//! Asks git about a repository.

mod blobs;
pub mod filters;
mod log;
mod process;
pub mod remote;
pub mod uncommitted;

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::process::Output;

pub use self::blobs::BlobReader;
pub use self::log::{ChangedPath, Log, LogEntry};
pub use self::process::{MODULES, REFUSED_BY_HOST, is_kept_submodule};
use self::process::{execute, failure, too_old};
use crate::repository::error::CommandError;
use crate::repository::paths;

pub const SUBMODULE_MODE: &str = "160000";

/// The paths in git's index.
#[derive(Default)]
pub struct Index {
    files: HashSet<PathBuf>,
    /// The commit of each submodule.
    pub submodules: BTreeMap<PathBuf, String>,
}

impl Index {
    pub fn read(top: &Path) -> Result<Index, CommandError> {
        let mut index = Index::default();
        // Each line is `<mode> <id> <stage>\t<name>`.
        let output = run(top, &["ls-files", "--stage", "-z"])?;
        for (entry, name) in output.split('\0').filter_map(|line| line.split_once('\t')) {
            index.files.insert(top.join(name));
            if let [SUBMODULE_MODE, id, _] = entry.split(' ').collect::<Vec<_>>()[..] {
                index.submodules.insert(top.join(name), id.to_owned());
            }
        }
        Ok(index)
    }

    /// Whether git tracks a path, or a link or submodule above it.
    pub fn tracks(&self, path: &Path) -> bool {
        path.ancestors().any(|ancestor| self.files.contains(ancestor))
    }
}

fn text_of(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).trim_end_matches('\n').to_owned()
}

/// Runs git in a directory, and returns its output.
pub fn run(directory: &Path, arguments: &[&str]) -> Result<String, CommandError> {
    Ok(text_of(&execute(directory, arguments, |code| code == 0)?))
}

/// Runs a command whose exit code 1 means "no" or "none".
pub fn ask(directory: &Path, arguments: &[&str]) -> Result<Option<String>, CommandError> {
    let output = execute(directory, arguments, |code| code <= 1)?;
    Ok(output.status.success().then(|| text_of(&output)))
}

/// Like [`ask`], for a command that prints nothing of interest.
pub fn affirms(directory: &Path, arguments: &[&str]) -> Result<bool, CommandError> {
    Ok(ask(directory, arguments)?.is_some())
}

/// The top directory of the repository that holds a path. A submodule of the current repository counts as part of it.
pub fn repository_root(path: &Path) -> Result<PathBuf, CommandError> {
    let directory = path.ancestors().find(|directory| directory.is_dir()).unwrap_or(path);
    let top = PathBuf::from(run(directory, &["rev-parse", "--show-toplevel"])?);
    if paths::current_directory().starts_with(&top) {
        return Ok(top);
    }
    let superproject = run(&top, &["rev-parse", "--show-superproject-working-tree"])?;
    if superproject.is_empty() { Ok(top) } else { repository_root(Path::new(&superproject)) }
}

/// The hash of a revision. None for HEAD before the first commit.
pub fn resolve_revision(top: &Path, revision: &str) -> Result<Option<String>, CommandError> {
    match ask(top, &["rev-parse", "--verify", "--quiet", "--end-of-options", &format!("{revision}^{{commit}}")])? {
        Some(hash) => Ok(Some(hash)),
        None if let Some(message) = too_old() => Err(CommandError::Git(message)),
        None if revision == "HEAD" && affirms(top, &["symbolic-ref", "--quiet", "HEAD"])? => Ok(None),
        None if is_shallow(top)? => Err(CommandError::Git(format!(
            "this shallow clone has no revision {revision:?}; run git fetch --unshallow, or check out with depth 0"
        ))),
        None => Err(CommandError::Git(format!("unknown revision {revision:?}; check its name, or fetch it"))),
    }
}

/// Whether `commit` is `tip` or one of its ancestors.
pub fn contains(top: &Path, tip: &str, commit: &str) -> Result<bool, CommandError> {
    affirms(top, &["merge-base", "--is-ancestor", commit, tip])
}

/// Whether a directory above an absolute path has `.git`. Git is not started.
pub fn is_in_repository(path: &Path) -> bool {
    path.ancestors().any(|directory| directory.join(".git").exists())
}

/// Whether an absolute path lies in a repository that does not ignore it.
pub fn has_history(path: &Path) -> bool {
    // Whatever keeps git from answering shows when the history is read.
    is_in_repository(path) && !is_ignored(path).unwrap_or(false)
}

/// Whether a repository has a commit. A partial clone does not try to fetch it.
pub fn has_commit(top: &Path, hash: &str) -> Result<bool, CommandError> {
    let arguments = ["rev-list", "--missing=allow-any", "--ignore-missing", "--max-count=1", hash, "--"];
    Ok(!run(top, &arguments)?.is_empty())
}

/// Merges two edits of the text `common`. Where they conflict, the lines are ours.
pub fn merge_text(ours: &str, common: &str, theirs: &str) -> Result<String, CommandError> {
    let cannot_merge = |why: &dyn std::fmt::Display| failure(format!("cannot merge the two branches: {why}"));
    let directory = tempfile::tempdir().map_err(|error| cannot_merge(&error))?;
    for (name, text) in [("ours", ours), ("common", common), ("theirs", theirs)] {
        std::fs::write(directory.path().join(name), text).map_err(|error| cannot_merge(&error))?;
    }
    let arguments = ["merge-file", "--stdout", "--ours", "ours", "common", "theirs"];
    let output = execute(directory.path(), &arguments, |code| code == 0).map_err(|error| cannot_merge(&error))?;
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// The new path of each file that has moved between two commits, or since one, by its old path.
pub fn renames(top: &Path, hashes: &[&str]) -> Result<HashMap<PathBuf, PathBuf>, CommandError> {
    // Each entry has a status, the old name and the new name.
    let output =
        run(top, &[&["diff", "--name-status", "--find-renames", "--diff-filter=R", "-z"], hashes, &["--"]].concat())?;
    let fields: Vec<_> = output.split('\0').collect();
    Ok(fields.as_chunks().0.iter().map(|[_status, old, new]| (top.join(old), top.join(new))).collect())
}

/// The paths that differ between the working tree and a commit. `hash` is None before the first commit.
pub fn changed_paths(top: &Path, hash: Option<&str>) -> Result<Vec<PathBuf>, CommandError> {
    let edited = match hash {
        Some(hash) => run(top, &["diff", "--name-only", "--no-renames", "--ignore-submodules=none", "-z", hash, "--"])?,
        None => run(top, &["ls-files", "-z"])?,
    };
    let added = run(top, &["ls-files", "--others", "--exclude-standard", "-z"])?;
    Ok(edited.split_terminator('\0').chain(added.split_terminator('\0')).map(|name| top.join(name)).collect())
}

/// Whether a file is again as it was before its last change in the history of a commit.
pub fn is_reverted(top: &Path, hash: &str, file: &Path) -> Result<bool, CommandError> {
    if !file.is_file() || !file.starts_with(top) {
        return Ok(false);
    }
    let file = file.to_string_lossy();
    let last_change = run(top, &["log", "-1", "--format=", "--raw", "--no-abbrev", hash, "--", &file])?;
    // The line is `:<old mode> <new mode> <old id> <new id> <letter>`.
    Ok(last_change.split(' ').nth(2) == Some(&run(top, &["hash-object", "--", &file])?))
}

pub fn is_ignored(path: &Path) -> Result<bool, CommandError> {
    // A repository has its own history, even inside a directory that another one ignores.
    if path.join(".git").exists() {
        return Ok(false);
    }
    match affirms(paths::parent(path), &["check-ignore", "--", paths::file_name(path)]) {
        // The directory is in no repository, or is gone.
        Err(CommandError::Git(_)) => Ok(false),
        answer => answer,
    }
}

/// The URLs that the repository is fetched from.
pub fn remote_urls(top: &Path) -> Result<Vec<String>, CommandError> {
    let settings = ask(top, &["config", "--get-regexp", r"^remote\..*\.url$"])?.unwrap_or_default();
    Ok(settings.lines().filter_map(|line| Some(line.split_once(' ')?.1.to_owned())).collect())
}

/// Whether the history may be incomplete.
pub fn is_shallow(top: &Path) -> Result<bool, CommandError> {
    Ok(run(top, &["rev-parse", "--is-shallow-repository"])? != "false")
}

/// Whether the clone fetches objects only when they are read, as after `git clone --filter`.
pub fn is_partial(top: &Path) -> Result<bool, CommandError> {
    affirms(top, &["config", "--get-regexp", r"^remote\..*\.partialclonefilter$"])
}
