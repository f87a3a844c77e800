//! The result of the policies for one change.

use super::first_version::FirstVersionAdvice;
use super::violation::Violation;

/// What the policies say about a pending change.
#[derive(Clone, Debug, Default)]
pub struct PolicyReview {
    /// Blocking ones first.
    pub(crate) violations: Vec<Violation>,
    /// The advice on a first version.
    pub(crate) first_version_advice: Option<FirstVersionAdvice>,
}

impl PolicyReview {
    /// Drops the advice if a policy reports the same.
    pub(crate) fn new(violations: Vec<Violation>, first_version_advice: Option<FirstVersionAdvice>) -> PolicyReview {
        let first_version_advice = first_version_advice.filter(|first_version_advice| {
            violations.iter().all(|violation| violation.rule != first_version_advice.rule)
        });
        PolicyReview { violations, first_version_advice }
    }
}
