//! A rule that gives a resource errors or warnings.

use super::case::Case;
use super::diagnostic::Diagnostic;

/// It reads its [`Case`]. To depend on another rule, it calls that rule, and so needs no order.
pub enum Rule {
    One(fn(&Case<'_>) -> Option<Diagnostic>),
    Many(fn(&Case<'_>) -> Vec<Diagnostic>),
}

impl Rule {
    pub fn apply(&self, case: &Case<'_>) -> Vec<Diagnostic> {
        match self {
            Rule::One(rule) => Vec::from_iter(rule(case)),
            Rule::Many(rule) => rule(case),
        }
    }
}
