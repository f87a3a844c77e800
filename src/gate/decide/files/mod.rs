//! Gives every file that may hold a schema an outcome, so that none is skipped silently.

pub mod entry;
mod outcomes;
pub mod project;
mod stale_output;
mod unread_levels;

use std::collections::{HashMap, HashSet};
use std::path::PathBuf;

use self::entry::{FileEntry, Status};
use super::case::Case;
use super::diagnostic::Diagnostic;
use super::finishing::with_effect;
use crate::codes::Code;
use crate::findings::Sentence;
use crate::gate::facts::fail_on::FailOn;
use crate::gate::facts::unit::Facts;
use crate::repository::formats::pinpoint::Location;

/// `unusable` has the files whose resources got no verdict, each with the reason.
pub(super) fn of_unit(
    unit: &Facts<'_>,
    cases: &[Case<'_>],
    unusable: &HashMap<PathBuf, Sentence>,
    of_releases: Vec<Diagnostic>,
) -> Vec<FileEntry> {
    let mut findings: Vec<_> = cases.iter().flat_map(unread_levels::warnings).collect();
    if unit.environment.is_none() {
        let applied = unit.pipeline.as_ref().and_then(|pipeline| pipeline.applied);
        let before = unit.base.map(|base| base.tip).or(applied);
        findings.extend(stale_output::warnings(unit, before));
        findings.extend(project::warnings(unit.head, before, &unit.surroundings.rendered_subjects));
        findings.extend(applied.into_iter().flat_map(|applied| outcomes::changed_but_not_applied(unit.head, applied)));
    }
    findings.extend(of_releases);
    let unselected: Option<HashMap<_, _>> = unit.pipeline.as_ref().map(|pipeline| {
        pipeline.selection.skipped.iter().map(|(path, why)| (path.clone(), Sentence::from(&**why))).collect()
    });
    let skipped = unselected.as_ref().unwrap_or(unusable);
    with_findings(outcomes::entries(unit, cases, skipped), findings)
}

/// Adds the findings about the whole input to the files of a command's units.
pub fn of_command(files: Vec<FileEntry>, findings: Vec<Diagnostic>, fail_on: FailOn<'_>) -> Vec<FileEntry> {
    let with_effects = |entry: FileEntry| {
        let findings = entry.findings.into_iter().map(|finding| with_effect(finding, &entry.file, None, fail_on));
        FileEntry { findings: findings.collect(), ..entry }
    };
    with_findings(files, findings).into_iter().map(with_effects).collect()
}

/// Gives each file the findings about it. One that a later finding makes redundant is left out.
pub(super) fn with_findings(mut files: Vec<FileEntry>, findings: Vec<Diagnostic>) -> Vec<FileEntry> {
    let mut known: HashSet<_> = files.iter().map(|entry| entry.file.clone()).collect();
    let mut by_file = HashMap::<_, Vec<_>>::new();
    for finding in findings {
        let file = finding.location.file.clone();
        if known.insert(file.clone()) {
            files.push(FileEntry::new(
                &file,
                if finding.code == Code::FileSkipped { Status::Skipped } else { Status::Checked },
            ));
        }
        by_file.entry(file).or_default().push(finding);
    }
    let with_own = |entry: FileEntry| {
        let Some(new) = by_file.remove(&entry.file) else { return entry };
        let first_new = entry.findings.len();
        let all = [entry.findings, new].concat();
        let stands = |(index, finding): &(usize, &Diagnostic)| {
            !all[first_new.max(index + 1)..].iter().any(|later| replaces(later, finding))
        };
        let findings = all.iter().enumerate().filter(stands).map(|(_, finding)| finding.clone()).collect();
        FileEntry { findings, is_unrelated: false, ..entry }
    };
    files.into_iter().map(with_own).collect()
}

/// A `FileSkipped` or an error says more than an earlier `FileSkipped` about the whole file or the same place.
fn replaces(later: &Diagnostic, earlier: &Diagnostic) -> bool {
    let whole_file = Location::start_of(&earlier.location.file).position;
    earlier.code == Code::FileSkipped
        && (later.code == Code::FileSkipped || later.is_error())
        && (earlier.location.position == whole_file || earlier.location.position == later.location.position)
}
