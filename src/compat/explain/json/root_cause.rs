//! Finds the root cause of a mismatch in an allOf, anyOf or oneOf, for which the registry names no branch.
//!
//! The checker discards the findings inside branches, so this compares each branch with its closest counterpart again
//! until one pair breaks.

use super::subsumption::{MAX_PROPERTIES, Subsumption};
use super::{describe, impact};
use crate::compat::check::json::budget::Limits;
use crate::compat::check::json::checker::{Checker, MAX_DEPTH};
use crate::compat::check::json::findings::RawFinding;
use crate::compat::check::json::node::{At, Side, class};
use crate::compat::model::impact::Impact;
use crate::compat::model::json_path::name;
use crate::compat::model::profile::{JsonRules, Policy};
use crate::compat::model::rule::json::Rule;
use crate::schema::json::{CombinedNode, Criterion, Kind, Schema};

/// The root cause of a mismatch.
pub struct Reason {
    /// The underlying finding. Its path numbers branches as the reader's text does.
    pub found: RawFinding,
    pub writer_path: String,
    /// The branch's name, if it is needed to identify it.
    pub branch: Option<String>,
    /// The reader has no counterpart of this branch.
    pub is_lost: bool,
    /// Another branch may accept the data, or exclude it on the writer's side.
    pub is_uncertain: bool,
    /// Whether the writer may have the constraint in another allOf branch.
    pub may_have_moved: bool,
}

pub struct Explainer<'s> {
    reader: &'s Schema,
    writer: &'s Schema,
    rules: &'s JsonRules,
    policy: Policy,
    /// The checker for comparing branches. Created lazily, because most schemas never need it.
    checker: Option<Checker<'s>>,
}

/// A branch, or a plain subschema.
#[derive(Clone, Copy)]
struct Branch {
    at: At,
    place: usize,
}

/// The closest counterpart of a branch.
struct Like {
    branch: Branch,
    breach: RawFinding,
    /// Whether the two branches are each other's closest counterpart.
    is_mutual: bool,
}

/// The allOf, anyOf or oneOf on each side. `None` for a plain subschema.
struct Sides<'s> {
    old: Option<&'s CombinedNode>,
    new: Option<&'s CombinedNode>,
}

impl Sides<'_> {
    /// Whether each old branch needs a matching new one, rather than the reverse. The shorter list must be matched; for
    /// equal lengths it is the old one, except in an allOf.
    fn each_old_has_to_fit(&self) -> bool {
        let is_all = |one: &CombinedNode| one.criterion == Criterion::All;
        match (self.old, self.new) {
            (Some(old), Some(new)) if old.branches.len() != new.branches.len() => {
                old.branches.len() < new.branches.len()
            }
            (Some(one), _) | (None, Some(one)) => !is_all(one),
            (None, None) => true,
        }
    }

    /// Whether neither side is an allOf, so that data needs to match only one branch.
    fn is_choice(&self) -> bool {
        self.old.into_iter().chain(self.new).all(|combined| combined.criterion != Criterion::All)
    }
}

/// The depth limit for nested allOf, anyOf and oneOf.
const MAX_LEVELS: usize = 20;

/// The similarity score for a property with a single allowed value. It is probably a discriminator, so it outweighs
/// other similarities.
const WORTH_OF_VALUE: i32 = 100;

impl<'s> Explainer<'s> {
    pub fn new(reader: &'s Schema, writer: &'s Schema, rules: &'s JsonRules, policy: Policy) -> Explainer<'s> {
        Explainer { reader, writer, rules, policy, checker: None }
    }

    pub fn spent(&self) -> usize {
        self.checker.as_ref().map_or(0, |checker| checker.budget.spent_of(Limits::PARTS))
    }

    /// Returns the innermost cause of a breaking difference, if one can be found.
    pub fn reason(&mut self, found: &RawFinding, subsumption: &mut Subsumption<'s>) -> Option<Reason> {
        let mut reason = self.step(found, &found.path, subsumption)?;
        for _ in 1..MAX_LEVELS {
            let Some(inner) = self.step(&reason.found, &reason.writer_path, subsumption) else { break };
            reason = Reason {
                branch: inner.branch.or(reason.branch),
                is_uncertain: reason.is_uncertain || inner.is_uncertain,
                may_have_moved: reason.may_have_moved || inner.may_have_moved,
                ..inner
            };
        }
        Some(reason)
    }

    fn step(&mut self, found: &RawFinding, writer_path: &str, subsumption: &mut Subsumption<'s>) -> Option<Reason> {
        let is_whole = [Rule::TypeChanged, Rule::BranchesChanged].contains(&found.rule);
        let (old, new) = found.old.zip(found.new).filter(|_| is_whole)?;
        let sides = Sides { old: self.combined(old), new: self.combined(new) };
        // If the new schema drops a type, the outer finding already says so; do not look deeper.
        if sides.old.or(sides.new).is_none() || subsumption.loses_type(new, old) || self.checker().budget.is_spent() {
            return None;
        }
        let (old_branches, new_branches) = (branches(old, sides.old), branches(new, sides.new));
        self.checker().budget.work(old_branches.len() + new_branches.len());
        let each_old = sides.each_old_has_to_fit();
        let (one, like) = match each_old {
            true => self.unmatched(&sides, &old_branches, &new_branches, subsumption),
            false => self.unmatched(&sides, &new_branches, &old_branches, subsumption),
        }?;
        let (old_branch, new_branch) = in_order(one, like.branch);
        let are_disjoint = subsumption.are_disjoint(old_branch.at, new_branch.at);
        let is_of_value = [Rule::EnumChanged, Rule::EnumNarrowed].contains(&like.breach.rule);
        if sides.is_choice() && (!like.is_mutual || are_disjoint && !is_of_value) {
            return each_old.then(|| Reason {
                found: RawFinding { rule: Rule::SumNarrowed, old: Some(old_branch.at), ..found.clone() },
                writer_path: writer_path.to_owned(),
                branch: Some(self.lost_name(sides.old, old_branch, &new_branches)),
                is_lost: true,
                is_uncertain: false,
                may_have_moved: true,
            });
        }
        let is_other =
            |other: &&Branch, branch: Branch| other.at != branch.at && self.class(other.at) == self.class(branch.at);
        let others: Vec<&Branch> = new_branches.iter().filter(|other| is_other(other, new_branch)).collect();
        let is_one_of_many = !others.is_empty() || old_branches.iter().any(|other| is_other(&other, old_branch));
        let one_is_enough = sides.new.is_some_and(|combined| combined.criterion != Criterion::All);
        let branch = match are_disjoint {
            // The branches are disjoint, so the discriminator itself changed and cannot identify the branch.
            true => self.name(new_branch.at).map(str::to_owned),
            false => self.name_among(&sides, old_branch, new_branch),
        };
        let is_all = sides.old.is_some_and(|combined| combined.criterion == Criterion::All);
        let mut beside = old_branches.iter().filter(|other| is_all && other.at != old_branch.at);
        // A finding directly on the branch may be covered by a sibling allOf branch. Deeper ones are checked
        // separately.
        let is_of_part = !like.breach.path.contains('/');
        Some(Reason {
            may_have_moved: beside.clone().any(|other| self.has_limits(other.at) && !self.lists_values(other.at)),
            writer_path: joined(writer_path, sides.old, old_branch, &like.breach.path),
            branch: branch.filter(|_| is_one_of_many),
            is_lost: false,
            is_uncertain: one_is_enough
                && others.iter().any(|other| !subsumption.are_disjoint(old_branch.at, other.at))
                || is_of_part && beside.any(|other| self.has_limits(other.at)),
            found: RawFinding { path: joined(&found.path, sides.new, new_branch, &like.breach.path), ..like.breach },
        })
    }

    /// Identifies a branch by name, discriminator value or position.
    fn name_among(&self, sides: &Sides<'_>, old: Branch, new: Branch) -> Option<String> {
        let (combined, branch) = sides.new.map(|it| (it, new)).or(sides.old.map(|it| (it, old)))?;
        if let Some(name) = self.name(branch.at) {
            return Some(name.to_owned());
        }
        let schema = self.schema(branch.at);
        let tagged =
            describe::tag(schema, &combined.branches).and_then(|tag| describe::tagged(schema, branch.at.id, tag));
        let place = |combined: Option<&CombinedNode>, branch: Branch| combined.map(|it| it.written_at(branch.place));
        let place = match (place(sides.old, old), place(sides.new, new)) {
            (Some(old), Some(new)) => old.filter(|_| old == new),
            (old, new) => old.or(new).flatten(),
        };
        let by_place = place.filter(|_| sides.is_choice()).map(|place| format!("branch {}", place + 1));
        tagged.map(|words| format!("the {words}")).or(by_place)
    }

    /// Names an unmatched branch, adding its position if the name is ambiguous.
    fn lost_name(&self, combined: Option<&CombinedNode>, branch: Branch, others: &[Branch]) -> String {
        let schema = self.schema(branch.at);
        let tag = combined.and_then(|combined| describe::tag(schema, &combined.branches));
        let tagged =
            tag.filter(|_| self.name(branch.at).is_none()).and_then(|tag| describe::tagged(schema, branch.at.id, tag));
        let words = tagged.unwrap_or_else(|| describe::describe_branch(schema, branch.at.id).to_string());
        let sounds_the_same =
            |other: &Branch| describe::describe_branch(self.schema(other.at), other.at.id).to_string() == words;
        match combined.and_then(|combined| combined.written_at(branch.place)) {
            Some(place) if others.iter().any(sounds_the_same) => format!("{words} (branch {})", place + 1),
            _ => words,
        }
    }

    /// The first unmatched branch and its closest counterpart, preferring one that affects data.
    fn unmatched(
        &mut self,
        sides: &Sides<'_>,
        each: &[Branch],
        others: &[Branch],
        subsumption: &mut Subsumption<'s>,
    ) -> Option<(Branch, Like)> {
        let mut harmless = None;
        for &branch in each {
            if self.checker().budget.is_spent() {
                break;
            }
            let Some(like) = self.closest(branch, others) else { continue };
            let (old, new) = in_order(branch, like);
            let Some(inner) = self.nearest_breach(old.at, new.at) else { continue };
            let is_taken = others.iter().any(|&other| {
                let (old, new) = in_order(branch, other);
                self.nearest_breach(old.at, new.at).is_none()
            });
            if is_taken || self.is_duplicate(sides, old, &inner) {
                continue;
            }
            let is_mutual = self.closest(like, each).is_none_or(|back| back.at == branch.at);
            match self.harmful_breach(old.at, new.at, &inner, subsumption) {
                Some(breach) => return Some((branch, Like { branch: like, breach, is_mutual })),
                None => harmless = harmless.or(Some((branch, Like { branch: like, breach: inner, is_mutual }))),
            }
        }
        harmless
    }

    /// The nearest difference that affects data.
    fn harmful_breach(
        &mut self,
        old: At,
        new: At,
        nearest: &RawFinding,
        subsumption: &mut Subsumption<'s>,
    ) -> Option<RawFinding> {
        let (reader, writer, policy) = (self.reader, self.writer, self.policy);
        let mut does_harm = |found: &RawFinding| impact::impact(found, reader, writer, subsumption) != Impact::None;
        if does_harm(nearest) {
            return Some(nearest.clone());
        }
        let checker = self.checker();
        let before = checker.findings.mark();
        checker.compare(old, new).ok()?;
        let all = checker.findings.all_since(before);
        all.into_iter().find(|found| found.rule.breaks(policy) && does_harm(found))
    }

    /// Whether a sibling allOf branch constrains the same property.
    fn is_duplicate(&mut self, sides: &Sides<'_>, old: Branch, inner: &RawFinding) -> bool {
        let Some(all) = sides.old.filter(|combined| combined.criterion == Criterion::All) else { return false };
        self.checker().budget.work(all.branches.len());
        let mut others = all.branches.iter().map(|id| At { id: *id, ..old.at }).filter(|other| *other != old.at);
        others.any(|other| self.declares(other, &inner.path, 0))
    }

    /// The shallowest breaking difference. None if there is none or the budget is spent.
    fn nearest_breach(&mut self, old: At, new: At) -> Option<RawFinding> {
        let checker = self.checker();
        let before = checker.findings.mark();
        if checker.compare(old, new).is_err() {
            // The checker stopped midway and cannot be reused.
            checker.budget.steps = 0;
            return None;
        }
        checker.findings.nearest_since(before)
    }

    fn checker(&mut self) -> &mut Checker<'s> {
        self.checker.get_or_insert_with(|| {
            let mut checker = Checker::new(self.reader, self.writer, self.rules, self.policy, MAX_DEPTH);
            (checker.budget, checker.is_in_rounds) = (Limits::PARTS, true);
            checker
        })
    }

    /// The counterpart by name, else by similarity, else by position.
    fn closest(&mut self, of: Branch, among: &[Branch]) -> Option<Branch> {
        self.checker().budget.work(among.len());
        let name = self.name(of.at);
        if let Some(same) = among.iter().find(|other| name.is_some() && self.name(other.at) == name) {
            return Some(*same);
        }
        let alike = among.iter().filter(|other| self.class(other.at) == self.class(of.at));
        let alike: Vec<&Branch> = alike.collect();
        self.checker().budget.work(alike.len() * MAX_PROPERTIES);
        let likeness = |other: &&&Branch| (self.likeness(of.at, other.at), other.place == of.place);
        alike.iter().rev().max_by_key(likeness).map(|other| **other)
    }

    fn likeness(&self, one: At, other: At) -> i32 {
        let (Kind::Object(a), Kind::Object(b)) = (self.kind(one), self.kind(other)) else { return 0 };
        let subsumption = Subsumption::new(self.reader, self.writer);
        let value = |at: At, id| subsumption.only_value(At { id, ..at });
        let common = a.properties.iter().take(MAX_PROPERTIES).filter_map(|property| {
            let same = b.property(&property.name, property.hash)?;
            Some(match value(one, property.schema).zip(value(other, same.schema)) {
                Some((one, other)) if one == other => WORTH_OF_VALUE,
                Some(_) => -WORTH_OF_VALUE,
                None => 1,
            })
        });
        common.sum()
    }

    /// Whether a branch declares the first property of a path.
    fn declares(&mut self, at: At, path: &str, level: usize) -> bool {
        let Some((_, rest)) = path.split_once('/').filter(|(first, _)| matches!(*first, "properties" | "required"))
        else {
            return false;
        };
        let name = rest.split('/').next().map(name).unwrap_or_default();
        match self.kind(at) {
            Kind::Object(object) => {
                self.checker().budget.work(object.properties.len());
                object.properties.iter().any(|property| *property.name == *name)
            }
            Kind::Combined(combined) if level < MAX_LEVELS => {
                combined.branches.iter().any(|id| self.declares(At { id: *id, ..at }, path, level + 1))
            }
            _ => false,
        }
    }

    fn lists_values(&self, at: At) -> bool {
        matches!(self.kind(at), Kind::Enum(_) | Kind::Const(_))
    }

    /// Whether a branch has constraints besides its type.
    fn has_limits(&self, at: At) -> bool {
        match self.kind(at) {
            Kind::Combined(types) if types.is_synthetic && types.criterion != Criterion::All => {
                types.branches.iter().any(|id| self.has_limits(At { id: *id, ..at }))
            }
            kind => describe::has_limits(kind),
        }
    }

    fn name(&self, at: At) -> Option<&'s str> {
        describe::name(self.schema(at), at.id)
    }

    fn class(&self, at: At) -> u8 {
        class(self.kind(at))
    }

    fn combined(&self, at: At) -> Option<&'s CombinedNode> {
        match self.kind(at) {
            Kind::Combined(combined) => Some(combined),
            _ => None,
        }
    }

    fn kind(&self, at: At) -> &'s Kind {
        let schema = self.schema(at);
        &schema.node(schema.end_of_chain(at.id)).kind
    }

    fn schema(&self, at: At) -> &'s Schema {
        if at.side == Side::Reader { self.reader } else { self.writer }
    }
}

/// Orders two branches as `(old, new)`.
fn in_order(one: Branch, other: Branch) -> (Branch, Branch) {
    if one.at.side == Side::Writer { (one, other) } else { (other, one) }
}

fn branches(at: At, combined: Option<&CombinedNode>) -> Vec<Branch> {
    let Some(combined) = combined else { return vec![Branch { at, place: 0 }] };
    combined.branches.iter().enumerate().map(|(place, id)| Branch { at: At { id: *id, ..at }, place }).collect()
}

/// Joins an outer path, a branch and an inner path. An allOf that the loader built from sibling keywords adds no
/// segment.
fn joined(outer: &str, combined: Option<&CombinedNode>, branch: Branch, inner: &str) -> String {
    let listed = combined.and_then(|combined| Some((combined.criterion, combined.written_at(branch.place)?)));
    let branch = listed.map(|(criterion, place)| format!("{}/{place}", criterion.keyword())).unwrap_or_default();
    [outer, &branch, inner].into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("/")
}
