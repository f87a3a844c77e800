//! Avro comparison, as released in 0.1.0.

use crate::compat::explain::avro;
use crate::compat::hint::avro::{fix, revert};
use crate::compat::hint::model::Fix;
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Failure;
use crate::compat::model::profile::AvroRules;
use crate::released::findings::Difference;
use crate::schema::avro::Schema;

/// Lists how the reader's schema differs from the writer's, in the registry's order.
pub fn differences(
    reader: &Schema,
    writer: &Schema,
    rules: &AvroRules,
    budget: &mut Budget,
) -> Result<Vec<Difference>, Failure> {
    avro::differences(reader, writer, rules, budget).map(Difference::of_all)
}

/// Renders the message for a difference.
pub fn sentence(difference: &Difference, direction: Direction, old: &str) -> String {
    avro::render(&difference.finding(), direction, old)
}

/// Suggests unverified edits of the new schema that may fix a difference.
pub fn mended(text: &str, old: &str, difference: &Difference, direction: Direction) -> Vec<Fix> {
    fix::fixes(text, old, &difference.finding(), direction)
}

/// Suggests unverified edits that revert an element to the old schema.
pub fn restored(new: &str, old: &str, old_name: &str, difference: &Difference) -> Vec<Fix> {
    revert::reverts(new, old, old_name, &difference.finding())
}

/// Whether the difference is a field that the writer lacks.
pub fn lacks_field(difference: &Difference) -> bool {
    avro::lacks_field(&difference.finding())
}
