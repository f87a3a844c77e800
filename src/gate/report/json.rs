//! The result for one resource in the JSON report. Its keys are stable, and more may be added.

use serde::Serialize;

use super::entry::Entry;
use crate::api::BrokenConsumer;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::verdict::{Action, AppliedState, OverrideOffer};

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
    findings: &'a [Diagnostic],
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
            findings: &entry.findings,
            counterexamples: &entry.counterexamples,
            offer: entry.offer.as_ref(),
            broken_consumers: &entry.broken_consumers,
            applied: entry.applied,
        }
    }
}
