//! Proves that two subschemas have no valid data in common. Patterns, formats and conditionals are assumed to overlap.

use std::collections::HashSet;

use super::access::key;
use super::access::{list, members};
use super::declared::Rest;
use super::schemas::{Schemas, Side};
use super::types::{listed, types};
use crate::compat::explain::json::types::{ARRAY, NUMBER, OBJECT, STRING};
use crate::schema::json::{Dialect, Object, Subschema, Value};

/// The depth limit for nested properties.
const MAX_DEPTH: usize = 6;

impl<'v> Schemas<'v> {
    /// Whether no value matches both subschemas of one schema.
    pub(crate) fn are_disjoint(&mut self, side: Side, one: Subschema<'v>, other: Subschema<'v>) -> bool {
        self.no_common(side, one, other, 0)
    }

    fn no_common(&mut self, side: Side, one: Subschema<'v>, other: Subschema<'v>, depth: usize) -> bool {
        if depth > MAX_DEPTH {
            return false;
        }
        if self.spent(1) {
            return true;
        }
        let (one, other) = (self.followed(side, one), self.followed(side, other));
        let (object, other_object) = match (one.value, other.value) {
            (Value::Bool(false), _) | (_, Value::Bool(false)) => return true,
            (Value::Object(one), Value::Object(other)) => (one, other),
            _ => return false,
        };
        types(object) & types(other_object) == 0
            || no_common_value(object, other_object)
            || no_common_number(object, other_object)
            || no_common_length(object, other_object)
            || negates(object, other_object)
            || negates(other_object, object)
            || self.no_common_property(side, (one, object), (other, other_object), depth)
            || self.combination_excludes(side, (one, object), other, depth)
            || self.combination_excludes(side, (other, other_object), one, depth)
    }

    /// Whether both require a property, with disjoint schemas.
    fn no_common_property(
        &mut self,
        side: Side,
        (one, object): (Subschema<'v>, &'v Object<'v>),
        (other, other_object): (Subschema<'v>, &'v Object<'v>),
        depth: usize,
    ) -> bool {
        if types(object) & types(other_object) != OBJECT {
            return false;
        }
        let names = list(object, "required").iter().chain(list(other_object, "required"));
        for name in names.filter_map(Value::as_str) {
            let found = |of: &'v Object<'v>| members(of, "properties").and_then(|properties| properties.get(name));
            let is_excluded = |of: &'v Object<'v>| {
                found(of).is_none() && Rest::of(of) == Rest::Refused && members(of, "patternProperties").is_none()
            };
            if is_excluded(object) || is_excluded(other_object) {
                return true;
            }
            if let (Some(value), Some(other_value)) = (found(object), found(other_object)) {
                let value = self.written(side).child(one, value);
                let other_value = self.written(side).child(other, other_value);
                if self.no_common(side, value, other_value, depth + 1) {
                    return true;
                }
            }
        }
        false
    }

    /// Whether the allOf, anyOf or oneOf of one subschema rules out every value of the other.
    fn combination_excludes(
        &mut self,
        side: Side,
        (one, object): (Subschema<'v>, &'v Object<'v>),
        other: Subschema<'v>,
        depth: usize,
    ) -> bool {
        let all = self.parts(side, one, list(object, "allOf"));
        if all.into_iter().any(|branch| self.no_common(side, branch, other, depth + 1)) {
            return true;
        }
        ["anyOf", "oneOf"].into_iter().any(|keyword| {
            let branches = self.parts(side, one, list(object, keyword));
            !branches.is_empty() && branches.into_iter().all(|branch| self.no_common(side, branch, other, depth + 1))
        })
    }
}

/// Whether both enumerate their values, and share none.
fn no_common_value(one: &Object<'_>, other: &Object<'_>) -> bool {
    let values = |of: &Object<'_>| Some(listed(Dialect::Later, of)?.iter().map(key).collect::<HashSet<_>>());
    values(one).zip(values(other)).is_some_and(|(one, other)| one.is_disjoint(&other))
}

/// Whether both are numbers with disjoint ranges.
fn no_common_number(one: &Object<'_>, other: &Object<'_>) -> bool {
    let above = |one: &Object<'_>, other: &Object<'_>| {
        let exceeds = |low: &str, high: &str, even_equal: bool| match (number(one, low), number(other, high)) {
            (Some(low), Some(high)) => low > high || even_equal && low == high,
            _ => false,
        };
        exceeds("minimum", "maximum", false)
            || exceeds("exclusiveMinimum", "maximum", true)
            || exceeds("minimum", "exclusiveMaximum", true)
            || exceeds("exclusiveMinimum", "exclusiveMaximum", true)
    };
    let common = types(one) & types(other);
    common != 0 && common & !NUMBER == 0 && (above(one, other) || above(other, one))
}

/// Whether both are strings or arrays with disjoint lengths.
fn no_common_length(one: &Object<'_>, other: &Object<'_>) -> bool {
    let (low, high) = match types(one) & types(other) {
        STRING => ("minLength", "maxLength"),
        ARRAY => ("minItems", "maxItems"),
        _ => return false,
    };
    let above = |one: &Object<'_>, other: &Object<'_>| match (number(one, low), number(other, high)) {
        (Some(low), Some(high)) => low > high,
        _ => false,
    };
    above(one, other) || above(other, one)
}

/// One forbids the properties that the other requires: `"not": {"required": ["a"]}`.
fn negates(one: &Object<'_>, other: &Object<'_>) -> bool {
    let Some(negated) = members(one, "not").filter(|negated| negated.len() == 1 && negated.has("required")) else {
        return false;
    };
    let required = set_of(list(other, "required"));
    let forbidden = set_of(list(negated, "required"));
    types(other) == OBJECT && !forbidden.is_empty() && forbidden.iter().all(|name| required.contains(name))
}

fn set_of<'v>(names: &'v [Value<'v>]) -> std::collections::HashSet<&'v str> {
    names.iter().filter_map(Value::as_str).collect()
}

fn number(object: &Object<'_>, keyword: &str) -> Option<f64> {
    match object.get(keyword) {
        Some(Value::Number(text)) => text.parse().ok(),
        _ => None,
    }
}
