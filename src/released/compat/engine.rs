//! Parsing and comparison for any format, as released in 0.1.0.

use crate::compat::formats;
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Failure;
use crate::compat::model::profile::{Policy, Profile};
use crate::released::findings::Difference;
use crate::schema::Version;

pub use crate::compat::formats::{Parsed, Unreadable, read, read_stored};

/// Lists how the reader's schema differs from the writer's, in the registry's order.
pub fn differences(
    reader: &Parsed,
    writer: &Parsed,
    profile: &Profile,
    policy: Policy,
) -> Result<Vec<Difference>, Failure> {
    formats::differences(reader, writer, profile, policy).map(Difference::of_all)
}

/// Like [`differences`], and charges the work to `effort`.
pub fn differences_within(
    reader: &Parsed,
    writer: &Parsed,
    profile: &Profile,
    policy: Policy,
    budget: &mut Budget,
) -> Result<Vec<Difference>, Failure> {
    formats::differences_within(reader, writer, profile, policy, budget).map(Difference::of_all)
}

/// Renders the message for a difference.
pub fn sentence(difference: &Difference, direction: Direction, version: Version) -> String {
    formats::render(&difference.finding(), direction, version)
}

/// Like [`sentence`], with a name for the old schema.
pub fn sentence_about(difference: &Difference, direction: Direction, old: &str) -> String {
    formats::render_against(&difference.finding(), direction, old)
}
