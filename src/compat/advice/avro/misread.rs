//! Names the Avro fields whose values a change loses, and shows what is read instead.

use crate::compat::advice::model::Misread;
use crate::compat::check::avro::findings::Step;
use crate::compat::decoding::avro::logical::{LogicalEffect, applied_type, describe_logical_type, known_type, unit_of};
use crate::compat::decoding::breaks::Breaks;
use crate::compat::explain::avro::renames::Renamed;
use crate::compat::model::direction::Direction;
use crate::schema::avro::{Field, Kind, Record, Schema, TypeId};

/// A field with its record's full name, which is the same in each subject that uses that record.
pub(super) fn name_of_field(record: &Record, field: &Field) -> String {
    format!("{}.{}", record.name.full(), field.name)
}

/// The name of the innermost field of a path, or else that of the schema.
pub(super) fn name_at(schema: &Schema, steps: &[Step]) -> String {
    let of_field = |step: &Step| match step {
        Step::Field { record, at } => match schema.kind(*record) {
            Kind::Record(record) => Some(name_of_field(record, &record.fields[*at as usize])),
            _ => None,
        },
        _ => None,
    };
    steps.iter().rev().find_map(of_field).unwrap_or_else(|| schema.kind(schema.root()).branch_name().to_owned())
}

/// Names the old fields, because their values are the ones that are lost. Nobody is known to lose them if no rename is
/// evident.
pub(super) fn of_renames(renames: &[Renamed], new: &Record, old: &Record) -> Misread {
    let (evident, guesses): (Vec<&Renamed>, _) = renames.iter().partition(|renamed| renamed.is_evident(new, old));
    let misread = |renames: &[&Renamed], readers: Breaks| {
        let fields = renames.iter().map(|renamed| name_of_field(old, &old.fields[renamed.was])).collect();
        let new_names = Vec::from_iter(renames.iter().map(|renamed| &*new.fields[renamed.at].name));
        Misread::of_several(fields, new_names.join(","), readers)
    };
    let Some(first) = evident.first() else { return misread(&guesses, Breaks::NOBODY) };
    let default = new.fields[first.at].default.as_ref().or(old.fields[first.was].default.as_ref());
    Misread {
        effect: default.map(|default| format!("each is read as the default {default}")),
        is_only_for_new_changes: evident.iter().all(|renamed| !renamed.by_name && !renamed.is_readable),
        ..misread(&evident, Breaks::BOTH)
    }
}

/// None if a plain number only gains or loses a logical type, gets more digits, or had one that readers ignored.
pub(super) fn of_logical_type(
    field: String,
    effect: LogicalEffect,
    new: (&Schema, TypeId),
    old: (&Schema, TypeId),
) -> Option<Misread> {
    let (is, was) = (known_type(new), known_type(old));
    let is_text = |(schema, id): (&Schema, TypeId)| schema.kind(id).word() == "string";
    let changes_encoding = is_text(new) != is_text(old) && is.or(was).is_some();
    let described = describe_logical_type(new.0, new.1);
    match effect {
        LogicalEffect::Reinterpreted if changes_encoding => Some(Misread::of(field, described, Breaks::BOTH)),
        _ if applied_type(old).is_none() => None,
        LogicalEffect::FewerDigits => Some(Misread::of(field, described, Direction::Backward)),
        LogicalEffect::Reinterpreted => {
            let effect = match (was?, is?) {
                ("decimal", "decimal") => rescaled(scale(old), scale(new)),
                (was, is) => other_unit(was, is),
            };
            Some(Misread { effect, ..Misread::of(field, unit_of(new).unwrap_or(described), Breaks::BOTH) })
        }
        LogicalEffect::Added | LogicalEffect::Removed | LogicalEffect::MoreDigits => None,
    }
}

fn scale((schema, id): (&Schema, TypeId)) -> Option<u8> {
    schema.property(id, "scale").map_or(Some(0), |scale| scale.parse().ok())
}

fn rescaled(was: Option<u8>, is: Option<u8>) -> Option<String> {
    let (was, is) = (usize::from(was?), usize::from(is?));
    let read = match is.checked_sub(was + 1) {
        Some(zeros) => format!("0.{}1", "0".repeat(zeros)),
        None => format!("1{}", "0".repeat(was - is)),
    };
    Some(format!("1 is read as {read}"))
}

fn other_unit(was: &str, is: &str) -> Option<String> {
    let unit = |logical: &str| match logical.rsplit('-').next() {
        Some("millis") => Some("millisecond"),
        Some("micros") => Some("microsecond"),
        Some("nanos") => Some("nanosecond"),
        Some("date") => Some("day"),
        _ => None,
    };
    let (was, is) = (unit(was)?, unit(is)?);
    (was != is).then(|| format!("a {was} is read as a {is}"))
}
