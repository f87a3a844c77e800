//! Decides whether two subschemas have the same constraints, ignoring annotations and `$ref` structure.

use std::collections::{HashSet, VecDeque};

use super::access::key;
use super::drafts;
use super::schemas::{Ids, Schemas, Side};
use super::vocabulary::is_anything;
use super::vocabulary::{Holds, constrains, keyword};
use crate::schema::json::{Dialect, Object, Subschema, Value};

/// The options of an equivalence check.
#[derive(Clone, Copy)]
struct Sides {
    one: Side,
    other: Side,
    /// A keyword that only one draft applies counts as a difference.
    by_draft: bool,
}

impl Sides {
    fn ids<'v>(self, one: Subschema<'v>, other: Subschema<'v>) -> Ids<'v> {
        (one.value, other.value, self.by_draft)
    }
}

type Pairs<'v> = VecDeque<(Subschema<'v>, Subschema<'v>)>;

impl<'v> Schemas<'v> {
    /// Whether a new and an old subschema are equivalent, ignoring their drafts.
    pub(crate) fn say_the_same(&mut self, new: Subschema<'v>, old: Subschema<'v>) -> bool {
        self.are_same(Sides { one: Side::New, other: Side::Old, by_draft: false }, new, old)
    }

    /// Whether two subschemas are equivalent.
    pub(crate) fn same_in(&mut self, one: (Side, Subschema<'v>), other: (Side, Subschema<'v>)) -> bool {
        self.are_same(Sides { one: one.0, other: other.0, by_draft: true }, one.1, other.1)
    }

    /// Returns true if the work limit is reached.
    fn are_same(&mut self, sides: Sides, one: Subschema<'v>, other: Subschema<'v>) -> bool {
        let pair = sides.ids(one, other);
        let mut seen = HashSet::new();
        // Breadth first, because most differences are shallow.
        let mut next: Pairs<'v> = VecDeque::from([(one, other)]);
        while let Some((one, other)) = next.pop_front() {
            if self.steps_left == 0 {
                return true;
            }
            self.spent(1);
            let (one, other) = (self.followed(sides.one, one), self.followed(sides.other, other));
            let is_same = match self.known_same.get(&sides.ids(one, other)) {
                Some(known) => *known,
                None => !seen.insert(sides.ids(one, other)) || self.keywords_match(sides, one, other, &mut next),
            };
            if !is_same {
                self.known_same.insert(pair, false);
                return false;
            }
        }
        // No difference was found, so every visited pair is equivalent, including recursive ones.
        self.known_same.extend(seen.into_iter().map(|pair| (pair, true)));
        true
    }

    /// Compares the keywords of two subschemas, and queues their children.
    fn keywords_match(&mut self, sides: Sides, one: Subschema<'v>, other: Subschema<'v>, next: &mut Pairs<'v>) -> bool {
        let (object, other_object) = match (one.value, other.value) {
            (Value::Object(object), Value::Object(other)) => (object, other),
            (Value::Bool(one), Value::Bool(other)) => return one == other,
            _ => return is_anything(one.value) && is_anything(other.value),
        };
        let (draft, other_draft) = (one.dialect(), other.dialect());
        let mut objects = [object, other_object].into_iter();
        if sides.by_draft && !objects.all(|object| drafts::mean_the_same(draft, other_draft, object)) {
            return false;
        }
        let count = |object: &Object<'v>| object.iter().filter(|(name, _)| constrains(name)).count();
        if count(object) != count(other_object) {
            return false;
        }
        for (name, value) in object.iter() {
            let Some(keyword) = keyword(name) else { continue };
            let Some(other_value) = other_object.get(name) else { return false };
            self.spent(1);
            let same = match keyword.holds {
                Holds::Schemas => self.children_of(sides, (one, value), (other, other_value), next),
                Holds::Named => self.named_children(sides, (one, value), (other, other_value), next),
                Holds::Set => set(value) == set(other_value),
                Holds::Value => key(value) == key(other_value),
            };
            if !same {
                return false;
            }
        }
        // Plain `$ref`s were already followed. One remains only beside other keywords, from draft 2019-09 on.
        let behind = |schemas: &mut Self, side, part: Subschema<'v>| {
            if part.dialect() == Dialect::Later { schemas.written(side).behind(part) } else { None }
        };
        match (behind(self, sides.one, one), behind(self, sides.other, other)) {
            (Some(one), Some(other)) => next.push_back((one, other)),
            (None, None) => {}
            _ => return false,
        }
        true
    }

    fn children_of(
        &mut self,
        sides: Sides,
        (one, value): (Subschema<'v>, &'v Value<'v>),
        (other, other_value): (Subschema<'v>, &'v Value<'v>),
        next: &mut Pairs<'v>,
    ) -> bool {
        let pairs: Vec<(&'v Value<'v>, &'v Value<'v>)> = match (value, other_value) {
            (Value::Array(items), Value::Array(others)) if items.len() == others.len() => {
                items.iter().zip(others).collect()
            }
            (Value::Array(_), _) | (_, Value::Array(_)) => return false,
            pair => vec![pair],
        };
        for (value, other_value) in pairs {
            let one = self.written(sides.one).child(one, value);
            let other = self.written(sides.other).child(other, other_value);
            next.push_back((one, other));
        }
        true
    }

    fn named_children(
        &mut self,
        sides: Sides,
        (one, value): (Subschema<'v>, &'v Value<'v>),
        (other, other_value): (Subschema<'v>, &'v Value<'v>),
        next: &mut Pairs<'v>,
    ) -> bool {
        let (Some(members), Some(others)) = (value.as_object(), other_value.as_object()) else { return false };
        if members.len() != others.len() {
            return false;
        }
        for (name, value) in members.iter() {
            let Some(other_value) = others.get(name) else { return false };
            if matches!(value, Value::Array(_)) || matches!(other_value, Value::Array(_)) {
                if set(value) != set(other_value) {
                    return false;
                }
                continue;
            }
            let one = self.written(sides.one).child(one, value);
            let other = self.written(sides.other).child(other, other_value);
            next.push_back((one, other));
        }
        true
    }
}

/// Returns the sorted, distinct comparison keys of a list's items, or the key of a single value.
pub(crate) fn set(value: &Value<'_>) -> Vec<Box<str>> {
    let mut keys: Vec<Box<str>> = match value {
        Value::Array(items) => items.iter().map(key).collect(),
        other => vec![key(other)],
    };
    keys.sort_unstable();
    keys.dedup();
    keys
}
