//! The violations of policies and the advice on a first version, as status shows them. Pure.

use crate::api::{AdviceStatus, SchemaStatus, ViolatedRule};
use crate::codes::{MODEL_LEFT_OPEN, POLICY_VIOLATION};
use crate::compat::advice::Code;
use crate::policy::{FIRST_VERSION_CODES, FirstVersionAdvice, Problem, Violation};
use crate::reconcile::one_line;
use crate::reconcile::schema::Observed;

/// The number of violations that `status.advice` lists.
const MAX_LISTED: usize = 8;
/// Below the CRD's limit for the message of an advice.
const MAX_MESSAGE: usize = 900;

/// Whether a code is that of a violation, or of advice on a first version.
pub fn is_own_code(code: &str) -> bool {
    code == POLICY_VIOLATION || FIRST_VERSION_CODES.contains(&code) || code.parse().is_ok_and(Code::is_about_tables)
}

/// The message of Ready for a change that a policy blocks.
pub fn rejection(observed: &Observed) -> String {
    let mut all = observed.blocking_violations();
    let first = all.next().map(|first| one_line(&first.to_string(), MAX_MESSAGE)).unwrap_or_default();
    match all.count() {
        0 => format!("rejected by {first}"),
        more => format!("rejected by {first} (and {more} more; see status.advice)"),
    }
}

/// The entries for `status.advice`. They stay for as long as the status is about the same text.
///
/// `is_unacknowledged` is false for advice in `spec.acknowledge`. A blocking violation is listed anyway.
pub fn advice(
    observed: &Observed,
    before: &SchemaStatus,
    is_unacknowledged: impl Fn(&AdviceStatus) -> bool,
) -> Vec<AdviceStatus> {
    let Some(review) = &observed.policies else {
        if !describes_same_text(before, observed) {
            return Vec::new();
        }
        // The SubjectConfig may have arrived just after the first version.
        let is_outdated = |advice: &AdviceStatus| advice.code == MODEL_LEFT_OPEN && observed.settings.levels.is_lenient;
        return before
            .advice
            .iter()
            .filter(|advice| is_own_code(&advice.code) && is_unacknowledged(advice) && !is_outdated(advice))
            .cloned()
            .collect();
    };

    let mut entries = Vec::new();
    for violation in &review.violations {
        let advice = violation_advice(violation);
        if violation.blocks() || is_unacknowledged(&advice) {
            entries.push(advice);
        }
        if entries.len() == MAX_LISTED {
            break;
        }
    }
    entries.extend(review.first_version_advice.as_ref().map(first_version_entry).filter(is_unacknowledged));
    entries
}

fn describes_same_text(status: &SchemaStatus, observed: &Observed) -> bool {
    let applied = status.last_applied.as_ref().map(|applied| applied.fingerprint.as_str());
    let described = status.candidate.as_deref().or(applied);
    observed.spec.fingerprint.as_ref().is_ok_and(|own| Some(own.as_str()) == described)
}

pub fn violation_advice(violation: &Violation) -> AdviceStatus {
    entry(violation.code(), &violation.to_string(), &violation.problem)
}

/// Builds the advice on a first version.
pub fn first_version_entry(FirstVersionAdvice { code, problem, .. }: &FirstVersionAdvice) -> AdviceStatus {
    entry(code, &format!("{}; {}", problem.message, problem.fix), problem)
}

fn entry(code: &str, message: &str, problem: &Problem) -> AdviceStatus {
    let path = Some(one_line(&problem.path, 200)).filter(|path| !path.is_empty());
    AdviceStatus { code: code.to_owned(), message: one_line(message, MAX_MESSAGE), path }
}

/// The entries for `status.violatedRules`.
pub fn violated_rules(observed: &Observed) -> Vec<ViolatedRule> {
    observed.blocking_violations().take(MAX_LISTED).map(Violation::as_status).collect()
}
