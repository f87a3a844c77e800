//! The result for one file.

use serde::Serialize;

use crate::findings::Sentence;
use crate::gate::decide::diagnostic::Diagnostic;

/// The outcome of one file that may hold a schema.
pub struct FileEntry {
    pub file: String,
    pub status: Status,
    /// Why it was skipped, or the original that is checked in place of this copy.
    pub reason: Option<Sentence>,
    /// The findings that concern the file as a whole.
    pub findings: Vec<Diagnostic>,
    /// Whether it has nothing to do with schemas.
    pub is_unrelated: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    Checked,
    Unchanged,
    New,
    Removed,
    Skipped,
}

impl Status {
    pub const ALL: [(Status, &str); 5] = [
        (Status::Checked, "checked"),
        (Status::Unchanged, "unchanged"),
        (Status::New, "new"),
        (Status::Removed, "removed"),
        (Status::Skipped, "skipped"),
    ];
}

impl FileEntry {
    pub fn new(file: &str, status: Status) -> FileEntry {
        FileEntry { file: file.to_owned(), status, reason: None, findings: Vec::new(), is_unrelated: false }
    }
}
