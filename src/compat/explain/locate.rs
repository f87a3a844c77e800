//! Finds the source location of findings. One inside a referenced schema has none.

use std::ops::Range;

use super::{avro, json, protobuf};
use crate::api::SchemaType;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::source::spans::Spans;

/// Which of the two texts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// The text of the older schema.
    Old,
    /// The text of the newer schema.
    New,
}

/// The source location of a finding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Located {
    /// The new text, unless only the old one has the element.
    pub side: Side,
    /// The byte range in that text.
    pub span: Range<usize>,
    /// The corresponding span in the old text, if `side` is the new one.
    pub before: Option<Range<usize>>,
}

/// Locates findings between two schemas of one format.
pub fn locate_all(
    schema_type: SchemaType,
    old: &str,
    new: &str,
    differences: &[(Direction, &Finding)],
) -> Vec<Option<Located>> {
    match schema_type {
        SchemaType::Avro => {
            let (Some(old), Some(new)) = (avro::Source::read(old), avro::Source::read(new)) else {
                return vec![None; differences.len()];
            };
            let (old, new) = (avro::Outline::of(&old), avro::Outline::of(&new));
            each(differences, &old, &new, avro::spans)
        }
        SchemaType::Json => match (json::Source::read(old), json::Source::read(new)) {
            (Some(old), Some(new)) => each(differences, &old, &new, json::spans),
            _ => vec![None; differences.len()],
        },
        SchemaType::Protobuf => match (crate::schema::protobuf::outline(old), crate::schema::protobuf::outline(new)) {
            (Ok(old), Ok(new)) => each(differences, &old, &new, protobuf::spans),
            _ => vec![None; differences.len()],
        },
    }
}

fn each<T>(
    differences: &[(Direction, &Finding)],
    old: &T,
    new: &T,
    spans: impl Fn(&T, &T, &Finding) -> Spans,
) -> Vec<Option<Located>> {
    let one = |(direction, difference): &(Direction, &Finding)| match direction {
        Direction::Backward => {
            let Spans { reader, writer } = spans(new, old, difference);
            located(reader, writer)
        }
        Direction::Forward => {
            let Spans { reader, writer } = spans(old, new, difference);
            located(writer, reader)
        }
    };
    differences.iter().map(one).collect()
}

fn located(new: Option<Range<usize>>, old: Option<Range<usize>>) -> Option<Located> {
    match (new, old) {
        (Some(span), before) => Some(Located { side: Side::New, span, before }),
        (None, Some(span)) => Some(Located { side: Side::Old, span, before: None }),
        (None, None) => None,
    }
}

#[cfg(test)]
#[path = "locate_tests.rs"]
mod tests;
