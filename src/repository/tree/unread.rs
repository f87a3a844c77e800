//! Remembers what git has failed to deliver.
//!
//! Much of the code above treats a file that it cannot parse as absent, which is right for a typo in an old commit. A
//! file that git has and cannot deliver must not pass that way. So the tree that was read keeps the failure, and a command
//! asks for it before it reports or writes. A commit shares the log of the working tree that it is compared with.

use std::cell::RefCell;
use std::io;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::repository::error::CommandError;
use crate::repository::paths;

/// The most files that an error names.
const MAX_NAMED: usize = 5;

#[derive(Clone, PartialEq)]
pub struct Unread {
    /// None if a whole command of git has failed.
    pub file: Option<PathBuf>,
    pub cause: Cause,
}

#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum Cause {
    #[error("{0}")]
    Command(String),
    #[error("git lacks its text in a commit; give the job access to the remote, or clone again without --filter")]
    Blob,
    #[error(
        "its git filter gives no text ({0}); set the filter up, as with git lfs install, give it access, and check that the text was pushed"
    )]
    Filter(String),
    #[error(
        "this submodule is not checked out; run git submodule update --init, or if it has no schema, exclude its files with /** in registrar.yaml"
    )]
    Submodule,
    #[error(
        "this submodule is not at the commit that git records; run git submodule update, or git add if that is meant"
    )]
    StaleSubmodule,
    #[error(
        "this submodule lacks a commit that is needed; check it out with its whole history, or in it run git fetch origin {0}, or from its earlier URL if that has changed"
    )]
    SubmoduleCommit(String),
    #[error("a commit of this former submodule is needed; run git fetch URL {0}, with the submodule's URL")]
    FormerSubmodule(String),
    #[error("for release {0}, {1}")]
    OfRelease(String, Box<Cause>),
}

impl Unread {
    pub fn of_file(file: &Path, cause: Cause) -> Unread {
        Unread { file: Some(file.to_owned()), cause }
    }

    pub fn error(&self) -> CommandError {
        match &self.file {
            Some(file) => CommandError::for_file(paths::display(file), &self.cause),
            None => CommandError::Git(self.cause.to_string()),
        }
    }
}

/// Whether a read has failed in a way that its tree has logged.
pub fn is_logged(error: &io::Error) -> bool {
    error.get_ref().is_some_and(|cause| cause.is::<Cause>())
}

/// The failed reads of a tree. A clone is the same log.
#[derive(Clone)]
pub struct UnreadLog(Option<Rc<RefCell<Vec<Unread>>>>);

impl Default for UnreadLog {
    fn default() -> UnreadLog {
        UnreadLog(Some(Rc::default()))
    }
}

impl UnreadLog {
    /// For a tree that is only consulted about files which another tree has read.
    pub const UNKEPT: UnreadLog = UnreadLog(None);

    fn replace(&self, entries: Vec<Unread>) -> Vec<Unread> {
        self.0.as_ref().map(|log| log.replace(entries)).unwrap_or_default()
    }

    /// Returns the error for the read that has failed.
    pub fn add(&self, unread: Unread) -> io::Error {
        let error = io::Error::other(unread.cause.clone());
        if let Some(log) = &self.0 {
            log.borrow_mut().push(unread);
        }
        error
    }

    /// Logs a failure of git, for a caller that cannot return it.
    pub fn note(&self, error: &CommandError) {
        if let CommandError::GitFailed(message) = error {
            self.add(Unread { file: None, cause: Cause::Command(message.clone()) });
        }
    }

    /// Like [`Result::ok`], and [notes](Self::note) the error.
    pub fn answer<T>(&self, result: Result<T, CommandError>) -> Option<T> {
        result.inspect_err(|error| self.note(error)).ok()
    }

    pub fn has_file(&self, file: &Path) -> bool {
        self.0.iter().any(|log| log.borrow().iter().any(|unread| unread.file.as_deref() == Some(file)))
    }

    /// Returns the failures of `read`, and keeps them out of the log.
    pub fn apart<T>(&self, read: impl FnOnce() -> T) -> (T, Vec<Unread>) {
        let earlier = self.replace(Vec::new());
        let result = read();
        (result, self.replace(earlier))
    }

    /// Runs a read on which no verdict and no write depends.
    pub fn may_fail<T>(&self, read: impl FnOnce() -> T) -> T {
        self.apart(read).0
    }

    /// Empties the log. Fails if it has a command, or a file that `is_needed`.
    pub fn require(&self, is_needed: impl Fn(&Path) -> bool) -> Result<(), CommandError> {
        let mut needed: Vec<Unread> = Vec::new();
        let entries = self.replace(Vec::new());
        for unread in entries.into_iter().filter(|unread| unread.file.as_deref().is_none_or(&is_needed)) {
            if needed.len() < MAX_NAMED && !needed.contains(&unread) {
                needed.push(unread);
            }
        }
        if needed.is_empty() { Ok(()) } else { Err(CommandError::Several(needed.iter().map(Unread::error).collect())) }
    }
}
