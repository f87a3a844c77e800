//! The headings and totals that the line-based formats share.

use crate::compat::advice::Code;
use crate::gate::report::{Action, BASE_IS_ASSUMED, Diagnostic, Entry, FileEntry, Report, Severity, Status};

fn count_with_noun(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

fn nonzero_counts(totals: &[(&str, usize)]) -> String {
    totals
        .iter()
        .filter(|total| total.1 > 0)
        .map(|(word, count)| format!("{count} {word}"))
        .collect::<Vec<_>>()
        .join(", ")
}

pub fn totals_line(report: &Report) -> String {
    let warnings: Vec<_> =
        report.findings().map(|(_, finding)| finding).filter(|finding| finding.severity == Severity::Warning).collect();
    let failing = warnings.iter().filter(|warning| report.has_failing_findings(warning)).count();
    let failing = if failing == 0 { String::new() } else { format!(" ({failing} selected by --fail-on)") };
    let (resources, parts) =
        (count_with_noun(report.all_entries().count(), "resource"), nonzero_counts(&report.action_totals()));
    format!(
        "{resources}{}{parts}; {}{failing}.",
        if parts.is_empty() { "" } else { ": " },
        count_with_noun(warnings.len(), "warning")
    )
}

/// The totals for a person. They include the files that gave no resource, so that a damaged one does not look clean.
pub fn summary_line(report: &Report) -> String {
    let mut line = totals_line(report);
    let has_error = |file: &&FileEntry| file.findings.iter().any(|finding| finding.severity == Severity::Error);
    if let count @ 1.. = report.files.iter().filter(has_error).count() {
        line += &format!(" {} with errors.", count_with_noun(count, "file"));
    }

    let is_skipped_silently =
        |file: &&FileEntry| file.status == Status::Skipped && !file.is_unrelated && file.findings.is_empty();
    let skipped = report.files.iter().filter(is_skipped_silently).count();
    if skipped > 0 && !report.is_verbose {
        line += &format!(" {} skipped; --verbose says why.", count_with_noun(skipped, "file"));
    }
    line
}

/// With --verbose, a line for each file. Then the coverage, and the totals of the files.
pub fn file_lines(report: &Report) -> Vec<String> {
    let shown = if report.is_verbose { report.files.as_slice() } else { &[] };
    let listed = shown.iter().map(|file| format!("{}: {}", file.file, file.status_with_reason()));
    let has_hidden = !report.is_verbose && report.files.iter().any(|file| file.status == Status::Skipped);
    let more = if has_hidden { "; --verbose says why" } else { "" };
    listed
        .chain(report.coverage.map(|coverage| coverage.to_string()))
        .chain([format!(
            "{}: {}{more}.",
            count_with_noun(report.files.len(), "file"),
            nonzero_counts(&report.file_totals())
        )])
        .collect()
}

pub fn entries_to_print(report: &Report) -> impl Iterator<Item = &Entry> {
    let is_eventful = |entry: &Entry| !matches!(entry.action, Action::Unchanged | Action::Valid);
    report
        .all_entries()
        .filter(move |entry| !entry.findings.is_empty() || is_eventful(entry) || entry.applied.is_some())
}

pub fn entry_heading(entry: &Entry) -> String {
    let parts = [&entry.file, &entry.title(), &entry.summary];
    parts.into_iter().filter(|part| !part.is_empty()).cloned().collect::<Vec<_>>().join(": ")
}

/// The advice that may get one line for all Schemas, with the start of that line.
const FOLDED: [(&str, &str); 2] = [
    ("LatestClients", "clients with use.latest.version must be upgraded in order"),
    ("FieldsShift", "Java producers with use.latest.version may write values into the wrong fields"),
];

pub fn is_folded(report: &Report, entry: &Entry, finding: &Diagnostic) -> bool {
    if report.is_verbose || report.has_failing_findings(finding) {
        return false;
    }
    match finding.code.parse() {
        // Many changes cause these two, and few clients have the setting that they are about.
        Ok(Code::LatestClients) => true,
        Ok(Code::FieldsShift) => !entry.is_union,
        _ => false,
    }
}

/// The code and the one line of each folded advice.
pub fn folded_warnings(report: &Report) -> Vec<(&'static str, String)> {
    let mut warnings = Vec::new();
    for (code, summary) in FOLDED {
        let has_code = |entry: &&Entry| {
            entry.findings.iter().any(|finding| finding.code == code && is_folded(report, entry, finding))
        };
        if let count @ 1.. = report.all_entries().filter(has_code).count() {
            warnings.push((code, format!("{summary} for {}; --verbose says how", count_with_noun(count, "Schema"))));
        }
    }
    warnings
}

/// The notes for a person. The one that every rejection has needs --verbose.
pub fn notes(report: &Report) -> impl Iterator<Item = &String> {
    report.notes.iter().filter(|note| report.is_verbose || *note != BASE_IS_ASSUMED)
}
