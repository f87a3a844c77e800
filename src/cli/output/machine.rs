//! JSON, SARIF 2.1.0 and JUnit XML.

use std::collections::{BTreeMap, BTreeSet};

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use quick_junit::{NonSuccessKind, TestCase, TestCaseStatus, TestSuite};
use serde_json::{Value, json};

use super::root::RepositoryRoot;
use super::{escape_controls_in_json, message_line};
use crate::cli::commands::explain::Explanation;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::files::entry::FileEntry;
use crate::gate::decide::verdict::Action;
use crate::gate::report::entry::Entry;
use crate::gate::report::json::{ReportEntry, ReportFile};
use crate::gate::report::words;
use crate::gate::report::{Report, finding_with_resource_name};

const TOOL: &str = "schema-registrar";
const SARIF_SCHEMA: &str = "https://schemastore.azurewebsites.net/schemas/json/sarif-2.1.0.json";
const URI: &AsciiSet = &NON_ALPHANUMERIC.remove(b'/').remove(b'.').remove(b'-').remove(b'_');

pub fn render_json(report: &Report) -> String {
    let mut all = json!({
        "version": 1,
        "resources": Vec::from_iter(report.entries.iter().map(ReportEntry::of)),
        "removed": Vec::from_iter(report.removed.iter().map(ReportEntry::of)),
        "files": Vec::from_iter(report.files.iter().map(ReportFile::new)),
        "totals": BTreeMap::from(report.action_totals()),
        "coverage": report.coverage,
        "notes": Vec::from_iter(report.warnings.iter().chain(&report.notes).chain(&report.closing_notes)),
    });
    if let Some(releases) = &report.releases {
        all["releases"] = json!(releases);
        // Such a report has nothing else that shows its failure.
        if let Some(error) = report.error.as_ref().filter(|_| report.entries.is_empty()) {
            all["notes"] = json!(error.message_lines());
        }
    }
    escape_controls_in_json(&format!("{all:#}"))
}

pub fn render_sarif(report: &Report, root: &RepositoryRoot) -> String {
    let codes: BTreeSet<_> = report.findings().map(|(_, finding)| finding.code.to_string()).collect();
    let rules: Vec<_> = codes.iter().map(|code| sarif_rule(code)).collect();
    let artifact = |file: &FileEntry| json!({"location": artifact_location(&file.file, root), "description": sarif_message(&words::status_with_reason(file))});
    let run = json!({
        "tool": {"driver": {"name": TOOL, "version": env!("CARGO_PKG_VERSION"), "rules": rules}},
        "artifacts": report.related_files().map(artifact).collect::<Value>(),
        "properties": {"coverage": report.coverage.map(|coverage| coverage.to_string())},
        "columnKind": "unicodeCodePoints",
        "results": report.findings().map(|(entry, finding)| sarif_result(entry, finding, root)).collect::<Value>(),
    });
    let log = json!({"$schema": SARIF_SCHEMA, "version": "2.1.0", "runs": [run]});
    escape_controls_in_json(&format!("{log:#}"))
}

/// GitHub code scanning requires all three texts. It shows the short one as an alert's title, where the field names
/// of the manual's examples would mislead.
fn sarif_rule(code: &str) -> Value {
    let explanation = Explanation::for_code(code);
    let help = match &explanation {
        Some(explanation) => Vec::from_iter(explanation.lines()).join("\n"),
        None => format!("the registry reported {code}; see the message of the result"),
    };
    json!({
        "id": code,
        "shortDescription": {"text": code},
        "fullDescription": {"text": explanation.as_ref().and_then(Explanation::meaning).unwrap_or(&help)},
        "help": {"text": help},
    })
}

fn artifact_location(file: &str, root: &RepositoryRoot) -> Value {
    json!({"uri": utf8_percent_encode(&root.path_from_root(file), URI).to_string()})
}

fn sarif_message(text: &str) -> Value {
    // Brackets would start an embedded link.
    json!({"text": message_line(text).replace('[', "\\[").replace(']', "\\]")})
}

fn sarif_result(entry: Option<&Entry>, finding: &Diagnostic, root: &RepositoryRoot) -> Value {
    let location = &finding.location;
    let physical_location = json!({
        "artifactLocation": artifact_location(&location.file, root),
        "region": {"startLine": location.position.line, "startColumn": location.position.column},
    });
    json!({
        "ruleId": finding.code.to_string(),
        "level": finding.shown_severity().as_str(),
        "message": sarif_message(&finding_with_resource_name(entry, finding)),
        "locations": [{"physicalLocation": physical_location}],
    })
}

/// One test case for each resource, and for each file with a finding of its own.
pub fn render_junit(report: &Report) -> std::io::Result<String> {
    let case = |name: &str, file: &str, findings: &[Diagnostic], kind| {
        let details: String = findings
            .iter()
            .map(|finding| {
                message_line(&format!("{}: {}: {}", finding.location, finding.code, words::message_with_hint(finding)))
                    + "\n"
            })
            .collect();
        let mut status = TestCaseStatus::success();
        if let Some(first) = findings.iter().find(|finding| finding.is_failing()) {
            status = TestCaseStatus::non_success(kind);
            status
                .set_type(message_line(&first.code.to_string()))
                .set_message(message_line(&words::message_with_hint(first)))
                .set_description(details.clone());
        }
        let mut case = TestCase::new(message_line(name), status);
        case.set_classname(message_line(file)).set_system_out(details);
        case
    };
    let kind = |entry: &Entry| {
        if entry.action == Action::Unknown { NonSuccessKind::Error } else { NonSuccessKind::Failure }
    };
    let mut suite = TestSuite::new(TOOL);
    suite.add_test_cases(
        report.all_entries().map(|entry| case(&entry.title(), &entry.file, &entry.findings, kind(entry))),
    );
    let files = report.files.iter().filter(|file| !file.findings.is_empty());
    suite.add_test_cases(files.map(|file| case(&file.file, &file.file, &file.findings, NonSuccessKind::Failure)));
    suite.set_system_out(
        report
            .related_files()
            .map(|file| message_line(&format!("{}: {}", file.file, words::status_with_reason(file))) + "\n")
            .chain(report.coverage.map(|coverage| format!("{coverage}\n")))
            .collect::<String>(),
    );
    quick_junit::Report::new(TOOL).add_test_suite(suite).to_string().map_err(std::io::Error::other)
}
