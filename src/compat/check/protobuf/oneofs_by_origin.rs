//! Compares fields and oneofs as Confluent after 8.3.1 does: all fields by number, checking which oneof each came from.
//! Both are visited in ascending order.

use std::collections::{BTreeMap, BTreeSet};

use super::checker::{Checker, Stop};
use super::node::{FieldNode, MessageNode};
use super::oneofs_by_name::{added, member_added, member_removed, removed};
use super::operands;
use crate::compat::model::impact::Impact;
use crate::compat::model::rule::protobuf::Rule;
use crate::schema::protobuf::{Field, Oneof};

/// A field, and the oneof that it is in.
#[derive(Clone, Copy)]
struct Member<'a> {
    field: FieldNode<'a>,
    oneof: Option<&'a Oneof>,
}

/// The fields of a message by number; of two with one number, the last one counts.
type Members<'a> = BTreeMap<i32, Member<'a>>;

/// The change to a field.
enum FieldChange<'a> {
    Lost(Member<'a>),
    Gained(Member<'a>),
    Kept { was: Member<'a>, is: Member<'a> },
}

pub(crate) fn compare(checker: &mut Checker, reader: &MessageNode<'_>, writer: &MessageNode<'_>) -> Result<(), Stop> {
    for fate in &compare_oneofs(checker, reader, writer)? {
        let outer = checker.path_length();
        match fate {
            FieldChange::Lost(was) => lost(checker, was)?,
            FieldChange::Gained(is) => gained(checker, is)?,
            FieldChange::Kept { was, is } => {
                kept(checker, was, is)?;
                checker.compare_fields(&is.field, &was.field)?;
            }
        }
        checker.leave(outer);
    }
    Ok(())
}

/// Returns the change to each field.
fn compare_oneofs<'a>(
    checker: &mut Checker,
    reader: &MessageNode<'a>,
    writer: &MessageNode<'a>,
) -> Result<Vec<FieldChange<'a>>, Stop> {
    let (after, before) = (places(reader), places(writer));
    merged_into_oneofs(checker, reader, &before)?;
    compare_oneof_names(checker, reader, writer)?;
    let dropped = dropped_whole(reader, writer, &after);
    let is_dropped = |place: &Member<'_>| place.oneof.is_some_and(|oneof| dropped.contains(&*oneof.name));
    let mut field_changes = field_changes(&after, &before);
    field_changes.retain(|fate| !matches!(fate, FieldChange::Lost(was) if is_dropped(was)));
    Ok(field_changes)
}

fn field_changes<'a>(after: &Members<'a>, before: &Members<'a>) -> Vec<FieldChange<'a>> {
    let numbers: BTreeSet<i32> = before.keys().chain(after.keys()).copied().collect();
    let fate = |number| match (before.get(&number).copied(), after.get(&number).copied()) {
        (Some(was), Some(is)) => Some(FieldChange::Kept { was, is }),
        (Some(was), None) => Some(FieldChange::Lost(was)),
        (None, is) => is.map(FieldChange::Gained),
    };
    numbers.into_iter().filter_map(fate).collect()
}

fn places<'a>(message: &MessageNode<'a>) -> Members<'a> {
    let place = |(field, oneof)| Member { field: FieldNode { message: *message, field }, oneof };
    message.message.placed_fields().map(|placed| (placed.0.number, place(placed))).collect()
}

/// Reports each reader oneof whose members the writer can set together, because they come from different oneofs or from
/// outside any. The rule is MULTIPLE_FIELDS_MOVED_TO_ONEOF if at least two come from outside, and otherwise
/// FIELD_MOVED_TO_EXISTING_ONEOF.
fn merged_into_oneofs(checker: &mut Checker, reader: &MessageNode<'_>, before: &Members<'_>) -> Result<(), Stop> {
    for oneof in &reader.message.oneofs {
        let numbers: BTreeSet<i32> = oneof.fields.iter().map(|field| field.number).collect();
        let added = || numbers.iter().filter_map(|number| before.get(number));
        let from: BTreeSet<&str> = added().filter_map(|place| place.oneof).map(|oneof| &*oneof.name).collect();
        let outside: Vec<&Field> =
            added().filter(|place| place.oneof.is_none()).map(|place| place.field.field).collect();
        let rule = match outside.len() {
            0 | 1 if from.len() + outside.len() < 2 => continue,
            0 | 1 => Rule::FieldMovedToExistingOneof,
            _ => Rule::MultipleFieldsMovedToOneof,
        };
        let outer = checker.enter(&oneof.name);
        checker.add(rule, operands::moved_fields(reader.node, oneof, outside.into_iter()))?;
        checker.leave(outer);
    }
    Ok(())
}

/// Reports added and removed oneofs, matched by name.
fn compare_oneof_names(checker: &mut Checker, reader: &MessageNode<'_>, writer: &MessageNode<'_>) -> Result<(), Stop> {
    let (after, before) = (by_name(&reader.message.oneofs), by_name(&writer.message.oneofs));
    let names: BTreeSet<&str> = before.keys().chain(after.keys()).copied().collect();
    for name in names {
        let outer = checker.enter(name);
        match (before.get(name), after.get(name)) {
            (Some(removed), None) => checker.add(Rule::OneofRemoved, operands::oneof(writer.node, removed))?,
            (None, Some(added)) => checker.add(Rule::OneofAdded, operands::oneof(reader.node, added))?,
            _ => {}
        }
        checker.leave(outer);
    }
    Ok(())
}

fn by_name(oneofs: &[Oneof]) -> BTreeMap<&str, &Oneof> {
    oneofs.iter().map(|oneof| (&*oneof.name, oneof)).collect()
}

/// Returns the writer's oneofs that were removed entirely: the reader has neither their name nor any of their fields.
fn dropped_whole<'a>(reader: &MessageNode<'_>, writer: &MessageNode<'a>, after: &Members<'_>) -> BTreeSet<&'a str> {
    let kept = by_name(&reader.message.oneofs);
    let survives = |oneof: &Oneof| oneof.fields.iter().any(|field| after.contains_key(&field.number));
    let dropped = |oneof: &&Oneof| !kept.contains_key(&*oneof.name) && !survives(oneof);
    writer.message.oneofs.iter().filter(dropped).map(|oneof| &*oneof.name).collect()
}

/// Detects FIELD_REMOVED, REQUIRED_FIELD_REMOVED or, for the member of a oneof, ONEOF_FIELD_REMOVED.
fn lost(checker: &mut Checker, was: &Member<'_>) -> Result<(), Stop> {
    enter(checker, was);
    match was.oneof {
        None => removed(checker, &was.field),
        Some(oneof) => member_removed(checker, Impact::Certain, &was.field, oneof, None),
    }
}

/// Detects FIELD_ADDED, REQUIRED_FIELD_ADDED or, for the member of a oneof, ONEOF_FIELD_ADDED.
fn gained(checker: &mut Checker, is: &Member<'_>) -> Result<(), Stop> {
    enter(checker, is);
    match is.oneof {
        None => added(checker, &is.field, None),
        Some(oneof) => member_added(checker, &is.field, oneof),
    }
}

/// Detects ONEOF_FIELD_MOVED_TO_TOP_LEVEL.
fn kept(checker: &mut Checker, was: &Member<'_>, is: &Member<'_>) -> Result<(), Stop> {
    enter(checker, is);
    match (was.oneof, is.oneof) {
        (Some(oneof), None) => checker.add(Rule::OneofFieldMovedToTopLevel, operands::member_added(&is.field, oneof)),
        _ => Ok(()),
    }
}

fn enter(checker: &mut Checker, place: &Member<'_>) {
    if let Some(oneof) = place.oneof {
        checker.enter(&oneof.name);
    }
    checker.enter_number(place.field.field.number);
}
