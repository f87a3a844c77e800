//! What a changed logical type makes of values: compat.md §7, A6. The registry compares what they are stored as, and
//! nothing else.

use crate::compat::advice::breaks::Breaks;
use crate::compat::check::avro::rules;
use crate::compat::model::direction::Direction;
use crate::schema::avro::{Kind, Primitive, Schema, TypeId};
use crate::schema::json_text::{Json, same_value};

/// What became of a type's logical type, where one side at least reads what the other one stores.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Relabelled {
    /// What that makes of values.
    pub(super) meaning: Meaning,
    /// Whom the registry refuses this very change for: what is stored cannot be read either.
    pub(super) refused: Breaks,
}

/// What a changed logical type makes of values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Meaning {
    /// The same bytes stand for something else.
    Another,
    /// What plain values stand for is said for the first time.
    Told,
    /// It is no longer said.
    Untold,
    /// Numbers with more digits are allowed.
    MoreDigits,
    /// Only numbers with fewer digits are.
    FewerDigits,
}

impl Meaning {
    /// Who reads something else than was written, or may meet what is not expected.
    pub(super) fn breaks(self) -> Breaks {
        match self {
            Meaning::Another => Breaks::BOTH,
            Meaning::MoreDigits => Direction::Forward.into(),
            Meaning::FewerDigits => Direction::Backward.into(),
            Meaning::Told | Meaning::Untold => Breaks::NOBODY,
        }
    }
}

/// How the logical type of one type of the new schema differs from that of its old one.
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
        // Text that was a number, a number of another unit: that is no coincidence.
        (Some(now), None) if kind.word() != old_kind.word() && !is_text(now) => Meaning::Another,
        (None, Some(before)) if is_text_and_bytes(kind, old_kind) && !is_text(before) => Meaning::Another,
        (Some(_), None) => Meaning::Told,
        (None, _) => Meaning::Untold,
    };
    Some(Relabelled { meaning, refused })
}

/// Whether what a writer stores is read at all, whatever it stands for.
fn stores_alike(reader: &Kind, writer: &Kind) -> bool {
    match (reader, writer) {
        (Kind::Primitive(reader), Kind::Primitive(writer)) => rules::reads_primitive(*reader, *writer),
        (Kind::Union(_), _) | (_, Kind::Union(_)) => false,
        _ => reader.word() == writer.word(),
    }
}

/// A UUID is stored as the text that it is.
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

/// A decimal's scale moves its point; its precision moves nothing.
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

/// `bytes decimal(10, 2)`, `long timestamp-millis`, `int`.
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
