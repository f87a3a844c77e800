//! The result for one file.

use serde::Serialize;

use crate::gate::decide::diagnostic::Diagnostic;

/// The outcome of one file that may hold a schema.
#[derive(Serialize)]
pub struct FileEntry {
    pub file: String,
    pub status: Status,
    /// Why it was skipped, or the original that is checked in place of this copy.
    pub reason: Option<String>,
    /// The findings that concern the file as a whole.
    pub findings: Vec<Diagnostic>,
    /// Whether it has nothing to do with schemas.
    #[serde(skip)]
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

    /// Formats the status, as in `skipped (cannot be read)`.
    pub fn status_with_reason(&self) -> String {
        let word = Status::ALL.iter().find(|(status, _)| *status == self.status).map_or("", |(_, word)| word);
        match &self.reason {
            Some(reason) => format!("{word} ({reason})"),
            None => word.to_owned(),
        }
    }
}
