//! Remembers what git has failed to deliver.
//!
//! Much of the code above treats a file that it cannot parse as absent, which is right for a typo in an old commit. A
//! file that git has and cannot deliver must not pass that way. So the failure is recorded where it happens, and no
//! caller can turn it into an answer: a command takes the record before it reports or writes. Trees are not shared
//! between threads, and neither is the record.

use std::cell::RefCell;
use std::io;
use std::path::{Path, PathBuf};

use crate::repository::error::CommandError;
use crate::repository::paths;

/// The most files that an error names.
const MAX_NAMED: usize = 5;

thread_local! {
    static RECORD: RefCell<Vec<Unread>> = const { RefCell::new(Vec::new()) };
}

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

    /// Returns the error for the read that has failed.
    pub fn record(self) -> io::Error {
        let error = io::Error::other(self.cause.clone());
        RECORD.with_borrow_mut(|record| record.push(self));
        error
    }

    pub fn error(&self) -> CommandError {
        match &self.file {
            Some(file) => CommandError::for_file(paths::display(file), &self.cause),
            None => CommandError::Git(self.cause.to_string()),
        }
    }
}

/// Whether a read has failed in this way, so that it is on record.
pub fn is_recorded(error: &io::Error) -> bool {
    error.get_ref().is_some_and(|cause| cause.is::<Cause>())
}

pub fn has_file(file: &Path) -> bool {
    RECORD.with_borrow(|record| record.iter().any(|unread| unread.file.as_deref() == Some(file)))
}

/// Returns the failures of `read`, and keeps them off the record.
pub fn apart<T>(read: impl FnOnce() -> T) -> (T, Vec<Unread>) {
    let earlier = RECORD.take();
    let result = read();
    (result, RECORD.replace(earlier))
}

/// Runs a read on which no verdict and no write depends, or whose caller reports the failure.
pub fn may_fail<T>(read: impl FnOnce() -> T) -> T {
    apart(read).0
}

/// Empties the record. Fails if it has a command, or a file that `is_needed`.
pub fn require(is_needed: impl Fn(&Path) -> bool) -> Result<(), CommandError> {
    let mut needed: Vec<Unread> = Vec::new();
    for unread in RECORD.take().into_iter().filter(|unread| unread.file.as_deref().is_none_or(&is_needed)) {
        if needed.len() < MAX_NAMED && !needed.contains(&unread) {
            needed.push(unread);
        }
    }
    if needed.is_empty() { Ok(()) } else { Err(CommandError::Several(needed.iter().map(Unread::error).collect())) }
}
