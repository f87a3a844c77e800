//! The result for one resource in the JSON report. Its keys are stable, and more may be added.

use serde::Serialize;

use crate::api::BrokenConsumer;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::verdict::change::{Action, AppliedState, Change, OverrideOffer};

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
    pub fn of(change: &'a Change) -> ReportEntry<'a> {
        ReportEntry {
            kind: change.kind.as_str(),
            namespace: &change.namespace,
            name: &change.name,
            file: &change.file,
            subject: change.subject.as_deref(),
            environments: &change.environments,
            action: change.action,
            summary: &change.summary,
            changes: &change.changes,
            findings: &change.findings,
            counterexamples: &change.counterexamples,
            offer: change.offer.as_ref(),
            broken_consumers: &change.broken_consumers,
            applied: change.applied,
        }
    }
}
