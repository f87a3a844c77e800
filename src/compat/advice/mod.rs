//! What a verdict does not say, and somebody has to know: data that is lost or read as something else without an error,
//! what the registry does not look at, what comes later. Nothing here changes a verdict. Pure; the work on any input is
//! bounded.
//!
//! Who asks for what:
//!
//! - [`of_change`]: what a change caused, and who is upgraded first for it. For status: the change is the one from the
//!   version before the latest to the latest, or from the latest to the candidate; a resource keeps its advice for as
//!   long as that change is its last.
//! - [`of_schema`]: what is wrong with a first version, which nothing comes before.
//! - [`reference_bump`] and [`pinned_reference`]: what references mean. For status as well, once a Schema can refer to
//!   others.
//! - [`of_history`] and [`frozen`]: what all live versions show together. For status of who manages the level.
//! - [`standing`] and [`of_level`]: what no change caused ([`Code::is_standing`]). For the command line only.
//! - [`divergence`]: what another registry would answer. Only where somebody asks.

mod avro;
mod breaks;
mod code;
mod collector;
mod common_writer;
mod comparison;
mod conflict;
mod divergence;
mod frozen;
mod history;
mod json;
mod level;
mod messages;
mod missed_breaks;
mod model;
mod pairs;
mod protobuf;
mod references;

use super::formats::Parsed;
use comparison::Compared;

pub use code::{Code, UnknownCode};
pub use divergence::{Reply, divergence};
pub use frozen::frozen;
pub use history::of_history;
pub use level::of_level;
pub use model::{Advice, Advised, Change};
pub use references::{pinned_reference, reference_bump};

/// What a change caused, and who is upgraded first for it.
pub fn of_change(change: &Change<'_>) -> Advised {
    let mut compared = Compared::of(change);
    let mut given: Vec<Advice> = comparison::registry_fails(change, &compared).into_iter().collect();
    given.extend(comparison::registry_is_slow(change, &compared));
    given.extend(missed_breaks::accepted(change, &mut compared));
    given.extend(of_format(change, &mut compared, &given));
    given.extend(comparison::latest_clients(change, &compared));
    given.extend(comparison::key_schema_changed(change));
    given.retain(|advice| !advice.code.is_standing());
    Advised { advice: given, order: compared.upgrade_order() }
}

/// What is true of two schemas and the level over them, though no change is to blame.
pub fn standing(change: &Change<'_>) -> Vec<Advice> {
    let mut given = match (change.new, change.old) {
        (Parsed::Avro(new), Parsed::Avro(old)) => avro::of_change(change, new, old).0,
        (Parsed::Protobuf(new), Parsed::Protobuf(old)) => protobuf::standing(change, new, old),
        _ => Vec::new(),
    };
    given.retain(|advice| advice.code.is_standing());
    given.extend(of_level(change.level));
    given
}

/// What is wrong with a schema by itself: for a first version. [`of_change`] tells it where it is new.
pub fn of_schema(schema: &Parsed) -> Vec<Advice> {
    match schema {
        Parsed::Avro(schema) => avro::of_schema(schema),
        Parsed::Protobuf(schema) => protobuf::of_schema(schema),
        Parsed::Json(_) => Vec::new(),
    }
}

/// What the rules of the schemas' own format bring up, beside what was told already.
fn of_format(change: &Change<'_>, compared: &mut Compared, told: &[Advice]) -> Vec<Advice> {
    match (change.new, change.old) {
        (Parsed::Avro(new), Parsed::Avro(old)) => {
            let (given, breaks) = avro::of_change(change, new, old);
            compared.deny(breaks);
            given
        }
        (Parsed::Protobuf(new), Parsed::Protobuf(old)) => protobuf::of_change(change, compared, new, old),
        (Parsed::Json(new), Parsed::Json(old)) => json::of_change(change, compared, new, old, told),
        _ => Vec::new(),
    }
}

/// Whether a subject's name says that it holds the schema of keys.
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
