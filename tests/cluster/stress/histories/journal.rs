//! The steps and writes so far, which a failure prints, and the counts of actions, checks and outcomes.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::time::Instant;

use serde_json::Value;

use super::invariants::Invariant;
use super::invariants::consumers::Outcome;
use super::steps::Action;
use super::texts::{Fields, Text};

pub struct Journal {
    seed: u64,
    start: Instant,
    lines: Vec<String>,
    actions: BTreeMap<Action, usize>,
    checks: BTreeMap<Invariant, usize>,
    outcomes: BTreeMap<Outcome, usize>,
}

impl Journal {
    pub fn new(seed: u64) -> Journal {
        let (lines, actions, checks, outcomes) = Default::default();
        Journal { seed, start: Instant::now(), lines, actions, checks, outcomes }
    }

    pub fn note(&mut self, line: impl Display) {
        self.lines.push(format!("{:7.1}s {line}", self.start.elapsed().as_secs_f64()));
    }

    pub fn count(&mut self, action: Action) {
        *self.actions.entry(action).or_default() += 1;
    }

    pub fn count_outcome(&mut self, outcome: Outcome) {
        *self.outcomes.entry(outcome).or_default() += 1;
    }

    /// Counts a case that could have violated the invariant, and fails the test if it did.
    pub fn check(&mut self, invariant: Invariant, holds: bool, values: impl FnOnce() -> String) {
        *self.checks.entry(invariant).or_default() += 1;
        assert!(holds, "HISTORY_SEED={} violates {invariant:?}: {}", self.seed, values());
    }

    pub fn unexercised(&self, actions: &[Action]) -> Vec<String> {
        let actions = actions.iter().filter(|it| !self.actions.contains_key(it)).map(|it| format!("{it:?}"));
        let invariants = Invariant::ALL.iter().filter(|it| !self.checks.contains_key(it)).map(|it| format!("{it:?}"));
        let outcomes = Outcome::ALL.iter().filter(|it| !self.outcomes.contains_key(it)).map(|it| format!("{it:?}"));
        actions.chain(invariants).chain(outcomes).collect()
    }

    pub fn counts(&self) -> String {
        let Journal { start, actions, checks, outcomes, .. } = self;
        format!("after {:.0?}\nactions: {actions:#?}\nchecks: {checks:#?}\noutcomes: {outcomes:#?}", start.elapsed())
    }
}

/// Also covers failures outside [`Journal::check`], such as a timeout.
impl Drop for Journal {
    fn drop(&mut self) {
        if std::thread::panicking() {
            println!("the steps of HISTORY_SEED={}:\n{}", self.seed, self.lines.join("\n"));
        }
    }
}

/// A spec or a request body on one line, with the name of its text and without the fields that never change.
pub fn abridged(mut body: Value) -> String {
    if let Some(text) = body["schema"].as_str().and_then(Text::find) {
        body["schema"] = text.to_string().into();
    } else if let Some(fields) = body["schema"].as_str().and_then(Fields::find) {
        body["schema"] = format!("reads_{fields}").into();
    }
    if let Some(fields) = body.as_object_mut() {
        fields.retain(|name, _| !["registryRef", "subject", "schemaType", "urls", "limits"].contains(&name.as_str()));
    }
    body.to_string()
}
