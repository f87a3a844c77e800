//! Suggests edits to the new schema that fix violations. Each is first verified against every version that the level
//! checks.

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

/// Hints are skipped above this many independent violations: no single edit would help, and verification is slow.
const MOST_MENDED: usize = 5_000;

/// Returns a hint, if there is one, for each of the first `most` violations.
///
/// `older` must have every version that the level checks, and `violations` must be complete. A fix is suggested only if
/// it resolves the violation and adds none against any version, in the level's directions or the violation's own.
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

/// Selects the hint for a violation. A fix from another direction or version wins if it resolves this violation too and
/// more in total, so that related violations share one hint.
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
