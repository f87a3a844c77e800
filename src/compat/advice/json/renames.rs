//! Detects renamed properties. JSON Schema has no aliases, so values under the old name are lost.

use std::collections::HashMap;

use super::adviser::{Adviser, Pair, Segment};
use crate::compat::advice::code::Code;
use crate::compat::advice::messages::ACKNOWLEDGE;
use crate::compat::decoding::json::access::members;
use crate::compat::decoding::json::schemas::Side;
use crate::compat::model::direction::Direction;
use crate::compat::model::names::{describe, likeness};
use crate::schema::json::{Object, Value};

/// If more than this many properties were added or removed, only similar names count as renames.
const MAX_LEFT: usize = 1;

/// The name and schema of a property that only one side declares.
type Listed<'v> = (&'v str, &'v Value<'v>);

impl<'v> Adviser<'_, 'v> {
    /// Reports likely property renames. A rejection gets them too, because its help may lead to LENIENT.
    pub(super) fn renames(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        if pair.is_negated {
            return;
        }
        let (added, removed) = (only_in(new, old), only_in(old, new));
        if added.is_empty() || removed.is_empty() || self.schemas.spent(added.len() + removed.len()) {
            return;
        }
        let mut spelled: HashMap<String, Listed<'v>> =
            removed.iter().map(|removed| (describe(removed.0).concat(), *removed)).collect();
        for one in &added {
            let is_alone = added.len().max(removed.len()) <= MAX_LEFT;
            let same_words = spelled.remove(&describe(one.0).concat());
            let Some(was) = same_words.or(removed.first().copied().filter(|_| is_alone)) else { continue };
            let (new_types, old_types) = self.types_of(pair, *one, was);
            let is_alike = same_words.is_some() || likeness(&describe(one.0), &describe(was.0)) > 0;
            if new_types & old_types != 0 && (is_alike || new_types == old_types) {
                self.rename(pair, one.0, was.0);
            }
        }
    }

    /// The types that the new and the old property allow, as sets of bits.
    fn types_of(&mut self, pair: &Pair<'v>, (_, is): Listed<'v>, (_, was): Listed<'v>) -> (u8, u8) {
        let (is, was) = (self.schemas.new.child(pair.new, is), self.schemas.old.child(pair.old, was));
        (self.schemas.allowed_types((Side::New, is), 0), self.schemas.allowed_types((Side::Old, was), 0))
    }

    fn rename(&mut self, pair: &Pair<'v>, is: &'v str, was: &'v str) {
        let around = self.step(pair.place, Segment::Key("properties"));
        let (place, before) = (self.step(around, Segment::Key(is)), self.step(around, Segment::Key(was)));
        if self.spent_at(place) {
            return;
        }
        let (subject, before, version) = (self.subject(place), self.subject(before), &self.version);
        let so = match self.change.promises(Direction::Backward) {
            true => format!("readers of this schema do not find the values that {version} wrote as \"{was}\""),
            false => format!("readers with {version} do not find the values written as \"{is}\""),
        };
        let message = format!("{subject} was added and {before} of {version} was removed; if this is a rename, {so}");
        let remedy = format!("keep the name \"{was}\", or {ACKNOWLEDGE} if the properties are unrelated");
        self.add_advice(Code::RenameWithoutAlias, self.path(place, ""), message, remedy);
    }
}

fn only_in<'v>(one: &'v Object<'v>, other: &'v Object<'v>) -> Vec<Listed<'v>> {
    let others = members(other, "properties");
    let listed = members(one, "properties").into_iter().flat_map(Object::iter);
    listed.filter(|(name, _)| !others.is_some_and(|others| others.has(name))).collect()
}
