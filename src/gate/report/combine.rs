//! Combines the reports of several environments, so that each result and each finding appears once. No IO.

use std::collections::hash_map::Entry as Slot;
use std::collections::{BTreeMap, HashMap, HashSet};

use super::Report;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::input::options::Options;
use crate::gate::verdict::change::{Action, Change};
use crate::gate::verdict::file_entry::{FileEntry, Status};
use crate::gate::verdict::preflight::CheckedResources;
use crate::gate::verdict::result::UnitResult;
use crate::repository::resources::kind::Kind;

impl Report {
    /// Combines the results of a command's units.
    pub fn of_units(results: Vec<UnitResult>, options: &Options) -> Report {
        let combined = combine_reports(results.into_iter().map(Report::of_unit).collect());
        Report { fail_on: options.fail_on.clone(), is_verbose: options.verbose, ..combined }
    }

    fn of_unit(UnitResult { environment, checked, removed, files, notes, releases }: UnitResult) -> Report {
        let entries = |all: CheckedResources| all.into_iter().map(|(_, entry)| entry).collect();
        let mut report = Report {
            entries: entries(checked),
            removed: entries(removed),
            files,
            notes,
            releases,
            ..Report::default()
        };
        if let Some(name) = &environment {
            label_with_environment(&mut report, name);
        }
        report
    }
}

/// Marks everything in a report as found in this environment.
fn label_with_environment(report: &mut Report, environment: &str) {
    for entry in report.entries.iter_mut().chain(&mut report.removed) {
        entry.environments = vec![environment.to_owned()];
        for finding in &mut entry.findings {
            finding.environments = vec![environment.to_owned()];
        }
    }
}

fn combine_reports(mut reports: Vec<Report>) -> Report {
    if reports.len() == 1 {
        return reports.remove(0);
    }
    let mut all = Report::default();
    for report in reports {
        all.entries.extend(report.entries);
        all.removed.extend(report.removed);
        all.files.extend(report.files);
        all.releases = all.releases.or(report.releases);
        extend_without_repeats(&mut all.notes, report.notes);
    }
    Report {
        entries: merge_entries(all.entries),
        removed: merge_entries(all.removed),
        files: merge_file_entries(all.files),
        ..all
    }
}

fn extend_without_repeats(list: &mut Vec<String>, more: Vec<String>) {
    for item in more {
        if !list.contains(&item) {
            list.push(item);
        }
    }
}

/// Merges the entries of a resource that has the same result in several environments.
fn merge_entries(separate: Vec<Change>) -> Vec<Change> {
    let mut merged: Vec<Change> = Vec::new();
    let mut positions: HashMap<_, Vec<usize>> = HashMap::new();
    for entry in separate {
        let same_origin = positions.entry((entry.file.clone(), entry.kind.clone(), entry.subject.clone())).or_default();
        match same_origin.iter().find(|index| is_same_entry_apart_from_environment(&merged[**index], &entry)) {
            Some(index) => merge_into(&mut merged[*index], entry),
            None => {
                same_origin.push(merged.len());
                merged.push(entry);
            }
        }
    }

    // Rejections come first in each file, so that they keep a finding that several entries share.
    merged
        .sort_by_cached_key(|entry| (entry.file.clone(), !matches!(entry.action, Action::Rejected | Action::Unknown)));
    drop_repeated_findings(&mut merged);
    merged
}

/// Whether two entries of one file are the same resource in other environments, with the same result.
fn is_same_entry_apart_from_environment(known: &Change, new: &Change) -> bool {
    // An overlay may add a name prefix. A subject has one Schema and one SubjectConfig, so those match by subject.
    let is_same_resource = known.name == new.name || matches!(new.kind, Kind::Schema | Kind::SubjectConfig);
    // Entries arrive one environment after another, so only the last one of `known` can be the same.
    let is_other_environment = !new.environments.is_empty() && !known.environments.ends_with(&new.environments);
    is_same_resource
        && is_other_environment
        && known.action == new.action
        && known.summary == new.summary
        && known.changes == new.changes
        && offered_override(known) == offered_override(new)
}

fn offered_override(entry: &Change) -> Option<&str> {
    entry.offer.as_ref().map(|offer| offer.block.as_str())
}

fn merge_into(known: &mut Change, new: Change) {
    if known.namespace != new.namespace {
        known.namespace.clear();
    }
    known.environments.extend(new.environments);
    known.findings.extend(new.findings);
    extend_without_repeats(&mut known.counterexamples, new.counterexamples);

    let mut consumers = new.broken_consumers;
    consumers.retain(|consumer| !known.broken_consumers.contains(consumer));
    known.broken_consumers.extend(consumers);
}

/// What makes two findings equal, apart from their environments.
#[derive(PartialEq, Eq, Hash)]
struct FindingKey {
    subject: Option<String>,
    location: String,
    severity: &'static str,
    code: String,
    message: String,
}

/// Keeps the first of equal findings about one subject, with the environments of all.
fn drop_repeated_findings(entries: &mut [Change]) {
    let mut first_occurrences = HashMap::new();
    for index in 0..entries.len() {
        for finding in std::mem::take(&mut entries[index].findings) {
            let key = FindingKey {
                subject: entries[index].subject.clone(),
                location: finding.location.to_string(),
                severity: finding.severity.as_str(),
                code: finding.code.clone(),
                message: finding.message_with_hint(),
            };
            match first_occurrences.entry(key) {
                Slot::Vacant(slot) => {
                    slot.insert((index, entries[index].findings.len()));
                    entries[index].findings.push(finding);
                }
                Slot::Occupied(slot) => {
                    let (entry_index, finding_index) = *slot.get();
                    let first = &mut entries[entry_index].findings[finding_index];
                    extend_without_repeats(&mut first.environments, finding.environments);
                }
            }
        }
    }
}

/// Merges the entries of each file into the one whose status ranks highest.
fn merge_file_entries(separate: Vec<FileEntry>) -> Vec<FileEntry> {
    let mut by_file: BTreeMap<String, FileEntry> = BTreeMap::new();
    for new in separate {
        let merged = match by_file.remove(&new.file) {
            Some(known) if rank(known.status) >= rank(new.status) => with_findings(known, new.findings),
            Some(known) => with_findings(new, known.findings),
            None => new,
        };
        by_file.insert(merged.file.clone(), merged);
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
fn with_findings(mut file: FileEntry, mut findings: Vec<Diagnostic>) -> FileEntry {
    let known: HashSet<_> = file.findings.iter().map(|known| (&known.code, &known.message)).collect();
    findings.retain(|new| !known.contains(&(&new.code, &new.message)));
    file.findings.extend(findings);
    file
}
