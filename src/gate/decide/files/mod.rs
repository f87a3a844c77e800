//! Gives every file that may hold a schema an outcome, so that none is skipped silently.

pub mod entry;
mod outcomes;
pub mod project;
mod stale_output;
mod unread_levels;

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::PathBuf;

use self::entry::{FileEntry, Status};
use super::case::Case;
use super::diagnostic::Diagnostic;
use super::finishing::with_effect;
use crate::codes;
use crate::gate::facts::fail_on::FailOn;
use crate::gate::facts::unit::Facts;
use crate::repository::formats::pinpoint::Location;

/// `unusable` has the files whose resources got no verdict, each with the reason.
pub(super) fn of_unit(
    unit: &Facts<'_>,
    cases: &[Case<'_>],
    unusable: &HashMap<PathBuf, String>,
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
    let skipped = unit.pipeline.as_ref().map_or(unusable, |pipeline| &pipeline.selection.skipped);
    with_findings(outcomes::entries(unit, cases, skipped), findings)
}

/// Combines the files of a command's units, and adds the findings about the whole input.
pub fn of_command(units: Vec<Vec<FileEntry>>, findings: Vec<Diagnostic>, fail_on: FailOn<'_>) -> Vec<FileEntry> {
    let has_several = units.len() > 1;
    let all = units.into_iter().flatten().collect();
    let with_effects = |entry: FileEntry| {
        let findings = entry.findings.into_iter().map(|finding| with_effect(finding, &entry.file, None, fail_on));
        FileEntry { findings: findings.collect(), ..entry }
    };
    with_findings(if has_several { merged(all) } else { all }, findings).into_iter().map(with_effects).collect()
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
                if finding.code == codes::FILE_SKIPPED { Status::Skipped } else { Status::Checked },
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
    earlier.code == codes::FILE_SKIPPED
        && (later.code == codes::FILE_SKIPPED || later.is_error())
        && (earlier.location.position == whole_file || earlier.location.position == later.location.position)
}

/// Merges the entries of each file into the one whose status ranks highest.
fn merged(separate: Vec<FileEntry>) -> Vec<FileEntry> {
    let mut by_file: BTreeMap<String, FileEntry> = BTreeMap::new();
    for new in separate {
        let entry = match by_file.remove(&new.file) {
            Some(known) if rank(known.status) >= rank(new.status) => with_distinct(known, new.findings),
            Some(known) => with_distinct(new, known.findings),
            None => new,
        };
        by_file.insert(entry.file.clone(), entry);
    }
    by_file.into_values().collect()
}

fn rank(status: Status) -> u8 {
    match status {
        Status::Skipped => 0,
        Status::Removed => 1,
        Status::Unchanged => 2,
        Status::New => 3,
        Status::Checked => 4,
    }
}

/// Adds the findings that `file` does not have yet.
fn with_distinct(mut file: FileEntry, mut findings: Vec<Diagnostic>) -> FileEntry {
    let known: HashSet<_> =
        file.findings.iter().map(|known| (&known.code, known.found_break, &known.message)).collect();
    findings.retain(|new| !known.contains(&(&new.code, new.found_break, &new.message)));
    file.findings.extend(findings);
    file
}
