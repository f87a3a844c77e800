//! Reports what the policies say about a change.

use super::details::{Details, MAX_LISTED, cut_off};
use crate::codes::Code;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::gate::decide::diagnostic::{Diagnostic, Severity};
use crate::gate::decide::verdict::Action;
use crate::policy::PolicyReview;

/// A policy review with its source.
#[derive(Clone, Copy)]
pub struct PolicyResult<'a> {
    pub review: &'a PolicyReview,
    /// Whether only a registry has some reference's text.
    pub needs_registry: bool,
}

impl PolicyResult<'_> {
    /// The violations, and then the advice on a first version.
    pub fn findings(self, details: Details<'_>) -> Vec<Diagnostic> {
        let PolicyReview { violations, first_version_advice } = self.review;
        let shown =
            violations.iter().filter(|violation| violation.blocks() || !details.is_acknowledged(&violation.warning()));
        let of_violations = shown.take(MAX_LISTED).map(|violation| {
            let (code, fix) = if violation.blocks() && violation.problem.is_unchecked && self.needs_registry {
                (Code::NotChecked, Remedy::CheckWithRegistry)
            } else {
                (violation.code(), violation.fix())
            };
            let severity = if violation.blocks() { Severity::Error } else { Severity::Warning };
            let finding = Diagnostic::warning(code, violation.message(), details.at(violation.problem.offset));
            Diagnostic { severity, ..finding.with_remedies([fix]) }
        });
        let of_first_version = first_version_advice.as_ref().and_then(|found| {
            let advice = found.warning();
            (!details.is_acknowledged(&advice))
                .then(|| Diagnostic::from_warning(&advice, details.at(found.problem.offset)))
        });
        of_violations.chain(of_first_version).collect()
    }

    /// The action and the summary, if a violation blocks the change. `incompatibility` is the summary of a change that
    /// its comparison rejects too.
    pub fn block(self, incompatibility: Option<&Sentence>) -> Option<(Action, Sentence)> {
        let blocking: Vec<_> = self.review.violations.iter().filter(|violation| violation.blocks()).collect();
        let policy = &blocking.first()?.policy;
        let is_undecided = self.needs_registry && blocking.iter().all(|violation| violation.problem.is_unchecked);
        let verb = if is_undecided { "not checked by" } else { "rejected by" };
        let own = sentence!("{verb} policy {policy:?}{}", cut_off(blocking.len(), "violations"));
        Some(match incompatibility {
            Some(first) => (Action::Rejected, sentence!("{first}, and {own}", first, own)),
            None => (if is_undecided { Action::Unknown } else { Action::Rejected }, own),
        })
    }
}
