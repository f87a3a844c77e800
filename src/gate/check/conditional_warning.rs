//! Conditional warnings, which are shown only if the change updates a Schema that they concern.
//!
//! For example, a chart that does not render may set a subject's level. That matters only when the subject changes.

use crate::gate::report::{Action, Diagnostic, Entry, Report};

/// A warning about input that could not be checked, with the condition for showing it.
pub struct ConditionalWarning {
    pub finding: Diagnostic,
    pub concern: Concern,
}

/// The Schemas that the unchecked input may affect.
pub enum Concern {
    Any,
    InEnvironment(String),
    PlainFiles,
    /// Those whose subject or topic this text names.
    NamedIn(String),
}

impl Concern {
    fn includes(&self, entry: &Entry) -> bool {
        match self {
            Concern::Any => true,
            Concern::PlainFiles => entry.is_plain,
            Concern::InEnvironment(name) => entry.environments.contains(name),
            Concern::NamedIn(text) => entry.subject.as_ref().is_some_and(|subject| text.contains(topic_of(subject))),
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
    let is_updated_schema = |entry: &Entry| entry.kind == "Schema" && entry.action == Action::Update;
    let mut findings = Vec::new();
    for warning in warnings {
        if report.entries.iter().any(|entry| is_updated_schema(entry) && warning.concern.includes(entry)) {
            findings.push(warning.finding.clone());
        }
    }
    findings
}
