//! Compares the names, labels, presence and types of fields with the same number.

use std::collections::{HashMap, HashSet};

use super::types::{Held, lost};
use super::{Adviser, Slot, Slots};
use crate::compat::advice::breaks::Breaks;
use crate::compat::advice::code::Code;
use crate::compat::advice::messages::listed;
use crate::compat::model::direction::Direction;
use crate::schema::protobuf::{Field, FieldType, Label, Message, Oneof};

/// The new and old field with one number.
pub(super) struct Pair<'a> {
    pub path: String,
    /// The field's description, such as `field "M.x"`.
    pub subject: String,
    pub new: &'a Field,
    pub old: &'a Field,
    new_oneof: Option<&'a Oneof>,
    old_oneof: Option<&'a Oneof>,
    /// Whether `Code::NumberReused` was already reported for the number.
    is_reused: bool,
}

impl<'a> Adviser<'a> {
    pub(super) fn fields(&mut self, path: &str, message: &str, new: &Slots<'a>, old: &Slots<'a>) {
        let mut numbers: Vec<i32> = new.keys().filter(|number| old.contains_key(number)).copied().collect();
        numbers.sort_unstable();
        let names = |slots: &Slots<'a>| slots.values().map(Slot::name).collect::<HashSet<&str>>();
        let (names, old_names) = (names(new), names(old));
        for number in numbers {
            if self.named_in(path, message) {
                return;
            }
            let path = format!("{path}/{number}");
            match (&new[&number], &old[&number]) {
                (Slot::Field { field, oneof }, Slot::Field { field: before, oneof: old_oneof }) => {
                    let subject = format!("field \"{message}.{}\"", field.name);
                    let (new_oneof, old_oneof) = (*oneof, *old_oneof);
                    let is_reused = false;
                    let mut pair = Pair { path, subject, new: field, old: before, new_oneof, old_oneof, is_reused };
                    // A name that both schemas have is either unchanged or renumbered, which is reported separately.
                    if !names.contains(&*before.name) && !old_names.contains(&*field.name) {
                        pair.is_reused = !self.is_renamed(message, &pair);
                    }
                    self.json_name(&pair);
                    self.pair(&pair);
                }
                (after, before) => self.groups(&path, message, after, before),
            }
        }
    }

    fn pair(&mut self, pair: &Pair<'_>) {
        let (is, was) = (Held::of(&pair.new.field_type, self.new), Held::of(&pair.old.field_type, self.old));
        // Cardinality, presence and defaults matter only between wire-compatible types.
        if is.shares_bytes(&was) {
            self.cardinality(pair);
            self.presence(pair);
            self.default(pair);
        }
        self.required(pair);
        self.types(pair, &pair.subject, &pair.new.field_type, &pair.old.field_type);
        self.namesake(&pair.path, &pair.subject, &pair.new.field_type, &pair.old.field_type);
    }

    /// Reports a changed field name. Returns true for `Code::Renamed`: the types are compatible, and the names are
    /// similar or the JSON name is unchanged. Anything else is `Code::NumberReused`.
    fn is_renamed(&mut self, message: &str, pair: &Pair<'_>) -> bool {
        let Pair { path, subject, new, old, .. } = pair;
        let version = &self.version;
        let (is, was) = (Held::of(&new.field_type, self.new), Held::of(&old.field_type, self.old));
        let keeps_json = json_name(new) == json_name(old);
        if !is.is_alike(&was) || !keeps_json && !is_same_name(&new.name, &old.name) {
            let (now, before) =
                (format!("{} \"{}\"", is.words(), new.name), format!("{} \"{}\"", was.words(), old.name));
            if is.shares_bytes(&was) {
                self.reused(
                    path.clone(),
                    (new.number, &format!("message \"{message}\"")),
                    [&now, &before],
                    [&new.name, &old.name],
                );
                return false;
            }
            let told = format!(
                "number {} of message \"{message}\" changed from {before} to {now} since {version}; the wire \
                 formats differ",
                new.number
            );
            let remedy =
                format!("give \"{}\" an unused number, and reserve {} and \"{}\"", new.name, new.number, old.name);
            self.give(Code::NumberReused, path.clone(), told, remedy);
            return false;
        }
        let (json, set) = match keeps_json {
            true => ("", String::new()),
            false => ("JSON, ", format!("set json_name = \"{}\" and ", json_name(old))),
        };
        let message = format!(
            "{subject} was renamed from \"{}\" since {version}; the wire format is unchanged, but {json}field \
             masks and generated code depend on the name",
            old.name
        );
        let remedy = format!("keep the name \"{}\", or {set}update the code with this schema", old.name);
        self.give(Code::Renamed, path.clone(), message, remedy);
        true
    }

    /// Reports `Code::NumberReused` for a number whose new name may have a different meaning.
    pub(super) fn reused(
        &mut self,
        path: String,
        (number, inside): (i32, &str),
        [is, was]: [&str; 2],
        [name, old_name]: [&str; 2],
    ) {
        let message = format!(
            "number {number} of {inside} changed from {was} to {is} since {}; if they are unrelated, data is \
             misread in either upgrade order",
            self.version
        );
        // An enum needs a zero value, so 0 cannot be reserved.
        let rest = if number == 0 {
            format!("keep \"{old_name}\" as 0")
        } else {
            format!("reserve {number} and \"{old_name}\"")
        };
        let remedy = format!(
            "if they are unrelated, give \"{name}\" an unused number and {rest}; otherwise keep the name \
             \"{old_name}\" or update the code with this schema"
        );
        self.give(Code::NumberReused, path, message, remedy);
    }

    /// Reports a changed JSON name on a field that was not renamed. JSON parsers also accept the field name.
    fn json_name(&mut self, pair: &Pair<'_>) {
        let Pair { path, subject, new, old, .. } = pair;
        let (is, was, version) = (json_name(new), json_name(old), &self.version);
        if new.name != old.name || is == was {
            return;
        }
        let who = match (*was == *new.name, *is == *old.name) {
            (true, _) => format!("readers using {version} do not find it in new JSON data"),
            (_, true) => format!("new readers do not find it in JSON written with {version}"),
            _ => "neither version finds it in the other's JSON".to_owned(),
        };
        let message = format!("the JSON name of {subject} changed from \"{was}\" to \"{is}\"; {who}");
        let remedy = match old.json_name() {
            Some(written) => format!("keep json_name = \"{written}\""),
            None => "remove json_name".to_owned(),
        };
        self.give(Code::Renamed, path.clone(), message, remedy);
    }

    /// Whether the registry compares the labels. It does only for numeric fields with explicit labels on both sides.
    fn labels_are_seen(&self, pair: &Pair<'_>) -> bool {
        let held = Held::of(&pair.new.field_type, self.new);
        pair.new.label.is_some() && pair.old.label.is_some() && held.is_number()
    }

    /// Reports `Code::CardinalityChanged`. The registry ignores labels on message fields and labels that only one side
    /// has.
    fn cardinality(&mut self, pair: &Pair<'_>) {
        let Pair { path, subject, new, old, .. } = pair;
        let is_map = |field: &Field| matches!(field.field_type, FieldType::Map(_));
        let (is, was) = (new.label == Some(Label::Repeated), old.label == Some(Label::Repeated));
        if is == was || is_map(new) || is_map(old) || self.labels_are_seen(pair) {
            return;
        }
        let (message, remedy) = self.one_of_many(subject, new, old);
        self.give(Code::CardinalityChanged, path.clone(), message, remedy);
    }

    /// Returns the message and remedy for a change between singular and repeated, and records the broken direction.
    pub(super) fn one_of_many(&mut self, subject: &str, new: &Field, old: &Field) -> (String, String) {
        let version = &self.version;
        let seen = |many: &Field, held: &Held<'_>, values: &str| match held {
            // Parsers of a singular number skip a packed value or reject the message.
            _ if held.is_number() && many.is_packed => {
                format!("see none of {values}, because they are packed")
            }
            Held::Message(_) => format!("see {values} merged into one"),
            _ => format!("see only the last of {values}"),
        };
        if new.label == Some(Label::Repeated) {
            let held = Held::of(&new.field_type, self.new);
            let message = format!(
                "{subject} changed from singular to repeated; readers using {version} {}",
                seen(new, &held, "its values")
            );
            let first = if held.is_number() && new.is_packed { "any" } else { "more than one" };
            self.breaks.add(Direction::Forward.into());
            return (message, format!("upgrade all readers before writing {first} value"));
        }
        let message = format!(
            "{subject} changed from repeated to singular; new readers {}",
            seen(old, &Held::of(&old.field_type, self.old), &format!("the values written with {version}"))
        );
        self.breaks.add(Direction::Backward.into());
        (message, "keep it repeated and add a new field for the single value".to_owned())
    }

    /// Reports `Code::RequiredChanged`, unless the registry compares the labels itself.
    fn required(&mut self, pair: &Pair<'_>) {
        let Pair { path, subject, new, old, .. } = pair;
        let (is, was) = (new.label == Some(Label::Required), old.label == Some(Label::Required));
        if is == was || self.labels_are_seen(pair) {
            return;
        }
        let direction = if is { Direction::Backward } else { Direction::Forward };
        self.breaks.add(direction.into());
        let version = &self.version;
        let (message, remedy) = if is {
            (
                format!("{subject} became required; new readers reject data written with {version} that omits it"),
                "do not make it required; that cannot be undone safely",
            )
        } else {
            (
                format!("{subject} is no longer required; readers using {version} reject new data that omits it"),
                "keep writing it until all readers are upgraded",
            )
        };
        self.give(Code::RequiredChanged, path.clone(), message, remedy.to_owned());
    }

    /// Records a field that no longer distinguishes unset from zero.
    fn presence(&mut self, pair: &Pair<'_>) {
        let is_plain = |field: &Field, of| {
            let held = Held::of(&field.field_type, of);
            matches!(held, Held::Scalar(_) | Held::Enum(..)) && field.label != Some(Label::Repeated)
        };
        if !is_plain(pair.new, self.new) || !is_plain(pair.old, self.old) {
            return;
        }
        let is_told = |field: &Field, oneof: Option<&Oneof>| field.label.is_some() || oneof.is_some();
        if is_told(pair.old, pair.old_oneof) && !is_told(pair.new, pair.new_oneof) {
            self.presence.push((pair.path.clone(), pair.subject.clone()));
        }
    }

    /// Reports `Code::PresenceDropped` for each recorded field, or once if the whole file moved to proto3.
    pub(super) fn presence_dropped(&mut self) {
        let fields = std::mem::take(&mut self.presence);
        let is_of_file = self.new.main().proto3 != self.old.main().proto3 && fields.len() > 1;
        let version = self.version.clone();
        let lost = |subjects: &str, verb: &str, do_so: &str| {
            format!("{subjects} no longer {verb} unset from 0, false or empty, as {do_so} in {version}")
        };
        if is_of_file {
            let subjects: Vec<&str> = fields.iter().map(|(_, subject)| &**subject).collect();
            let message = lost(&listed(&subjects), "distinguish", "they did");
            let remedy = "mark fields optional if their absence is meaningful".to_owned();
            return self.give(Code::PresenceDropped, "#/".to_owned(), message, remedy);
        }
        for (path, subject) in fields {
            let message = lost(&subject, "distinguishes", "it did");
            let remedy = "mark it optional if its absence is meaningful".to_owned();
            self.give(Code::PresenceDropped, path, message, remedy);
        }
    }

    /// Describes the data loss when `from` is read as `to`. Cached for enums, which many fields may share.
    fn lost(&mut self, from: &Held<'_>, to: &Held<'_>) -> Option<String> {
        let (Held::Enum(_, one), Held::Enum(_, other)) = (from, to) else { return lost(from, to) };
        let pair = [*one, *other].map(|it| std::ptr::from_ref(it) as usize);
        self.lost.entry(pair).or_insert_with(|| lost(from, to)).clone()
    }

    /// Reports `Code::ValuesMayNotFit` and `Code::WireTypeChanged`. Compares map keys and values separately.
    fn types(&mut self, pair: &Pair<'_>, subject: &str, new: &FieldType, old: &FieldType) {
        let (is, was) = (Held::of(new, self.new), Held::of(old, self.old));
        if let (Held::Map(key, value), Held::Map(old_key, old_value)) = (&is, &was) {
            self.types(pair, &format!("the key of {subject}"), key, old_key);
            return self.types(pair, &format!("the value of {subject}"), value, old_value);
        }
        let is_scalar = !matches!(is, Held::Message(..) | Held::Map(..));
        if !is_scalar || is.is_same(&was) || !is.shares_bytes(&was) {
            return;
        }
        let path = &pair.path;
        let (is_words, was_words, version) = (is.words(), was.words(), self.version.clone());
        let (backward, forward) = (self.lost(&was, &is), self.lost(&is, &was));
        self.breaks.add(Breaks { backward: backward.is_some(), forward: forward.is_some() });
        let backward = backward.filter(|_| self.change.promises(Direction::Backward));
        let forward = forward.filter(|_| self.change.promises(Direction::Forward));
        let told = match (backward, forward) {
            (Some(why), _) => Some(format!("when reading data written with {version}, {why}")),
            (None, Some(why)) => Some(format!("when readers using {version} read new data, {why}")),
            (None, None) => None,
        };
        if let Some(told) = told {
            let message = format!("{subject} changed from {was_words} to {is_words}; {told}");
            let remedy = format!("keep type {was_words} and add a new field for {is_words}");
            self.give(Code::ValuesMayNotFit, path.clone(), message, remedy);
        }
        if pair.is_reused {
            return;
        }
        let message = format!(
            "{subject} changed from {was_words} to {is_words} since {version}; the wire format is the same, but \
             generated code and possibly JSON differ"
        );
        let remedy = "update the code with this schema".to_owned();
        self.give(Code::WireTypeChanged, path.clone(), message, remedy);
    }

    /// Reports `Code::Renamed` for oneofs that kept their fields under a new name.
    pub(super) fn oneofs(&mut self, path: &str, message: &str, new: &'a Message, old: &'a Message) {
        let names = |message: &'a Message| message.oneofs.iter().map(|oneof| &*oneof.name).collect::<HashSet<&str>>();
        let (names, old_names) = (names(new), names(old));
        let members = |oneof: &'a Oneof| oneof.fields.iter().map(move |field| (field.number, oneof));
        let owners: HashMap<i32, &Oneof> = old.oneofs.iter().flat_map(members).collect();
        for after in new.oneofs.iter().filter(|oneof| !old_names.contains(&*oneof.name)) {
            let before = had_its_members(after, &owners).filter(|before| !names.contains(&*before.name));
            let Some(before) = before else { continue };
            if self.named_in(path, message) {
                return;
            }
            let told = format!(
                "oneof \"{message}.{}\" was renamed to \"{}\" since {}; generated code depends on the name",
                before.name, after.name, self.version
            );
            let remedy = format!("keep the name \"{}\", or update the code with this schema", before.name);
            self.give(Code::Renamed, format!("{path}/{}", after.name), told, remedy);
        }
    }
}

/// Finds the old oneof whose fields are all in `after`, provided that `after` has none from another oneof.
fn had_its_members<'a>(after: &Oneof, owners: &HashMap<i32, &'a Oneof>) -> Option<&'a Oneof> {
    let owner = |number: i32| owners.get(&number).copied();
    let mut of_old = after.fields.iter().filter_map(|field| owner(field.number));
    let before = of_old.next()?;
    let is_only_it = of_old.all(|other| other.name == before.name);
    let now: HashSet<i32> = after.fields.iter().map(|field| field.number).collect();
    let is_all_of_it = before.fields.iter().all(|field| now.contains(&field.number));
    (is_only_it && is_all_of_it).then_some(before)
}

/// Normalizes a name so that `order_id`, `orderId` and `ORDER_ID` are equal.
pub(super) fn letters(name: &str) -> String {
    name.replace('_', "").to_lowercase()
}

/// Returns a field's explicit or default JSON name.
pub(super) fn json_name(field: &Field) -> String {
    field.json_name().map_or_else(|| json_name_of(&field.name), str::to_owned)
}

/// Derives the default JSON name as protoc does: `user_id` becomes `userId`.
fn json_name_of(name: &str) -> String {
    let mut json = String::with_capacity(name.len());
    let mut starts_word = false;
    for character in name.chars() {
        match character {
            '_' => starts_word = true,
            _ if starts_word => {
                json.push(character.to_ascii_uppercase());
                starts_word = false;
            }
            _ => json.push(character),
        }
    }
    json
}

/// Whether two names differ only in style or by one typo. In a short name, a suffix or a digit, one character changes the meaning.
fn is_same_name(new: &str, old: &str) -> bool {
    let (new, old) = (letters(new), letters(old));
    let can_be_typo = |name: &str| (6..=64).contains(&name.len()) && !name.contains(|one: char| one.is_ascii_digit());
    let same_ending = new.chars().last() == old.chars().last();
    new == old || can_be_typo(&new) && can_be_typo(&old) && same_ending && strsim::osa_distance(&new, &old) == 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_names_are_those_of_protoc() {
        for (name, json) in [("id", "id"), ("user_id", "userId"), ("_a_1b", "A1b"), ("aB_c", "aBC"), ("a__b", "aB")] {
            assert_eq!(json_name_of(name), json);
        }
    }
}
