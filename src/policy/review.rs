//! The result of the policies for one change.

use super::first_version::Trap;
use super::violation::Violation;

/// What the policies say about a pending change.
#[derive(Clone, Debug, Default)]
pub struct PolicyReview {
    /// Blocking ones first.
    pub(crate) violations: Vec<Violation>,
    /// The advice on a first version.
    pub(crate) trap: Option<Trap>,
}

impl PolicyReview {
    /// Drops the advice if a policy reports the same.
    pub(crate) fn new(violations: Vec<Violation>, trap: Option<Trap>) -> PolicyReview {
        let trap = trap.filter(|trap| violations.iter().all(|violation| violation.rule != trap.rule));
        PolicyReview { violations, trap }
    }
}
