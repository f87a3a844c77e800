//! Advice for JSON Schema. Works on the raw keywords, because the registry's model drops those that it ignores.
//!
//! Visits each pair of subschemas once. They are paired by path, and branches by similarity.

mod adviser;
mod branches;
mod content_model;
mod keywords;
mod limits;
#[cfg(test)]
mod messages_tests;
mod properties;
#[cfg(test)]
pub(super) mod tests;
mod unproven;

use std::collections::HashSet;

use super::comparison::{BOTH, Compared};
use super::model::{Advice, Change, Found};
use crate::codes::Code;
use crate::compat::decoding::json::access::{in_both, list, members};
use crate::compat::decoding::json::schemas::Side;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::impact::Impact;
use crate::compat::model::levels::directions;
use crate::compat::model::rule::json::Rule;
use crate::schema::json::{Object, RawSchema, Schema, Value};
use adviser::{Adviser, MAX_STEPS, Pair, Segment, covered, place_in_data};

pub(super) fn of_change(
    change: &Change<'_>,
    compared: &mut Compared,
    new: &Schema,
    old: &Schema,
    reported: &[Advice],
) -> Found {
    let mut found = Found { advice: content_model::of_differences(change, compared), is_cut: false };
    let (Some(new), Some(old)) = (new.texts(), old.texts()) else { return found };
    let (Some(new), Some(old)) = (RawSchema::open(&new), RawSchema::open(&old)) else { return found };
    let mut adviser = Adviser {
        covered: reported.iter().chain(&found.advice).map(covered).collect(),
        rejected: rejected(compared),
        ..Adviser::new(change, new, old)
    };
    for direction in BOTH {
        let is_proven = adviser.is_proven(direction);
        compared.record_proof(direction, is_proven);
        if is_proven == Some(true) {
            adviser.proven.add(direction.into());
        }
    }
    adviser.schemas.steps_left = MAX_STEPS;
    adviser.walk();
    adviser.covered.extend(adviser.collected.iter().map(covered));
    for direction in BOTH {
        let is_accepted = change.promises(direction) && compared.holds(direction) == Some(true);
        if is_accepted && !adviser.proven.has(direction) {
            found.is_cut |= adviser.report_unproven(direction);
        }
    }
    // An advice rule may have found invalid data even where the prover ran out of budget.
    for direction in BOTH {
        if adviser.breaks.has(direction) {
            compared.record_proof(direction, Some(false));
        }
    }
    found.add(adviser.collected.into_found(false));
    // The loss of a required property stands for the warning that the registry ignores it.
    let losses = found.advice.iter().filter(|advice| advice.misreads());
    let required: HashSet<_> = losses.map(|advice| (Code::IgnoredKeyword, place_in_data(&advice.path))).collect();
    found.advice.retain(|advice| !advice.path.contains("/required/") || !required.contains(&covered(advice)));
    found
}

/// The advice that may be a loss, for a change that the registry accepts.
pub(super) fn misreadings(change: &Change<'_>, new: &Schema, old: &Schema) -> Found {
    let (Some(new), Some(old)) = (new.texts(), old.texts()) else { return Found::default() };
    let (Some(new), Some(old)) = (RawSchema::open(&new), RawSchema::open(&old)) else { return Found::default() };
    let mut adviser = Adviser::new(change, new, old);
    let is_cut = directions(change.level).iter().any(|direction| adviser.report_unproven(*direction));
    adviser.collected.into_found(is_cut)
}

/// Returns the locations in the data where the registry already reports a type change.
fn rejected(compared: &Compared) -> HashSet<(Direction, String)> {
    let is_whole = |one: &&Finding| {
        let is_about_a_whole =
            matches!(one.rule.of_json(), Some(Rule::TypeChanged | Rule::CombinationChanged | Rule::BranchesChanged));
        one.breaks && one.harm != Impact::None && is_about_a_whole
    };
    let all = BOTH.into_iter().flat_map(|direction| {
        let wholes = compared.differences(direction).iter().filter(is_whole);
        wholes.map(move |one| (direction, place_in_data(&one.path)))
    });
    all.collect()
}

impl<'v> Adviser<'_, 'v> {
    fn walk(&mut self) {
        let (new, old) = (self.schemas.new.root(), self.schemas.old.root());
        let mut next = vec![Pair { new, old, place: 0, is_branch: false, is_negated: false }];
        while let Some(pair) = next.pop() {
            if self.collected.is_full() || self.schemas.steps_left == 0 {
                return;
            }
            if self.seen.insert((pair.new.value, pair.old.value, pair.is_negated)) {
                self.schemas.spent(1);
                self.spent_at(pair.place);
                let found = next.len();
                self.visit_pair(pair, &mut next);
                next[found..].reverse();
            }
        }
    }

    fn visit_pair(&mut self, pair: Pair<'v>, next: &mut Vec<Pair<'v>>) {
        self.siblings(&pair);
        // Check the keywords beside a `$ref` first. The second call checks its target.
        self.drafts(&pair);
        let (new, old) = (self.schemas.followed(Side::New, pair.new), self.schemas.followed(Side::Old, pair.old));
        let pair = Pair { new, old, ..pair };
        let (Some(new), Some(old)) = (new.value.as_object(), old.value.as_object()) else { return };
        self.drafts(&pair);
        self.keywords(&pair, new, old);
        self.limits(&pair, new, old);
        self.properties(&pair, new, old);
        self.children(&pair, new, old, next);
        self.combinations(&pair, new, old, next);
    }

    /// Queues the children that both subschemas have.
    fn children(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>, next: &mut Vec<Pair<'v>>) {
        for keyword in ["items", "additionalItems", "additionalProperties", "unevaluatedProperties", "unevaluatedItems"]
        {
            if let (Some(after), Some(before)) = (new.get(keyword), old.get(keyword)) {
                self.child(pair, keyword, after, before, next);
            }
        }
        if let (Some(after), Some(before)) = (new.get("not"), old.get("not")) {
            let negated = Pair { is_negated: !pair.is_negated, ..*pair };
            self.child(&negated, "not", after, before, next);
        }
        self.child_lists(pair, "items", list(new, "items"), list(old, "items"), next);
        self.child_lists(pair, "prefixItems", list(new, "prefixItems"), list(old, "prefixItems"), next);
        for keyword in ["properties", "dependencies", "dependentSchemas"] {
            let (Some(after), Some(before)) = (members(new, keyword), members(old, keyword)) else { continue };
            let around = self.step(pair.place, Segment::Key(keyword));
            let around = Pair { place: around, ..*pair };
            for (name, after, before) in in_both(after, before) {
                self.child(&around, name, after, before, next);
            }
        }
        self.uncompared(pair, new, old, next);
        self.listed_one_by_one(pair, new, old, next);
        // Plain `$ref`s were already followed. One remains only beside other keywords, from draft 2019-09 on.
        if let (Some(new), Some(old)) = (self.schemas.new.behind(pair.new), self.schemas.old.behind(pair.old)) {
            next.push(Pair { new, old, ..*pair });
        }
    }

    /// If the draft changed, queues the unchanged subschemas of keywords that the registry skips, because their meaning
    /// may have changed with the draft.
    fn uncompared(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>, next: &mut Vec<Pair<'v>>) {
        if pair.new.dialect() == pair.old.dialect() {
            return;
        }
        for keyword in ["propertyNames", "contains", "if", "then", "else"] {
            if let (Some(after), Some(before)) = (new.get(keyword), old.get(keyword))
                && self.same_children(pair, after, before)
            {
                self.child(pair, keyword, after, before, next);
            }
        }
        let around = Pair { place: self.step(pair.place, Segment::Key("patternProperties")), ..*pair };
        let patterns = members(new, "patternProperties").zip(members(old, "patternProperties"));
        for (pattern, after, before) in patterns.into_iter().flat_map(|(new, old)| in_both(new, old)) {
            if self.same_children(pair, after, before) {
                self.child(&around, pattern, after, before, next);
            }
        }
    }

    /// Pairs a property that only one side declares with the other side's schema for undeclared ones, unless that side
    /// has patterns.
    fn listed_one_by_one(&mut self, of: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>, next: &mut Vec<Pair<'v>>) {
        let listed = |object: &'v Object<'v>| members(object, "properties").into_iter().flat_map(Object::iter);
        let is_listed = |object, name| members(object, "properties").is_some_and(|listed| listed.has(name));
        let around = Pair { place: self.step(of.place, Segment::Key("properties")), ..*of };
        let rest_of = |object: &'v Object<'v>| {
            object.get("additionalProperties").filter(|_| members(object, "patternProperties").is_none())
        };
        if let Some(rest) = rest_of(old) {
            for (name, after) in listed(new).filter(|(name, _)| !is_listed(old, name)) {
                self.child(&around, name, after, rest, next);
            }
        }
        if let Some(rest) = rest_of(new) {
            for (name, before) in listed(old).filter(|(name, _)| !is_listed(new, name)) {
                self.child(&around, name, rest, before, next);
            }
        }
    }

    fn child(&mut self, of: &Pair<'v>, key: &'v str, new: &'v Value<'v>, old: &'v Value<'v>, next: &mut Vec<Pair<'v>>) {
        let place = self.step(of.place, Segment::Key(key));
        let (new, old) = (self.schemas.new.child(of.new, new), self.schemas.old.child(of.old, old));
        next.push(Pair { new, old, place, is_branch: false, ..*of });
    }

    fn child_lists(
        &mut self,
        of: &Pair<'v>,
        key: &'v str,
        new: &'v [Value<'v>],
        old: &'v [Value<'v>],
        next: &mut Vec<Pair<'v>>,
    ) {
        if new.is_empty() || old.is_empty() {
            return;
        }
        let around = self.step(of.place, Segment::Key(key));
        for (at, (new, old)) in new.iter().zip(old).enumerate() {
            let place = self.step(around, Segment::Index(at));
            let (new, old) = (self.schemas.new.child(of.new, new), self.schemas.old.child(of.old, old));
            next.push(Pair { new, old, place, is_branch: false, ..*of });
        }
    }
}
