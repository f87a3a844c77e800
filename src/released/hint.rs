//! Hints, as released in 0.1.0.

use super::findings::Violation;
use crate::compat::hint::model::{Candidate, Older, Terms};
use crate::compat::model::budget::Budget;
use crate::compat::model::levels;

/// Returns a verified hint, if there is one, for each of the first `most` violations.
pub fn hints(
    candidate: &Candidate<'_>,
    older: &[Older<'_>],
    violations: &[Violation],
    most: usize,
    terms: &Terms<'_>,
    budget: &mut Budget,
) -> Vec<Option<String>> {
    let typed = |it: &Violation| levels::Violation {
        version: it.version,
        direction: it.direction,
        difference: it.difference.finding(),
    };
    crate::compat::hint::suggest(
        candidate,
        older,
        &violations.iter().map(typed).collect::<Vec<_>>(),
        most,
        terms,
        budget,
    )
    .into_iter()
    .map(|fix| Some(fix?.hint))
    .collect()
}
