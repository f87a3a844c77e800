//! Selects an output format, and renders the line-based ones.

use annotate_snippets::renderer::{AnsiColor, Style};

use super::machine;
use super::model::{Action, Entry, Report, Severity};
use crate::cli::output::{Terminal, bounded};

#[derive(Clone, Copy, Debug, Default, clap::ValueEnum)]
pub enum Format {
    #[default]
    Human,
    Json,
    Sarif,
    Junit,
    Github,
    Markdown,
}

pub fn render(report: &Report, format: Format) -> std::io::Result<String> {
    let lines = match format {
        Format::Human => human(report, Terminal::of_standard_output().is_coloured),
        Format::Github => github(report),
        Format::Markdown => markdown(report),
        Format::Json => vec![machine::json(report)],
        Format::Sarif => vec![machine::sarif(report)?],
        Format::Junit => vec![machine::junit(report)?],
    };
    Ok(lines.join("\n") + "\n")
}

fn totals(report: &Report) -> String {
    let counted = |count, noun| format!("{count} {noun}{}", if count == 1 { "" } else { "s" });
    let parts: Vec<_> =
        report.totals().iter().filter(|it| it.1 > 0).map(|(word, count)| format!("{count} {word}")).collect();
    let warnings = report.findings().filter(|it| it.1.severity == Severity::Warning).count();
    format!("{}: {}; {}.", counted(report.entries.len(), "resource"), parts.join(", "), counted(warnings, "warning"))
}

fn notable(report: &Report) -> impl Iterator<Item = &Entry> {
    report
        .entries
        .iter()
        .filter(|it| !it.findings.is_empty() || !matches!(it.action, Action::Unchanged | Action::Valid))
}

fn heading(entry: &Entry) -> String {
    if entry.summary.is_empty() { entry.title() } else { format!("{}: {}", entry.title(), entry.summary) }
}

fn human(report: &Report, is_coloured: bool) -> Vec<String> {
    let paint =
        |style: Style, text: &str| if is_coloured { format!("{style}{text}{style:#}") } else { text.to_owned() };
    let mut lines = Vec::new();
    for entry in notable(report) {
        lines.push(paint(Style::new().bold(), &bounded(&heading(entry))));
        lines.extend(entry.changes.iter().map(|it| format!("  {}", bounded(it))));
        for it in &entry.findings {
            let colour = if it.severity == Severity::Error { AnsiColor::BrightRed } else { AnsiColor::Yellow };
            let label = paint(colour.on_default().bold(), &format!("{}[{}]", it.severity.as_str(), bounded(&it.code)));
            lines.push(format!("  {}: {label}: {}", it.location, bounded(&it.message)));
            lines.extend(it.hint.iter().map(|hint| format!("    help: {}", bounded(hint))));
        }
        lines.extend(entry.counterexamples.iter().map(|it| format!("  example: {}", bounded(it))));
        lines.push(String::new());
    }
    lines.extend(report.notes.iter().map(|it| format!("note: {}", bounded(it))).chain([totals(report)]));
    lines
}

/// Workflow commands, which GitHub shows as annotations.
fn github(report: &Report) -> Vec<String> {
    let data = |text: &str| bounded(&text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A"));
    let property = |text: &str| data(text).replace(':', "%3A").replace(',', "%2C");
    let annotations = report.findings().map(|(entry, it)| {
        let (file, at, message) =
            (property(&it.location.file), &it.location.position, data(&format!("{}: {}", entry.title(), it.text())));
        format!(
            "::{} file={file},line={},col={},title={}::{message}",
            it.severity.as_str(),
            at.line,
            at.column,
            property(&it.code)
        )
    });
    annotations.chain(report.notes.iter().map(|it| format!("::notice::{}", data(it)))).chain([totals(report)]).collect()
}

fn markdown(report: &Report) -> Vec<String> {
    let escape = |c: char| match c {
        '<' | '>' | '&' => format!("&#{};", u32::from(c)),
        // An invisible joiner keeps a name from becoming a mention.
        '@' => "@&#8288;".to_owned(),
        c if "\\`*_[]|~!#$+-:".contains(c) => format!("\\{c}"),
        c => c.to_string(),
    };
    let text = |text: &str| bounded(text).chars().map(escape).collect::<String>();
    let mut lines = vec![format!("### {}", totals(report))];
    for entry in notable(report) {
        lines.push(format!("\n#### {}\n", text(&heading(entry))));
        lines.extend(entry.changes.iter().map(|it| format!("- {}", text(it))));
        lines.extend(entry.findings.iter().map(|it| {
            format!(
                "- **{}** {}",
                it.severity.as_str(),
                text(&format!("{} at {}: {}", it.code, it.location, it.text()))
            )
        }));
        lines.extend(entry.counterexamples.iter().map(|it| format!("- Example: {}", text(it))));
    }
    lines.extend(report.notes.iter().map(|it| format!("\nNote: {}", text(it))));
    lines
}
