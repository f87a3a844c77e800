//! Findings beside the registry's verdict: lost data, gaps in the registry's check, and later consequences. Pure and
//! bounded.
//!
//! - [`Loss`]: the findings for which a change is rejected. All others are warnings.
//! - [`of_change`]: advice and upgrade order for a change.
//! - [`of_schema`]: problems in a first version.
//! - [`reference_bump`], [`pinned_reference`]: references.
//! - [`of_history`], [`frozen`]: the whole history, for a SubjectConfig's status.
//! - [`standing`], [`of_level`]: informational advice, for the command line.
//! - [`divergence`]: another registry's verdict, on request.

mod additions;
mod avro;
mod collector;
mod common_writer;
mod comparison;
mod conflict;
mod divergence;
mod frozen;
mod history;
mod json;
mod level;
mod losses;
mod messages;
mod missed_breaks;
mod model;
mod pairs;
mod protobuf;
mod references;
mod values;

use std::collections::HashSet;

use super::formats::Parsed;
use crate::codes::Code;
use comparison::Compared;

pub(crate) use additions::Additions;
pub(crate) use collector::may_be_truncated;
pub(crate) use comparison::key_schema_changed;
pub use divergence::{Reply, divergence};
pub use frozen::frozen;
pub(crate) use history::breach_by_latest;
pub use history::of_history;
pub use level::of_level;
pub use losses::Loss;
pub(crate) use losses::{add_losses_since, losses_unknown, misreadings, unreadable_data};
pub(crate) use model::{ANY_PATH, Found, Misread};
pub use model::{Advice, Advised, Change};
pub(crate) use protobuf::{duplicate_member, review_added_numbers};
pub(crate) use references::shared_type_changed;
pub use references::{pinned_reference, reference_bump};
pub(crate) use values::review_earlier_versions;

/// Returns the advice and the upgrade order for a change.
pub fn of_change(change: &Change<'_>) -> Advised {
    let mut compared = Compared::of(change);
    let mut found = Found::default();
    found.advice.extend(comparison::registry_fails(change, &compared));
    found.advice.extend(comparison::registry_is_slow(change, &compared));
    found.add(missed_breaks::accepted(change, &mut compared));
    found.add(of_format(change, &mut compared, &found.advice));
    let of_values = values::of_change(change, &found.advice);
    // A Protobuf name with another unit is more than the rename that `NumberReused` warns of.
    let places: HashSet<_> = of_values.found.advice.iter().map(|advice| &advice.path).collect();
    found
        .advice
        .retain(|advice| advice.code != Code::NumberReused || advice.misreads() || !places.contains(&advice.path));
    found.add(of_values.found);
    let Found { mut advice, is_cut } = found;
    advice.extend(comparison::latest_clients(change, &compared));
    advice.extend(change.is_key.then(|| key_schema_changed(change.old_name)));
    advice.retain(|advice| !advice.code.is_standing());
    Advised { advice, order: compared.upgrade_order(), questions: of_values.questions, is_cut }
}

/// Returns informational advice about two schemas and their level.
pub fn standing(change: &Change<'_>) -> Vec<Advice> {
    let mut collected = match (change.new, change.old) {
        (Parsed::Avro(new), Parsed::Avro(old)) => avro::of_change(change, new, old).0.advice,
        (Parsed::Protobuf(new), Parsed::Protobuf(old)) => protobuf::standing(change, new, old),
        _ => Vec::new(),
    };
    collected.retain(|advice| advice.code.is_standing());
    collected.extend(of_level(change.level));
    collected
}

/// Lints a first version. [`of_change`] reports the problems that a later version adds.
pub fn of_schema(schema: &Parsed) -> Vec<Advice> {
    match schema {
        Parsed::Avro(schema) => avro::of_schema(schema),
        Parsed::Protobuf(schema) => protobuf::of_schema(schema),
        Parsed::Json(_) => Vec::new(),
    }
}

/// Runs the format-specific rules. The last argument is the advice given so far.
fn of_format(change: &Change<'_>, compared: &mut Compared, reported: &[Advice]) -> Found {
    match (change.new, change.old) {
        (Parsed::Avro(new), Parsed::Avro(old)) => {
            let (collected, breaks) = avro::of_change(change, new, old);
            compared.deny(breaks);
            collected
        }
        (Parsed::Protobuf(new), Parsed::Protobuf(old)) => protobuf::of_change(change, compared, new, old),
        (Parsed::Json(new), Parsed::Json(old)) => json::of_change(change, compared, new, old, reported),
        _ => Found::default(),
    }
}

/// Whether a subject's name marks it as a key subject.
pub fn names_a_key(subject: &str) -> bool {
    subject.ends_with("-key")
}

#[cfg(test)]
mod blind_spots_tests;
#[cfg(test)]
mod bounds_tests;
#[cfg(test)]
mod harmless_tests;
#[cfg(test)]
mod history_tests;
#[cfg(test)]
mod messages_tests;
#[cfg(test)]
mod notation;
#[cfg(test)]
mod order_tests;
