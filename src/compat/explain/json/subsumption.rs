//! A conservative test of whether a new JSON Schema node accepts all data of an old one. It returns true only if that
//! is certain.

use std::borrow::Cow;
use std::collections::HashSet;

use super::describe;
use super::types::{ALL, ARRAY, BOOLEAN, FRACTION, INTEGER, NULL, NUMBER, OBJECT, STRING, Types};
use crate::compat::check::json::node::{At, Side};
use crate::schema::json::{
    ArrayNode, CombinedNode, Criterion, EnumNode, Kind, Number, NumberNode, ObjectNode, Schema, StringNode, by_value,
    shown,
};

/// The state of a bounded subschema test.
pub struct Subsumption<'s> {
    reader: &'s Schema,
    writer: &'s Schema,
    steps_left: usize,
    depth: usize,
    /// A limit was reached.
    is_cut: bool,
}

/// The step limit for one comparison: a few milliseconds.
const MAX_STEPS: usize = 50_000;

const MAX_DEPTH: usize = 30;

/// The number of properties searched for a discriminator.
pub const MAX_PROPERTIES: usize = 30;

impl<'s> Subsumption<'s> {
    pub fn new(reader: &'s Schema, writer: &'s Schema) -> Subsumption<'s> {
        Subsumption { reader, writer, steps_left: MAX_STEPS, depth: 0, is_cut: false }
    }

    pub fn spent(&self) -> usize {
        MAX_STEPS - self.steps_left
    }

    /// Whether the new node accepts all data of the old one.
    pub fn accepts(&mut self, new: At, old: At) -> bool {
        self.within(false, |subsumption| subsumption.takes_all(new, old))
    }

    fn takes_all(&mut self, new: At, old: At) -> bool {
        match (self.kind(new), self.kind(old)) {
            (Kind::Empty | Kind::True, _) | (_, Kind::False) => true,
            (Kind::Combined(all), _) if all.criterion == Criterion::All => {
                branches(new, all).all(|new| self.accepts(new, old))
            }
            (_, Kind::Combined(any)) if any.criterion != Criterion::All => {
                branches(old, any).all(|old| self.accepts(new, old))
            }
            (Kind::Combined(any), _) => self.one_accepts(&branches(new, any).collect::<Vec<_>>(), any.criterion, old),
            (_, Kind::Combined(all)) => {
                branches(old, all).any(|old| self.accepts(new, old)) || self.accepts_listed(new, old, all)
            }
            (Kind::Not(new_inner), Kind::Not(old_inner)) => {
                self.accepts(At { id: *old_inner, ..old }, At { id: *new_inner, ..new })
            }
            (Kind::Enum(new), Kind::Enum(old)) => {
                self.charge(new.keys.len() + old.keys.len());
                let keys: HashSet<Cow<'_, str>> = new.keys.iter().map(|key| by_value(key)).collect();
                old.keys.iter().all(|key| keys.contains(&by_value(key)))
            }
            (_, Kind::Enum(values)) => {
                self.charge(values.keys.len());
                values.keys.iter().all(|key| self.accepts_value(new, key))
            }
            (_, Kind::Const(value)) => self.accepts_value(new, value.key.as_deref().unwrap_or("n")),
            (Kind::Enum(values), old) => self.lists_all(values, old),
            _ => self.takes_plain(new, old),
        }
    }

    /// Whether the old allOf has an enum or const, and the new node accepts each of its values that has an allowed
    /// type.
    fn accepts_listed(&mut self, new: At, old: At, all: &CombinedNode) -> bool {
        let types = self.types(old);
        branches(old, all).any(|branch| {
            let Kind::Enum(EnumNode { keys }) = self.kind(branch) else { return false };
            self.charge(keys.len());
            keys.iter().all(|key| type_of(key) & types == 0 || self.accepts_value(new, key))
        })
    }

    /// Whether an enum includes everything in the old range, such as all integers from 1 to 3.
    fn lists_all(&mut self, values: &EnumNode, old: &Kind) -> bool {
        self.charge(values.keys.len());
        let keys: HashSet<Cow<'_, str>> = values.keys.iter().map(|key| by_value(key)).collect();
        match old {
            Kind::Boolean => keys.contains("t") && keys.contains("f"),
            Kind::Number(old) if is_whole(old) => {
                let (least, greatest) = whole_limits(old);
                let has = |whole: i64| keys.contains(&*Number::plain(&whole.to_string()).key());
                greatest - least < keys.len() as f64 && (least as i64..=greatest as i64).all(has)
            }
            _ => false,
        }
    }

    /// Whether the node is unconstrained.
    pub fn accepts_anything(&self, new: At) -> bool {
        matches!(self.kind(new), Kind::Empty | Kind::True)
    }

    /// Whether the new node certainly rejects some old data, by type or enumeration. Assumes that the old node is
    /// satisfiable.
    pub fn loses(&mut self, new: At, old: At) -> bool {
        self.within(false, |subsumption| subsumption.loses_some(new, old))
    }

    fn loses_some(&mut self, new: At, old: At) -> bool {
        match (self.kind(new), self.kind(old)) {
            (Kind::Not(new_inner), Kind::Not(old_inner)) => {
                self.loses(At { id: *old_inner, ..old }, At { id: *new_inner, ..new })
            }
            (_, Kind::Not(_) | Kind::Conditional(_)) => false,
            (Kind::Combined(all), _) if all.criterion == Criterion::All => {
                branches(new, all).any(|new| self.loses(new, old))
            }
            (_, Kind::Combined(any)) if any.criterion != Criterion::All => {
                branches(old, any).any(|old| self.loses(new, old))
            }
            (Kind::Enum(_) | Kind::Const(_), Kind::Enum(_) | Kind::Const(_)) => !self.accepts(new, old),
            (Kind::Enum(_) | Kind::Const(_), Kind::Number(_)) => !self.accepts(new, old),
            (Kind::Enum(_) | Kind::Const(_), Kind::String(_) | Kind::Object(_) | Kind::Array(_)) => true,
            (Kind::Combined(any), _) => {
                self.loses_type(new, old) || branches(new, any).all(|new| self.are_disjoint(new, old))
            }
            (Kind::Object(_), Kind::Object(_)) => self.loses_type(new, old) || self.are_disjoint(new, old),
            _ => self.loses_type(new, old),
        }
    }

    /// Whether the old node allows a type that the new one does not.
    pub fn loses_type(&mut self, new: At, old: At) -> bool {
        self.is_cut = false;
        let is_lost = self.types(old) & !self.types(new) != 0;
        is_lost && !self.is_cut
    }

    /// Whether one branch accepts all data of the old schema. For oneOf, the other branches must also reject the data.
    fn one_accepts(&mut self, branches: &[At], criterion: Criterion, old: At) -> bool {
        self.charge(branches.len());
        let Some(subsumption) = branches.iter().position(|new| self.accepts(*new, old)) else { return false };
        let mut others = (0..branches.len()).filter(|at| *at != subsumption);
        criterion == Criterion::Any || others.all(|at| self.are_disjoint(branches[at], old))
    }

    /// Whether two nodes are disjoint by type or by a required discriminator.
    pub fn are_disjoint(&mut self, one: At, other: At) -> bool {
        if self.types(one) & self.types(other) == 0 {
            return true;
        }
        let (Kind::Object(a), Kind::Object(b)) = (self.kind(one), self.kind(other)) else { return false };
        a.properties.iter().take(MAX_PROPERTIES).any(|property| {
            let same = b.property(&property.name, property.hash).filter(|same| same.required || property.required);
            let value = |at: At, id| self.only_value(At { id, ..at });
            same.and_then(|same| value(one, property.schema).zip(value(other, same.schema)))
                .is_some_and(|(a, b)| by_value(a) != by_value(b))
        })
    }

    /// Returns the comparison key of the only value that a node allows, if it allows exactly one.
    pub fn only_value(&self, at: At) -> Option<&'s str> {
        describe::only_value(self.schema(at.side), at.id)
    }

    fn takes_plain(&mut self, new: At, old: At) -> bool {
        let (new_kind, old_kind) = (self.kind(new), self.kind(old));
        match (new_kind, old_kind) {
            (Kind::Null, Kind::Null) | (Kind::Boolean, Kind::Boolean) => true,
            (Kind::String(a), Kind::String(b)) => (!a.requires_string || b.requires_string) && takes_string(a, b),
            (Kind::Number(a), Kind::Number(b)) => {
                (!a.requires_number || b.requires_number) && (!a.requires_integer || is_whole(b)) && takes_number(a, b)
            }
            (Kind::Object(a), Kind::Object(b)) => {
                (!a.requires_object || b.requires_object) && self.takes_object((new.side, a), (old.side, b))
            }
            (Kind::Array(a), Kind::Array(b)) => {
                (!a.requires_array || b.requires_array) && self.takes_array((new.side, a), (old.side, b))
            }
            // Without `type`, constraints apply only to values of their own type.
            (Kind::String(a), _) if !a.requires_string => self.types(old) & STRING == 0,
            (Kind::Number(a), _) if !a.requires_number => self.types(old) & (NUMBER) == 0,
            (Kind::Object(a), _) if !a.requires_object => self.types(old) & OBJECT == 0,
            (Kind::Array(a), _) if !a.requires_array => self.types(old) & ARRAY == 0,
            _ => false,
        }
    }

    fn accepts_value(&mut self, new: At, key: &str) -> bool {
        let is_of = |types: Types| type_of(key) & !types == 0;
        match self.kind(new) {
            Kind::Enum(values) => values.keys.iter().any(|known| by_value(known) == by_value(key)),
            Kind::Const(value) => by_value(value.key.as_deref().unwrap_or("n")) == by_value(key),
            Kind::Null => is_of(NULL),
            Kind::Boolean => is_of(BOOLEAN),
            Kind::String(string) => is_of(STRING) && takes_string(string, &only_text(key)),
            Kind::Number(number) if number.requires_integer => {
                is_of(INTEGER) && takes_number(number, &only_number(key))
            }
            Kind::Number(number) => is_of(NUMBER) && takes_number(number, &only_number(key)),
            _ => false,
        }
    }

    fn takes_object(&mut self, (side, new): (Side, &ObjectNode), (old_side, old): (Side, &ObjectNode)) -> bool {
        self.charge(new.properties.len() + old.properties.len() + new.required.len() + old.required.len());
        let required: HashSet<&str> = old.required.iter().map(|name| &**name).collect();
        let asks_for_more = new.required.iter().any(|name| !required.contains(&**name))
            || !is_within((new.min_properties, new.max_properties), (old.min_properties, old.max_properties))
            || new.unevaluated.is_some()
            || !(new.patterns.is_empty() && new.property_dependencies.is_empty())
            || !new.schema_dependencies.is_empty()
            || new.property_names.is_some();
        let is_closed = !old.permits_additional && old.patterns.is_empty();
        let takes_rest = match new.additional {
            Some(rest) => self.accepts_anything(side.at(rest)),
            None if new.permits_additional => true,
            None => is_closed && old.properties.iter().all(|one| new.property(&one.name, one.hash).is_some()),
        };
        !asks_for_more
            && takes_rest
            && new.properties.iter().all(|one| match old.property(&one.name, one.hash) {
                Some(before) => self.accepts(side.at(one.schema), old_side.at(before.schema)),
                None => is_closed || self.accepts_anything(side.at(one.schema)),
            })
    }

    fn takes_array(&mut self, (side, new): (Side, &ArrayNode), (old_side, old): (Side, &ArrayNode)) -> bool {
        let asks_for_more = new.unique_items && !old.unique_items
            || !is_within((new.min_items, new.max_items), (old.min_items, old.max_items))
            || new.unevaluated.is_some()
            || new.contains.is_some()
            || new.items.is_some()
            || !new.permits_additional;
        let takes_all = match (new.all_items, old.all_items) {
            (None, _) => true,
            (Some(new), Some(old)) => self.accepts(side.at(new), old_side.at(old)),
            (Some(new), None) => self.accepts_anything(side.at(new)),
        };
        !asks_for_more && takes_all
    }

    /// A superset of the types that a node allows.
    pub fn types(&mut self, at: At) -> Types {
        self.within(ALL, |subsumption| subsumption.types_of(at))
    }

    fn types_of(&mut self, at: At) -> Types {
        match self.kind(at) {
            Kind::False => 0,
            Kind::Null => NULL,
            Kind::Boolean => BOOLEAN,
            Kind::String(string) if string.requires_string => STRING,
            Kind::Number(number) if number.requires_integer => INTEGER,
            Kind::Number(number) if number.requires_number => NUMBER,
            Kind::Object(object) if object.requires_object => OBJECT,
            Kind::Array(array) if array.requires_array => ARRAY,
            Kind::Enum(EnumNode { keys }) => {
                self.charge(keys.len());
                keys.iter().fold(0, |types, key| types | type_of(key))
            }
            Kind::Const(value) => type_of(value.key.as_deref().unwrap_or("n")),
            Kind::Combined(combined) => {
                let is_all = combined.criterion == Criterion::All;
                let types = combined.branches.iter().map(|id| self.types(At { id: *id, ..at }));
                if is_all { types.fold(ALL, |all, one| all & one) } else { types.fold(0, |all, one| all | one) }
            }
            _ => ALL,
        }
    }

    /// Recurses, or returns `otherwise` at a limit.
    fn within<T>(&mut self, otherwise: T, look: impl FnOnce(&mut Self) -> T) -> T {
        if self.steps_left == 0 || self.depth == MAX_DEPTH {
            self.is_cut = true;
            return otherwise;
        }
        self.steps_left -= 1;
        self.depth += 1;
        let found = look(self);
        self.depth -= 1;
        found
    }

    /// Charges several steps to the work limit.
    fn charge(&mut self, many: usize) {
        self.steps_left = self.steps_left.saturating_sub(many);
    }

    fn kind(&self, at: At) -> &'s Kind {
        let schema = self.schema(at.side);
        &schema.node(schema.end_of_chain(at.id)).kind
    }

    fn schema(&self, side: Side) -> &'s Schema {
        match side {
            Side::Reader => self.reader,
            Side::Writer => self.writer,
        }
    }
}

fn branches(at: At, combined: &CombinedNode) -> impl Iterator<Item = At> {
    combined.branches.iter().map(move |id| At { id: *id, ..at })
}

/// Returns the JSON type of a value, given its comparison key.
fn type_of(key: &str) -> Types {
    let is_whole = |double: &str| double.parse::<f64>().is_ok_and(|double| double.fract() == 0.0);
    match key.split_at_checked(1) {
        Some(("n", _)) => NULL,
        Some(("t" | "f", _)) => BOOLEAN,
        Some(("s", _)) => STRING,
        Some(("i", _)) => INTEGER,
        Some(("d", double)) if is_whole(double) => INTEGER,
        Some(("[", _)) => ARRAY,
        Some(("{", _)) => OBJECT,
        _ => FRACTION,
    }
}

fn is_within((min, max): (Option<i32>, Option<i32>), (old_min, old_max): (Option<i32>, Option<i32>)) -> bool {
    min.is_none_or(|min| min <= old_min.unwrap_or(0)) && max.is_none_or(|max| old_max.is_some_and(|old| old <= max))
}

fn takes_string(new: &StringNode, old: &StringNode) -> bool {
    is_within((new.min_length, new.max_length), (old.min_length, old.max_length))
        && (new.pattern.is_none() || new.pattern == old.pattern)
        && (new.format.is_none() || new.format == old.format)
}

/// A string schema with exactly this value's length.
fn only_text(key: &str) -> StringNode {
    let length = i32::try_from(shown(key).chars().count()).ok();
    StringNode { min_length: length, max_length: length, ..StringNode::default() }
}

/// A number schema for exactly this value.
fn only_number(key: &str) -> NumberNode {
    let number = Some(Number::plain(&shown(key)));
    NumberNode {
        requires_integer: type_of(key) == INTEGER,
        minimum: number.clone(),
        maximum: number.clone(),
        multiple_of: number,
        ..NumberNode::default()
    }
}

fn takes_number(new: &NumberNode, old: &NumberNode) -> bool {
    accepts_limits(new, old)
        && accepts_multiples(new, old)
        && (new.exclusive == [false; 2] || new.exclusive == old.exclusive)
}

/// Whether the new numeric range contains the old one.
pub fn accepts_limits(new: &NumberNode, old: &NumberNode) -> bool {
    let (old_min, old_above) = (old.minimum.as_ref(), old.exclusive_minimum.as_ref());
    let (old_max, old_below) = (old.maximum.as_ref(), old.exclusive_maximum.as_ref());
    let is = |old: Option<&Number>, relation: fn(&Number, &Number) -> bool, new: &Number| {
        old.is_some_and(|old| relation(old, new))
    };
    let more = |a: &Number, b: &Number| a.double() > b.double();
    let less = |a: &Number, b: &Number| a.double() < b.double();
    let no_less = |a: &Number, b: &Number| a.double() > b.double() || a.java_equals(b);
    let no_more = |a: &Number, b: &Number| a.double() < b.double() || a.java_equals(b);
    let (least, greatest) = if is_whole(old) { whole_limits(old) } else { (f64::NEG_INFINITY, f64::INFINITY) };
    new.minimum
        .as_ref()
        .is_none_or(|new| is(old_min, no_less, new) || is(old_above, no_less, new) || least >= new.double())
        && new
            .exclusive_minimum
            .as_ref()
            .is_none_or(|new| is(old_min, more, new) || is(old_above, no_less, new) || least > new.double())
        && new
            .maximum
            .as_ref()
            .is_none_or(|new| is(old_max, no_more, new) || is(old_below, no_more, new) || greatest <= new.double())
        && new
            .exclusive_maximum
            .as_ref()
            .is_none_or(|new| is(old_max, less, new) || is(old_below, no_more, new) || greatest < new.double())
}

/// Whether only integers are valid.
fn is_whole(number: &NumberNode) -> bool {
    let is_multiple = |of: &Number| of.double() != 0.0 && of.double().fract() == 0.0;
    number.requires_integer || number.requires_number && number.multiple_of.as_ref().is_some_and(is_multiple)
}

/// The least and the greatest whole number within the limits.
fn whole_limits(of: &NumberNode) -> (f64, f64) {
    let inner = |limit: &Option<Number>, whole: fn(f64) -> f64, step: f64| {
        // Ignore limits beyond 2^53, where doubles cannot represent every integer.
        let double = limit.as_ref().map(Number::double).filter(|double| double.abs() < (1_u64 << 53) as f64)?;
        Some(if whole(double) == double { double + step } else { whole(double) })
    };
    let least = inner(&of.minimum, f64::ceil, 0.0).into_iter().chain(inner(&of.exclusive_minimum, f64::ceil, 1.0));
    let greatest =
        inner(&of.maximum, f64::floor, 0.0).into_iter().chain(inner(&of.exclusive_maximum, f64::floor, -1.0));
    (least.fold(f64::NEG_INFINITY, f64::max), greatest.fold(f64::INFINITY, f64::min))
}

/// Whether the multiples of the old number are multiples of the new one.
pub fn accepts_multiples(new: &NumberNode, old: &NumberNode) -> bool {
    let Some(of) = &new.multiple_of else { return true };
    let is_part_of_one = old.requires_integer && Number::plain("1").is_multiple_of(of) == Some(true);
    is_part_of_one || old.multiple_of.as_ref().is_some_and(|old| old.is_multiple_of(of) == Some(true))
}
