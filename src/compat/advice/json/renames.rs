//! Detects renamed properties. JSON Schema has no aliases, so values under the old name are lost.

use std::collections::HashMap;

use super::adviser::{Adviser, Pair, Segment, place_in_data};
use crate::compat::advice::code::Code;
use crate::compat::advice::messages::{ACKNOWLEDGE, advice};
use crate::compat::advice::model::Misread;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::json::access::members;
use crate::compat::decoding::json::schemas::Side;
use crate::compat::model::direction::Direction;
use crate::compat::model::names::{MAX_PAIRS, are_alike, describe, likeness};
use crate::schema::json::{Object, Value};

/// If more than this many properties were added or removed, only similar names count as renames.
const MAX_LEFT: usize = 1;

/// The name and schema of a property that only one side declares.
type Listed<'v> = (&'v str, &'v Value<'v>);

impl<'v> Adviser<'_, 'v> {
    /// Reports likely property renames. A rejection gets them too, because its help may lead to LENIENT.
    /// `is_type` says whether the object is a whole schema, or the target of a `$ref`.
    pub(super) fn renames(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>, is_type: bool) {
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
            let evident = same_words.or_else(|| evident_origin(*one, (&added, &removed), (new, old)));
            let Some(was) = evident.or(removed.first().copied().filter(|_| is_alone)) else { continue };
            let (new_types, old_types) = self.types_of(pair, *one, was);
            let is_alike = evident.is_some() || likeness(&describe(one.0), &describe(was.0)) > 0;
            if new_types & old_types != 0 && (is_alike || new_types == old_types) {
                let lost = evident.map(|_| self.name_of(pair, was.0, is_type));
                self.rename(pair, one.0, was.0, lost);
            }
        }
    }

    /// The types that the new and the old property allow, as sets of bits.
    fn types_of(&mut self, pair: &Pair<'v>, (_, is): Listed<'v>, (_, was): Listed<'v>) -> (u8, u8) {
        let (is, was) = (self.schemas.new.child(pair.new, is), self.schemas.old.child(pair.old, was));
        (self.schemas.allowed_types((Side::New, is), 0), self.schemas.allowed_types((Side::Old, was), 0))
    }

    fn rename(&mut self, pair: &Pair<'v>, is: &'v str, was: &'v str, lost: Option<String>) {
        let around = self.step(pair.place, Segment::Key("properties"));
        let (place, before) = (self.step(around, Segment::Key(is)), self.step(around, Segment::Key(was)));
        if self.spent_at(place) {
            return;
        }
        let misread = lost.map(|property| Misread::of(property, Breaks::BOTH));
        let (subject, before, version) = (self.subject(place), self.subject(before), &self.version);
        let so = match self.change.promises(Direction::Backward) {
            true => format!("readers of this schema do not find the values that {version} wrote as \"{was}\""),
            false => format!("readers with {version} do not find the values written as \"{is}\""),
        };
        let message = format!("{subject} was added and {before} of {version} was removed; if this is a rename, {so}");
        let remedy = format!("keep the name \"{was}\", or {ACKNOWLEDGE} if the properties are unrelated");
        let advice = advice(Code::RenameWithoutAlias, self.path(place, ""), message, remedy);
        self.collected.push(advice.misreading(misread));
    }

    /// Names a property after its type, which is the same in each subject that uses it, or else by its place.
    fn name_of(&self, pair: &Pair<'v>, property: &str, is_type: bool) -> String {
        match text_of(pair.old.value, "$id").or_else(|| text_of(pair.old.value, "title")).filter(|_| is_type) {
            Some(object) => format!("{object}.{property}"),
            None => format!("${}.{property}", place_in_data(&self.path(pair.place, "")).replace('/', ".")),
        }
    }
}

/// The removed property whose description is equal, or whose name is alike.
fn evident_origin<'v>(
    (name, schema): Listed<'v>,
    (added, removed): (&[Listed<'v>], &[Listed<'v>]),
    (new, old): (&'v Object<'v>, &'v Object<'v>),
) -> Option<Listed<'v>> {
    if added.len() * removed.len() > MAX_PAIRS {
        return None;
    }
    // A description that several properties share says nothing.
    let is_unique = |description: &&str| {
        [new, old].into_iter().all(|object| {
            let listed = members(object, "properties").into_iter().flat_map(Object::iter);
            listed.filter(|(_, schema)| text_of(schema, "description") == Some(*description)).count() == 1
        })
    };
    let description = text_of(schema, "description").filter(is_unique);
    let has_description =
        |(_, before): &&Listed<'v>| description.is_some() && text_of(before, "description") == description;
    // `temp` has become `temperature` rather than `temp_unit`.
    let is_closest = |was: &str| {
        let alike = added.iter().filter(|(other, _)| are_alike(other, was));
        alike
            .min_by_key(|(other, _)| describe(other).len().abs_diff(describe(was).len()))
            .is_some_and(|best| best.0 == name)
    };
    let by_name = || removed.iter().find(|(was, _)| are_alike(name, was) && is_closest(was));
    removed.iter().find(has_description).or_else(by_name).copied()
}

fn text_of<'v>(schema: &'v Value<'v>, keyword: &str) -> Option<&'v str> {
    schema.as_object()?.get(keyword)?.as_str().map(str::trim).filter(|text| !text.is_empty())
}

fn only_in<'v>(one: &'v Object<'v>, other: &'v Object<'v>) -> Vec<Listed<'v>> {
    let others = members(other, "properties");
    let listed = members(one, "properties").into_iter().flat_map(Object::iter);
    listed.filter(|(name, _)| !others.is_some_and(|others| others.has(name))).collect()
}
