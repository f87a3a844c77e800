//! Selects an output format, and renders the line-based ones.

use annotate_snippets::renderer::{AnsiColor, Style};

use super::root::RepositoryRoot;
use super::{Terminal, machine, message_line};
use crate::compat::advice::Code;
use crate::gate::report::{
    Action, Diagnostic, Edit, Entry, OverrideOffer, Report, Severity, Status, finding_with_resource_name,
};

#[derive(Clone, Copy, Debug, Default, clap::ValueEnum)]
pub enum Format {
    #[default]
    #[value(alias = "text")]
    Human,
    Json,
    Sarif,
    Junit,
    Github,
    Markdown,
}

pub fn render_report(report: &Report, format: Format) -> std::io::Result<String> {
    let lines = match format {
        Format::Human => human_lines(report, Terminal::of_standard_output().is_coloured),
        Format::Github => github_annotations(report, &RepositoryRoot::find()),
        Format::Markdown => markdown_lines(report),
        Format::Json => vec![machine::render_json(report)],
        Format::Sarif => vec![machine::render_sarif(report, &RepositoryRoot::find())],
        Format::Junit => vec![machine::render_junit(report)?],
    };
    Ok(lines.join("\n") + "\n")
}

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

fn totals_line(report: &Report) -> String {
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

/// With --verbose, a line for each file. Then the coverage, and the totals of the files.
fn file_lines(report: &Report) -> Vec<String> {
    let listed = report
        .files
        .iter()
        .filter(|_| report.is_verbose)
        .map(|file| format!("{}: {}", file.file, file.status_with_reason()));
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

fn entries_to_print(report: &Report) -> impl Iterator<Item = &Entry> {
    let is_eventful = |entry: &Entry| !matches!(entry.action, Action::Unchanged | Action::Valid);
    report
        .all_entries()
        .filter(move |entry| !entry.findings.is_empty() || is_eventful(entry) || entry.applied.is_some())
}

fn entry_heading(entry: &Entry) -> String {
    let parts = [&entry.file, &entry.title(), &entry.summary];
    parts.into_iter().filter(|part| !part.is_empty()).cloned().collect::<Vec<_>>().join(": ")
}

/// The advice that may get one line for all Schemas, with the start of that line.
const FOLDED: [(&str, &str); 2] = [
    ("LatestClients", "clients with use.latest.version must be upgraded in order"),
    ("FieldsShift", "Java producers with use.latest.version may write values into the wrong fields"),
];

fn is_folded(report: &Report, entry: &Entry, finding: &Diagnostic) -> bool {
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

/// For each resource: its file and verdict, the causes, the diff, and last the override.
fn human_lines(report: &Report, is_coloured: bool) -> Vec<String> {
    let paint =
        |style: Style, text: &str| if is_coloured { format!("{style}{text}{style:#}") } else { text.to_owned() };
    let finding = |diagnostic: &Diagnostic| {
        let colour = if diagnostic.severity == Severity::Error { AnsiColor::BrightRed } else { AnsiColor::Yellow };
        let label = paint(
            colour.on_default().bold(),
            &format!("{}[{}]", diagnostic.severity.as_str(), message_line(&diagnostic.code)),
        );
        format!("{}: {label}: {}", diagnostic.location, message_line(&diagnostic.message))
    };
    let change = |line: &String| {
        let colour = match line.chars().next() {
            Some('+') => AnsiColor::Green,
            Some('-') => AnsiColor::Red,
            _ => AnsiColor::Yellow,
        };
        format!("  {}", paint(colour.on_default(), &message_line(line)))
    };
    let mut lines = Vec::new();
    for entry in entries_to_print(report) {
        lines.push(paint(Style::new().bold(), &message_line(&entry_heading(entry))));
        let heading_end = lines.len();
        for diagnostic in entry.findings.iter().filter(|finding| !is_folded(report, entry, finding)) {
            lines.push(format!("  {}{}", finding(diagnostic), message_line(&diagnostic.own_environments(entry))));
            lines.extend(diagnostic.hint.iter().map(|hint| format!("    help: {}", message_line(hint))));
        }
        lines.extend(entry.counterexamples.iter().map(|example| format!("  example: {}", message_line(example))));
        lines.extend(entry.changes.iter().map(change));
        lines.extend(entry.offer.iter().flat_map(OverrideOffer::edits).flat_map(|offer| {
            [format!("  {}", message_line(&offer.instruction)), format!("    {}", message_line(&offer.block))]
        }));
        // `apply` lists every subject, so most of its entries are one line.
        if entry.applied.is_none() || lines.len() > heading_end {
            lines.push(String::new());
        }
    }
    if lines.last().is_some_and(|line| !line.is_empty()) {
        lines.push(String::new());
    }
    lines.extend(report.files.iter().flat_map(|file| &file.findings).flat_map(|diagnostic| {
        let hint = diagnostic.hint.iter().map(|hint| format!("  help: {}", message_line(hint)));
        [finding(diagnostic)].into_iter().chain(hint).chain([String::new()])
    }));
    for (code, summary) in FOLDED {
        let has_code = |entry: &&Entry| {
            entry.findings.iter().any(|finding| finding.code == code && is_folded(report, entry, finding))
        };
        if let count @ 1.. = report.all_entries().filter(has_code).count() {
            let label = paint(AnsiColor::Yellow.on_default().bold(), &format!("warning[{code}]"));
            lines.push(format!("{label}: {summary} for {}; --verbose says how", count_with_noun(count, "Schema")));
        }
    }
    lines.extend(report.notes.iter().map(|note| format!("note: {}", message_line(note))));
    lines.extend(file_lines(report).iter().map(|line| message_line(line)).chain([totals_line(report)]));
    lines
}

/// Workflow commands, which GitHub shows as annotations.
fn github_annotations(report: &Report, root: &RepositoryRoot) -> Vec<String> {
    let data = |text: &str| message_line(&text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A"));
    let property = |text: &str| data(text).replace(':', "%3A").replace(',', "%2C");
    let annotations = report.findings().map(|(entry, finding)| {
        let (file, at, message) = (
            property(&root.path_from_root(&finding.location.file)),
            &finding.location.position,
            data(&finding_with_resource_name(entry, finding)),
        );
        format!(
            "::{} file={file},line={},col={},title={}::{message}",
            finding.severity.as_str(),
            at.line,
            at.column,
            property(&finding.code)
        )
    });
    let notes = report.notes.iter().map(|note| format!("::notice::{}", data(note)));
    let offers = report.entries.iter().flat_map(|entry| {
        entry
            .offer
            .iter()
            .flat_map(OverrideOffer::edits)
            .map(|offer| format!("{}: {} {}", entry.title(), offer.instruction, offer.block))
    });
    let applied = report.entries.iter().filter(|entry| entry.applied.is_some()).map(entry_heading);
    // A log line that starts with `::` or contains `##[` would be a command.
    let log = applied
        .chain(offers)
        .chain(file_lines(report))
        .map(|line| format!("| {}", message_line(&line).replace("##[", "# #[")));
    annotations.chain(notes).chain(log).chain([totals_line(report)]).collect()
}

fn markdown_lines(report: &Report) -> Vec<String> {
    let escape = |c: char| match c {
        '<' | '>' | '&' => format!("&#{};", u32::from(c)),
        // An invisible joiner keeps a name from becoming a mention.
        '@' => "@&#8288;".to_owned(),
        c if "\\`*_[]|~!#$+-:".contains(c) => format!("\\{c}"),
        c => c.to_string(),
    };
    let text = |text: &str| message_line(text).chars().map(escape).collect::<String>();
    let finding = |diagnostic: &Diagnostic| {
        format!(
            "- **{}** {}",
            diagnostic.severity.as_str(),
            text(&format!("{} at {}: {}", diagnostic.code, diagnostic.location, diagnostic.message_with_hint()))
        )
    };
    let mut lines = vec![format!("### {}", text(&totals_line(report)).replace("\\:", ":"))];
    for entry in entries_to_print(report) {
        lines.push(format!("\n#### {}\n", text(&entry_heading(entry))));
        lines.extend(entry.findings.iter().map(|one| finding(one) + &text(&one.own_environments(entry))));
        lines.extend(entry.counterexamples.iter().map(|example| format!("- Example: {}", text(example))));
        lines.extend(entry.changes.iter().map(|change| format!("- {}", text(change))));
        // An indented block is shown and copied as it is, and no text in it can end it.
        let offer =
            |offer: Edit| format!("\nOverride: {}\n\n    {}", text(&offer.instruction), message_line(&offer.block));
        lines.extend(entry.offer.iter().flat_map(OverrideOffer::edits).map(offer));
    }
    lines.push("\n#### Files\n".to_owned());
    lines.extend(report.files.iter().flat_map(|file| &file.findings).map(finding));
    lines.extend(file_lines(report).iter().map(|line| format!("- {}", text(line))));
    lines.extend(report.notes.iter().map(|note| format!("\nNote: {}", text(note))));
    lines
}
