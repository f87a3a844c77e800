//! The violations of policies and the advice on a first version, as status shows them. Pure.

use crate::api::{SchemaStatus, ViolatedRule};
use crate::codes::Code;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::policy::{FirstVersionAdvice, Violation};
use crate::reconcile::schema::Observed;

/// The number of violations that `status.advice` lists.
const MAX_LISTED: usize = 8;

/// The message of Ready for a change that a policy blocks.
pub fn rejection(observed: &Observed) -> Sentence {
    let mut all = observed.blocking_violations();
    let first = all.next().map(|first| first.warning().message()).unwrap_or_default();
    match all.count() {
        0 => sentence!("rejected by {first}", first),
        more => sentence!("rejected by {first} (and {more} more; see status.advice)", first),
    }
}

/// The entries for `status.advice`. They stay for as long as the status is about the same text.
///
/// `is_unacknowledged` is false for advice in `spec.acknowledge`. A blocking violation is listed anyway.
pub fn advice(
    observed: &Observed,
    before: &SchemaStatus,
    is_unacknowledged: impl Fn(&Warning) -> bool,
) -> Vec<Warning> {
    let Some(review) = &observed.policies else {
        if !describes_same_text(before, observed) {
            return Vec::new();
        }
        // The SubjectConfig may have arrived just after the first version.
        let is_outdated = |advice: &Warning| advice.code == Code::ModelLeftOpen && observed.settings.levels.is_lenient;
        let is_kept =
            |advice: &Warning| advice.code.is_from_policies() && is_unacknowledged(advice) && !is_outdated(advice);
        return Warning::recorded(&before.advice).filter(is_kept).collect();
    };

    let mut entries = Vec::new();
    for violation in &review.violations {
        let advice = violation.warning();
        if violation.blocks() || is_unacknowledged(&advice) {
            entries.push(advice);
        }
        if entries.len() == MAX_LISTED {
            break;
        }
    }
    entries.extend(review.first_version_advice.as_ref().map(FirstVersionAdvice::warning).filter(is_unacknowledged));
    entries
}

fn describes_same_text(status: &SchemaStatus, observed: &Observed) -> bool {
    let applied = status.last_applied.as_ref().map(|applied| applied.fingerprint.as_str());
    let described = status.candidate.as_deref().or(applied);
    observed.spec.fingerprint.as_ref().is_ok_and(|own| Some(own.as_str()) == described)
}

/// The entries for `status.violatedRules`.
pub fn violated_rules(observed: &Observed) -> Vec<ViolatedRule> {
    observed.blocking_violations().take(MAX_LISTED).map(Violation::as_status).collect()
}
