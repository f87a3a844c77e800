//! Dispatches to each format's generator of candidate fixes.

use super::model::{Candidate, Fix, Older, Terms};
use super::{avro, json, protobuf};
use crate::api::SchemaType;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;

/// Returns the minimal fixes for a finding, best first. `text` is the new schema, possibly already edited.
pub(super) fn minimal_fixes(
    schema_type: SchemaType,
    text: &str,
    older: &Older<'_>,
    difference: &Finding,
    direction: Direction,
    terms: &Terms<'_>,
) -> Vec<Fix> {
    match schema_type {
        SchemaType::Avro => avro::fix::fixes(text, older.text, difference, direction),
        SchemaType::Protobuf => protobuf::fix::fixes(text, difference, direction),
        SchemaType::Json => json::fix::fix(text, difference, direction, terms.effective_policy()).into_iter().collect(),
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
        && json::fix::is_accepted_by_lenient(difference, direction, terms.effective_policy())
}

/// Returns edits that revert the affected element, smallest first.
pub(super) fn reverts(
    candidate: &Candidate<'_>,
    older: &Older<'_>,
    difference: &Finding,
    direction: Direction,
) -> Vec<Fix> {
    let (new, old, old_name) = (candidate.text, older.text, older.name);
    match (candidate.schema_type, older.schema.schema_type()) {
        (SchemaType::Avro, SchemaType::Avro) => avro::revert::reverts(new, old, old_name, difference),
        (SchemaType::Protobuf, SchemaType::Protobuf) => protobuf::revert::reverts(new, old, old_name, difference),
        (SchemaType::Json, SchemaType::Json) => json::revert::reverts(new, old, old_name, difference, direction),
        _ => Vec::new(),
    }
}
