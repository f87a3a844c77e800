//! An audit's report for a terminal.

use std::collections::BTreeSet;

use super::report::{Finding, Gap, Report, SubjectResult};
use crate::cli::output::columns::align_columns;
use crate::cli::output::message_line;

/// The number of subjects, and of violations, that are listed without `--verbose`.
const MAX_LISTED: usize = 20;

pub fn render(report: &Report, is_verbose: bool) -> String {
    let limit = if is_verbose { usize::MAX } else { MAX_LISTED };
    let Report { subject_count, covered_count, violation_count, subjects, .. } = report;
    let summary = format!(
        "Subjects: {subject_count} found, {covered_count} under a policy, {} with violations. Violations: {violation_count}.",
        subjects.len()
    );
    let rules = report.rules.iter().map(|rule| {
        let enforcement = format!("{:?}", rule.enforcement);
        vec![
            rule.policy.clone(),
            rule.rule.to_owned(),
            enforcement,
            rule.violations.to_string(),
            rule.subjects.to_string(),
        ]
    });
    let mut by_subject = table(&["SUBJECT", "VIOLATIONS", "RULES"], subjects.iter().take(limit).map(subject_row));
    by_subject.extend((subjects.len() > limit).then(|| format!("and {} more subjects", subjects.len() - limit)));
    let details = match *violation_count <= limit {
        true => subjects
            .iter()
            .flat_map(|audited| audited.violations.iter().map(|one| violation_line(&audited.subject, one)))
            .collect(),
        false => vec!["To list the violations, add --verbose, --subject NAME or --html FILE.".to_owned()],
    };
    let gap = |Gap { name, reason }: &Gap| message_line(&format!("not checked: {name}: {reason}"));
    let mut remarks: Vec<_> = report.not_checked.iter().take(limit).map(gap).collect();
    remarks
        .extend((report.not_checked.len() > limit).then(|| format!("and {} more", report.not_checked.len() - limit)));
    remarks.extend(report.notes.iter().map(|note| message_line(&format!("note: {note}"))));
    let next_steps = report.next_steps.iter().flat_map(|step| step.lines()).map(indented_line).collect();
    let by_rule = table(&["POLICY", "RULE", "ENFORCEMENT", "VIOLATIONS", "SUBJECTS"], rules);
    let sections = [vec![summary], by_rule, by_subject, details, remarks, next_steps];
    let sections: Vec<_> = sections.iter().filter(|lines| !lines.is_empty()).map(|lines| lines.join("\n")).collect();
    sections.join("\n\n") + "\n"
}

/// Like `message_line`, but keeps the indentation of YAML.
fn indented_line(line: &str) -> String {
    " ".repeat(line.len() - line.trim_start_matches(' ').len()) + &message_line(line.trim_start())
}

fn subject_row(SubjectResult { subject, violations }: &SubjectResult) -> Vec<String> {
    let rules: BTreeSet<_> = violations.iter().map(|violation| violation.rule).collect();
    vec![subject.clone(), violations.len().to_string(), Vec::from_iter(rules).join(", ")]
}

fn violation_line(subject: &str, Finding { policy, rule, message, fix, location, .. }: &Finding) -> String {
    let place = location.as_ref().map_or_else(|| subject.to_owned(), ToString::to_string);
    message_line(&format!("{place}: policy {policy:?}, rule {rule}: {message}; {fix}"))
}

/// Aligned columns. Empty without rows.
fn table(header: &[&str], rows: impl Iterator<Item = Vec<String>>) -> Vec<String> {
    let rows: Vec<Vec<_>> = rows.map(|row| row.iter().map(|cell| message_line(cell)).collect()).collect();
    let header = (!rows.is_empty()).then(|| header.iter().map(|title| (*title).to_owned()).collect());
    let all: Vec<_> = header.into_iter().chain(rows).collect();
    align_columns(&all).lines().map(str::to_owned).collect()
}
