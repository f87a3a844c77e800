//! Combines the reports of several environments, so that each result and each finding appears once. No IO.

use std::collections::hash_map::Entry as Slot;
use std::collections::{BTreeMap, HashMap};

use super::{Action, Diagnostic, Entry, FileEntry, Report, Status};

/// Marks everything in a report as found in this environment.
pub fn label_with_environment(report: &mut Report, environment: &str) {
    for entry in report.entries.iter_mut().chain(&mut report.removed) {
        entry.environments = vec![environment.to_owned()];
        entry.findings.iter_mut().for_each(|finding| finding.environments = vec![environment.to_owned()]);
    }
}

pub fn combine_reports(mut reports: Vec<Report>) -> Report {
    if reports.len() == 1 {
        return reports.remove(0);
    }
    let mut all = Report::default();
    for report in reports {
        all.entries.extend(report.entries);
        all.removed.extend(report.removed);
        all.files.extend(report.files);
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

fn merge_entries(separate: Vec<Entry>) -> Vec<Entry> {
    let mut merged: Vec<Entry> = Vec::new();
    let mut positions: HashMap<_, Vec<usize>> = HashMap::new();
    for entry in separate {
        let same_origin = positions.entry((entry.file.clone(), entry.kind.clone(), entry.subject.clone())).or_default();
        match same_origin.iter().find(|at| is_same_entry_apart_from_environment(&merged[**at], &entry)) {
            Some(at) => merge_into(&mut merged[*at], entry),
            None => {
                same_origin.push(merged.len());
                merged.push(entry);
            }
        }
    }
    // A finding that several results share stays with a rejection.
    merged
        .sort_by_cached_key(|entry| (entry.file.clone(), !matches!(entry.action, Action::Rejected | Action::Unknown)));
    drop_repeated_findings(&mut merged);
    merged
}

/// Whether two entries of one file are the same resource in other environments, with the same result.
fn is_same_entry_apart_from_environment(known: &Entry, new: &Entry) -> bool {
    // Only a subject's Schema and SubjectConfig can be recognised under another name.
    let is_same_resource = known.name == new.name || matches!(&*new.kind, "Schema" | "SubjectConfig");
    let offer = |entry: &'_ Entry| entry.offer.as_ref().map(|offer| offer.block.clone());
    let is_elsewhere = !new.environments.is_empty() && !known.environments.ends_with(&new.environments);
    is_same_resource
        && is_elsewhere
        && (known.action, &known.summary, &known.changes, offer(known))
            == (new.action, &new.summary, &new.changes, offer(new))
}

fn merge_into(known: &mut Entry, new: Entry) {
    if known.namespace != new.namespace {
        known.namespace.clear();
    }
    known.environments.extend(new.environments);
    known.findings.extend(new.findings);
    extend_without_repeats(&mut known.counterexamples, new.counterexamples);
    let is_new = |consumer: &&_| !known.broken_consumers.contains(consumer);
    let consumers: Vec<_> = new.broken_consumers.iter().filter(is_new).cloned().collect();
    known.broken_consumers.extend(consumers);
}

/// Keeps the first of equal findings about one subject, with the environments of all.
fn drop_repeated_findings(entries: &mut [Entry]) {
    let mut first = HashMap::new();
    for at in 0..entries.len() {
        for finding in std::mem::take(&mut entries[at].findings) {
            let key = (
                entries[at].subject.clone(),
                finding.location.to_string(),
                finding.severity.as_str(),
                finding.code.clone(),
                finding.message_with_hint(),
            );
            match first.entry(key) {
                Slot::Vacant(slot) => {
                    slot.insert((at, entries[at].findings.len()));
                    entries[at].findings.push(finding);
                }
                Slot::Occupied(slot) => {
                    let (entry, position) = *slot.get();
                    extend_without_repeats(&mut entries[entry].findings[position].environments, finding.environments);
                }
            }
        }
    }
}

/// A file has the most eventful of its outcomes.
fn merge_file_entries(separate: Vec<FileEntry>) -> Vec<FileEntry> {
    let order = [Status::Skipped, Status::Removed, Status::Unchanged, Status::New, Status::Checked];
    let rank = |file: &FileEntry| order.iter().position(|status| *status == file.status);
    let mut merged: BTreeMap<String, FileEntry> = BTreeMap::new();
    for mut file in separate {
        if let Some(mut known) = merged.remove(&file.file) {
            if rank(&known) >= rank(&file) {
                std::mem::swap(&mut known, &mut file);
            }
            let is_new = |finding: &Diagnostic| {
                file.findings.iter().all(|own| (&own.code, &own.message) != (&finding.code, &finding.message))
            };
            known.findings.retain(is_new);
            file.findings.extend(known.findings);
        }
        merged.insert(file.file.clone(), file);
    }
    merged.into_values().collect()
}
