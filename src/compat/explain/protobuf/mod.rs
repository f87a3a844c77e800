//! Compares two Protobuf schemas as Confluent does, and explains the findings.

pub mod locate;
pub mod messages;
#[cfg(test)]
mod messages_tests;
pub mod moved_messages;
pub mod renumbered;
#[cfg(test)]
mod tests;

use crate::compat::check::protobuf::checker::Checker;
use crate::compat::model::budget::Budget;
use crate::compat::model::finding::{Failure, Finding};
use crate::compat::model::profile::ProtobufRules;
use crate::schema::protobuf::Schema;

pub(crate) use locate::spans;
pub use messages::render;

/// All differences, also those that break nothing.
pub fn differences(
    reader: &Schema,
    writer: &Schema,
    rules: &ProtobufRules,
    budget: &mut Budget,
) -> Result<Vec<Finding>, Failure> {
    let mut checker = Checker::new(*rules);
    let result = checker.compare_files(reader, writer);
    checker.one_sided.note(&mut checker.differences, &mut checker.same, reader, writer);
    renumbered::note(&mut checker.differences);
    budget.spend(checker.spent());
    result?;
    Ok(checker.differences)
}
