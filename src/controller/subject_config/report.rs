//! Reports the outcome for a SubjectConfig in status and events, and schedules the next reconcile.

use std::sync::Arc;

use kube::runtime::controller::Action;
use kube::{Api, Resource, ResourceExt};

use crate::api::{ConfigDeletionPolicy, SubjectConfig, SubjectConfigStatus, condition, find_condition};
use crate::controller::context::Context;
use crate::controller::report::events::Transition;
use crate::controller::report::status_write::{self, Importance, StatusError};
use crate::reconcile::common::conditions::{Progress, Truth};
use crate::reconcile::common::state::ObjectState;
use crate::reconcile::retry::backoff;
use crate::reconcile::subject_config::plan::{Blocked, Observed, Plan, RegistryView, Wait};
use crate::reconcile::subject_config::readiness::is_missing_subject;
use crate::reconcile::subject_config::state::{ConfigState, Set};
use crate::reconcile::subject_config::status;
use crate::reconcile::timeouts::until_next_report;

/// `set` is the level that was written, if any.
pub async fn report(
    config: &SubjectConfig,
    before: &SubjectConfigStatus,
    observed: &Observed,
    plan: &Plan,
    set: Option<Set>,
    context: &Arc<Context>,
    state: &mut ObjectState<ConfigState>,
) -> Action {
    let mut next = status::status(observed, plan, before);
    if let (Some(next), Some(ConfigDeletionPolicy::Reset), false) =
        (&mut next, config.spec.deletion_policy, *plan == Plan::Paused)
    {
        next.advice.extend(context.env.installation.finalizer_advice());
    }
    let next = next.filter(|next| next != before);
    let told = match next {
        Some(next) => match write(config, next, set, context, state).await {
            Ok(written) => written,
            Err(error) => {
                tracing::warn!(%error, "failed to write the status; retrying");
                return requeue_with_backoff(state);
            }
        },
        // The status is unchanged, so only the event reports the restored level.
        None => set.is_some() && observed.is_put_back(),
    };
    if told && let Some(transition) = transition(before, observed, plan, set) {
        context.events.publish(&transition, &config.object_ref(&())).await;
    }
    next_action(before, observed, plan, state)
}

/// Returns false if the object changed or was deleted meanwhile.
async fn write(
    config: &SubjectConfig,
    status: SubjectConfigStatus,
    set: Option<Set>,
    context: &Context,
    state: &mut ObjectState<ConfigState>,
) -> Result<bool, StatusError> {
    let api: Api<SubjectConfig> =
        Api::namespaced(context.cluster.client.clone(), &config.namespace().unwrap_or_default());
    let importance = if set.is_some() { Importance::ReportsWrite } else { Importance::Current };
    let written = status_write::write(&api, &config.metadata, state.own.written.as_ref(), status, importance).await?;
    let Some(written) = written else { return Ok(false) };
    context.metrics.status_written("SubjectConfig");
    state.own.written = Some(written);
    state.own.put_backs.clear();
    Ok(true)
}

fn requeue_with_backoff(state: &mut ObjectState<ConfigState>) -> Action {
    state.waits += 1;
    Action::requeue(backoff(state.waits - 1, fastrand::f64()))
}

fn next_action(
    before: &SubjectConfigStatus,
    observed: &Observed,
    plan: &Plan,
    state: &mut ObjectState<ConfigState>,
) -> Action {
    match (plan, &observed.registry) {
        (Plan::Wait(Wait::RegistryNotFound), RegistryView::NotFound { missed_for }) => {
            Action::requeue(until_next_report(*missed_for))
        }
        // One retry covers a first version that arrived before this status. After that the Schema's watch triggers.
        (Plan::Wait(Wait::SubjectMissing), _) if is_missing_subject(&before.conditions) => {
            state.waits = 0;
            Action::await_change()
        }
        (Plan::Wait(Wait::RegistryFailed { .. }) | Plan::Blocked(Blocked::RegistryFails { .. }), _) => {
            observed.failed.as_ref().and_then(|failed| failed.rest).map_or(Action::await_change(), Action::requeue)
        }
        (Plan::Wait(_), _) => requeue_with_backoff(state),
        _ => {
            state.waits = 0;
            Action::await_change()
        }
    }
}

/// The event for a written level, a new error or a recovery.
fn transition(before: &SubjectConfigStatus, observed: &Observed, plan: &Plan, set: Option<Set>) -> Option<Transition> {
    let now = status::verdict(observed, plan);
    let was = find_condition(&before.conditions, condition::READY);
    let was_stalled = find_condition(&before.conditions, condition::STALLED).is_some();
    let same_reason = was.is_some_and(|was| was.reason == now.reason.as_str());
    match (set, now.progress) {
        (Some(Set { level, found, own }), Progress::Settled) if observed.is_put_back() => {
            let subject = status::subject(observed);
            let what = if own {
                format!("changed the level of subject {subject} to {found}")
            } else {
                format!("removed the level of subject {subject}")
            };
            let note = format!("another client {what}; restored {level}");
            Some(Transition::normal("LevelPutBack", note))
        }
        (Some(_), Progress::Settled) if was.is_some() => Some(Transition::normal("LevelSet", now.message)),
        (_, Progress::Stalled) if !(was_stalled && same_reason) => Some(Transition::warning(now.reason, now.message)),
        (_, Progress::Settled) if was_stalled && now.ready == Truth::True => {
            Some(Transition::normal("InSync", now.message))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, Time};
    use k8s_openapi::jiff::Timestamp;

    use super::*;
    use crate::api::{Level, Management, Mode};
    use crate::reconcile::common::object::ObjectKey;
    use crate::reconcile::common::state::StateStore;
    use crate::reconcile::index::ownership::Claim;
    use crate::registry::{LevelInForce, LevelSource};
    use crate::schema::Subject;

    fn observed() -> Observed {
        Observed {
            settings: Default::default(),
            generation: 1,
            now: Time(Timestamp::UNIX_EPOCH),
            paused_by: None,
            claim: Claim::Owner,
            subject: Subject::parse("orders-value"),
            wanted: Some(Level::Full),
            was_in_sync: true,
            was_held: false,
            put_backs: Vec::new(),
            registry_name: "default".into(),
            registry: RegistryView::Read {
                management: Management::Full,
                level: LevelInForce { level: Level::Full, source: LevelSource::Subject, own: Some(Level::Full) },
                mode: Mode::Readwrite,
            },
            unread: None,
            answer: None,
            failed: None,
            history: None,
            is_empty: false,
            inheritance: None,
        }
    }

    #[test]
    fn the_first_version_is_waited_for_without_asking_again_and_again() {
        let key = ObjectKey { namespace: "team".into(), name: "orders".into() };
        let mut state = StateStore::<ConfigState>::default().take(&key, &ObjectMeta::default());
        let waits = Plan::Wait(Wait::SubjectMissing);
        let first = next_action(&SubjectConfigStatus::default(), &observed(), &waits, &mut state);
        assert_ne!(first, Action::await_change(), "the version may just have come");
        let written = status::status(&observed(), &waits, &SubjectConfigStatus::default()).unwrap();
        assert_eq!(next_action(&written, &observed(), &waits, &mut state), Action::await_change());
    }

    #[test]
    fn a_paused_status_stays_of_the_generation_that_it_speaks_of() {
        let before = status::status(&observed(), &Plan::InSync, &SubjectConfigStatus::default()).unwrap();
        let edited = |generation: i64| Observed { paused_by: Some("this resource".into()), generation, ..observed() };
        let written = status::status(&edited(2), &Plan::Paused, &before).unwrap();
        assert_eq!(written.conditions[0].observed_generation, before.observed_generation);
        assert_eq!(status::status(&edited(3), &Plan::Paused, &written), Some(written));
    }

    #[test]
    fn a_registry_that_has_just_gone_is_not_reported_at_once() {
        let written = |seconds: u64| {
            let missed_for = std::time::Duration::from_secs(seconds);
            let observed = Observed { registry: RegistryView::NotFound { missed_for }, ..observed() };
            status::status(&observed, &Plan::Wait(Wait::RegistryNotFound), &SubjectConfigStatus::default()).is_some()
        };
        assert_eq!([0, 4, 5, 29].map(written), [false, false, true, true]);
    }

    #[test]
    fn who_puts_a_level_back_tells_what_it_found() {
        let set = Some(Set { level: Level::Full, found: Level::None, own: true });
        let written = transition(&SubjectConfigStatus::default(), &observed(), &Plan::InSync, set).unwrap();
        assert_eq!(written.reason, "LevelPutBack");
        assert_eq!(
            written.note,
            r#"another client changed the level of subject "orders-value" to NONE; restored FULL"#
        );
    }
}
