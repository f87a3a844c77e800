//! Compares fields and oneofs as Confluent up to 8.3.1 does: oneofs by name, and all other fields by number.

use std::collections::{HashMap, HashSet};

use super::checker::{Checker, Stop};
use super::node::{FieldNode, MessageNode};
use super::order::{Pair, pairs};
use super::{impact, operands};
use crate::compat::model::impact::Impact;
use crate::compat::model::rule::protobuf::Rule;
use crate::schema::protobuf::{Field, Label, Oneof};

/// The change to a field or oneof member.
enum FieldChange<'a> {
    Removed(FieldNode<'a>),
    Added(FieldNode<'a>),
    Kept { was: FieldNode<'a>, is: FieldNode<'a> },
}

pub(crate) fn compare(checker: &mut Checker, reader: &MessageNode<'_>, writer: &MessageNode<'_>) -> Result<(), Stop> {
    let moved = moved_into_oneofs(checker, reader, writer)?;
    compare_oneofs(checker, reader, writer)?;
    compare_other_fields(checker, reader, writer, &moved)
}

/// Reports fields that moved into a oneof, and returns their numbers.
///
/// MULTIPLE_FIELDS_MOVED_TO_ONEOF: several fields moved into the same oneof. FIELD_MOVED_TO_EXISTING_ONEOF: one field
/// moved in beside a member that was already in a oneof.
fn moved_into_oneofs(
    checker: &mut Checker,
    reader: &MessageNode<'_>,
    writer: &MessageNode<'_>,
) -> Result<HashSet<i32>, Stop> {
    if reader.message.oneofs.is_empty() {
        return Ok(HashSet::new());
    }
    let mut outside: HashMap<i32, &Field> = writer.message.fields.iter().map(|field| (field.number, field)).collect();
    let inside: HashSet<i32> = writer.message.oneofs.iter().flat_map(|oneof| numbers(&oneof.fields)).collect();
    let mut moved = HashSet::new();
    for oneof in &reader.message.oneofs {
        let members: Vec<_> = numbers(&oneof.fields).filter_map(|number| outside.remove(&number)).collect();
        moved.extend(members.iter().map(|field| field.number));
        let joins_others =
            |moved: &Field| numbers(&oneof.fields).any(|number| number != moved.number && inside.contains(&number));
        let rule = match members[..] {
            [] => continue,
            [only] if joins_others(only) => Rule::FieldMovedToExistingOneof,
            [_] => continue,
            _ => Rule::MultipleFieldsMovedToOneof,
        };
        let outer = checker.enter(&oneof.name);
        checker.add(rule, operands::moved_fields(reader.node, oneof, members.into_iter()))?;
        checker.leave(outer);
    }
    Ok(moved)
}

/// A field, and the oneof that it is in.
type Member<'a> = (&'a Field, Option<&'a Oneof>);

/// The fields by number.
type Members<'a> = HashMap<i32, Member<'a>>;

fn places<'a>(message: &MessageNode<'a>) -> Members<'a> {
    message.message.placed_fields().map(|place| (place.0.number, place)).collect()
}

/// Returns the reader's oneofs that contain several fields which the writer can set together. The reader keeps only one
/// of them.
fn joined<'a>(reader: &MessageNode<'a>, before: &Members<'_>) -> HashSet<&'a str> {
    let is_joined = |oneof: &&Oneof| {
        let added = numbers(&oneof.fields).filter_map(|number| before.get(&number));
        let mut from = added.map(|(_, oneof)| oneof.map(|oneof| &*oneof.name));
        let first = from.next().flatten();
        from.any(|other| other.is_none() || other != first)
    };
    reader.message.oneofs.iter().filter(is_joined).map(|oneof| &*oneof.name).collect()
}

/// Compares same-named oneofs. The members of a removed oneof are skipped.
fn compare_oneofs(checker: &mut Checker, reader: &MessageNode<'_>, writer: &MessageNode<'_>) -> Result<(), Stop> {
    let (after, before) = (&reader.message.oneofs, &writer.message.oneofs);
    let has_both = !after.is_empty() && !before.is_empty();
    let (places, joined) =
        if has_both { (places(reader), joined(reader, &places(writer))) } else { Default::default() };
    for pair in &pairs(names(before), names(after)) {
        let outer = checker.enter(pair.key);
        match (pair.writer, pair.reader) {
            (Some(was), Some(is)) => {
                compare_members(checker, (reader, &after[is]), (writer, &before[was]), (&places, &joined))?;
            }
            _ => one_sided(checker, pair, reader, writer)?,
        }
        checker.leave(outer);
    }
    Ok(())
}

/// Reports added and removed oneofs, matched by name.
fn one_sided(
    checker: &mut Checker,
    pair: &Pair<&str>,
    reader: &MessageNode<'_>,
    writer: &MessageNode<'_>,
) -> Result<(), Stop> {
    if let Some(removed) = pair.writer {
        checker.add(Rule::OneofRemoved, operands::oneof(writer.node, &writer.message.oneofs[removed]))?;
    }
    if let Some(added) = pair.reader {
        checker.add(Rule::OneofAdded, operands::oneof(reader.node, &reader.message.oneofs[added]))?;
    }
    Ok(())
}

/// Compares the members of two oneofs with the same name, matched by number.
fn compare_members(
    checker: &mut Checker,
    (reader, after): (&MessageNode<'_>, &Oneof),
    (writer, before): (&MessageNode<'_>, &Oneof),
    (places, joined): (&Members<'_>, &HashSet<&str>),
) -> Result<(), Stop> {
    for (number, fate) in &field_changes((reader, &after.fields), (writer, &before.fields)) {
        let outer = checker.enter_number(*number);
        match fate {
            FieldChange::Removed(was) => {
                let now = places.get(number);
                let harm = match now {
                    None => Impact::Certain,
                    Some((_, Some(oneof))) if joined.contains(&*oneof.name) => Impact::Possible,
                    Some((is, _)) => impact::of_leaving(was.field, is),
                };
                member_removed(checker, harm, was, before, now)?;
            }
            FieldChange::Added(is) => member_added(checker, is, after)?,
            FieldChange::Kept { was, is } => checker.compare_fields(is, was)?,
        }
        checker.leave(outer);
    }
    Ok(())
}

/// Compares fields outside oneofs by number, skipping those that moved into one.
fn compare_other_fields(
    checker: &mut Checker,
    reader: &MessageNode<'_>,
    writer: &MessageNode<'_>,
    moved: &HashSet<i32>,
) -> Result<(), Stop> {
    let places = if writer.message.oneofs.is_empty() { Members::new() } else { places(writer) };
    let before = |number| places.get(number).and_then(|(was, oneof)| oneof.map(|oneof| (*was, oneof)));
    for (number, fate) in &field_changes((reader, &reader.message.fields), (writer, &writer.message.fields)) {
        let outer = checker.enter_number(*number);
        match fate {
            FieldChange::Removed(_) if moved.contains(number) => {}
            FieldChange::Removed(was) => removed(checker, was)?,
            FieldChange::Added(is) => added(checker, is, before(number))?,
            FieldChange::Kept { is, .. } if moved.contains(number) => added(checker, is, None)?,
            FieldChange::Kept { was, is } => checker.compare_fields(is, was)?,
        }
        checker.leave(outer);
    }
    Ok(())
}

/// Detects FIELD_REMOVED, and REQUIRED_FIELD_REMOVED for a required one.
pub(crate) fn removed(checker: &mut Checker, field: &FieldNode<'_>) -> Result<(), Stop> {
    let required = field.field.label == Some(Label::Required);
    let rule = if required { Rule::RequiredFieldRemoved } else { Rule::FieldRemoved };
    checker.add(rule, operands::field_removed(field))
}

/// Reports an added field. `before` is the writer's oneof member with that number, if any.
pub(crate) fn added(
    checker: &mut Checker,
    field: &FieldNode<'_>,
    before: Option<(&Field, &Oneof)>,
) -> Result<(), Stop> {
    let required = field.field.label == Some(Label::Required);
    let rule = if required { Rule::RequiredFieldAdded } else { Rule::FieldAdded };
    checker.add(rule, operands::field_added(field, before))
}

/// Reports a removed oneof member. `now` is its new place in the reader, if any.
pub(crate) fn member_removed(
    checker: &mut Checker,
    impact: Impact,
    field: &FieldNode<'_>,
    oneof: &Oneof,
    now: Option<&Member<'_>>,
) -> Result<(), Stop> {
    let now = now.map(|(is, oneof)| (*is, operands::whereabouts(field.field, is, *oneof)));
    checker.add_with(impact, Rule::OneofFieldRemoved, operands::member_removed(field, oneof, now))
}

/// Detects ONEOF_FIELD_ADDED.
pub(crate) fn member_added(checker: &mut Checker, field: &FieldNode<'_>, oneof: &Oneof) -> Result<(), Stop> {
    checker.add(Rule::OneofFieldAdded, operands::member_added(field, oneof))
}

fn field_changes<'a>(
    (reader, after): (&MessageNode<'a>, &'a [Field]),
    (writer, before): (&MessageNode<'a>, &'a [Field]),
) -> Vec<(i32, FieldChange<'a>)> {
    let fate = |pair: Pair<i32>| {
        let was = pair.writer.map(|index| FieldNode { message: *writer, field: &before[index] });
        let is = pair.reader.map(|index| FieldNode { message: *reader, field: &after[index] });
        let fate = match (was, is) {
            (Some(was), Some(is)) => FieldChange::Kept { was, is },
            (Some(was), None) => FieldChange::Removed(was),
            (None, is) => FieldChange::Added(is?),
        };
        Some((pair.key, fate))
    };
    pairs(numbers(before), numbers(after)).into_iter().filter_map(fate).collect()
}

fn numbers(fields: &[Field]) -> impl ExactSizeIterator<Item = i32> {
    fields.iter().map(|field| field.number)
}

fn names(oneofs: &[Oneof]) -> impl ExactSizeIterator<Item = &str> {
    oneofs.iter().map(|oneof| &*oneof.name)
}
