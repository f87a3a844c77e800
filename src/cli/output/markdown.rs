//! The report as a comment on a pull request.

use super::causes::{Cause, Causes};
use super::message_line;
use super::sections::{Block, Sections};
use super::summary::{file_lines, notes, summary_line};
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::verdict::OverrideOffer;
use crate::gate::report::Report;
use crate::gate::report::entry::Entry;
use crate::gate::report::words;
use crate::repository::resources::kind::Kind;

/// The summary is the title, so the errors come first.
pub fn lines(report: &Report) -> Vec<String> {
    let causes = Causes::of(report);
    let sections = Sections::of(report, &causes);
    let mut paragraphs = vec![format!("### {}", text(&summary_line(report, &causes)).replace("\\:", ":"))];
    if !report.is_verbose {
        paragraphs.extend(report.coverage.map(|coverage| coverage.to_string()));
    }
    paragraphs.extend(report.closing_notes.iter().map(|note| format!("Note: {}", text(note))));
    paragraphs.extend(report.warnings.iter().map(|warning| format!("**Warning:** {}", text(warning))));
    paragraphs.extend(sections.errors.iter().flat_map(block));
    paragraphs.extend(folded("To register it anyway", report.entries.iter().flat_map(override_of).collect()));
    for warnings in &sections.warnings {
        paragraphs.extend(warnings.heading.is_none().then(|| "#### Warnings".to_owned()));
        paragraphs.extend(block(warnings));
    }

    let mut rest = Vec::new();
    for passed in &sections.passed {
        rest.extend(passed.heading.iter().map(|heading| format!("- {}", text(heading))));
        rest.extend(diff(passed.planned_settings(), "  "));
    }
    rest.extend(notes(report, &causes).iter().map(|note| format!("- Note: {}", text(note))));
    if report.is_verbose {
        rest.extend(file_lines(report).iter().map(|line| format!("- {}", text(line))));
    }
    if !rest.is_empty() {
        let follows_findings = !sections.errors.is_empty() || !sections.warnings.is_empty();
        paragraphs.extend(follows_findings.then(|| "#### Other changes and notes".to_owned()));
        paragraphs.push(rest.join("\n"));
    }
    let schemas = report.entries.iter().filter(|entry| entry.kind == Kind::Schema && !entry.has_same_text);
    paragraphs.extend(folded("What changed", schemas.flat_map(changes_of).collect()));
    vec![paragraphs.join("\n\n")]
}

fn block(block: &Block<'_>) -> Vec<String> {
    let mut paragraphs = Vec::from_iter(block.heading.iter().map(|heading| format!("#### {}", text(heading))));
    paragraphs.extend(block.causes.iter().flat_map(|cause| finding(cause, &block.environments_of(cause))));
    paragraphs.extend(block.examples().iter().map(|example| format!("Example: {}", text(example))));
    paragraphs.extend(diff(block.planned_settings(), ""));
    paragraphs
}

fn override_of(entry: &Entry) -> impl Iterator<Item = String> {
    // An indented block is shown and copied as it is, and no text in it can end it.
    entry.offer.iter().flat_map(OverrideOffer::edits).map(|edit| {
        format!("{}: {}\n\n    {}", text(&entry.title()), text(&edit.instruction), message_line(&edit.block))
    })
}

fn changes_of(entry: &Entry) -> Option<String> {
    diff(&entry.changes, "").map(|lines| format!("{}:\n\n{lines}", text(&entry.title())))
}

fn folded(title: &str, paragraphs: Vec<String>) -> Option<String> {
    let body = paragraphs.join("\n\n");
    (!body.is_empty()).then(|| format!("<details><summary>{title}</summary>\n\n{body}\n\n</details>"))
}

fn finding(cause: &Cause<'_>, environments: &str) -> Vec<String> {
    let finding = cause.finding;
    let Diagnostic { code, location, .. } = finding;
    let message = words::message(finding);
    let described = text(&format!("{code} at {location}: {message}")) + &text(environments);
    let mut blocks = vec![format!("- **{}** {described}", finding.shown_severity().as_str())];
    blocks.extend(cause.note_on_others().map(|note| format!("  Note: {}", text(&note))));
    blocks.extend(words::hint(finding).iter().map(|hint| format!("  **Fix:** {}", text(hint))));
    blocks.extend(diff(&finding.fix, "  "));
    blocks.extend(cause.lines_for_others().iter().map(|line| format!("  **Fix:** {}", text(line))));
    blocks
}

/// The fence is longer than any run of backticks in the lines, so that none of them can end it.
fn diff(lines: &[String], indent: &str) -> Option<String> {
    let longest = lines.iter().flat_map(|line| line.split(|character| character != '`')).map(str::len).max()?;
    let fence = "`".repeat(longest.max(2) + 1);
    let body: String = lines.iter().map(|line| format!("{indent}{}\n", message_line(line))).collect();
    Some(format!("{indent}{fence}diff\n{body}{indent}{fence}"))
}

fn text(text: &str) -> String {
    let escape = |character: char| match character {
        '<' | '>' | '&' => format!("&#{};", u32::from(character)),
        // An invisible joiner keeps a name from becoming a mention.
        '@' => "@&#8288;".to_owned(),
        _ if "\\`*_[]|~!#$+-:".contains(character) => format!("\\{character}"),
        _ => character.to_string(),
    };
    message_line(text).chars().map(escape).collect()
}
