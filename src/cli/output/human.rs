//! The default output of `check`, `plan` and `apply`.
//!
//! A terminal gets diagnostics that fit its width. Elsewhere a finding starts with one `file:line:column` line, which
//! editors match.

use std::path::Path;

use annotate_snippets::Level;
use annotate_snippets::renderer::Style;

use super::causes::{Cause, Causes};
use super::diagnostic::{DisplayedDiagnostic, diff_line};
use super::excerpt::SourceFile;
use super::sections::{Block, Sections};
use super::summary::{file_lines, notes, summary_line};
use super::{Terminal, message_line};
use crate::api::Reason;
use crate::gate::decide::diagnostic::{Diagnostic, Severity};
use crate::gate::decide::verdict::Action;
use crate::gate::report::Report;
use crate::gate::report::entry::Entry;
use crate::gate::report::words;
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
    let causes = Causes::of(report);
    let sections = Sections::of(report, &causes);
    let mut page = Page { report, terminal, lines: Vec::new(), excerpts: 0 };
    if report.is_verbose {
        file_lines(report).iter().for_each(|line| page.add_text(line, ""));
        page.end_section();
    }
    sections.passed.iter().chain(&sections.warnings).for_each(|block| page.add_block(block));
    report.warnings.iter().for_each(|warning| page.add_text(&format!("warning: {warning}"), ""));
    notes(report, &causes).iter().for_each(|note| page.add_note(note));
    sections.errors.iter().for_each(|block| page.add_block(block));
    report.closing_notes.iter().for_each(|note| page.add_note(note));

    if report.error.is_some() && report.entries.is_empty() {
        return page.lines;
    }
    let summary = summary_line(report, &causes);
    match report.coverage {
        Some(coverage) if !report.is_verbose => page.add_text(&format!("{coverage} {summary}"), ""),
        _ => page.add_text(&summary, ""),
    }
    page.lines
}

impl Page<'_> {
    /// Adds a resource's line and its findings. A block of several lines stands between blank ones.
    fn add_block(&mut self, block: &Block<'_>) {
        if !block.causes.is_empty() {
            self.end_section();
        }
        if let Some(heading) = &block.heading {
            let heading = self.terminal.paragraph(&message_line(heading), "");
            self.lines.push(self.terminal.paint(Style::new().bold(), &heading));
        }
        let heading_end = self.lines.len();

        for cause in &block.causes {
            self.add_finding(cause, block);
            cause.lines_for_others().iter().for_each(|line| self.add_text(line, "  "));
        }
        block.examples().iter().for_each(|example| self.add_text(&format!("example: {example}"), "  "));
        match block.entry {
            Some(entry) if self.report.is_verbose => self.add_details(entry, !block.causes.is_empty()),
            _ => self.add_changes(block.planned_settings()),
        }
        for (instruction, lines) in block.overrides() {
            self.add_text(&instruction, "  ");
            // Each stays one line, so that it can be pasted.
            self.lines.extend(lines.iter().map(|line| format!("    {}", message_line(line))));
        }
        if self.lines.len() > heading_end {
            self.end_section();
        }
    }

    fn add_details(&mut self, entry: &Entry, follows_findings: bool) {
        if !entry.changes.is_empty() && follows_findings {
            self.add_text("what changed:", "  ");
        }
        self.add_changes(&entry.changes);
    }

    fn add_changes(&mut self, changes: &[String]) {
        for change in changes {
            self.lines.push(self.terminal.paragraph(&diff_line(change, self.terminal), "  "));
        }
    }

    fn add_finding(&mut self, cause: &Cause<'_>, block: &Block<'_>) {
        let Cause { entry, finding, .. } = *cause;
        let (severity, location) = (finding.shown_severity(), &finding.location);
        let code = &finding.code.to_string();
        let message = message_line(&words::message(finding)) + &message_line(&block.environments_of(cause));
        let source = entry.and_then(|entry| self.source_of(finding, entry));
        let excerpt = source.as_ref().and_then(|source| source.excerpt_at(location.position, self.terminal.width));
        let level = if severity == Severity::Error { Level::ERROR } else { Level::WARNING };
        let hint = words::hint(finding);
        let shown = DisplayedDiagnostic {
            location: Some(location),
            excerpts: Vec::from_iter(excerpt),
            notes: Vec::from_iter(cause.note_on_others()),
            hint: hint.as_deref(),
            fix: &finding.fix,
            ..DisplayedDiagnostic::new(level, code, &message)
        };

        if self.terminal.is_interactive {
            self.end_section();
            self.lines.push(shown.render(self.terminal));
            self.end_section();
            return;
        }
        let indent = if block.heading.is_some() { "  " } else { "" };
        self.lines.push(format!("{indent}{location}: {}[{}]: {message}", severity.as_str(), message_line(code)));
        // Empty lines of the gutter only lengthen a log.
        let details =
            shown.details(self.terminal, /* has_location */ false).into_iter().filter(|line| line.trim() != "|");
        self.lines.extend(details.map(|line| format!("{indent}{line}")));
    }

    fn source_of(&mut self, finding: &Diagnostic, entry: &Entry) -> Option<SourceFile> {
        let location = &finding.location;
        // A URL or a header may have one, and an invalid resource may be a misspelt registry resource.
        let may_have_password = entry.kind.as_str().ends_with("Registry") || finding.code == Reason::InvalidResource;
        let is_whole_file = *location == Location::start_of(&location.file);
        // Its location is in the base.
        let is_removed = entry.action == Action::Remove;
        let path = Path::new(&location.file);
        let is_merged = self.report.merged_files.contains(&location.file);
        if is_whole_file
            || is_removed
            || is_merged
            || may_have_password
            || self.excerpts == MAX_EXCERPTS
            || !path.is_file()
        {
            return None;
        }
        self.excerpts += 1;
        Some(SourceFile::new(&location.file, &read_text(path, MAX_SOURCE_MIB).ok()?))
    }

    fn add_note(&mut self, note: &str) {
        self.add_text(&format!("note: {note}"), "");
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
        let entry = Entry::of(crate::gate::decide::verdict::Verdict::with_text(&words), None, &mut Default::default());
        let report = Report { entries: vec![entry], notes: vec![words], ..Report::default() };

        let text = lines(&report, Terminal { is_interactive: true, is_coloured: false, width: 100 }).join("\n");

        assert!(text.contains("--> a:1:1") && text.lines().all(|line| line.len() <= 100), "{text}");
    }
}
