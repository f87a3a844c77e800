//! Selects an output format, and renders GitHub's.

use super::causes::Causes;
use super::root::RepositoryRoot;
use super::summary::{file_lines, notes, totals_line};
use super::{Terminal, human, machine, markdown, message_line};
use crate::gate::decide::verdict::OverrideOffer;
use crate::gate::report::entry::Entry;
use crate::gate::report::{Report, finding_with_resource_name};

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
        Format::Human => {
            human::lines(report, Terminal::of_standard_output()).iter().map(|line| as_log_text(line)).collect()
        }
        Format::Github => github_annotations(report, &RepositoryRoot::find()),
        Format::Markdown => markdown::lines(report),
        Format::Json => vec![machine::render_json(report)],
        Format::Sarif => vec![machine::render_sarif(report, &RepositoryRoot::find())],
        Format::Junit => vec![machine::render_junit(report)?],
    };
    Ok(lines.join("\n") + "\n")
}

/// GitHub and Azure Pipelines take these marks for a command, anywhere in a line of the log.
fn as_log_text(line: &str) -> String {
    line.replace("##[", "# #[").replace("##vso[", "# #vso[")
}

/// Workflow commands, which GitHub shows as annotations.
fn github_annotations(report: &Report, root: &RepositoryRoot) -> Vec<String> {
    let data = |text: &str| message_line(&text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A"));
    let property = |text: &str| data(text).replace(':', "%3A").replace(',', "%2C");
    let causes = Causes::of(report);
    let mut errors_last: Vec<_> = causes.printed.iter().collect();
    errors_last.sort_by_key(|cause| cause.finding.is_failing());
    let annotations = errors_last.into_iter().map(|cause| {
        let finding = cause.finding;
        let others = cause.note_on_others().into_iter().chain(cause.lines_for_others());
        let others: String = others.map(|note| format!("; {note}")).collect();
        let (file, at, message) = (
            property(&root.path_from_root(&finding.location.file)),
            &finding.location.position,
            data(&(finding_with_resource_name(cause.entry, finding) + &others)),
        );
        format!(
            "::{} file={file},line={},col={},title={}::{message}",
            finding.shown_severity().as_str(),
            at.line,
            at.column,
            property(&finding.code.to_string())
        )
    });
    let warnings = report.warnings.iter().map(|warning| format!("::warning::{}", data(warning)));
    let notes = [notes(report, &causes), report.closing_notes.clone()].concat();
    let notes = notes.iter().map(|note| format!("::notice::{}", data(note)));
    let offers = report.entries.iter().flat_map(|entry| {
        entry
            .offer
            .iter()
            .flat_map(OverrideOffer::edits)
            .map(|offer| format!("{}: {} {}", entry.title(), offer.instruction, offer.block))
    });
    let is_listed = |entry: &&Entry| {
        !entry.writes.is_empty() || entry.applied.is_some_and(|applied| applied.written || report.is_verbose)
    };
    let with_writes = |entry: &Entry| [&[entry.heading()], entry.further_writes()].concat();
    let applied = report.entries.iter().filter(is_listed).flat_map(with_writes);
    // A log line that starts with `::` would be a command.
    let log =
        applied.chain(offers).chain(file_lines(report)).map(|line| format!("| {}", as_log_text(&message_line(&line))));
    log.chain(notes).chain(warnings).chain(annotations).chain([totals_line(report, &causes)]).collect()
}
