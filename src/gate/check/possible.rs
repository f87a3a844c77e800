//! Turns the result of an environment that may not be deployed into a warning. No IO.

use std::path::Path;

use super::unrendered::file_skipped;
use crate::gate::report::{Action, Diagnostic, Entry, Report};
use crate::repository::codes;
use crate::repository::resources::resource::Resource;

/// The warnings that say that a change takes something away.
const LOSSES: [&str; 3] = [codes::LEVEL_LOOSENED, codes::SUBJECT_DELETED, codes::SUBJECT_CHANGED];

const ADVICE: &str = "list it under environments in registrar.yaml, or this file under exclude";

/// A warning if the environment finds a problem that none of the judged ones has. `file` is what defines it.
pub fn unreported_problem(name: &str, file: &Path, own: &Report, judged: &Report) -> Option<Diagnostic> {
    let problem = |entry: &Entry| match entry.action {
        Action::Rejected | Action::Unknown => entry.findings.first().map(|finding| finding.message.clone()),
        _ => entry
            .findings
            .iter()
            .find(|finding| LOSSES.contains(&&*finding.code))
            .map(|finding| finding.message.clone()),
    };
    let is_reported = |entry: &Entry| {
        let has_the_same =
            |other: &Entry| other.action == entry.action && other.changes == entry.changes && problem(other).is_some();
        judged
            .all_entries()
            .any(|other| (&other.kind, &other.file) == (&entry.kind, &entry.file) && has_the_same(other))
    };
    let mut unreported = own.all_entries().filter(|entry| !is_reported(entry));
    let (entry, problem) = unreported.find_map(|entry| Some((entry, problem(entry)?)))?;
    let summary = Some(&entry.summary)
        .filter(|summary| !summary.is_empty())
        .map_or(String::new(), |summary| format!(" ({summary})"));
    let result = format!("{} {:?} has a problem there{summary}: {problem}", entry.kind, entry.name);
    Some(file_skipped(file, format!("environment {name:?} is not checked; {ADVICE}; {result}")))
}

/// The warning about a level or a consumer that only such an environment has.
pub fn unused_setting(name: &str, file: &Path, setting: &Resource) -> Diagnostic {
    let (kind, resource) = (&setting.kind, &setting.key.name);
    file_skipped(
        file,
        format!("environment {name:?} is not checked; {ADVICE}; its {kind} {resource:?} concerns a changed Schema"),
    )
}
