//! Builds status conditions. Pure.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};

use crate::api::{Reason, condition, find_condition};
use crate::findings::Phrase;
use crate::findings::Sentence;
use crate::findings::Term;
use crate::findings::render;
use crate::findings::sentence;
use crate::reconcile::RegistryFailure;
use crate::schema::sanitize::{self, Limit};

/// The maximum length of a condition's message, in bytes.
pub(crate) const MAX_MESSAGE: usize = 1024;

/// The limit on a Schema's message, without a line to paste. `explain` has the other remedies.
pub(crate) const MAX_CAUSE_AND_REMEDY: usize = 300;

/// A cause gets this much room even beside a long remedy, such as one with a piece of schema to paste.
const MIN_CAUSE: usize = 150;

/// The inputs from which Ready and the other conditions are built.
#[derive(Clone, Debug)]
pub struct Verdict {
    pub ready: ConditionStatus,
    pub progress: Progress,
    pub reason: Reason,
    pub message: Sentence,
    /// The Compatible condition, for kinds that have one.
    pub compatible: Option<(ConditionStatus, Reason, Sentence)>,
    /// Whether another client registered a newer version.
    pub drifted: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConditionStatus {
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
    /// The operator is still retrying, but has waited so long that a user should look.
    Overdue,
}

impl Progress {
    pub(crate) fn is_stalled(self) -> bool {
        matches!(self, Progress::Stalled | Progress::Overdue)
    }
}

impl Verdict {
    pub(crate) fn new(
        ready: ConditionStatus,
        progress: Progress,
        reason: Reason,
        message: impl Into<Sentence>,
    ) -> Verdict {
        Verdict { ready, progress, reason, message: message.into(), compatible: None, drifted: false }
    }

    /// Converts a failure into a verdict that is not Ready.
    pub(crate) fn of(failure: &RegistryFailure) -> Verdict {
        let not_ready =
            |progress, message: Sentence| Verdict::new(ConditionStatus::False, progress, failure.reason, message);
        let message = &failure.message;
        match failure.reason {
            Reason::Planned => not_ready(
                Progress::Settled,
                sentence!("management is Observe, nothing was written: {message}", message),
            ),
            Reason::SubjectMissing => not_ready(Progress::Reconciling, message.clone()),
            // A transient error.
            _ if failure.is_transient() => not_ready(Progress::Reconciling, message.clone() + Term::Retrying),
            _ => not_ready(Progress::Stalled, message.clone()),
        }
    }
}

/// The status, reason and message of one condition.
pub(crate) struct ConditionContent {
    truth: ConditionStatus,
    pub reason: Reason,
    pub message: String,
}

impl ConditionContent {
    pub fn new(truth: ConditionStatus, reason: Reason, message: impl Phrase) -> ConditionContent {
        ConditionContent { truth, reason, message: render::for_resource(&message) }
    }

    /// Builds the condition. It keeps the `lastTransitionTime` of `previous` if the status is the same.
    pub fn into_condition(
        self,
        condition_type: &str,
        previous: Option<&Condition>,
        observed_generation: Option<i64>,
        now: &Time,
    ) -> Condition {
        let status = format!("{:?}", self.truth);
        let last_transition_time = match previous {
            Some(previous) if previous.status == status => previous.last_transition_time.clone(),
            _ => now.clone(),
        };
        Condition {
            type_: condition_type.to_owned(),
            status,
            reason: self.reason.as_str().to_owned(),
            message: self.message,
            observed_generation,
            last_transition_time,
        }
    }
}

/// Whether Ready has this reason.
pub fn has_reason(conditions: &[Condition], reason: Reason) -> bool {
    find_condition(conditions, condition::READY).is_some_and(|ready| ready.reason == reason.as_str())
}

/// Builds the conditions. An unchanged condition status keeps its `lastTransitionTime`.
pub fn conditions(verdict: &Verdict, before: &[Condition], generation: i64, now: &Time) -> Vec<Condition> {
    let build = |condition_type: &str, truth: ConditionStatus, reason: Reason, message: &str| {
        let content = ConditionContent::new(truth, reason, one_line(message, MAX_MESSAGE));
        content.into_condition(condition_type, find_condition(before, condition_type), Some(generation), now)
    };
    let reason = verdict.reason;
    let message = &render::for_resource(&verdict.message);

    let mut all = vec![build(condition::READY, verdict.ready, reason, message)];
    if let Some((truth, reason, message)) = &verdict.compatible {
        all.push(build(condition::COMPATIBLE, *truth, *reason, &render::for_resource(message)));
    }
    match verdict.progress {
        Progress::Settled => {}
        Progress::Reconciling => all.push(build(condition::RECONCILING, ConditionStatus::True, reason, message)),
        Progress::Stalled => all.push(build(condition::STALLED, ConditionStatus::True, reason, message)),
        Progress::Overdue => {
            all.push(build(condition::STALLED, ConditionStatus::True, reason, message));
            let note = "the wait has lasted too long; the operator keeps trying";
            all.push(build(condition::DEADLINE_EXCEEDED, ConditionStatus::True, reason, note));
        }
    }
    if verdict.drifted {
        all.push(build(condition::DRIFTED, ConditionStatus::True, reason, message));
    }
    all
}

/// The conditions of a paused resource, which keep the last observed generation.
pub fn frozen(verdict: &Verdict, before: &[Condition], observed: Option<i64>, now: &Time) -> Vec<Condition> {
    // The CRD's default is -1, which is not valid in a condition.
    let observed = observed.filter(|generation| *generation >= 0);
    // The generation 0 is replaced below.
    let mut all = conditions(verdict, before, 0, now);
    for condition in &mut all {
        condition.observed_generation = observed;
    }
    all
}

/// Joins a cause and the rest of its message. If they are too long, the cause is cut, because half a remedy is unsafe.
pub fn brief(cause: Sentence, rest: Sentence) -> Sentence {
    cause.cut_before(rest, MAX_CAUSE_AND_REMEDY, MIN_CAUSE)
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

    fn verdict(ready: ConditionStatus, progress: Progress) -> Verdict {
        let message = "m".into();
        Verdict { ready, progress, reason: Reason::InSync, message, compatible: None, drifted: false }
    }

    #[test]
    fn transition_time_changes_only_when_the_condition_status_changes() {
        let first = conditions(&verdict(ConditionStatus::False, Progress::Stalled), &[], 1, &at(1));
        let second = conditions(&verdict(ConditionStatus::False, Progress::Reconciling), &first, 2, &at(2));
        assert_eq!(find_condition(&second, "Ready").unwrap().last_transition_time, at(1));
        assert_eq!(find_condition(&second, "Ready").unwrap().observed_generation, Some(2));
        assert_eq!(find_condition(&second, "Reconciling").unwrap().last_transition_time, at(2));
        assert!(find_condition(&second, "Stalled").is_none(), "absent unless true");
        let third = conditions(&verdict(ConditionStatus::True, Progress::Settled), &second, 2, &at(3));
        assert_eq!(find_condition(&third, "Ready").unwrap().last_transition_time, at(3));
    }

    #[test]
    fn one_line_removes_control_characters_and_truncates() {
        assert_eq!(one_line("a\n  b\u{7}\tc", 80), "a b c");
        assert_eq!(one_line("ä".repeat(10).as_str(), 9), "äää…");
    }
}
