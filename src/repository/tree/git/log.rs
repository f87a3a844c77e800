//! Reads the log as a stream.

use std::io::{self, BufRead, BufReader, Split, Write};
use std::path::{Path, PathBuf};
use std::process::{ChildStdin, ChildStdout};

use super::process::{GitProcess, failure, git_command, git_error};
use crate::repository::error::CommandError;

/// A commit, with what it changed against its first parent.
pub struct LogEntry {
    pub commit: String,
    /// The date and the subject line.
    pub description: String,
    pub changes: Vec<ChangedPath>,
}

pub struct ChangedPath {
    pub path: PathBuf,
    /// The file mode and the object id in the parent. None if the commit added the file.
    pub before: Option<(String, String)>,
    pub is_deleted: bool,
}

/// The first-parent history of a commit, newest first.
pub struct Log {
    top: PathBuf,
    fields: std::iter::Peekable<Split<BufReader<ChildStdout>>>,
    process: GitProcess,
}

impl Log {
    pub fn open(top: &Path, commit: &str) -> Result<Log, CommandError> {
        Ok(Log::start(top, &["log", "--first-parent", "-m", "--root"], &[commit, "--"])?.0)
    }

    /// A log in which each of these commits has the next one as its parent. The last has no entry.
    pub fn of_chain(top: &Path, commits: &[&str]) -> Result<Log, CommandError> {
        let (log, mut input) = Log::start(top, &["diff-tree", "--stdin", "--always", "-r"], &[])?;
        let pairs: String = commits.windows(2).map(|pair| pair.join(" ") + "\n").collect();
        // Git stops reading while nobody reads its output. A failure shows in that output.
        std::thread::spawn(move || input.write_all(pairs.as_bytes()));
        Ok(log)
    }

    fn start(top: &Path, command: &[&str], operands: &[&str]) -> Result<(Log, ChildStdin), CommandError> {
        let flags =
            ["--raw", "--no-abbrev", "--no-renames", "--ignore-submodules=none", "-z", "--format=%x01%H %as %s"];
        let (process, input, output) =
            GitProcess::start(git_command(top).args([command, &flags, operands].concat())).map_err(git_error)?;
        Ok((Log { top: top.to_owned(), fields: output.split(0).peekable(), process }, input))
    }

    /// The next older commit. None after the root commit.
    pub fn next_commit(&mut self) -> Result<Option<LogEntry>, CommandError> {
        let Some(header) = self.fields.next() else {
            let status = self.process.0.wait().map_err(git_error)?;
            if !status.success() {
                return Err(failure("cannot read the history; in a partial clone, give the job access to the remote; otherwise run git fsck".into()));
            }
            return Ok(None);
        };
        let header = field_text(header)?;
        let (hash, description) = header.trim_start_matches(['\n', '\u{1}']).split_once(' ').unwrap_or_default();
        let changes = self.read_changes()?;
        Ok(Some(LogEntry { commit: hash.to_owned(), description: description.to_owned(), changes }))
    }

    /// Reads a commit's changes. Each is `:<old mode> <new mode> <old id> <new id> <letter>` and a path.
    fn read_changes(&mut self) -> Result<Vec<ChangedPath>, CommandError> {
        let mut changes = Vec::new();
        while let Some(status) = self.fields.next_if(starts_a_change) {
            let Some(name) = self.fields.next() else { break };
            let status = field_text(status)?;
            let parts: Vec<_> = status.trim_start_matches(['\n', ':']).split(' ').collect();
            let [old_mode, _, old_id, _, letter] = parts[..] else { continue };
            let before = if letter == "A" { None } else { Some((old_mode.to_owned(), old_id.to_owned())) };
            changes.push(ChangedPath { path: self.top.join(field_text(name)?), before, is_deleted: letter == "D" });
        }
        Ok(changes)
    }
}

fn starts_a_change(field: &io::Result<Vec<u8>>) -> bool {
    field.as_ref().is_ok_and(|bytes| bytes.trim_ascii_start().starts_with(b":"))
}

fn field_text(field: io::Result<Vec<u8>>) -> Result<String, CommandError> {
    let bytes = field.map_err(git_error)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}
