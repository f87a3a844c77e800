//! The report as a comment on a pull request.

use super::message_line;
use super::summary::{entries_to_print, entry_heading, file_lines, folded_warnings, is_folded, notes, summary_line};
use crate::gate::report::{Diagnostic, OverrideOffer, Report};

pub fn lines(report: &Report) -> Vec<String> {
    let mut blocks = vec![format!("### {}", text(&summary_line(report)).replace("\\:", ":"))];
    if !report.is_verbose {
        blocks.extend(report.coverage.map(|coverage| coverage.to_string()));
    }
    for entry in entries_to_print(report) {
        blocks.push(format!("#### {}", text(&entry_heading(entry))));
        for shown in entry.findings.iter().filter(|finding| !is_folded(report, entry, finding)) {
            blocks.extend(finding(shown, &shown.own_environments(entry)));
        }
        blocks.extend(entry.counterexamples.iter().map(|example| format!("Example: {}", text(example))));
        blocks.extend(diff(&entry.changes, "").map(|lines| format!("What changed:\n\n{lines}")));
        for edit in entry.offer.iter().flat_map(OverrideOffer::edits) {
            // An indented block is shown and copied as it is, and no text in it can end it.
            blocks.push(format!("Override: {}\n\n    {}", text(&edit.instruction), message_line(&edit.block)));
        }
    }

    let mut rest: Vec<_> =
        report.files.iter().flat_map(|file| &file.findings).flat_map(|shown| finding(shown, "")).collect();
    rest.extend(
        folded_warnings(report).iter().map(|(code, message)| format!("- **warning** {code}: {}", text(message))),
    );
    rest.extend(notes(report).map(|note| format!("- Note: {}", text(note))));
    if report.is_verbose {
        rest.extend(file_lines(report).iter().map(|line| format!("- {}", text(line))));
    }
    if !rest.is_empty() {
        blocks.push("#### Files and notes".to_owned());
    }
    vec![[blocks, rest].concat().join("\n\n")]
}

fn finding(finding: &Diagnostic, environments: &str) -> Vec<String> {
    let Diagnostic { severity, code, location, message, .. } = finding;
    let described = text(&format!("{code} at {location}: {message}")) + &text(environments);
    let mut blocks = vec![format!("- **{}** {described}", severity.as_str())];
    blocks.extend(finding.hint.iter().map(|hint| format!("  **Fix:** {}", text(hint))));
    blocks.extend(diff(&finding.fix, "  "));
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
