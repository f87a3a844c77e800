//! Detects a number that the previous version lacks, and that an earlier one used for something else.

use std::collections::BTreeMap;

use super::fields::state_of;
use crate::codes::Code;
use crate::compat::advice::collector::Collector;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::{Advice, Misread};
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::protobuf::names::is_similar_name;
use crate::compat::decoding::protobuf::types::{ResolvedType, data_loss};
use crate::compat::formats::Parsed;
use crate::schema::Version;
use crate::schema::protobuf::{Body, Field, Reserved, Schema, outline};

/// The name of a message or an enum, and a number.
type Number<'a> = (&'a str, i32);

/// A field, or a value of an enum, which has no type.
#[derive(Clone, Copy)]
struct Member<'a> {
    name: &'a str,
    field: Option<&'a Field>,
}

/// The numbers that a text has and the previous one lacks.
pub(crate) struct AddedNumbers(Vec<(String, i32)>);

impl AddedNumbers {
    /// None if there are none.
    pub(crate) fn of(new: &str, previous: &str) -> Option<AddedNumbers> {
        let (new, previous) = (outline(new).ok()?, outline(previous).ok()?);
        let numbers = added(&new, &previous).into_keys().map(|(parent, number)| (parent.to_owned(), number));
        Some(AddedNumbers(numbers.collect())).filter(|added| !added.0.is_empty())
    }

    pub(crate) fn may_be_in(&self, text: &str) -> bool {
        may_have_any(text, self.0.iter().map(|(parent, number)| (parent.as_str(), *number)))
    }
}

/// Whether a text may use or reserve one of the numbers. That needs none of its imports, which may be large.
fn may_have_any<'a>(text: &str, mut numbers: impl Iterator<Item = Number<'a>>) -> bool {
    let Ok(own) = outline(text) else { return true };
    let (used, reserved) = (members(&own), reservations(&own));
    numbers.any(|number| used.contains_key(&number) || reserves(&reserved, number))
}

/// Adds advice for each added number that meant something else before. A reserved number that gets its old meaning back
/// loses nothing, so its advice is removed from `all`.
///
/// `earlier` has the versions before `previous` with their texts, newest first. `read` gives the name of one, and parses
/// it with its imports. Returns whether a limit has ended the search.
pub(crate) fn review_added_numbers<'a>(
    (new, previous): (&Parsed, &Parsed),
    mut earlier: impl Iterator<Item = (Version, &'a str)>,
    read: impl Fn(Version) -> Option<(String, Parsed)>,
    all: &mut Vec<Advice>,
) -> bool {
    let (Parsed::Protobuf(new), Parsed::Protobuf(previous)) = (new, previous) else { return false };
    let mut added = added(new, previous);
    let reserved_now = reservations(previous);
    // The newest reservation of each number whose use has not been found.
    let mut reserved_in = BTreeMap::new();
    let mut found = Collector::new();
    while !added.is_empty()
        && let Some((version, text)) = earlier.next()
    {
        if !may_have_any(text, added.keys().copied()) {
            continue;
        }
        let Some((version, Parsed::Protobuf(old))) = read(version) else { continue };
        let (used, reserved) = (members(&old), reservations(&old));
        added.retain(|number, now| {
            let Some(before) = used.get(number) else {
                if reserves(&reserved, *number) && !reserves(&reserved_now, *number) {
                    reserved_in.entry(*number).or_insert_with(|| version.clone());
                }
                return true;
            };
            match reuse(*number, (*now, new), (*before, &old), &version) {
                // `ReservedReused` reports it already.
                Some(_) if reserves(&reserved_now, *number) => {}
                Some(reuse) => found.push(reuse),
                None => all.retain(|one| one.code != Code::ReservedReused || one.path != path_of(*number)),
            }
            false
        });
    }
    for (number, now) in added {
        if let Some(version) = reserved_in.get(&number) {
            found.push(use_of_reserved(number, now, version));
        }
    }
    let is_cut = found.is_exhausted();
    all.extend(found.into_vec());
    is_cut
}

/// None if the number means what it meant before.
fn reuse(
    number: Number<'_>,
    (now, new): (Member<'_>, &Schema),
    (before, old): (Member<'_>, &Schema),
    version: &str,
) -> Option<Advice> {
    let is = now.field.map(|field| ResolvedType::of(&field.field_type, new));
    let was = before.field.map(|field| ResolvedType::of(&field.field_type, old));
    let keeps_values = is
        .zip(was)
        .is_none_or(|(is, was)| is.is_same(&was) || (is.is_readable_as(&was) && data_loss(&was, &is).is_none()));
    if keeps_values && is_similar_name(now.name, before.name) {
        return None;
    }
    let describe = |member: Member<'_>, resolved: Option<ResolvedType<'_>>| match resolved {
        Some(resolved) => format!("{} \"{}\"", resolved.describe(), member.name),
        None => format!("\"{}\"", member.name),
    };
    let keyword = if is.is_some() { "message" } else { "enum" };
    let message = format!(
        "number {} of {keyword} \"{}\" was {} in {version}, and is now {}, so data of that version is misread",
        number.1,
        number.0,
        describe(before, was),
        describe(now, is)
    );
    let mut advice = on_number(Code::NumberReused, number, now, message);
    // Under its old name, another number would be a loss too.
    if now.name == before.name {
        advice.remedy =
            Some(format!("give \"{}\" another name and an unused number, and reserve {}", now.name, number.1).into());
    }
    Some(advice)
}

fn use_of_reserved(number: Number<'_>, now: Member<'_>, version: &str) -> Advice {
    let (parent, name) = (number.0, now.name);
    let message =
        format!("\"{parent}.{name}\" uses number {}, which {version} reserved; older data may be misread", number.1);
    on_number(Code::ReservedReused, number, now, message)
}

fn on_number(code: Code, number: Number<'_>, now: Member<'_>, message: String) -> Advice {
    let remedy = format!("give \"{}\" an unused number, and reserve {}", now.name, number.1);
    // The same state as for a change from that version itself, so that one line passes both.
    let state = now.field.filter(|_| code == Code::NumberReused).map_or_else(|| number.1.to_string(), state_of);
    let misread = Misread::of(format!("{}.{}", number.0, now.name), state, Breaks::BOTH);
    advice(code, path_of(number), message, remedy).misreading(misread)
}

fn path_of((parent, number): Number<'_>) -> String {
    format!("#/{}/{number}", parent.replace('.', "/"))
}

fn added<'a>(new: &'a Schema, previous: &Schema) -> BTreeMap<Number<'a>, Member<'a>> {
    let (mut added, known) = (members(new), members(previous));
    added.retain(|number, _| !known.contains_key(number));
    added
}

/// The fields and enum values of a file's own types.
fn members(schema: &Schema) -> BTreeMap<Number<'_>, Member<'_>> {
    let mut all = BTreeMap::new();
    for definition in schema.definitions().filter(|definition| schema.declares(definition)) {
        let mut add = |number, name, field| {
            all.entry((&*definition.local_name, number)).or_insert(Member { name, field });
        };
        match &definition.body {
            Body::Message(message) => {
                message.all_fields().for_each(|field| add(field.number, &*field.name, Some(field)));
            }
            Body::Enum(of) => of.constants.iter().for_each(|constant| add(constant.number, &*constant.name, None)),
        }
    }
    all
}

/// The reservations of a file's own types, by their names.
fn reservations(schema: &Schema) -> BTreeMap<&str, &Reserved> {
    let own = schema.definitions().filter(|definition| schema.declares(definition));
    own.map(|definition| match &definition.body {
        Body::Message(message) => (&*definition.local_name, &message.reserved),
        Body::Enum(of) => (&*definition.local_name, &of.reserved),
    })
    .collect()
}

fn reserves(all: &BTreeMap<&str, &Reserved>, (parent, number): Number<'_>) -> bool {
    all.get(parent).is_some_and(|reserved| reserved.has_number(number))
}
