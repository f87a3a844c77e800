//! The results in the JSON report. Their keys are stable, and more may be added.

use serde::Serialize;

use super::entry::Entry;
use super::words;
use crate::api::BrokenConsumer;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::files::entry::{FileEntry, Status};
use crate::gate::decide::verdict::{Action, AppliedState, OverrideOffer};
use crate::repository::formats::pinpoint::Location;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ReportEntry<'a> {
    kind: &'a str,
    namespace: &'a str,
    name: &'a str,
    file: &'a str,
    subject: Option<&'a str>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    environments: &'a [String],
    action: Action,
    summary: &'a str,
    changes: &'a [String],
    findings: Vec<ReportFinding<'a>>,
    counterexamples: &'a [String],
    #[serde(rename = "override")]
    offer: Option<&'a OverrideOffer>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    broken_consumers: &'a [BrokenConsumer],
    #[serde(flatten)]
    applied: Option<AppliedState>,
}

impl<'a> ReportEntry<'a> {
    pub fn of(entry: &'a Entry) -> ReportEntry<'a> {
        ReportEntry {
            kind: entry.kind.as_str(),
            namespace: &entry.namespace,
            name: &entry.name,
            file: &entry.file,
            subject: entry.subject.as_deref(),
            environments: &entry.environments,
            action: entry.action,
            summary: &entry.summary,
            changes: &entry.changes,
            findings: entry.findings.iter().map(ReportFinding::new).collect(),
            counterexamples: &entry.counterexamples,
            offer: entry.offer.as_ref(),
            broken_consumers: &entry.broken_consumers,
            applied: entry.applied,
        }
    }
}

#[derive(Serialize)]
pub struct ReportFile<'a> {
    file: &'a str,
    status: Status,
    reason: Option<String>,
    findings: Vec<ReportFinding<'a>>,
}

impl<'a> ReportFile<'a> {
    pub fn new(entry: &'a FileEntry) -> ReportFile<'a> {
        let findings = entry.findings.iter().map(ReportFinding::new).collect();
        ReportFile { file: &entry.file, status: entry.status, reason: words::reason(entry), findings }
    }
}

#[derive(Serialize)]
struct ReportFinding<'a> {
    severity: &'static str,
    code: String,
    message: String,
    hint: Option<String>,
    location: &'a Location,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    environments: &'a [String],
}

impl<'a> ReportFinding<'a> {
    fn new(finding: &'a Diagnostic) -> ReportFinding<'a> {
        ReportFinding {
            severity: finding.shown_severity().as_str(),
            code: finding.code.to_string(),
            message: words::message(finding),
            hint: words::hint(finding),
            location: &finding.location,
            environments: &finding.environments,
        }
    }
}
