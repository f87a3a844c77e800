//! Suggests edits to the new schema that fix violations. Each is first verified against every version that the level
//! checks.

pub(crate) mod avro;
mod candidates;
pub(crate) mod diff;
pub(crate) mod json;
pub(crate) mod model;
pub(crate) mod protobuf;
mod verify;
mod violation_set;

use std::cmp::Reverse;

use super::model::budget::Budget;
use super::model::levels::Violation;
use verify::{FixVerifier, VerifiedFix};

pub use model::{Candidate, Older, Terms};

/// Hints are skipped above this many independent violations: no single edit would help, and verification is slow.
const MAX_VIOLATIONS: usize = 5_000;

/// Returns a hint, if there is one, for each of the first `most` violations.
///
/// `older` must have every version that the level checks, and `violations` must be complete. A fix is suggested only if
/// it resolves the violation and adds none against any version, in the level's directions or the violation's own.
pub fn suggest(
    candidate: &Candidate<'_>,
    older: &[Older<'_>],
    violations: &[Violation],
    most: usize,
    terms: &Terms<'_>,
    budget: &mut Budget,
) -> Vec<Option<VerifiedFix>> {
    let reported = &violations[..most.min(violations.len())];
    if violations.iter().filter(|one| !one.difference.is_duplicate()).count() > MAX_VIOLATIONS {
        return vec![None; reported.len()];
    }
    let mut verifier = FixVerifier::new(candidate, older, violations, reported, terms, budget);
    let own: Vec<Vec<VerifiedFix>> = reported.iter().map(|violation| verifier.verified_fixes(violation)).collect();
    let hint = |at: usize| {
        let by_policy = verifier.verified_lenient_policy(&reported[at]);
        if by_policy.is_some() || protobuf::fix::is_moved_to_import(&reported[at].difference) {
            return by_policy;
        }
        let edit = best_hint(&verifier, reported, &own, at).or_else(|| verifier.verified_revert(at));
        verifier.with_lenient_policy_first(&reported[at], edit)
    };
    (0..reported.len()).map(hint).collect()
}

/// Selects the hint for a violation. A fix from another direction or version wins if it resolves this violation too and
/// more in total, so that related violations share one hint.
fn best_hint(
    verifier: &FixVerifier<'_, '_>,
    reported: &[Violation],
    own: &[Vec<VerifiedFix>],
    at: usize,
) -> Option<VerifiedFix> {
    let score = |change: &VerifiedFix| verifier.score(change, at);
    let first = own[at].iter().find(|change| score(change).is_some());
    let is_elsewhere =
        |other: &Violation| (other.version, other.direction) != (reported[at].version, reported[at].direction);
    let elsewhere = reported.iter().zip(own).filter(|(other, _)| is_elsewhere(other)).flat_map(|(_, changes)| changes);
    let others = elsewhere.filter(|change| !own[at].iter().any(|own| own.has_same_text(change)));
    let all = first.into_iter().chain(others.filter(|change| score(change).is_some()));
    all.min_by_key(|change| Reverse(score(change))).cloned()
}

#[cfg(test)]
mod tests;
