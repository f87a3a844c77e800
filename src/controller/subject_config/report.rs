//! Reports the outcome for a SubjectConfig in status and events, and schedules the next reconcile.

use std::time::Duration;

use kube::runtime::controller::Action;
use kube::{Api, Resource, ResourceExt};

use crate::api::{ConfigDeletionPolicy, Reason, SubjectConfig};
use crate::controller::context::Context;
use crate::controller::report::events::Transition;
use crate::controller::report::state_event::state_event;
use crate::controller::report::status_write::Importance;
use crate::controller::report::{level_events, outcome};
use crate::findings::render;
use crate::reconcile::settings::Decision;
use crate::reconcile::settings::tracker::WriteCause;
use crate::reconcile::subject_config::drive::ConfigOutcome;
use crate::reconcile::subject_config::plan::{Plan, describe_change};
use crate::reconcile::subject_config::state::{ConfigState, LevelSet};
use crate::reconcile::subject_config::status;
use crate::reconcile::{ObjectState, Progress, has_reason};

pub async fn report(
    config: &SubjectConfig,
    outcome: &ConfigOutcome,
    context: &Context,
    state: &mut ObjectState<ConfigState>,
) -> Action {
    // `transition` reports a stricter level that was put back.
    while let Some(write) = state.own.settings.take_level_write() {
        let scope = format!("subject {}", outcome.observed.name());
        if (write.cause != WriteCause::PutBack || write.change.is_loosening())
            && let Some(event) = level_events::of_write(write, &scope, outcome.is_for_new_subject())
        {
            context.events.publish(&event, &config.object_ref(&())).await;
        }
    }

    let mut next = status::status(outcome);
    let may_reset = config.spec.deletion_policy == Some(ConfigDeletionPolicy::Reset) && outcome.plan != Plan::Paused;
    if may_reset && let Some(next) = &mut next {
        next.advice.extend(context.env.installation.finalizer_advice().iter().map(render::advice));
    }

    let has_news = match next.filter(|next| *next != outcome.before) {
        Some(next) => {
            let namespace = config.namespace().unwrap_or_default();
            let api = Api::<SubjectConfig>::namespaced(context.cluster.client.clone(), &namespace);
            let has_write = outcome.level_set.is_some()
                || next.inherited_settings != outcome.before.inherited_settings
                || next.unanswered_writes != outcome.before.unanswered_writes
                || next.applied_settings != outcome.before.applied_settings;
            let importance =
                if has_write { Importance::ReportsWrite(&config.spec.registry_ref) } else { Importance::Current };
            let written = &mut state.own.written;
            match outcome::write(&api, &config.metadata, next, importance, written, &mut state.waits, context).await {
                Ok(is_written) => is_written,
                Err(retry) => return retry,
            }
        }
        // Restoring a compatibility level that another client changed leaves the status as it was, but gets an event.
        None => outcome.level_set.is_some(),
    };

    if has_news {
        let retained = outcome.observed.snapshot().into_iter().flat_map(|snapshot| &snapshot.settings.retained);
        for event in transition(outcome).into_iter().chain(level_events::of_retained(retained, &outcome.before.advice))
        {
            context.events.publish(&event, &config.object_ref(&())).await;
        }
    }
    next_action(outcome, &mut state.waits)
}

/// Decides when to reconcile again.
fn next_action(ConfigOutcome { before, observed, plan, .. }: &ConfigOutcome, waits: &mut u32) -> Action {
    match plan {
        Plan::RegistryNotFound(missed_for) if *missed_for < observed.timings.missing_timeout => {
            Action::requeue(observed.timings.until_next_report(*missed_for))
        }
        Plan::Report(failure) => {
            // A missing subject is retried only once, in case its first version arrived before the status was written.
            // After that, the Schema's watch or the drift check triggers a reconcile.
            if failure.reason == Reason::SubjectMissing && has_reason(&before.conditions, Reason::SubjectMissing) {
                return outcome::after(None, waits);
            }
            match observed.snapshot().map(|snapshot| &snapshot.settings.decision) {
                // `rest` is the remaining backoff of a failed write.
                Some(Decision::Failing(failed)) => outcome::after(failed.rest, waits),
                _ if failure.is_transient() => outcome::after_failure(failure, waits),
                _ => outcome::after(None, waits),
            }
        }
        Plan::Write(_) if observed.snapshot().is_some_and(|snapshot| snapshot.settings.needs_record) => {
            outcome::after(Some(Duration::ZERO), waits)
        }
        Plan::Write(_) => outcome::with_backoff(waits),
        _ => outcome::after(None, waits),
    }
}

/// The event for a written level or a new state.
fn transition(outcome: &ConfigOutcome) -> Option<Transition> {
    let verdict = status::verdict(outcome);
    let before = &outcome.before.conditions;
    let is_settled = verdict.progress == Progress::Settled;
    match outcome.level_set {
        Some(LevelSet { level, replaced, is_put_back: true }) if is_settled => {
            let change = describe_change(&outcome.observed, replaced);
            Some(Transition::normal("LevelPutBack", format!("another client {change}; restored {level}")))
        }
        Some(_) if is_settled && !before.is_empty() => {
            Some(Transition::normal("LevelSet", render::for_resource(&verdict.message)))
        }
        _ => state_event(before, &verdict),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Level, SubjectConfigStatus};
    use crate::reconcile::RegistryFailure;
    use crate::reconcile::subject_config::plan::{Observed, tests::in_sync};

    fn outcome(plan: Plan, before: SubjectConfigStatus) -> ConfigOutcome {
        ConfigOutcome {
            before,
            observed: in_sync(),
            plan,
            audit: Default::default(),
            level_set: None,
            copies: None,
            applied: None,
            unanswered_writes: Vec::new(),
            obstacles: None,
            new_level_advice: None,
        }
    }

    #[test]
    fn a_missing_first_version_is_polled_only_once() {
        let waiting = Plan::Report(RegistryFailure::transient(Reason::SubjectMissing, String::new()));
        let first = outcome(waiting.clone(), SubjectConfigStatus::default());
        assert_ne!(next_action(&first, &mut 0), Action::await_change(), "the version may just have come");
        assert_eq!(next_action(&outcome(waiting, status::status(&first).unwrap()), &mut 0), Action::await_change());
    }

    #[test]
    fn a_paused_status_keeps_its_generation() {
        let before = status::status(&outcome(Plan::InSync, SubjectConfigStatus::default())).unwrap();
        let paused = |generation, before| {
            status::status(&ConfigOutcome {
                observed: Observed { generation, ..in_sync() },
                ..outcome(Plan::Paused, before)
            })
        };
        let written = paused(2, before.clone()).unwrap();
        assert_eq!(written.conditions[0].observed_generation, before.observed_generation);
        assert_eq!(paused(3, written.clone()), Some(written));
    }

    #[test]
    fn a_missing_registry_is_reported_after_five_seconds() {
        let is_written = |seconds| {
            status::status(&outcome(Plan::RegistryNotFound(Duration::from_secs(seconds)), Default::default())).is_some()
        };
        assert_eq!([0, 4, 5, 29].map(is_written), [false, false, true, true]);
    }

    #[test]
    fn the_event_for_a_restored_level_names_the_one_that_it_replaced() {
        let level_set = Some(LevelSet { level: Level::Full, replaced: Some(Level::None), is_put_back: true });
        let event = transition(&ConfigOutcome { level_set, ..outcome(Plan::InSync, Default::default()) }).unwrap();
        assert_eq!(event.reason, "LevelPutBack");
        assert_eq!(event.note, r#"another client changed the level of subject "orders-value" to NONE; restored FULL"#);
    }
}
