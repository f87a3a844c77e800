//! Compares two Avro schemas as Java's library does, and explains the findings.

#[cfg(test)]
mod bounds_tests;
pub mod describe;
pub mod element;
pub mod locate;
pub mod messages;
#[cfg(test)]
mod messages_tests;
#[cfg(test)]
pub(crate) mod notation;
#[cfg(test)]
mod profiles_tests;
pub mod renames;
#[cfg(test)]
mod rules_tests;

use crate::compat::check::avro::checker::{self, Stop};
use crate::compat::model::budget::Budget;
use crate::compat::model::finding::{Failure, Finding};
use crate::compat::model::profile::{AmbiguousField, AvroRules};
use crate::schema::MAX_DEPTH;
use crate::schema::avro::Schema;

pub(crate) use crate::compat::source::avro::Source;
pub(crate) use locate::{Outline, spans};
pub use messages::{lacks_field, render};

/// Compares two schemas and returns at most 10,000 findings, all breaking. Order and repeats are as in Java's checker.
pub fn differences(
    reader: &Schema,
    writer: &Schema,
    rules: &AvroRules,
    budget: &mut Budget,
) -> Result<Vec<Finding>, Failure> {
    match checker::check(reader, writer, rules, budget) {
        Ok((findings, outcome)) => Ok(describe::differences(reader, writer, &findings, outcome, budget)),
        Err(Stop::Throws { record, at, writer: found }) => {
            let exception = describe::exception(reader, writer, record, at, found);
            match rules.ambiguous_field {
                AmbiguousField::Fails => Err(Failure::RegistryError(messages::ambiguity(&exception))),
                AmbiguousField::Breaks | AmbiguousField::TakesFirst => Ok(vec![exception]),
            }
        }
        Err(Stop::ErrorReads) => Err(Failure::RegistryError("it has no rule for types of kind error".to_owned())),
        Err(Stop::TooDeep) => Err(Failure::Unsupported(format!("the types nest deeper than {MAX_DEPTH} levels"))),
        Err(Stop::TooMany) => {
            Err(Failure::Unsupported("comparing all types with each other takes too long".to_owned()))
        }
    }
}
