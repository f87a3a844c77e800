//! Conditional warnings, which are shown only if the change updates a Schema that they concern.
//!
//! For example, a chart that does not render may set a subject's level. That matters only when the subject changes.

use crate::gate::report::{Action, Diagnostic, Report, ReportEntry};

/// A warning about input that could not be checked, with the condition for showing it.
pub struct ConditionalWarning {
    pub finding: Diagnostic,
    pub concern: AffectedSchemas,
}

/// The Schemas that the unchecked input may affect.
pub enum AffectedSchemas {
    Any,
    InEnvironment(String),
    PlainFiles,
    /// Those whose subject or topic this text names.
    NamedIn(String),
}

impl AffectedSchemas {
    fn includes(&self, entry: &ReportEntry) -> bool {
        match self {
            AffectedSchemas::Any => true,
            AffectedSchemas::PlainFiles => entry.is_plain,
            AffectedSchemas::InEnvironment(name) => entry.environments.contains(name),
            AffectedSchemas::NamedIn(text) => {
                entry.subject.as_ref().is_some_and(|subject| text.contains(topic_of(subject)))
            }
        }
    }
}

/// Strips a subject's context and suffix: `:.shop:orders-value` becomes `orders`.
fn topic_of(subject: &str) -> &str {
    let topic = subject.strip_suffix("-value").or(subject.strip_suffix("-key")).unwrap_or(subject);
    topic.rsplit(':').next().unwrap_or(topic)
}

/// Returns the warnings that concern an updated Schema in `report`.
pub fn relevant_findings(warnings: &[ConditionalWarning], report: &Report) -> Vec<Diagnostic> {
    let is_updated_schema = |entry: &ReportEntry| entry.kind == "Schema" && entry.action == Action::Update;
    let mut findings = Vec::new();
    for warning in warnings {
        if report.entries.iter().any(|entry| is_updated_schema(entry) && warning.concern.includes(entry)) {
            findings.push(warning.finding.clone());
        }
    }
    findings
}
