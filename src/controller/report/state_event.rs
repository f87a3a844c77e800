//! Chooses the event that follows a status write, so that a resource's last event describes its present state. Pure.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use super::events::Transition;
use crate::api::{Reason, condition, find_condition};
use crate::findings::render;
use crate::reconcile::common::conditions::MAX_MESSAGE;
use crate::reconcile::{ConditionStatus, Verdict, one_line};

/// The longest message that an event repeats in full, in bytes.
const MAX_NOTE: usize = 340;

/// The event for a change of Ready. It is a Warning if a person has to act, or the latest version is not the spec.
pub fn state_event(before: &[Condition], verdict: &Verdict) -> Option<Transition> {
    if !is_news(before, verdict) {
        return None;
    }
    let warning = verdict.progress.is_stalled() || is_behind(verdict);
    Some(Transition { warning, reason: verdict.reason.as_str(), note: note(verdict) })
}

fn is_behind(verdict: &Verdict) -> bool {
    matches!(verdict.reason, Reason::EarlierVersion | Reason::Drifted)
}

fn is_news(before: &[Condition], verdict: &Verdict) -> bool {
    // Its result follows within a second.
    if verdict.reason == Reason::Progressing {
        return false;
    }
    let is_well = verdict.ready == ConditionStatus::True && !is_behind(verdict);
    // Installing the operator over a large registry stays quiet.
    let Some(old) = find_condition(before, condition::READY) else { return !is_well };

    let was_stalled = find_condition(before, condition::STALLED).is_some();
    let is_stalled = verdict.progress.is_stalled();
    let has_new_cause = !is_well && old.message != one_line(&render::for_resource(&verdict.message), MAX_MESSAGE);
    old.reason != verdict.reason.as_str() || was_stalled != is_stalled || has_new_cause
}

/// The message, or the start of a long one and where to read on.
fn note(Verdict { message, reason, .. }: &Verdict) -> String {
    let message = render::for_resource(message);
    if message.len() <= MAX_NOTE {
        return message;
    }
    let pointer = format!("; see the Ready condition, and schema-registrar explain {reason}");
    let start = one_line(&message, MAX_NOTE - pointer.len());
    // End with a whole clause, because half a command may be a dangerous one.
    let clauses = start.rsplit_once("; ").map_or(start.as_str(), |(whole, _)| whole);
    format!("{clauses}{pointer}")
}

#[cfg(test)]
mod tests {
    use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
    use k8s_openapi::jiff::Timestamp;

    use super::*;
    use crate::reconcile::{Progress, conditions};

    fn ready(message: &str) -> Verdict {
        Verdict::new(ConditionStatus::True, Progress::Settled, Reason::InSync, message)
    }

    fn waiting(message: &str) -> Verdict {
        Verdict::new(ConditionStatus::False, Progress::Reconciling, Reason::ReferenceNotFound, message)
    }

    fn stalled(message: &str) -> Verdict {
        Verdict { progress: Progress::Stalled, ..waiting(message) }
    }

    #[rstest::rstest]
    #[case::ready_at_once(None, ready("a"), None)]
    #[case::still_ready(Some(ready("a")), ready("b"), None)]
    #[case::starts_to_wait(None, waiting("a"), Some("Normal"))]
    #[case::still_waits(Some(waiting("a\n")), waiting("a\n"), None)]
    #[case::waited_too_long(Some(waiting("a")), stalled("a"), Some("Warning"))]
    #[case::other_cause(Some(stalled("a")), stalled("b"), Some("Warning"))]
    #[case::only_waits_now(Some(stalled("a")), waiting("b"), Some("Normal"))]
    #[case::wait_is_over(Some(waiting("a")), ready("b"), Some("Normal"))]
    #[case::step(Some(stalled("a")), Verdict { reason: Reason::Progressing, ..waiting("b") }, None)]
    fn each_new_state_gets_one_event(
        #[case] old: Option<Verdict>,
        #[case] new: Verdict,
        #[case] expected: Option<&str>,
    ) {
        let before = old.map(|old| conditions(&old, &[], 1, &Time(Timestamp::UNIX_EPOCH))).unwrap_or_default();
        let event_type = state_event(&before, &new).map(|event| if event.warning { "Warning" } else { "Normal" });
        assert_eq!(event_type, expected);
    }

    #[test]
    fn long_message_ends_after_a_whole_clause() {
        let long = "ä".repeat(MAX_NOTE);
        let shortened = note(&stalled(&format!("it is gone; run {long}")));
        assert_eq!(shortened, "it is gone; see the Ready condition, and schema-registrar explain ReferenceNotFound");
        assert!(note(&stalled(&long)).len() <= MAX_NOTE);
    }
}
