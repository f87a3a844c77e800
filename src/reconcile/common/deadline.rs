//! Reports a long wait as Stalled, because Argo CD applies no later commit while a resource is in progress. Pure.
//!
//! The conditions record when the wait began, so that time survives a restart.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use k8s_openapi::jiff::Timestamp;

use super::conditions::{Progress, Verdict};
use crate::api::{condition, find_condition};

/// Whether the operator is working or retrying, for however long.
pub fn is_waiting(conditions: &[Condition]) -> bool {
    [condition::RECONCILING, condition::DEADLINE_EXCEEDED].iter().any(|kind| find_condition(conditions, kind).is_some())
}

/// A wait, and the time that it may take.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Deadline {
    pub since: Timestamp,
    pub limit: Duration,
}

impl Deadline {
    /// Continues the wait that `before` records, or else starts one.
    pub fn of(before: &[Condition], limit: Duration, now: &Time) -> Deadline {
        let time_of = |kind| Some(find_condition(before, kind)?.last_transition_time.0);
        let since = time_of(condition::RECONCILING)
            .or_else(|| time_of(condition::DEADLINE_EXCEEDED)?.checked_sub(limit).ok())
            .unwrap_or(now.0);
        Deadline { since, limit }
    }

    fn end(self) -> Timestamp {
        self.since.saturating_add(self.limit).unwrap_or(Timestamp::MAX)
    }

    /// Stalls a verdict that is in progress, once the limit and `extra` have passed.
    pub fn apply(self, verdict: Verdict, extra: Duration, now: &Time) -> Verdict {
        let is_exceeded = self.end().saturating_add(extra).is_ok_and(|end| now.0 >= end);
        if verdict.progress == Progress::Reconciling && is_exceeded {
            return Verdict { progress: Progress::Overdue, ..verdict };
        }
        verdict
    }

    /// Writes the start of the wait into the conditions of its verdict.
    pub fn record(self, mut conditions: Vec<Condition>) -> Vec<Condition> {
        for one in &mut conditions {
            match one.type_.as_str() {
                condition::RECONCILING => one.last_transition_time = Time(self.since),
                condition::DEADLINE_EXCEEDED => one.last_transition_time = Time(self.end()),
                _ => {}
            }
        }
        conditions
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Reason;
    use crate::reconcile::{ConditionStatus, conditions};

    /// Reports the same wait at each time, with its extra seconds. Only the conditions connect the reports.
    fn reports(times: &[(i64, u64)]) -> Vec<Progress> {
        let mut before = Vec::new();
        let mut all = Vec::new();
        for &(second, extra) in times {
            let now = Time(Timestamp::from_second(second).unwrap());
            let deadline = Deadline::of(&before, Duration::from_secs(600), &now);
            let waiting = Verdict::new(ConditionStatus::False, Progress::Reconciling, Reason::WaitingForConsumers, "m");
            let verdict = deadline.apply(waiting, Duration::from_secs(extra), &now);
            before = deadline.record(conditions(&verdict, &before, 1, &now));
            all.push(verdict.progress);
        }
        all
    }

    #[test]
    fn wait_is_overdue_after_ten_minutes_and_stays_so() {
        use Progress::{Overdue, Reconciling};
        assert_eq!(
            reports(&[(1000, 0), (1599, 0), (1600, 0), (1601, 0)]),
            [Reconciling, Reconciling, Overdue, Overdue]
        );
    }

    #[test]
    fn extra_time_counts_from_the_same_start() {
        use Progress::{Overdue, Reconciling};
        let times = [(0, 0), (700, 0), (710, 300), (899, 300), (900, 300)];
        assert_eq!(reports(&times), [Reconciling, Overdue, Reconciling, Reconciling, Overdue]);
    }
}
