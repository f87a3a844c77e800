//! Classifies logical type changes for `Code::LogicalTypeChanged`. The registry compares only the underlying types.

use crate::compat::advice::breaks::Breaks;
use crate::compat::check::avro::rules;
use crate::compat::model::direction::Direction;
use crate::schema::avro::{Kind, Primitive, Schema, TypeId};
use crate::schema::json_text::{Json, same_value};

/// A logical type change whose underlying types are compatible in at least one direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Relabelled {
    /// The effect on values.
    pub(super) meaning: Meaning,
    /// Directions in which the registry already rejects the change, because the underlying types are incompatible.
    pub(super) refused: Breaks,
}

/// The effect of a logical type change on values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Meaning {
    /// The same bytes have a different meaning.
    Another,
    /// A plain type gained a logical type.
    Told,
    /// The logical type was removed.
    Untold,
    /// Decimal precision increased.
    MoreDigits,
    /// Decimal precision decreased.
    FewerDigits,
}

impl Meaning {
    /// Returns the directions in which readers misread values or receive unexpected ones.
    pub(super) fn breaks(self) -> Breaks {
        match self {
            Meaning::Another => Breaks::BOTH,
            Meaning::MoreDigits => Direction::Forward.into(),
            Meaning::FewerDigits => Direction::Backward.into(),
            Meaning::Told | Meaning::Untold => Breaks::NOBODY,
        }
    }
}

/// Compares the logical types of a new type and its old counterpart.
pub(super) fn relabelled((new, one): (&Schema, TypeId), (old, other): (&Schema, TypeId)) -> Option<Relabelled> {
    let (now, before) = (new.property(one, "logicalType"), old.property(other, "logicalType"));
    if now.is_none() && before.is_none() {
        return None;
    }
    let (kind, old_kind) = (new.kind(one), old.kind(other));
    let refused = Breaks { backward: !stores_alike(kind, old_kind), forward: !stores_alike(old_kind, kind) };
    let meaning = match (now, before) {
        _ if refused == Breaks::BOTH => return None,
        (Some(now), Some(before)) if same_value(now, before) => digits((new, one), (old, other))?,
        (Some(_), Some(_)) => Meaning::Another,
        // The underlying type changed too, so assume that the encoding or the unit did.
        (Some(now), None) if kind.word() != old_kind.word() && !is_text(now) => Meaning::Another,
        (None, Some(before)) if is_text_and_bytes(kind, old_kind) && !is_text(before) => Meaning::Another,
        (Some(_), None) => Meaning::Told,
        (None, _) => Meaning::Untold,
    };
    Some(Relabelled { meaning, refused })
}

/// Whether the reader can read the writer's underlying type.
fn stores_alike(reader: &Kind, writer: &Kind) -> bool {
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
fn digits((new, one): (&Schema, TypeId), (old, other): (&Schema, TypeId)) -> Option<Meaning> {
    let scale = |schema: &Schema, id| schema.property(id, "scale").unwrap_or("0").to_owned();
    if !same_value(&scale(new, one), &scale(old, other)) {
        return Some(Meaning::Another);
    }
    let precision = |schema: &Schema, id| Json::read(schema.property(id, "precision")?).ok()?.as_whole_number();
    match precision(new, one)?.cmp(&precision(old, other)?) {
        std::cmp::Ordering::Greater => Some(Meaning::MoreDigits),
        std::cmp::Ordering::Less => Some(Meaning::FewerDigits),
        std::cmp::Ordering::Equal => None,
    }
}

/// Describes a type with its logical type: `bytes decimal(10, 2)`, `long timestamp-millis`, `int`.
pub(super) fn logical_words(schema: &Schema, id: TypeId) -> String {
    let value = |key| schema.property(id, key).map(|value| value.trim_matches('"'));
    let mut words = schema.kind(id).word().to_owned();
    let Some(logical) = value("logicalType") else { return words };
    words.push(' ');
    words.push_str(logical);
    match (value("precision"), value("scale")) {
        (Some(precision), Some(scale)) => words + &format!("({precision}, {scale})"),
        (Some(precision), None) => words + &format!("({precision})"),
        _ => words,
    }
}
