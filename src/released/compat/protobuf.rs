//! Protobuf comparison, as released in 0.1.0.

use crate::compat::explain::protobuf;
use crate::compat::explain::sides::Sides;
use crate::compat::hint::model::Fix;
use crate::compat::hint::protobuf::{fix, revert};
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Failure;
use crate::compat::model::profile::ProtobufRules;
use crate::released::findings::Difference;
use crate::schema::protobuf::Schema;

/// Lists how the reader's schema differs from the writer's, in the registry's order.
pub fn differences(
    reader: &Schema,
    writer: &Schema,
    rules: &ProtobufRules,
    budget: &mut Budget,
) -> Result<Vec<Difference>, Failure> {
    protobuf::differences(reader, writer, rules, budget).map(Difference::of_all)
}

/// Suggests unverified edits of the new schema that may fix a difference.
pub fn mended(text: &str, difference: &Difference, direction: Direction) -> Vec<Fix> {
    fix::fixes(text, &difference.finding(), direction)
}

/// Suggests unverified edits that revert an element to the old schema.
pub fn restored(new: &str, old: &str, old_name: &str, difference: &Difference) -> Vec<Fix> {
    revert::reverts(new, old, old_name, &difference.finding())
}

/// Renders messages for Protobuf differences.
pub mod words {
    use super::*;

    /// Renders the message for a difference.
    pub fn sentence(difference: &Difference, reader: &str, writer: &str) -> String {
        protobuf::render(&difference.finding(), Sides::named(reader, writer))
    }
}
