//! JSON, SARIF 2.1.0 and JUnit XML.

use std::collections::{BTreeMap, BTreeSet};

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use quick_junit::{NonSuccessKind, TestCase, TestCaseStatus, TestSuite};
use serde_json::json;
use serde_sarif::sarif;

use super::model::{Action, Diagnostic, Entry, FileEntry, Report, Severity, in_context};
use super::root::Root;
use crate::cli::explain::Explanation;
use crate::cli::output::{bounded, escape_json};

const TOOL: &str = "schema-registrar";
const URI: &AsciiSet = &NON_ALPHANUMERIC.remove(b'/').remove(b'.').remove(b'-').remove(b'_');

pub fn json(report: &Report) -> String {
    let all = json!({
        "version": 1,
        "resources": report.entries,
        "removed": report.removed,
        "files": report.files,
        "totals": BTreeMap::from(report.totals()),
        "notes": report.notes,
    });
    escape_json(&format!("{all:#}"))
}

pub fn sarif(report: &Report, root: &Root) -> std::io::Result<String> {
    let codes: BTreeSet<_> = report.findings().map(|it| it.1.code.as_str()).collect();
    let rules: Vec<_> = codes.into_iter().map(rule).collect();
    let driver = sarif::ToolComponent::builder().name(TOOL).version(env!("CARGO_PKG_VERSION")).rules(rules).build();
    let artifact = |it: &FileEntry| {
        sarif::Artifact::builder()
            .location(artifact_location(&it.file, root))
            .description(message(&it.outcome()))
            .build()
    };
    let run = sarif::Run::builder()
        .artifacts(report.related_files().map(artifact).collect::<Vec<_>>())
        .tool(sarif::Tool::builder().driver(driver).build())
        .column_kind(json!("unicodeCodePoints"))
        .results(report.findings().map(|it| result(it, root)).collect::<Vec<_>>());
    let log = sarif::Sarif::builder().schema(sarif::SCHEMA_URL).version(json!("2.1.0")).runs(vec![run.build()]).build();
    Ok(escape_json(&serde_json::to_string_pretty(&log)?))
}

/// GitHub code scanning requires all three texts. It shows the short one as an alert's title, where the field names
/// of the manual's examples would mislead.
fn rule(code: &str) -> sarif::ReportingDescriptor {
    let lines: Vec<_> = match Explanation::of(code) {
        Some(explanation) => explanation.lines().collect(),
        None => vec![format!("the registry reported {code}; see the message of the result")],
    };
    let text = |text: &str| sarif::MultiformatMessageString::builder().text(text).build();
    sarif::ReportingDescriptor::builder()
        .id(code)
        .short_description(text(code))
        .full_description(text(lines.first().map_or(code, |it| it.trim_start_matches("meaning: "))))
        .help(text(&lines.join("\n")))
        .build()
}

fn artifact_location(file: &str, root: &Root) -> sarif::ArtifactLocation {
    sarif::ArtifactLocation::builder().uri(utf8_percent_encode(&root.path_of(file), URI).to_string()).build()
}

fn message(text: &str) -> sarif::Message {
    // Brackets would start an embedded link.
    sarif::Message::builder().text(bounded(text).replace('[', "\\[").replace(']', "\\]")).build()
}

fn result((entry, finding): (Option<&Entry>, &Diagnostic), root: &Root) -> sarif::Result {
    let at = &finding.location;
    let place = sarif::PhysicalLocation::builder().artifact_location(artifact_location(&at.file, root)).region(
        sarif::Region::builder().start_line(at.position.line as i64).start_column(at.position.column as i64).build(),
    );
    sarif::Result::builder()
        .rule_id(&finding.code)
        .level(if finding.severity == Severity::Error {
            sarif::ResultLevel::Error
        } else {
            sarif::ResultLevel::Warning
        })
        .message(message(&in_context(entry, finding)))
        .locations(vec![sarif::Location::builder().physical_location(place.build()).build()])
        .build()
}

/// One test case for each resource, and for each file with a finding of its own.
pub fn junit(report: &Report) -> std::io::Result<String> {
    let case = |name: &str, file: &str, findings: &[Diagnostic], kind| {
        let details: String =
            findings.iter().map(|it| bounded(&format!("{}: {}: {}", it.location, it.code, it.text())) + "\n").collect();
        let mut status = TestCaseStatus::success();
        if let Some(first) = findings.iter().find(|it| report.fails(it)) {
            status = TestCaseStatus::non_success(kind);
            status.set_type(bounded(&first.code)).set_message(bounded(&first.text())).set_description(details.clone());
        }
        let mut case = TestCase::new(bounded(name), status);
        case.set_classname(bounded(file)).set_system_out(details);
        case
    };
    let kind = |it: &Entry| if it.action == Action::Unknown { NonSuccessKind::Error } else { NonSuccessKind::Failure };
    let mut suite = TestSuite::new(TOOL);
    suite.add_test_cases(report.resources().map(|it| case(&it.title(), &it.file, &it.findings, kind(it))));
    let files = report.files.iter().filter(|it| !it.findings.is_empty());
    suite.add_test_cases(files.map(|it| case(&it.file, &it.file, &it.findings, NonSuccessKind::Failure)));
    suite.set_system_out(
        report.related_files().map(|it| bounded(&format!("{}: {}", it.file, it.outcome())) + "\n").collect::<String>(),
    );
    quick_junit::Report::new(TOOL).add_test_suite(suite).to_string().map_err(std::io::Error::other)
}
