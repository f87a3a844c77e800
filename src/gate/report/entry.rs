//! A verdict as the report shows it: once for all environments that have it.

use crate::api::BrokenConsumer;
use crate::findings::render;
use crate::gate::counterexample::SearchBudget;
use crate::gate::decide::diagnostic::{Diagnostic, environments_suffix};
use crate::gate::decide::verdict::Verdict;

/// It reads as its verdict, apart from the fields that combine those of several environments.
pub struct Entry {
    verdict: Verdict,
    /// In the words for the verdict's reader.
    pub summary: String,
    pub environments: Vec<String>,
    /// Empty if the environments have different ones.
    pub namespace: String,
    /// A finding that several entries of a subject share stands only in the first.
    pub findings: Vec<Diagnostic>,
    /// Descriptions of sample records that demonstrate a break.
    pub counterexamples: Vec<String>,
    pub broken_consumers: Vec<BrokenConsumer>,
}

impl std::ops::Deref for Entry {
    type Target = Verdict;

    fn deref(&self) -> &Verdict {
        &self.verdict
    }
}

impl Entry {
    pub fn of(verdict: Verdict, environment: Option<&String>, searches: &mut SearchBudget) -> Entry {
        let environments = Vec::from_iter(environment.cloned());
        let mut findings = verdict.findings.clone();
        findings.iter_mut().for_each(|finding| finding.environments.clone_from(&environments));
        Entry {
            summary: render::words(&verdict.summary, verdict.reader),
            environments,
            namespace: verdict.namespace.clone(),
            findings,
            counterexamples: verdict.examples.iter().filter_map(|wanted| searches.find(wanted)).collect(),
            broken_consumers: verdict.broken_consumers.clone(),
            verdict,
        }
    }

    pub fn title(&self) -> String {
        self.title_with_environments(&self.environments)
    }

    /// Its title and its file, for a line that belongs there.
    pub fn place(&self) -> String {
        format!("for {} in {}", self.title(), self.file)
    }

    /// Its file, title and summary. The title is left out if it would only repeat the file's name.
    pub fn heading(&self) -> String {
        let is_named_by_file =
            self.is_plain && self.environments.is_empty() && self.subject.as_ref() == Some(&self.file);
        let title = if is_named_by_file { String::new() } else { self.title() };
        let parts: Vec<_> = [&*self.file, &title, &self.summary].into_iter().filter(|part| !part.is_empty()).collect();
        parts.join(": ")
    }

    pub fn name_with_environments(&self) -> String {
        self.name_in(&self.namespace) + &environments_suffix(&self.environments)
    }

    pub fn title_with_environments(&self, environments: &[String]) -> String {
        format!("{} {}{}", self.kind, self.name_in(&self.namespace), environments_suffix(environments))
    }
}
