//! Classifies how a change of logical type alters decoded values. The registry compares only the underlying types.

use crate::compat::check::avro::rules;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::model::direction::Direction;
use crate::compat::model::units;
use crate::schema::avro::{Kind, Primitive, Schema, TypeId};
use crate::schema::json_text::{Json, same_value};

/// A logical type change whose underlying types are compatible in at least one direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LogicalTypeChange {
    /// The effect on values.
    pub(crate) effect: LogicalEffect,
    /// Directions in which the registry already rejects the change, because the underlying types are incompatible.
    pub(crate) rejected: Breaks,
}

/// The effect of a logical type change on values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LogicalEffect {
    /// The same bytes have a different meaning.
    Reinterpreted,
    /// A plain type gained a logical type.
    Added,
    /// The logical type was removed.
    Removed,
    /// Decimal precision increased.
    MoreDigits,
    /// Decimal precision decreased.
    FewerDigits,
}

impl LogicalEffect {
    /// Returns the directions in which readers misread values or receive unexpected ones.
    pub(crate) fn breaks(self) -> Breaks {
        match self {
            LogicalEffect::Reinterpreted => Breaks::BOTH,
            LogicalEffect::MoreDigits => Direction::Forward.into(),
            LogicalEffect::FewerDigits => Direction::Backward.into(),
            LogicalEffect::Added | LogicalEffect::Removed => Breaks::NOBODY,
        }
    }
}

/// The logical types that decoders know, and the types that they apply to. Any other is an annotation.
pub(crate) const KNOWN: [(&str, &[&str]); 14] = [
    ("decimal", &["bytes", "fixed"]),
    ("big-decimal", &["bytes"]),
    ("uuid", &["string", "fixed"]),
    ("date", &["int"]),
    ("duration", &["fixed"]),
    ("time-millis", &["int"]),
    ("time-micros", &["long"]),
    ("time-nanos", &["long"]),
    ("timestamp-millis", &["long"]),
    ("timestamp-micros", &["long"]),
    ("timestamp-nanos", &["long"]),
    ("local-timestamp-millis", &["long"]),
    ("local-timestamp-micros", &["long"]),
    ("local-timestamp-nanos", &["long"]),
];

fn row_of((schema, id): (&Schema, TypeId)) -> Option<(&'static str, &'static [&'static str])> {
    let written = schema.property(id, "logicalType")?.trim_matches('"');
    KNOWN.into_iter().find(|(known, _)| *known == written)
}

/// The logical type, if decoders know its name.
pub(crate) fn known_type(of: (&Schema, TypeId)) -> Option<&'static str> {
    Some(row_of(of)?.0)
}

/// The logical type, if decoders apply it. They ignore one that stands on the wrong type.
pub(crate) fn applied_type(of: (&Schema, TypeId)) -> Option<&'static str> {
    let (logical, types) = row_of(of)?;
    types.contains(&of.0.kind(of.1).word()).then_some(logical)
}

/// The unit or scale of a number, from its logical type or from the type that Kafka Connect names.
pub(crate) fn unit_of((schema, id): (&Schema, TypeId)) -> Option<String> {
    let text = |key| schema.property(id, key).map(|value| value.trim_matches('"'));
    match applied_type((schema, id)) {
        Some("decimal") => Some(units::of_decimal(text("scale").unwrap_or("0"))),
        Some("big-decimal" | "uuid" | "duration") => None,
        Some(logical) => Some(logical.trim_start_matches("local-").to_owned()),
        None => units::of_connect_type(text("connect.name")?, text("scale")),
    }
}

/// Compares the logical types of a new type and its old counterpart.
pub(crate) fn logical_type_change(
    (new, one): (&Schema, TypeId),
    (old, other): (&Schema, TypeId),
) -> Option<LogicalTypeChange> {
    let (now, before) = (new.property(one, "logicalType"), old.property(other, "logicalType"));
    if now.is_none() && before.is_none() {
        return None;
    }
    let (kind, old_kind) = (new.kind(one), old.kind(other));
    let rejected =
        Breaks { backward: !reads_underlying_type(kind, old_kind), forward: !reads_underlying_type(old_kind, kind) };
    let effect = match (now, before) {
        _ if rejected == Breaks::BOTH => return None,
        (Some(now), Some(before)) if same_value(now, before) => compare_decimals((new, one), (old, other))?,
        (Some(_), Some(_)) => LogicalEffect::Reinterpreted,
        // The underlying type changed too, so assume that the encoding or the unit did.
        (Some(now), None) if kind.word() != old_kind.word() && !is_text(now) => LogicalEffect::Reinterpreted,
        (None, Some(before)) if is_text_and_bytes(kind, old_kind) && !is_text(before) => LogicalEffect::Reinterpreted,
        (Some(_), None) => LogicalEffect::Added,
        (None, _) => LogicalEffect::Removed,
    };
    Some(LogicalTypeChange { effect, rejected })
}

/// Whether the reader can read the writer's underlying type.
fn reads_underlying_type(reader: &Kind, writer: &Kind) -> bool {
    match (reader, writer) {
        (Kind::Primitive(reader), Kind::Primitive(writer)) => rules::reads_primitive(*reader, *writer),
        (Kind::Union(_), _) | (_, Kind::Union(_)) => false,
        _ => reader.word() == writer.word(),
    }
}

/// Whether a logical type is stored as plain text, which holds only for UUIDs.
fn is_text(logical: &str) -> bool {
    logical == "\"uuid\""
}

fn is_text_and_bytes(one: &Kind, other: &Kind) -> bool {
    use Primitive::{Bytes, String};
    matches!(
        (one, other),
        (Kind::Primitive(String), Kind::Primitive(Bytes)) | (Kind::Primitive(Bytes), Kind::Primitive(String))
    )
}

/// Compares two decimals. A new scale changes every value; a new precision changes only the range.
fn compare_decimals((new, one): (&Schema, TypeId), (old, other): (&Schema, TypeId)) -> Option<LogicalEffect> {
    let scale = |schema: &Schema, id| schema.property(id, "scale").unwrap_or("0").to_owned();
    if !same_value(&scale(new, one), &scale(old, other)) {
        return Some(LogicalEffect::Reinterpreted);
    }
    let precision = |schema: &Schema, id| Json::read(schema.property(id, "precision")?).ok()?.as_whole_number();
    match precision(new, one)?.cmp(&precision(old, other)?) {
        std::cmp::Ordering::Greater => Some(LogicalEffect::MoreDigits),
        std::cmp::Ordering::Less => Some(LogicalEffect::FewerDigits),
        std::cmp::Ordering::Equal => None,
    }
}

/// Describes a type with its logical type: `bytes decimal(10, 2)`, `long timestamp-millis`, `int`.
pub(crate) fn describe_logical_type(schema: &Schema, id: TypeId) -> String {
    let value = |key| schema.property(id, key).map(|value| value.trim_matches('"'));
    let mut description = schema.kind(id).word().to_owned();
    let Some(logical) = value("logicalType") else { return description };
    description.push(' ');
    description.push_str(logical);
    match (value("precision"), value("scale")) {
        (Some(precision), Some(scale)) => description + &format!("({precision}, {scale})"),
        (Some(precision), None) => description + &format!("({precision})"),
        _ => description,
    }
}
