//! The totals and notes that the line-based formats share.

use super::causes::Causes;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::files::entry::{FileEntry, Status};
use crate::gate::decide::notes::BASE_IS_ASSUMED;
use crate::gate::release_table::ReleaseTable;
use crate::gate::report::Report;
use crate::gate::report::words;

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

/// Counts the resources, and the warnings that are printed.
pub fn totals_line(report: &Report, causes: &Causes<'_>) -> String {
    // A failing warning rejects no resource, so the totals would look clean without this count.
    let errors =
        Vec::from_iter(causes.printed.iter().map(|cause| cause.finding).filter(|finding| finding.is_failing()));
    let is_counted = errors.iter().any(|finding| !finding.is_error());
    let errors = if is_counted { count_with_noun(errors.len(), "error") + ", " } else { String::new() };
    let (resources, parts) =
        (count_with_noun(report.all_entries().count(), "resource"), nonzero_counts(&report.action_totals()));
    format!(
        "{resources}{}{parts}; {errors}{}.",
        if parts.is_empty() { "" } else { ": " },
        count_with_noun(causes.warnings().count() + report.warnings.len(), "warning")
    )
}

/// The totals for a person. They include the files that gave no resource, so that a damaged one does not look clean.
pub fn summary_line(report: &Report, causes: &Causes<'_>) -> String {
    let mut line = totals_line(report, causes);
    let has_error = |file: &&FileEntry| file.findings.iter().any(Diagnostic::is_error);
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
    let releases = report.releases.iter().filter(|_| report.is_verbose).flat_map(ReleaseTable::lines);
    if report.files.is_empty() && report.coverage.is_none() {
        return releases.collect();
    }
    let shown = if report.is_verbose { report.files.as_slice() } else { &[] };
    let listed = shown.iter().map(|file| format!("{}: {}", file.file, words::status_with_reason(file)));
    let has_hidden = !report.is_verbose && report.files.iter().any(|file| file.status == Status::Skipped);
    let more = if has_hidden { "; --verbose says why" } else { "" };
    listed
        .chain(report.coverage.map(|coverage| coverage.to_string()))
        .chain([format!(
            "{}: {}{more}.",
            count_with_noun(report.files.len(), "file"),
            nonzero_counts(&report.file_totals())
        )])
        .chain(releases)
        .collect()
}

/// The notes for a person. The one that every rejection has needs --verbose.
pub fn notes(report: &Report, causes: &Causes<'_>) -> Vec<String> {
    let notes = report.notes.iter().filter(|note| report.is_verbose || *note != BASE_IS_ASSUMED);
    notes.cloned().chain(causes.counting_note()).collect()
}
