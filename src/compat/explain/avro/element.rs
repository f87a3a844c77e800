//! What a difference is about, in words that sentences begin with and that lead back to it in a text: `field x`,
//! `field x of R`, `items of field x`, `enum E`. They are put together and taken apart here.

use crate::compat::check::avro::findings::Step;
use crate::schema::avro::{Field, Kind, Record, Schema};

/// What such words name.
#[derive(Clone, Copy)]
pub(crate) enum Subject<'w> {
    /// All of the schema.
    Schema,
    /// A field, and its record where that is not all of the schema.
    Field { name: &'w str, record: Option<&'w str> },
    /// The `items` or the `values` of something else, which has its words as well.
    Part { key: &'w str, of: &'w str },
    /// A record, an enum or a fixed.
    Type { kind: &'w str, name: &'w str },
}

impl<'w> Subject<'w> {
    pub(crate) fn read(words: &'w str) -> Subject<'w> {
        let (first, rest) = words.split_once(' ').unwrap_or((words, ""));
        match first {
            "" => Subject::Schema,
            "items" | "values" => Subject::Part { key: first, of: rest.strip_prefix("of ").unwrap_or_default() },
            "field" => match rest.split_once(" of ") {
                Some((name, record)) => Subject::Field { name, record: Some(record) },
                None => Subject::Field { name: rest, record: None },
            },
            kind => Subject::Type { kind, name: rest },
        }
    }
}

/// What a place is about: the innermost field on the way to it, and what of that field.
pub(crate) fn at(schema: &Schema, steps: &[Step]) -> String {
    let mut parts = String::new();
    for step in steps.iter().rev() {
        match step {
            Step::Items => parts.push_str("items of "),
            Step::Values => parts.push_str("values of "),
            Step::Field { record, at } => {
                if let Kind::Record(record) = schema.kind(*record) {
                    return parts + &of_field(schema, &record.fields[*at as usize], record);
                }
            }
            Step::Start | Step::Branch(_) | Step::Anew => {}
        }
    }
    parts.strip_suffix(" of ").unwrap_or_default().to_owned()
}

/// `field currency`, and of which record where that is not the whole schema.
pub(crate) fn of_field(schema: &Schema, field: &Field, record: &Record) -> String {
    match schema.kind(schema.root()) {
        Kind::Record(root) if root.name == record.name => self::field(&field.name, None),
        _ => self::field(&field.name, Some(schema.called(&record.name))),
    }
}

/// `record Order`
pub(crate) fn of_type(schema: &Schema, kind: &Kind) -> String {
    let word = match kind {
        Kind::Record(record) if record.is_error => "error",
        _ => kind.word(),
    };
    kind.names().map(|(name, _)| format!("{word} {}", schema.called(name))).unwrap_or_default()
}

pub(crate) fn field(name: &str, record: Option<&str>) -> String {
    match record {
        Some(record) => format!("field {name} of {record}"),
        None => format!("field {name}"),
    }
}

pub(crate) fn part(key: &str, of: &str) -> String {
    if of.is_empty() { key.to_owned() } else { format!("{key} of {of}") }
}

/// `x` of `field x` and of `field x of R`.
pub(crate) fn field_name(subject: &str) -> Option<&str> {
    match Subject::read(subject) {
        Subject::Field { name, .. } => Some(name),
        _ => None,
    }
}

/// `field x` of `items of field x`.
pub(crate) fn innermost(subject: &str) -> &str {
    match Subject::read(subject) {
        Subject::Part { of, .. } => innermost(of),
        _ => subject,
    }
}

/// `enum` of `enum Currency`.
pub(crate) fn kind(subject: &str) -> &str {
    subject.split(' ').next().unwrap_or_default()
}

/// Whether both are the same, where `short` tells a record by its short name and `full` may tell it in full.
pub(crate) fn is_same(short: &str, full: &str) -> bool {
    let (words, name) = full.split_at(full.rfind(' ').map_or(0, |space| space + 1));
    short.strip_prefix(words) == name.rsplit('.').next()
}

/// `currency` of `field currency`, the way it is said in what to do.
pub(crate) fn bare(subject: &str) -> &str {
    subject.strip_prefix("field ").unwrap_or(subject)
}

/// `are`, of `items of field x`.
pub(crate) fn is(subject: &str) -> &'static str {
    if matches!(Subject::read(subject), Subject::Part { .. }) { "are" } else { "is" }
}
