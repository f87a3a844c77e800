//! Changes to `properties`, `required` and `patternProperties` that the registry misses.

use std::collections::HashSet;

use super::adviser::{Adviser, BYTES_OF_STEP, Pair, Segment};
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::json::access::{list, members};
use crate::compat::decoding::json::declared::{Rest, declares};
use crate::compat::decoding::json::vocabulary::is_anything;
use crate::compat::model::direction::Direction;
use crate::schema::json::{Object, Value};

impl<'v> Adviser<'_, 'v> {
    pub(super) fn properties(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        self.required(pair, new, old);
        self.patterns(pair, new, old);
        self.free_beside_patterns(pair, (new, old), Direction::Backward);
        self.free_beside_patterns(pair, (old, new), Direction::Forward);
    }

    /// Reports changes to `required` that the registry misses. Older releases compare it only for declared properties.
    fn required(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        if self.change.profile.json.is_some_and(|rules| rules.compares_all_required) {
            return;
        }
        let names = |object: &'v Object<'v>| list(object, "required").iter().filter_map(Value::as_str);
        let unlisted = |one: &'v Object<'v>, other: &'v Object<'v>| -> Vec<&'v str> {
            let others: HashSet<&str> = names(other).collect();
            names(one).filter(|name| !declares(one, name) && !others.contains(name)).collect()
        };
        // The registry accepts a new property with the schema `{}` in an open content model, even if it is required.
        let anything = |one: &'v Object<'v>, other: &'v Object<'v>| -> Vec<&'v str> {
            let listed = |name: &str| members(one, "properties").and_then(|properties| properties.get(name));
            let is_seen = |name: &&str| declares(other, name) || !listed(name).is_some_and(is_anything);
            names(one).filter(|name| !is_seen(name)).collect()
        };
        for (names, breaks) in [(anything(new, old), Breaks::ADDED), (anything(old, new), Breaks::REMOVED)] {
            for name in names {
                if self.spent_at(pair.place) {
                    return;
                }
                let verb = if breaks == Breaks::ADDED { "requires" } else { "no longer requires" };
                let what = format!("{} {verb} {name}, which may be anything", self.named(pair));
                let last = format!("required/{name}");
                self.ignored(pair, &last, "required properties that may be anything", breaks, &what);
            }
        }
        for (names, breaks, verb) in [
            (unlisted(new, old), Breaks::ADDED, "requires"),
            (unlisted(old, new), Breaks::REMOVED, "no longer requires"),
        ] {
            for name in names {
                if self.spent_at(pair.place) {
                    return;
                }
                let (unlisted, which) = match pair.is_branch {
                    // For a branch, omit "without declaring it": the enclosing schema may declare the property.
                    true => ("", "required properties that a branch does not declare itself"),
                    false => (" without declaring it as a property", "required properties that are not declared"),
                };
                let what = format!("{} {verb} {name}{unlisted}", self.named(pair));
                self.ignored(pair, &format!("required/{name}"), which, breaks, &what);
            }
        }
    }

    /// Reports changes to patternProperties, which the registry never compares.
    fn patterns(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        let (after, before) = (members(new, "patternProperties"), members(old, "patternProperties"));
        let all = |of: Option<&'v Object<'v>>| of.into_iter().flat_map(Object::iter).collect::<Vec<_>>();
        let get = |of: Option<&'v Object<'v>>, pattern: &str| of.and_then(|of| of.get(pattern));
        let (rest, old_rest) = (Rest::of(new), Rest::of(old));
        for (pattern, value) in all(after) {
            let (breaks, what) = match get(before, pattern) {
                Some(was) if self.same_children(pair, value, was) => continue,
                Some(_) => (Breaks::BOTH, "have a different schema than in"),
                None => {
                    let reaches = old_rest != Rest::Refused || self.lists_one_that_matches(old, pattern);
                    let breaks = Breaks { backward: reaches && !is_anything(value), forward: old_rest != Rest::Free };
                    (breaks, "have a schema, but had none in")
                }
            };
            self.pattern(pair, pattern, breaks, what);
        }
        for (pattern, value) in all(before) {
            if get(after, pattern).is_none() {
                let reaches = rest != Rest::Refused || self.lists_one_that_matches(new, pattern);
                let breaks = Breaks { backward: rest != Rest::Free, forward: reaches && !is_anything(value) };
                self.pattern(pair, pattern, breaks, "no longer have the schema that they had in");
            }
        }
    }

    /// Whether the pattern matches the name of a declared property, and so constrains it too.
    fn lists_one_that_matches(&mut self, object: &'v Object<'v>, pattern: &'v str) -> bool {
        let mut listed = members(object, "properties").into_iter().flat_map(Object::iter);
        listed.any(|(name, _)| self.schemas.is_found(pattern, name) == Some(true))
    }

    fn pattern(&mut self, pair: &Pair<'v>, pattern: &'v str, breaks: Breaks, what: &str) {
        if self.spent_at(pair.place) {
            return;
        }
        let of = self.named(pair);
        let what = format!("properties of {of} that match {pattern} {what} {}", self.version);
        let place = self.step(pair.place, Segment::Key("patternProperties"));
        self.ignored(&Pair { place, ..*pair }, pattern, "patternProperties", breaks, &what);
    }

    /// Reports a property that the reader declares and the writer leaves unconstrained. The registry misses it if the
    /// object has `patternProperties`.
    fn free_beside_patterns(
        &mut self,
        pair: &Pair<'v>,
        (reader, writer): (&'v Object<'v>, &'v Object<'v>),
        direction: Direction,
    ) {
        let Some(patterns) = members(writer, "patternProperties").filter(|patterns| patterns.len() > 0) else { return };
        if Rest::of(writer) != Rest::Free {
            return;
        }
        let listed: Vec<_> = members(reader, "properties").into_iter().flat_map(Object::iter).collect();
        for (name, value) in listed {
            let mut patterns = patterns.iter();
            if declares(writer, name)
                || is_anything(value)
                || patterns.any(|(pattern, _)| self.schemas.is_found(pattern, name) == Some(true))
            {
                continue;
            }
            let place = self.step(pair.place, Segment::Key("properties"));
            let place = self.step(place, Segment::Key(name));
            if self.spent_at(place) {
                return;
            }
            let breaks = match direction {
                Direction::Backward => Breaks::ADDED,
                Direction::Forward => Breaks::REMOVED,
            };
            let what = match direction {
                Direction::Backward => format!(
                    "{} was added, and {} allows undeclared properties, so its data may have any value there",
                    self.subject(place),
                    self.version
                ),
                Direction::Forward => format!(
                    "{} was removed, and this schema allows undeclared properties, so new data may have any value \
                     there",
                    self.subject(place)
                ),
            };
            self.ignored(&Pair { place, ..*pair }, "", "undeclared properties beside patternProperties", breaks, &what);
        }
    }

    /// Charges the work budget for building a path. Returns true if the budget is spent or no more losses fit.
    pub(super) fn spent_at(&mut self, place: usize) -> bool {
        self.schemas.spent(self.places[place].length / BYTES_OF_STEP) || self.collected.is_exhausted()
    }
}
