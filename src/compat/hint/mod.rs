//! What change of the newer schema would mend a difference: tried out before it is told, on all that the level compares
//! the schema with.

pub(crate) mod avro;
mod candidates;
pub(crate) mod json;
pub(crate) mod model;
pub(crate) mod protobuf;
mod released;
mod verify;
mod violation_set;

use std::cmp::Reverse;

use super::model::budget::Effort;
use super::model::levels::Violation;
use verify::{Trials, Tried};

pub use model::{Candidate, Older, Terms};
pub use released::hints;

/// Where more breaks, each for a cause of its own, no change of one part is a way out, and trying some takes long.
const MOST_MENDED: usize = 5_000;

/// What would mend each of the first `most` violations in the newer schema.
///
/// `older` are all that the level compares it with, and `violations` all that there are. A change is told only if the
/// engine, asked again with that change made, no longer finds the violation, and finds nothing new against any of the
/// older schemas, in the level's directions and the violation's own.
pub(crate) fn suggest(
    candidate: &Candidate<'_>,
    older: &[Older<'_>],
    violations: &[Violation],
    most: usize,
    terms: &Terms<'_>,
    effort: &mut Effort,
) -> Vec<Option<String>> {
    let told = &violations[..most.min(violations.len())];
    if violations.iter().filter(|one| !one.difference.is_told_elsewhere()).count() > MOST_MENDED {
        return vec![None; told.len()];
    }
    let mut trials = Trials::new(candidate, older, violations, told, terms, effort);
    let own: Vec<Vec<Tried>> = told.iter().map(|violation| trials.asked_for(violation)).collect();
    let hint = |at: usize| best(&trials, told, &own, at).or_else(|| trials.restored(at));
    (0..told.len()).map(hint).collect()
}

/// The change to tell of a violation: its own, or one that mends it too, leaves less to be mended, and is asked for in
/// the other direction or against another version. So what breaks there as well has one hint.
fn best(trials: &Trials<'_, '_>, told: &[Violation], own: &[Vec<Tried>], at: usize) -> Option<String> {
    let worth = |change: &Tried| trials.worth(change, at);
    let first = own[at].iter().find(|change| worth(change).is_some());
    let is_elsewhere = |other: &Violation| (other.version, other.direction) != (told[at].version, told[at].direction);
    let elsewhere = told.iter().zip(own).filter(|(other, _)| is_elsewhere(other)).flat_map(|(_, changes)| changes);
    let others = elsewhere.filter(|change| !own[at].iter().any(|own| own.is_the_same(change)));
    let all = first.into_iter().chain(others.filter(|change| worth(change).is_some()));
    all.min_by_key(|change| Reverse(worth(change))).map(|change| change.hint.clone())
}

#[cfg(test)]
mod tests;
