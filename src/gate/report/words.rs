//! The words of a finding, for its reader.

use crate::findings::render::words;
use crate::findings::{Reader, Remedy, Sentence};
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::files::entry::{FileEntry, Status};
use crate::gate::decide::refusals::Refusal;

pub fn message(finding: &Diagnostic) -> String {
    words(&finding.message, finding.reader)
}

/// Its remedies in one line.
pub fn hint(finding: &Diagnostic) -> Option<String> {
    of_remedies(finding.offered_remedies(), finding.reader)
}

pub fn of_remedies<'a>(remedies: impl IntoIterator<Item = &'a Remedy>, reader: Reader) -> Option<String> {
    let all = Sentence::join(remedies, "; ");
    (!all.is_empty()).then(|| words(&all, reader))
}

pub fn message_with_hint(finding: &Diagnostic) -> String {
    words(&finding.message_with_remedies(), finding.reader)
}

pub fn reason(file: &FileEntry) -> Option<String> {
    Some(words(file.reason.as_ref()?, Reader::Resource))
}

/// A file's status, as in `skipped (cannot be read)`.
pub fn status_with_reason(file: &FileEntry) -> String {
    let word = Status::ALL.iter().find(|(status, _)| *status == file.status).map_or("", |(_, word)| word);
    match reason(file) {
        Some(reason) => format!("{word} ({reason})"),
        None => word.to_owned(),
    }
}

/// None if the report says it.
pub fn refusal(refusal: &Refusal) -> Option<String> {
    Some(words(&refusal.line()?, Reader::Resource))
}
