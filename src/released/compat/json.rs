//! JSON Schema comparison, as released in 0.1.0.

use crate::compat::explain::json;
use crate::compat::explain::sides::Sides;
use crate::compat::hint::json::{fix, revert};
use crate::compat::hint::model::Fix;
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Failure;
use crate::compat::model::profile::{JsonRules, Policy};
use crate::released::findings::Difference;
use crate::schema::json::Schema;

/// The result of a comparison.
#[derive(Clone, Debug)]
pub struct Compared {
    /// All differences.
    pub differences: Vec<Difference>,
    /// The registry's non-breaking differences vary between runs, because branches can be matched in several ways.
    pub is_unsettled: bool,
    /// The registry's own check of this pair is very slow.
    pub is_slow: bool,
    /// The checker skipped or approximated something; [`without_shortcuts`] may find more.
    pub took_shortcut: bool,
}

/// Lists how the reader's schema differs from the writer's, in the registry's order.
pub fn compare(
    reader: &Schema,
    writer: &Schema,
    rules: &JsonRules,
    policy: Policy,
    budget: &mut Budget,
) -> Result<Compared, Failure> {
    json::compare(reader, writer, rules, policy, budget).map(|it| Compared {
        differences: Difference::of_all(it.differences),
        is_unsettled: it.is_nondeterministic,
        is_slow: it.is_slow,
        took_shortcut: it.took_shortcut,
    })
}

/// Compares with the registry's quirks turned off.
pub fn without_shortcuts(
    reader: &Schema,
    writer: &Schema,
    rules: &JsonRules,
    policy: Policy,
) -> Result<Vec<Difference>, Failure> {
    json::without_shortcuts(reader, writer, rules, policy).map(Difference::of_all)
}

/// Renders the message for a difference.
pub fn sentence(difference: &Difference, reader: &str, writer: &str) -> String {
    json::render(&difference.finding(), Sides::named(reader, writer))
}

/// Suggests unverified edits of the new schema that may fix a difference.
pub fn mended(text: &str, difference: &Difference, direction: Direction, policy: Policy) -> Option<Fix> {
    fix::fix(text, &difference.finding(), direction, policy)
}

/// Suggests unverified edits that revert an element to the old schema.
pub fn restored(new: &str, old: &str, old_name: &str, difference: &Difference, direction: Direction) -> Vec<Fix> {
    revert::reverts(new, old, old_name, &difference.finding(), direction)
}

/// A suffix for the hint if the policy LENIENT would accept the difference. Otherwise empty.
pub fn other_way(difference: &Difference, direction: Direction, policy: Policy, has_lenient: bool) -> &'static str {
    match has_lenient && fix::is_accepted_by_lenient(&difference.finding(), direction, policy) {
        true => "; the policy LENIENT accepts optional properties with a type",
        false => "",
    }
}
