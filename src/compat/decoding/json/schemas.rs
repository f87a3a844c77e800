//! The two JSON Schemas under comparison: follows their `$ref`s, and limits the work spent on them.

use std::collections::HashMap;

use super::access::list;
use super::types::types_in;
use super::vocabulary::{self, is_anything};
use crate::compat::explain::json::types::ALL;
use crate::compat::model::json_path::COMBINATIONS;
use crate::compat::model::work;
use crate::schema::json::{Dialect, Patterns, RawSchema, Subschema, Value};

/// How many levels of nested allOf, anyOf and oneOf are searched for types.
pub(crate) const MAX_COMBINED: usize = 3;

/// This many units of pattern matching count as one step of the work budget.
const WORK_OF_STEP: usize = 16;

/// The longest `$ref` chain that is followed.
const MAX_CHAIN: usize = 64;

/// One of the two schemas.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Side {
    New,
    Old,
}

/// A cache key: the addresses of two subschemas, and whether drafts are considered.
pub(crate) type Ids<'v> = (*const Value<'v>, *const Value<'v>, bool);

/// A new and an old schema, with the work limit and the caches that all questions about them share.
pub(crate) struct Schemas<'v> {
    pub new: RawSchema<'v>,
    pub old: RawSchema<'v>,
    /// The remaining work, in subschemas visited or compared.
    pub steps_left: usize,
    /// Cached results of equivalence checks.
    pub(super) known_same: HashMap<Ids<'v>, bool>,
    patterns: Patterns<'v>,
}

impl<'v> Schemas<'v> {
    pub(crate) fn new(new: RawSchema<'v>, old: RawSchema<'v>, max_steps: usize) -> Schemas<'v> {
        Schemas { new, old, steps_left: max_steps, known_same: HashMap::new(), patterns: Patterns::default() }
    }

    /// Follows a chain of `$ref`s, and stops at one whose sibling keywords also apply.
    pub(crate) fn followed(&mut self, side: Side, part: Subschema<'v>) -> Subschema<'v> {
        let mut part = part;
        for _ in 0..MAX_CHAIN {
            let counts_alone = part.dialect() != Dialect::Later
                || part
                    .value
                    .as_object()
                    .is_some_and(|object| !object.iter().any(|(name, _)| vocabulary::constrains(name)));
            if !counts_alone {
                break;
            }
            match self.written(side).behind(part) {
                Some(target) => part = target,
                None => break,
            }
        }
        part
    }

    /// Returns the target of a `$ref` in draft 2019-09 or later, where it applies together with its sibling keywords.
    pub(crate) fn beside(&mut self, side: Side, part: Subschema<'v>) -> Option<(Side, Subschema<'v>)> {
        let counts = part.dialect() == Dialect::Later;
        counts.then(|| self.written(side).behind(part)).flatten().map(|target| (side, target))
    }

    pub(crate) fn written(&mut self, side: Side) -> &mut RawSchema<'v> {
        match side {
            Side::New => &mut self.new,
            Side::Old => &mut self.old,
        }
    }

    pub(crate) fn parts(&mut self, side: Side, of: Subschema<'v>, values: &'v [Value<'v>]) -> Vec<Subschema<'v>> {
        values.iter().map(|value| self.written(side).child(of, value)).collect()
    }

    /// The types that a subschema and its branches allow.
    pub(crate) fn allowed_types(&mut self, (side, part): (Side, Subschema<'v>), depth: usize) -> u8 {
        let part = self.followed(side, part);
        let Some(object) = part.value.as_object() else { return if is_anything(part.value) { ALL } else { 0 } };
        let mut allowed_types = types_in(part.dialect(), object);
        if depth == MAX_COMBINED || self.spent(1) {
            return allowed_types;
        }
        if let Some(target) = self.beside(side, part) {
            allowed_types &= self.allowed_types(target, depth + 1);
        }
        for keyword in COMBINATIONS.into_iter().filter(|keyword| object.has(keyword)) {
            let branches = self.parts(side, part, list(object, keyword));
            let rooms = branches.into_iter().map(|branch| self.allowed_types((side, branch), depth + 1));
            allowed_types &= match keyword {
                "allOf" => rooms.fold(ALL, |all, allowed_types| all & allowed_types),
                _ => rooms.fold(0, |any, allowed_types| any | allowed_types),
            };
        }
        allowed_types
    }

    /// Whether a pattern matches a name. None if it is unsupported or the budget is spent.
    pub(crate) fn is_found(&mut self, pattern: &'v str, name: &str) -> Option<bool> {
        if self.spent(1) {
            return None;
        }
        let (found, work) = self.patterns.search(pattern, name);
        self.spent(work / WORK_OF_STEP);
        found
    }

    /// Charges steps to the work budget. Returns true if it is spent.
    pub(crate) fn spent(&mut self, steps: usize) -> bool {
        work::count(steps);
        self.steps_left = self.steps_left.saturating_sub(steps);
        self.steps_left == 0
    }
}
