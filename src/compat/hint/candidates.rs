//! Dispatches to each format's generator of candidate fixes.

use super::model::{Candidate, Mended, Older, Terms};
use super::{avro, json, protobuf};
use crate::api::SchemaType;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;

/// Returns the minimal fixes for a finding, best first. `text` is the new schema, possibly already edited.
pub(super) fn asked_for(
    schema_type: SchemaType,
    text: &str,
    older: &Older<'_>,
    difference: &Finding,
    direction: Direction,
    terms: &Terms<'_>,
) -> Vec<Mended> {
    match schema_type {
        SchemaType::Avro => avro::fix::mended(text, older.text, difference, direction),
        SchemaType::Protobuf => protobuf::fix::mended(text, difference, direction),
        SchemaType::Json => {
            json::fix::mended(text, difference, direction, terms.policy_in_force()).into_iter().collect()
        }
    }
}

/// Whether the policy LENIENT is available and accepts this kind of difference.
pub(super) fn is_allowed_by_lenient(
    schema_type: SchemaType,
    difference: &Finding,
    direction: Direction,
    terms: &Terms<'_>,
) -> bool {
    let has_lenient = terms.profile.json.is_some_and(|rules| rules.has_lenient);
    schema_type == SchemaType::Json
        && has_lenient
        && json::fix::is_accepted_by_lenient(difference, direction, terms.policy_in_force())
}

/// Returns edits that revert the affected element, smallest first.
pub(super) fn restored(
    candidate: &Candidate<'_>,
    older: &Older<'_>,
    difference: &Finding,
    direction: Direction,
) -> Vec<Mended> {
    let (new, old, old_name) = (candidate.text, older.text, older.name);
    match (candidate.schema_type, older.schema.schema_type()) {
        (SchemaType::Avro, SchemaType::Avro) => avro::revert::restored(new, old, old_name, difference),
        (SchemaType::Protobuf, SchemaType::Protobuf) => protobuf::revert::restored(new, old, old_name, difference),
        (SchemaType::Json, SchemaType::Json) => json::revert::restored(new, old, old_name, difference, direction),
        _ => Vec::new(),
    }
}
