//! Warnings that only matter if the change gives some subject a new version.

use crate::gate::report::{Action, Diagnostic, Entry, Report};

pub struct Doubt {
    pub finding: Diagnostic,
    pub concern: Concern,
}

/// The Schemas that something unread may affect.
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
            Concern::NamedIn(text) => entry.subject.iter().any(|subject| {
                let topic = subject.strip_suffix("-value").or(subject.strip_suffix("-key")).unwrap_or(subject);
                text.contains(topic.rsplit(':').next().unwrap_or(topic))
            }),
        }
    }
}

pub fn relevant_findings(doubts: &[Doubt], report: &Report) -> Vec<Diagnostic> {
    let changed = || report.entries.iter().filter(|entry| entry.kind == "Schema" && entry.action == Action::Update);
    let relevant = doubts.iter().filter(|doubt| changed().any(|entry| doubt.concern.includes(entry)));
    relevant.map(|doubt| doubt.finding.clone()).collect()
}
