//! Selects the branches of a reader's `oneOf` and `anyOf` that apply to one case (a single branch and type) of the
//! writer.

use std::collections::{HashMap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::rc::Rc;

use super::keywords::unproven;
use super::types::{describe_types, describe_value};
use crate::compat::consumer::cause::Cause;
use crate::compat::consumer::text::quoted;
use crate::compat::decoding::json::prover::closed::{ClosedProver, Shape, Union};
use crate::compat::explain::json::types::OBJECT;

/// Properties with their enumerated values.
type Tags<'v> = Vec<(&'v str, HashSet<Box<str>>)>;

#[derive(Default)]
pub(super) struct Selector<'v> {
    /// The branches of each reader union, cached because they are examined for every case of the writer.
    unions: HashMap<usize, Rc<[Branch<'v>]>>,
}

struct Branch<'v> {
    shape: Shape<'v>,
    tags: Tags<'v>,
}

impl<'v> Selector<'v> {
    /// Replaces each union in the reader with the branches that apply to the writer. Returns the resulting shape, if
    /// any branch applies, and the problems found.
    pub(super) fn select(
        &mut self,
        prover: &mut ClosedProver<'_, 'v>,
        reader: &Shape<'v>,
        writer: &Shape<'v>,
    ) -> (Option<Shape<'v>>, Vec<Cause>) {
        let (mut reader, mut causes) = (reader.clone(), Vec::new());
        while let Some(union) = reader.next_union() {
            let branches = self.branches(prover, union);
            if prover.spend(1 + branches.len() / 8) {
                return (None, causes);
            }
            let options: Vec<&Branch<'v>> = branches.iter().filter(|it| it.shape.types & writer.types != 0).collect();
            let chosen = match options[..] {
                [only] => vec![only],
                _ => choose(prover, union, &options, (&reader, writer), &mut causes),
            };
            let chosen: Vec<&Shape<'v>> = chosen.iter().map(|branch| &branch.shape).collect();
            match prover.choose(&reader, union, &chosen) {
                _ if causes.iter().any(Cause::rejects_all) => return (None, causes),
                Some(narrowed) => reader = narrowed,
                None => return (None, vec![Cause::NoBranch { writer: describe_types(writer.types) }]),
            }
        }
        if !reader.is_complete() {
            causes.push(Cause::TooComplex);
        }
        (Some(reader), causes)
    }

    fn branches(&mut self, prover: &mut ClosedProver<'_, 'v>, union: Union<'v>) -> Rc<[Branch<'v>]> {
        let branches = self.unions.entry(union.id()).or_insert_with(|| {
            let shapes: Vec<Shape<'v>> = prover.branches(union).into_iter().flatten().collect();
            let has_objects = shapes.iter().filter(|shape| shape.types & OBJECT != 0).count() > 1;
            let branch = |shape| Branch { tags: if has_objects { prover.tags(&shape) } else { Vec::new() }, shape };
            shapes.into_iter().map(branch).collect()
        });
        Rc::clone(branches)
    }
}

/// Chooses among the branches that have the writer's type: those that accept it, or else the closest.
fn choose<'b, 'v>(
    prover: &mut ClosedProver<'_, 'v>,
    union: Union<'v>,
    options: &[&'b Branch<'v>],
    (reader, writer): (&Shape<'v>, &Shape<'v>),
    causes: &mut Vec<Cause>,
) -> Vec<&'b Branch<'v>> {
    let tags = if writer.types == OBJECT { prover.tags(writer) } else { Vec::new() };
    prover.spend(options.iter().map(|option| option.tags.len() * tags.len()).sum::<usize>() / 16);
    let mut possible = options.to_vec();
    possible.retain(|option| conflicts(&option.tags, &tags).next().is_none());
    if let Some(values) = prover.listed(writer) {
        let keys: HashSet<&str> = values.iter().map(|value| &*value.key).collect();
        possible
            .retain(|it| prover.listed(&it.shape).is_none_or(|own| own.iter().any(|value| keys.contains(&*value.key))));
    }
    if possible.is_empty() {
        causes.push(Cause::NoBranch { writer: describe_case(prover, writer, &tags, options) });
        return possible;
    }
    let accepting: Vec<&Branch<'v>> = match possible[..] {
        [_] => possible.clone(),
        _ => possible.iter().copied().filter(|option| prover.accepts(&option.shape, writer)).collect(),
    };
    if accepting.is_empty() {
        let closest = closest(prover, &possible, writer);
        if closest.is_none() {
            // No single branch accepts all values, but together they might, so only warn.
            causes.push(unproven(prover, union.keyword, None, writer));
        }
        return closest.into_iter().collect();
    }
    if union.keyword == "oneOf" {
        let written = Written::of(writer);
        let has_rival = options.iter().any(|it| !std::ptr::eq(*it, accepting[0]) && !written.never_matches(it, &tags));
        if has_rival
            && prover.accepts(&accepting[0].shape, writer)
            && !prover.unproven(reader, writer, |keyword| keyword == "oneOf").is_empty()
        {
            causes.push(match accepting.len() > 1 && !writer.is_exclusive() {
                true => Cause::SeveralBranches,
                false => unproven(prover, union.keyword, None, writer),
            });
        }
    }
    accepting
}

/// The properties that one branch of the writer declares and requires.
struct Written<'v> {
    /// The writer's declared properties. `None` if it can also write undeclared ones.
    declared: Option<HashSet<&'v str>>,
    required: HashSet<&'v str>,
}

impl<'v> Written<'v> {
    fn of(writer: &Shape<'v>) -> Written<'v> {
        let keywords = ["patternProperties", "if", "dependencies", "dependentSchemas"];
        let is_open = writer.is_map() || keywords.iter().any(|keyword| writer.keyword(keyword).is_some());
        let declared = writer.named("properties").chain(writer.required_names());
        Written {
            declared: (writer.types == OBJECT && !is_open).then(|| declared.collect()),
            required: writer.required(),
        }
    }

    /// Whether a reader branch can never match: it requires a property that the writer never writes, or a different
    /// discriminator value.
    fn never_matches(&self, branch: &Branch<'v>, tags: &Tags<'v>) -> bool {
        let is_there = |name| self.required.contains(name) || branch.shape.required_names().any(|it| it == name);
        conflicts(&branch.tags, tags).any(is_there)
            || self.declared.as_ref().is_some_and(|all| branch.shape.required_names().any(|name| !all.contains(name)))
    }
}

/// Returns the discriminator properties for which the two sides have no value in common.
fn conflicts<'t, 'v>(one: &'t Tags<'v>, other: &'t Tags<'v>) -> impl Iterator<Item = &'v str> + 't {
    let is_disjoint = |(name, values): &&(&str, HashSet<Box<str>>)| {
        other.iter().any(|(other, others)| name == other && values.is_disjoint(others))
    };
    one.iter().filter(is_disjoint).map(|(name, _)| *name)
}

/// Returns the reader branch that shares the most properties with the writer. If it rejects a value, the other branches
/// usually do too.
fn closest<'b, 'v>(
    prover: &mut ClosedProver<'_, 'v>,
    options: &[&'b Branch<'v>],
    writer: &Shape<'v>,
) -> Option<&'b Branch<'v>> {
    let written = Written::of(writer);
    let names: HashSet<&str> = writer.named("properties").collect();
    let mut score = |option: &Branch<'v>| {
        prover.spend(option.shape.named("properties").count() / 8);
        option.shape.named("properties").filter(|name| names.contains(name)).count()
    };
    let scored: Vec<(usize, &Branch<'v>)> = options.iter().map(|option| (score(option), *option)).collect();
    let best = scored.iter().map(|(score, _)| *score).max()?;
    let mut tied = scored.iter().filter(|(score, _)| *score == best).map(|(_, option)| *option);
    let first = tied.next()?;
    // Use the first best branch if there is no tie, or if no branch can match anyway.
    let is_hopeless = || options.iter().all(|option| written.never_matches(option, &Vec::new()));
    (tied.next().is_none() || is_hopeless()).then_some(first)
}

/// Describes a case of the writer by its discriminator, such as `an object with "kind": "refund"`, or else by its
/// values or type.
fn describe_case<'v>(
    prover: &mut ClosedProver<'_, 'v>,
    writer: &Shape<'v>,
    tags: &Tags<'v>,
    options: &[&Branch<'v>],
) -> String {
    let name = options.first().and_then(|option| conflicts(tags, &option.tags).next());
    let tag = tags.iter().find(|(other, _)| Some(*other) == name);
    match (tag.and_then(|(name, values)| Some((name, values.iter().min()?))), prover.listed(writer).as_deref()) {
        (Some((name, value)), _) => format!("an object with {}: {}", quoted(name), describe_value(value)),
        (None, Some([value, ..])) => describe_value(&value.key),
        _ => describe_types(writer.types),
    }
}

/// Labels that identify the writer's cases across versions. Objects are known by their constants, or else by their
/// properties.
pub(super) fn labels<'v>(prover: &mut ClosedProver<'_, 'v>, cases: &[Shape<'v>]) -> Vec<String> {
    let has_objects = cases.iter().filter(|case| case.types == OBJECT).count() > 1;
    let constants = |case: &Shape<'v>| {
        if !has_objects || case.types != OBJECT {
            return None;
        }
        let tags = prover.tags(case);
        let constants = tags.iter().filter(|(_, values)| values.len() == 1);
        Some(hash(constants.map(|(name, values)| (name, values.iter().next()))))
    };
    let constants: Vec<Option<u64>> = cases.iter().map(constants).collect();
    let mut counts: HashMap<u64, usize> = HashMap::new();
    constants.iter().flatten().for_each(|hash| *counts.entry(*hash).or_default() += 1);
    let label = |(case, constants): (&Shape<'v>, Option<u64>)| match constants {
        Some(constants) if constants != 0 && counts[&constants] == 1 => constants.to_string(),
        Some(_) => hash(case.named("properties")).to_string(),
        None => describe_types(case.types),
    };
    cases.iter().zip(constants).map(label).collect()
}

/// A hash that does not depend on the order. It is 0 for no items.
fn hash(items: impl Iterator<Item = impl Hash>) -> u64 {
    let one = |item| {
        let mut hasher = DefaultHasher::new();
        Hash::hash(&item, &mut hasher);
        hasher.finish()
    };
    items.map(one).fold(0, u64::wrapping_add)
}
