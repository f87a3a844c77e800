//! Finds the files of a working tree that differ from HEAD.

use std::path::{Path, PathBuf};

use super::{ask, resolve_revision, run};
use crate::repository::error::CommandError;

pub struct Uncommitted {
    /// The tracked files and submodules that were edited, added or deleted.
    pub edited: Vec<PathBuf>,
    /// The other files, unless git ignores them.
    pub untracked: Vec<PathBuf>,
}

impl Uncommitted {
    pub fn read(top: &Path) -> Result<Uncommitted, CommandError> {
        let paths = |names: String| names.split_terminator('\0').map(|name| top.join(name)).collect::<Vec<_>>();
        let untracked = paths(run(top, &["ls-files", "--others", "--exclude-standard", "-z"])?);
        if resolve_revision(top, "HEAD")?.is_none() {
            return Ok(Uncommitted { edited: paths(run(top, &["ls-files", "-z"])?), untracked });
        }
        // Jobs often make a script executable, which changes no text.
        let diff = ["-c", "core.fileMode=false", "diff", "--name-only", "--no-renames", "--ignore-submodules=none"];
        let mut edited = paths(run(top, &[&diff[..], &["-z", "HEAD", "--"]].concat())?);
        edited.extend(hidden_edits(top)?);
        Ok(Uncommitted { edited, untracked })
    }

    pub fn is_empty(&self) -> bool {
        self.edited.is_empty() && self.untracked.is_empty()
    }
}

/// The edits that `git diff` leaves out, because their files are marked as assume-unchanged or skip-worktree.
fn hidden_edits(top: &Path) -> Result<Vec<PathBuf>, CommandError> {
    let mut edited = Vec::new();
    for (mark, name) in run(top, &["ls-files", "-v", "-z"])?.split('\0').filter_map(|line| line.split_once(' ')) {
        let path = top.join(name);
        let is_edited = match mark {
            "h" | "s" | "S" if path.is_file() => {
                let committed = ask(top, &["rev-parse", "--verify", "--quiet", &format!("HEAD:{name}")])?;
                !path.is_symlink() && committed != Some(run(top, &["hash-object", "--", name])?)
            }
            // A sparse checkout has the other marks.
            "h" => !path.exists(),
            _ => false,
        };
        if is_edited {
            edited.push(path);
        }
    }
    Ok(edited)
}
