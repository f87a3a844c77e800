//! Turns the result of a *possible* environment into a warning. No IO.
//!
//! A possible environment may or may not be deployed, such as a chart's values file that no deployer names. Its
//! problems are therefore not errors, although a break fails `check` until it is acknowledged.

use std::path::Path;

use super::change::{Action, Change};
use super::result::UnitResult;
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::input::possible::ADVICE;
use crate::gate::input::unrendered::file_skipped;

/// The warnings that count as problems, because the change loses a level or a subject.
const LOSSES: [&str; 3] = [codes::LEVEL_LOOSENED, codes::SUBJECT_DELETED, codes::SUBJECT_CHANGED];

/// Warns of the first problem in the environment's `own` result that the `judged` environments do not share. `file`
/// defines the environment.
pub fn unreported_problem(name: &str, file: &Path, own: &UnitResult, judged: &[UnitResult]) -> Option<Diagnostic> {
    for entry in own.all_entries() {
        let Some(problem) = first_problem(entry) else { continue };
        if is_reported_in(judged, entry) {
            continue;
        }
        let summary = if entry.summary.is_empty() { String::new() } else { format!(" ({})", entry.summary) };
        let result = format!("{} {:?} has a problem there{summary}: {problem}", entry.kind, entry.name);
        let warning = file_skipped(file, format!("environment {name:?} is not checked; {ADVICE}; {result}"));
        return Some(if entry.is_incompatible { warning.with_break(problem) } else { warning });
    }
    None
}

fn first_problem(entry: &Change) -> Option<&str> {
    let finding = match entry.action {
        Action::Rejected | Action::Unknown => entry.findings.first()?,
        _ => entry.findings.iter().find(|finding| LOSSES.contains(&finding.code.as_str()))?,
    };
    Some(&finding.message)
}

/// Whether `judged` already shows a problem with the same change to the same file.
fn is_reported_in(judged: &[UnitResult], entry: &Change) -> bool {
    judged.iter().flat_map(UnitResult::all_entries).any(|other| {
        other.kind == entry.kind
            && other.file == entry.file
            && other.action == entry.action
            && other.changes == entry.changes
            && first_problem(other).is_some()
    })
}
