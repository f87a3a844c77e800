//! The default output of `check`, `plan` and `apply`.
//!
//! A terminal gets diagnostics that fit its width. Elsewhere a finding starts with one `file:line:column` line, which
//! editors match.

use std::path::Path;

use annotate_snippets::Level;
use annotate_snippets::renderer::Style;

use super::diagnostic::{Shown, diff_line};
use super::excerpt::SourceFile;
use super::summary::{entries_to_print, entry_heading, file_lines, folded_warnings, is_folded, notes, summary_line};
use super::{Terminal, message_line};
use crate::api::Reason;
use crate::gate::report::{Action, Diagnostic, Entry, OverrideOffer, Report, Severity};
use crate::repository::formats::pinpoint::Location;
use crate::repository::formats::source::read_text;

/// Each excerpt reads its file again.
const MAX_EXCERPTS: usize = 50;
const MAX_SOURCE_MIB: u64 = 1;

struct Page<'a> {
    report: &'a Report,
    terminal: Terminal,
    lines: Vec<String>,
    excerpts: usize,
}

pub fn lines(report: &Report, terminal: Terminal) -> Vec<String> {
    let mut page = Page { report, terminal, lines: Vec::new(), excerpts: 0 };
    entries_to_print(report).for_each(|entry| page.add_entry(entry));
    page.end_section();
    for finding in report.files.iter().flat_map(|file| &file.findings) {
        page.add_finding(finding, None);
        page.end_section();
    }
    page.add_summary();
    page.lines
}

impl Page<'_> {
    /// Adds a resource: its file and verdict, the causes, what changed, and last the override.
    fn add_entry(&mut self, entry: &Entry) {
        let heading = self.terminal.paragraph(&message_line(&entry_heading(entry)), "");
        self.lines.push(self.terminal.paint(Style::new().bold(), &heading));
        let heading_end = self.lines.len();

        for finding in &entry.findings {
            if !is_folded(self.report, entry, finding) {
                self.add_finding(finding, Some(entry));
            }
        }
        for example in &entry.counterexamples {
            self.add_text(&format!("example: {example}"), "  ");
        }
        if !entry.changes.is_empty() && self.lines.len() > heading_end {
            self.add_text("what changed:", "  ");
        }
        for change in &entry.changes {
            self.lines.push(self.terminal.paragraph(&diff_line(change, self.terminal), "  "));
        }
        for edit in entry.offer.iter().flat_map(OverrideOffer::edits) {
            self.add_text(&edit.instruction, "  ");
            // It stays one line, so that it can be pasted.
            self.lines.push(format!("    {}", message_line(&edit.block)));
        }
        // `apply` lists every subject, so most of its entries are one line.
        if entry.applied.is_none() || self.lines.len() > heading_end {
            self.end_section();
        }
    }

    fn add_finding(&mut self, finding: &Diagnostic, entry: Option<&Entry>) {
        let Diagnostic { severity, code, location, .. } = finding;
        let message = message_line(&finding.message)
            + &entry.map(|entry| message_line(&finding.own_environments(entry))).unwrap_or_default();
        let source = entry.and_then(|entry| self.source_of(finding, entry));
        let excerpt = source.as_ref().and_then(|source| source.excerpt_at(location.position, self.terminal.width));
        let level = if *severity == Severity::Error { Level::ERROR } else { Level::WARNING };
        let shown = Shown {
            location: Some(location),
            excerpts: Vec::from_iter(excerpt),
            hint: finding.hint.as_deref(),
            fix: &finding.fix,
            ..Shown::new(level, code, &message)
        };

        if self.terminal.is_interactive {
            self.end_section();
            self.lines.push(shown.render(self.terminal));
            self.end_section();
            return;
        }
        let indent = if entry.is_some() { "  " } else { "" };
        self.lines.push(format!("{indent}{location}: {}[{}]: {message}", severity.as_str(), message_line(code)));
        // Empty lines of the gutter only lengthen a log.
        let details =
            shown.details(self.terminal, /* has_location */ false).into_iter().filter(|line| line.trim() != "|");
        self.lines.extend(details.map(|line| format!("{indent}{line}")));
    }

    fn source_of(&mut self, finding: &Diagnostic, entry: &Entry) -> Option<SourceFile> {
        let location = &finding.location;
        // A URL or a header may have one, and an invalid resource may be a misspelt registry resource.
        let may_have_password = entry.kind.ends_with("Registry") || finding.code == Reason::InvalidResource.as_str();
        let is_whole_file = *location == Location::start_of(&location.file);
        // Its location is in the base.
        let is_removed = entry.action == Action::Remove;
        let path = Path::new(&location.file);
        if is_whole_file || is_removed || may_have_password || self.excerpts == MAX_EXCERPTS || !path.is_file() {
            return None;
        }
        self.excerpts += 1;
        Some(SourceFile::new(&location.file, &read_text(path, MAX_SOURCE_MIB).ok()?))
    }

    fn add_summary(&mut self) {
        let report = self.report;
        for (code, message) in folded_warnings(report) {
            self.lines.push(Shown::new(Level::WARNING, code, &message).render(self.terminal));
        }
        notes(report).for_each(|note| self.add_text(&format!("note: {note}"), ""));
        if report.is_verbose {
            file_lines(report).iter().for_each(|line| self.add_text(line, ""));
        }
        match report.coverage {
            Some(coverage) if !report.is_verbose => self.add_text(&format!("{coverage} {}", summary_line(report)), ""),
            _ => self.add_text(&summary_line(report), ""),
        }
    }

    fn add_text(&mut self, text: &str, indent: &str) {
        self.lines.push(self.terminal.paragraph(&message_line(text), indent));
    }

    fn end_section(&mut self) {
        if self.lines.last().is_some_and(|line| !line.is_empty()) {
            self.lines.push(String::new());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terminal_gets_no_line_that_is_wider_than_it() {
        let words = "a few words ".repeat(20);
        let finding =
            Diagnostic { hint: Some(words.clone()), ..Diagnostic::error("Code", &words, Location::start_of("a")) };
        let entry = Entry { summary: words.clone(), findings: vec![finding], ..Entry::default() };
        let report = Report { entries: vec![entry], notes: vec![words], ..Report::default() };

        let text = lines(&report, Terminal { is_interactive: true, is_coloured: false, width: 100 }).join("\n");

        assert!(text.contains("--> a:1:1") && text.lines().all(|line| line.len() <= 100), "{text}");
    }
}
