//! Verifies a fix by comparing the edited schema with all earlier versions.

use std::collections::HashMap;
use std::rc::Rc;
use std::sync::Arc;

use super::candidates::{is_allowed_by_lenient, minimal_fixes, reverts};
use super::model::{Candidate, Fix, Older, Terms};
use super::violation_set::ViolationSet;
use crate::compat::formats::{self, Parsed};
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::levels::{Violation, directions};
use crate::compat::model::profile::Policy;
use crate::compat::model::rule::json::{Listing, Part, Rule};
use crate::findings::LenientFor;
use crate::findings::Remedy;
use crate::schema::{Reading, Version};

/// A fix that introduces no new violation of the level.
#[derive(Clone)]
pub struct VerifiedFix {
    /// The description of the fix.
    pub(crate) hint: Remedy,
    /// The edited schema.
    pub(crate) text: Arc<str>,
    outcome: Rc<FixOutcome>,
}

/// The effect of a fix on the violations.
#[derive(Default)]
struct FixOutcome {
    /// For each reported violation, whether the fix resolves it.
    resolved: Vec<bool>,
    /// The number of violations resolved in each checked direction, or `None` if the fix adds one.
    resolved_count: Vec<Option<usize>>,
}

impl VerifiedFix {
    /// Whether both fixes produce the same schema text.
    pub(super) fn has_same_text(&self, other: &VerifiedFix) -> bool {
        Rc::ptr_eq(&self.outcome, &other.outcome)
    }
}

/// Verifies fixes and caches the results.
pub(super) struct FixVerifier<'a, 'e> {
    candidate: &'a Candidate<'a>,
    older: &'a [Older<'a>],
    reported: &'a [Violation],
    /// The violations of the unedited schema.
    before: HashMap<(Version, Direction), ViolationSet<'a>>,
    /// The directions of the level and of the reported violations.
    directions: Vec<Direction>,
    terms: &'a Terms<'a>,
    budget: &'e mut Budget,
    /// Results by edited text. `None` if the text does not parse or adds a violation of the level.
    cache: HashMap<Arc<str>, Option<Rc<FixOutcome>>>,
}

/// Budget cost per byte of editing and parsing a schema.
const COST_PER_BYTE: usize = 3;

/// Maximum number of causes within one branch that a single hint fixes.
const MAX_CAUSES: usize = 5;

impl<'a, 'e> FixVerifier<'a, 'e> {
    pub(super) fn new(
        candidate: &'a Candidate<'a>,
        older: &'a [Older<'a>],
        violations: &'a [Violation],
        reported: &'a [Violation],
        terms: &'a Terms<'a>,
        budget: &'e mut Budget,
    ) -> FixVerifier<'a, 'e> {
        let mut before: HashMap<_, ViolationSet<'a>> = HashMap::new();
        for Violation { version, direction, difference } in violations {
            before.entry((*version, *direction)).or_default().add(difference);
        }
        let is_asked = |direction: &Direction| {
            directions(terms.level).contains(direction) || reported.iter().any(|one| one.direction == *direction)
        };
        let directions = [Direction::Backward, Direction::Forward].into_iter().filter(is_asked).collect();
        FixVerifier { candidate, older, reported, before, directions, terms, budget, cache: HashMap::new() }
    }

    /// Returns the verified minimal fixes for a violation, best first.
    pub(super) fn verified_fixes(&mut self, violation: &Violation) -> Vec<VerifiedFix> {
        let Some(older) = self.older_of(violation) else { return Vec::new() };
        let changes = self.generate_fixes(self.candidate.text, older, &violation.difference, violation.direction);
        let mut verified = Vec::new();
        for change in changes {
            let (hint, text) = self.fix_remaining_causes(change, violation);
            verified.extend(self.verified(hint, text));
        }
        verified
    }

    /// Returns the hint to set the policy LENIENT, if the registry has it and it resolves the violation.
    ///
    /// It outranks the other fix, because a property that is declared without a type cannot get one later.
    pub(super) fn verified_lenient_policy(&mut self, violation: &Violation) -> Option<VerifiedFix> {
        let Violation { difference, direction, .. } = violation;
        let Candidate { schema_type, text, .. } = *self.candidate;
        if !is_allowed_by_lenient(schema_type, difference, *direction, self.terms) {
            return None;
        }
        let older = self.older_of(violation)?;
        let lenient = Terms { policy: Policy::Lenient, ..*self.terms };
        let made_optional = minimal_fixes(schema_type, text, older, difference, *direction, &lenient)
            .into_iter()
            .map(|fix| (Some(fix.hint.into()), fix.text));
        let (edit, text) = [(None, text.to_owned())].into_iter().chain(made_optional).find(|(_, text)| {
            let remaining = self.read(text).and_then(|new| self.findings_under(&lenient, &new, older, *direction));
            remaining.is_some_and(|remaining| remaining.iter().all(|other| other.path != difference.path))
        })?;
        let hint = Remedy::SetLenient(LenientFor::NewProperty(edit));
        Some(VerifiedFix { hint, text: text.into(), outcome: Rc::default() })
    }

    /// Leads with the policy LENIENT if that accepts a removed property as it is. A tool may have written the text.
    pub(super) fn with_lenient_policy_first(
        &self,
        violation: &Violation,
        edit: Option<VerifiedFix>,
    ) -> Option<VerifiedFix> {
        let Violation { difference, direction, .. } = violation;
        let edit = edit?;
        let is_removal = difference.rule.of_json() == Some(Rule::Listed(Part::Property, Listing::RemovedFromClosed));
        let has_lenient = self.terms.profile.json.is_some_and(|rules| rules.has_lenient);
        let is_only_backward = !directions(self.terms.level).contains(&Direction::Forward);
        let is_offered = is_removal && has_lenient && is_only_backward && *direction == Direction::Backward;
        Some(if is_offered {
            VerifiedFix { hint: Remedy::SetLenient(LenientFor::RemovedProperty(Box::new(edit.hint))), ..edit }
        } else {
            edit
        })
    }

    /// Returns a hint to revert the affected element, if that resolves the violation at index `at`.
    pub(super) fn verified_revert(&mut self, at: usize) -> Option<VerifiedFix> {
        let violation = &self.reported[at];
        let older = self.older_of(violation)?;
        self.budget.spend((self.candidate.text.len() + older.text.len()) * COST_PER_BYTE);
        if self.budget.is_spent() {
            return None;
        }
        let mut changes = reverts(self.candidate, older, &violation.difference, violation.direction).into_iter();
        changes.find_map(|Fix { hint, text }| {
            self.verified(Remedy::edit(hint), text).filter(|verified| self.score(verified, at).is_some())
        })
    }

    /// Counts the violations that a fix resolves. Returns `None` if it leaves the one at index `at`, or adds one in
    /// that violation's direction or the level's.
    pub(super) fn score(&self, verified: &VerifiedFix, at: usize) -> Option<usize> {
        let counts =
            |direction| direction == self.reported[at].direction || directions(self.terms.level).contains(&direction);
        let resolved_count =
            self.directions.iter().zip(&verified.outcome.resolved_count).filter(|(direction, _)| counts(**direction));
        if verified.outcome.resolved[at] {
            resolved_count.map(|(_, resolved_count)| *resolved_count).sum()
        } else {
            None
        }
    }

    fn generate_fixes(&self, text: &str, older: &Older<'_>, difference: &Finding, direction: Direction) -> Vec<Fix> {
        match self.budget.is_spent() {
            true => Vec::new(),
            false => minimal_fixes(self.candidate.schema_type, text, older, difference, direction, self.terms),
        }
    }

    /// Extends a fix to the remaining causes of a branch mismatch. The checker reports one cause at a time, so this
    /// alternates between fixing and checking.
    fn fix_remaining_causes(&mut self, Fix { hint, mut text }: Fix, violation: &Violation) -> (Remedy, String) {
        let Violation { difference, direction, .. } = violation;
        let Some(older) = self.older_of(violation).filter(|_| difference.reason().is_some()) else {
            return (Remedy::edit(hint), text);
        };
        let mut edits = vec![hint.into()];
        let is_it = |next: &Finding| next.rule == difference.rule && next.path == difference.path;
        for _ in 1..MAX_CAUSES {
            let found = self.read(&text).and_then(|new| self.breaking_findings(&new, older, *direction));
            let Some(next) = found.into_iter().flatten().find(|next| is_it(next) && next.because.is_some()) else {
                break;
            };
            let Some(further) = self.generate_fixes(&text, older, &next, *direction).into_iter().next() else {
                break;
            };
            edits.push(further.hint.into());
            text = further.text;
        }
        (Remedy::Edits(edits), text)
    }

    fn older_of(&self, violation: &Violation) -> Option<&'a Older<'a>> {
        self.older.iter().find(|older| older.version == violation.version)
    }

    fn verified(&mut self, hint: Remedy, text: String) -> Option<VerifiedFix> {
        let (text, outcome) = match self.cache.get_key_value(text.as_str()) {
            Some((text, outcome)) => (text.clone(), outcome.clone()),
            None => {
                let outcome = self.read(&text).and_then(|new| self.outcome(&new)).map(Rc::new);
                let text = Arc::<str>::from(text);
                self.cache.insert(text.clone(), outcome.clone());
                (text, outcome)
            }
        };
        outcome.map(|outcome| VerifiedFix { hint, text, outcome })
    }

    fn outcome(&mut self, new: &Parsed) -> Option<FixOutcome> {
        let (mut resolved, mut resolved_count) = (vec![false; self.reported.len()], Vec::new());
        for direction in self.directions.clone() {
            resolved_count.push(self.resolved_count(new, direction, &mut resolved));
            if resolved_count.ends_with(&[None]) && directions(self.terms.level).contains(&direction) {
                return None;
            }
        }
        Some(FixOutcome { resolved, resolved_count })
    }

    /// Counts the violations resolved in one direction and marks them in `resolved`. Returns `None` if there is a new
    /// violation or the comparison fails.
    fn resolved_count(&mut self, new: &Parsed, direction: Direction, resolved: &mut [bool]) -> Option<usize> {
        let mut resolved_count = 0;
        for older in self.older {
            let found = self.breaking_findings(new, older, direction)?;
            let Some(before) = self.before.get(&(older.version, direction)) else {
                found.is_empty().then_some(())?;
                continue;
            };
            if !found.iter().all(|difference| before.contains(difference)) {
                return None;
            }
            let after = ViolationSet::of(&found);
            resolved_count += before.len().saturating_sub(after.len());
            for (resolved, violation) in resolved.iter_mut().zip(self.reported) {
                if (violation.version, violation.direction) == (older.version, direction) {
                    *resolved = before.is_resolved_in(&violation.difference, &after);
                }
            }
        }
        Some(resolved_count)
    }

    fn read(&mut self, text: &str) -> Option<Parsed> {
        self.budget.spend(text.len() * COST_PER_BYTE);
        if self.budget.is_spent() {
            return None;
        }
        let Candidate { schema_type, references, .. } = *self.candidate;
        formats::read(schema_type, text, references, Reading::New, self.terms.profile).ok()
    }

    /// Returns the breaking findings between an edited schema and an earlier version.
    fn breaking_findings(&mut self, new: &Parsed, older: &Older<'_>, direction: Direction) -> Option<Vec<Finding>> {
        self.findings_under(self.terms, new, older, direction)
    }

    fn findings_under(
        &mut self,
        terms: &Terms<'_>,
        new: &Parsed,
        older: &Older<'_>,
        direction: Direction,
    ) -> Option<Vec<Finding>> {
        if self.budget.is_spent() {
            return None;
        }
        let (reader, writer) = match direction {
            Direction::Backward => (new, older.schema),
            Direction::Forward => (older.schema, new),
        };
        let Terms { profile, policy, .. } = *terms;
        let mut found = formats::differences_within(reader, writer, profile, policy, self.budget).ok()?;
        // With long paths, building the findings costs more than the comparison.
        self.budget.spend(found.iter().map(Finding::bytes).sum());
        found.retain(|difference| difference.breaks);
        Some(found)
    }
}
