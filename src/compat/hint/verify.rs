//! Verifies a fix by comparing the edited schema with all earlier versions.

use std::collections::HashMap;
use std::rc::Rc;

use super::candidates::{asked_for, is_allowed_by_lenient, restored};
use super::model::{Candidate, Mended, Older, Terms};
use super::violation_set::Broken;
use crate::compat::formats::{self, Parsed};
use crate::compat::model::budget::Effort;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::levels::{Violation, directions};
use crate::schema::{Reading, Version};

/// A fix that introduces no new violation of the level.
pub(super) struct Tried {
    /// The description of the fix.
    pub(super) hint: String,
    outcome: Rc<Outcome>,
}

/// The effect of a fix on the violations.
struct Outcome {
    /// For each reported violation, whether the fix resolves it.
    mends: Vec<bool>,
    /// The number of violations resolved in each checked direction, or `None` if the fix adds one.
    less: Vec<Option<usize>>,
}

impl Tried {
    /// Whether both fixes produce the same schema text.
    pub(super) fn is_the_same(&self, other: &Tried) -> bool {
        Rc::ptr_eq(&self.outcome, &other.outcome)
    }
}

/// Verifies fixes and caches the results.
pub(super) struct Trials<'a, 'e> {
    candidate: &'a Candidate<'a>,
    older: &'a [Older<'a>],
    told: &'a [Violation],
    /// The violations of the unedited schema.
    before: HashMap<(Version, Direction), Broken<'a>>,
    /// The directions of the level and of the reported violations.
    directions: Vec<Direction>,
    terms: &'a Terms<'a>,
    effort: &'e mut Effort,
    /// Results by edited text. `None` if the text does not parse or adds a violation of the level.
    known: HashMap<String, Option<Rc<Outcome>>>,
}

/// Budget cost per byte of editing and parsing a schema.
const WORK_OF_BYTE: usize = 3;

/// Maximum number of causes within one branch that a single hint fixes.
const MAX_REASONS: usize = 5;

impl<'a, 'e> Trials<'a, 'e> {
    pub(super) fn new(
        candidate: &'a Candidate<'a>,
        older: &'a [Older<'a>],
        violations: &'a [Violation],
        told: &'a [Violation],
        terms: &'a Terms<'a>,
        effort: &'e mut Effort,
    ) -> Trials<'a, 'e> {
        let mut before: HashMap<_, Broken<'a>> = HashMap::new();
        for Violation { version, direction, difference } in violations {
            before.entry((*version, *direction)).or_default().add(difference);
        }
        let is_asked = |direction: &Direction| {
            directions(terms.level).contains(direction) || told.iter().any(|one| one.direction == *direction)
        };
        let directions = [Direction::Backward, Direction::Forward].into_iter().filter(is_asked).collect();
        Trials { candidate, older, told, before, directions, terms, effort, known: HashMap::new() }
    }

    /// Returns the verified minimal fixes for a violation, best first.
    pub(super) fn asked_for(&mut self, violation: &Violation) -> Vec<Tried> {
        let Some(older) = self.older_of(violation) else { return Vec::new() };
        let changes = self.made(self.candidate.text, older, &violation.difference, violation.direction);
        let mut tried = Vec::new();
        for change in changes {
            let mut change = self.with_further_reasons(change, violation);
            if is_allowed_by_lenient(self.candidate.schema_type, &violation.difference, violation.direction, self.terms)
            {
                // Suggest LENIENT first, because a property that is declared without a type cannot get one later.
                change.hint.insert_str(0, "set the policy to LENIENT, which accepts new optional properties, or ");
            }
            tried.extend(self.tried(change));
        }
        tried
    }

    /// Returns a hint to revert the affected element, if that resolves the violation at index `at`.
    pub(super) fn restored(&mut self, at: usize) -> Option<String> {
        let violation = &self.told[at];
        let older = self.older_of(violation)?;
        self.effort.spend((self.candidate.text.len() + older.text.len()) * WORK_OF_BYTE);
        if self.effort.is_spent() {
            return None;
        }
        let mut changes = restored(self.candidate, older, &violation.difference, violation.direction).into_iter();
        changes.find_map(|change| self.tried(change).filter(|tried| self.worth(tried, at).is_some())).map(|it| it.hint)
    }

    /// Counts the violations that a fix resolves. Returns `None` if it leaves the one at index `at`, or adds one in
    /// that violation's direction or the level's.
    pub(super) fn worth(&self, tried: &Tried, at: usize) -> Option<usize> {
        let counts =
            |direction| direction == self.told[at].direction || directions(self.terms.level).contains(&direction);
        let less = self.directions.iter().zip(&tried.outcome.less).filter(|(direction, _)| counts(**direction));
        if tried.outcome.mends[at] { less.map(|(_, less)| *less).sum() } else { None }
    }

    fn made(&self, text: &str, older: &Older<'_>, difference: &Finding, direction: Direction) -> Vec<Mended> {
        match self.effort.is_spent() {
            true => Vec::new(),
            false => asked_for(self.candidate.schema_type, text, older, difference, direction, self.terms),
        }
    }

    /// Extends a fix to the remaining causes of a branch mismatch. The checker reports one cause at a time, so this
    /// alternates between fixing and checking.
    fn with_further_reasons(&mut self, mut change: Mended, violation: &Violation) -> Mended {
        let Violation { difference, direction, .. } = violation;
        let Some(older) = self.older_of(violation).filter(|_| difference.reason().is_some()) else { return change };
        let is_it = |next: &Finding| next.rule == difference.rule && next.path == difference.path;
        for _ in 1..MAX_REASONS {
            let found = self.read(&change.text).and_then(|new| self.broken(&new, older, *direction));
            let Some(next) = found.into_iter().flatten().find(|next| is_it(next) && next.because.is_some()) else {
                break;
            };
            let Some(further) = self.made(&change.text, older, &next, *direction).into_iter().next() else { break };
            let and = if change.hint.contains(", ") { ";" } else { " and" };
            change = Mended { hint: format!("{}{and} {}", change.hint, further.hint), text: further.text };
        }
        change
    }

    fn older_of(&self, violation: &Violation) -> Option<&'a Older<'a>> {
        self.older.iter().find(|older| older.version == violation.version)
    }

    fn tried(&mut self, Mended { hint, text }: Mended) -> Option<Tried> {
        let outcome = match self.known.get(&text) {
            Some(known) => known.clone(),
            None => {
                let outcome = self.read(&text).and_then(|new| self.outcome(&new)).map(Rc::new);
                self.known.insert(text, outcome.clone());
                outcome
            }
        };
        outcome.map(|outcome| Tried { hint, outcome })
    }

    fn outcome(&mut self, new: &Parsed) -> Option<Outcome> {
        let (mut mends, mut less) = (vec![false; self.told.len()], Vec::new());
        for direction in self.directions.clone() {
            less.push(self.less(new, direction, &mut mends));
            if less.ends_with(&[None]) && directions(self.terms.level).contains(&direction) {
                return None;
            }
        }
        Some(Outcome { mends, less })
    }

    /// Counts the violations resolved in one direction and marks them in `resolved`. Returns `None` if there is a new
    /// violation or the comparison fails.
    fn less(&mut self, new: &Parsed, direction: Direction, mends: &mut [bool]) -> Option<usize> {
        let mut less = 0;
        for older in self.older {
            let found = self.broken(new, older, direction)?;
            let Some(before) = self.before.get(&(older.version, direction)) else {
                found.is_empty().then_some(())?;
                continue;
            };
            if !found.iter().all(|difference| before.has(difference)) {
                return None;
            }
            let after = Broken::of(&found);
            less += before.len().saturating_sub(after.len());
            for (mends, violation) in mends.iter_mut().zip(self.told) {
                if (violation.version, violation.direction) == (older.version, direction) {
                    *mends = before.has_lost(&violation.difference, &after);
                }
            }
        }
        Some(less)
    }

    fn read(&mut self, text: &str) -> Option<Parsed> {
        self.effort.spend(text.len() * WORK_OF_BYTE);
        if self.effort.is_spent() {
            return None;
        }
        let Candidate { schema_type, references, .. } = *self.candidate;
        formats::read(schema_type, text, references, Reading::New, self.terms.profile).ok()
    }

    /// Returns the breaking findings between an edited schema and an earlier version.
    fn broken(&mut self, new: &Parsed, older: &Older<'_>, direction: Direction) -> Option<Vec<Finding>> {
        if self.effort.is_spent() {
            return None;
        }
        let (reader, writer) = match direction {
            Direction::Backward => (new, older.schema),
            Direction::Forward => (older.schema, new),
        };
        let Terms { profile, policy, .. } = *self.terms;
        let mut found = formats::differences_within(reader, writer, profile, policy, self.effort).ok()?;
        // With long paths, building the findings costs more than the comparison.
        self.effort.spend(found.iter().map(Finding::bytes).sum());
        found.retain(|difference| difference.breaks);
        Some(found)
    }
}
