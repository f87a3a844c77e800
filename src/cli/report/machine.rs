//! JSON, SARIF 2.1.0 and JUnit XML.

use std::collections::{BTreeMap, BTreeSet};

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use quick_junit::{NonSuccessKind, TestCase, TestCaseStatus, TestSuite};
use serde_json::json;
use serde_sarif::sarif;

use super::model::{Action, Diagnostic, Entry, Report, Severity};
use crate::cli::output::{bounded, escape_json};

const TOOL: &str = "schema-registrar";
const URI: &AsciiSet = &NON_ALPHANUMERIC.remove(b'/').remove(b'.').remove(b'-').remove(b'_');

pub fn json(report: &Report) -> String {
    let all = json!({"version": 1, "resources": report.entries, "totals": BTreeMap::from(report.totals()), "notes": report.notes});
    escape_json(&format!("{all:#}"))
}

pub fn sarif(report: &Report) -> std::io::Result<String> {
    let codes: BTreeSet<_> = report.findings().map(|it| it.1.code.as_str()).collect();
    let rules: Vec<_> = codes.into_iter().map(|it| sarif::ReportingDescriptor::builder().id(it).build()).collect();
    let driver = sarif::ToolComponent::builder().name(TOOL).version(env!("CARGO_PKG_VERSION")).rules(rules).build();
    let run = sarif::Run::builder()
        .tool(sarif::Tool::builder().driver(driver).build())
        .column_kind(json!("unicodeCodePoints"))
        .results(report.findings().map(result).collect::<Vec<_>>());
    let log = sarif::Sarif::builder().schema(sarif::SCHEMA_URL).version(json!("2.1.0")).runs(vec![run.build()]).build();
    Ok(escape_json(&serde_json::to_string_pretty(&log)?))
}

fn result((entry, finding): (&Entry, &Diagnostic)) -> sarif::Result {
    let at = &finding.location;
    let place = sarif::PhysicalLocation::builder()
        .artifact_location(
            sarif::ArtifactLocation::builder().uri(utf8_percent_encode(&at.file, URI).to_string()).build(),
        )
        .region(
            sarif::Region::builder()
                .start_line(at.position.line as i64)
                .start_column(at.position.column as i64)
                .build(),
        );
    // Brackets would start an embedded link.
    let text = bounded(&format!("{}: {}", entry.title(), finding.text())).replace('[', "\\[").replace(']', "\\]");
    sarif::Result::builder()
        .rule_id(&finding.code)
        .level(if finding.severity == Severity::Error {
            sarif::ResultLevel::Error
        } else {
            sarif::ResultLevel::Warning
        })
        .message(sarif::Message::builder().text(text).build())
        .locations(vec![sarif::Location::builder().physical_location(place.build()).build()])
        .build()
}

/// One test case per resource.
pub fn junit(report: &Report) -> std::io::Result<String> {
    let mut suite = TestSuite::new(TOOL);
    for entry in &report.entries {
        let details: String = entry
            .findings
            .iter()
            .map(|it| bounded(&format!("{}: {}: {}", it.location, it.code, it.text())) + "\n")
            .collect();
        let mut status = TestCaseStatus::success();
        if let Some(first) = entry.findings.iter().find(|it| report.fails(it)) {
            status = TestCaseStatus::non_success(if entry.action == Action::Unknown {
                NonSuccessKind::Error
            } else {
                NonSuccessKind::Failure
            });
            status.set_type(bounded(&first.code)).set_message(bounded(&first.text())).set_description(details.clone());
        }
        let mut case = TestCase::new(bounded(&entry.title()), status);
        case.set_classname(bounded(&entry.file)).set_system_out(details);
        suite.add_test_case(case);
    }
    quick_junit::Report::new(TOOL).add_test_suite(suite).to_string().map_err(std::io::Error::other)
}
