//! Builds status conditions. Pure.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};

use crate::api::{Reason, condition, find_condition};
use crate::reconcile::RegistryFailure;
use crate::schema::sanitize::{self, Limit};

/// The maximum length of a condition's message, in bytes.
const MAX_MESSAGE: usize = 1024;

/// The inputs from which Ready and the other conditions are built.
#[derive(Clone, Debug, PartialEq)]
pub struct Verdict {
    pub ready: Truth,
    pub progress: Progress,
    pub reason: Reason,
    pub message: String,
    /// The Compatible condition, for kinds that have one.
    pub compatible: Option<(Truth, Reason, String)>,
    /// Whether another client registered a newer version.
    pub drifted: bool,
}

/// The status of a condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Truth {
    True,
    False,
    Unknown,
}

/// Selects the Reconciling or Stalled condition; never both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// Neither condition.
    Settled,
    /// The operator is working or retrying.
    Reconciling,
    /// A user has to act.
    Stalled,
}

impl Verdict {
    pub(crate) fn new(ready: Truth, progress: Progress, reason: Reason, message: String) -> Verdict {
        Verdict { ready, progress, reason, message, compatible: None, drifted: false }
    }

    pub(crate) fn of(failure: &RegistryFailure) -> Verdict {
        let (progress, message) = match (failure.reason, &failure.message) {
            (Reason::Planned, message) => {
                (Progress::Settled, format!("management is Observe, nothing was written: {message}"))
            }
            (Reason::SubjectMissing, message) => (Progress::Reconciling, message.clone()),
            (_, message) if failure.passes => (Progress::Reconciling, format!("{message}; retrying")),
            (_, message) => (Progress::Stalled, message.clone()),
        };
        Verdict::new(Truth::False, progress, failure.reason, message)
    }
}

/// Whether Ready has this reason.
pub fn has_reason(conditions: &[Condition], reason: Reason) -> bool {
    find_condition(conditions, condition::READY).is_some_and(|ready| ready.reason == reason.as_str())
}

/// Builds the conditions. An unchanged condition status keeps its `lastTransitionTime`.
pub fn conditions(verdict: &Verdict, before: &[Condition], generation: i64, now: &Time) -> Vec<Condition> {
    let one = |condition_type: &str, truth: Truth, reason: Reason, message: &str| {
        let status = format!("{truth:?}");
        let previous = find_condition(before, condition_type).filter(|previous| previous.status == status);
        Condition {
            type_: condition_type.to_owned(),
            status,
            reason: reason.as_str().to_owned(),
            message: one_line(message, MAX_MESSAGE),
            observed_generation: Some(generation),
            last_transition_time: previous.map_or(now, |previous| &previous.last_transition_time).clone(),
        }
    };
    let (reason, message) = (verdict.reason, verdict.message.as_str());
    let mut all = vec![one(condition::READY, verdict.ready, reason, message)];
    if let Some((truth, reason, message)) = &verdict.compatible {
        all.push(one(condition::COMPATIBLE, *truth, *reason, message));
    }
    match verdict.progress {
        Progress::Settled => {}
        Progress::Reconciling => all.push(one(condition::RECONCILING, Truth::True, reason, message)),
        Progress::Stalled => all.push(one(condition::STALLED, Truth::True, reason, message)),
    }
    if verdict.drifted {
        all.push(one(condition::DRIFTED, Truth::True, reason, message));
    }
    all
}

/// The conditions of a paused resource, which keep the last observed generation.
pub fn frozen(verdict: &Verdict, before: &[Condition], observed: Option<i64>, now: &Time) -> Vec<Condition> {
    let observed = observed.filter(|generation| *generation >= 0);
    let mut all = conditions(verdict, before, 0, now);
    all.iter_mut().for_each(|condition| condition.observed_generation = observed);
    all
}

/// Removes line breaks and invisible characters, and truncates to `limit` bytes.
pub fn one_line(text: &str, limit: usize) -> String {
    sanitize::one_line(text, Limit::Bytes(limit))
}

#[cfg(test)]
mod tests {
    use super::*;
    use k8s_openapi::jiff::Timestamp;

    fn at(second: i64) -> Time {
        Time(Timestamp::from_second(second).unwrap())
    }

    fn verdict(ready: Truth, progress: Progress) -> Verdict {
        let message = "m".to_owned();
        Verdict { ready, progress, reason: Reason::InSync, message, compatible: None, drifted: false }
    }

    #[test]
    fn transition_time_changes_only_when_the_condition_status_changes() {
        let first = conditions(&verdict(Truth::False, Progress::Stalled), &[], 1, &at(1));
        let second = conditions(&verdict(Truth::False, Progress::Reconciling), &first, 2, &at(2));
        assert_eq!(find_condition(&second, "Ready").unwrap().last_transition_time, at(1));
        assert_eq!(find_condition(&second, "Ready").unwrap().observed_generation, Some(2));
        assert_eq!(find_condition(&second, "Reconciling").unwrap().last_transition_time, at(2));
        assert!(find_condition(&second, "Stalled").is_none(), "absent unless true");
        let third = conditions(&verdict(Truth::True, Progress::Settled), &second, 2, &at(3));
        assert_eq!(find_condition(&third, "Ready").unwrap().last_transition_time, at(3));
    }

    #[test]
    fn one_line_removes_control_characters_and_truncates() {
        assert_eq!(one_line("a\n  b\u{7}\tc", 80), "a b c");
        assert_eq!(one_line("ä".repeat(10).as_str(), 9), "äää…");
    }
}
