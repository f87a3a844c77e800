//! Reports a connection's health in status and events.

use std::sync::Arc;

use kube::runtime::controller::Action;
use kube::{Api, ResourceExt};

use super::ids::IdReport;
use super::status::{Observed, status, verdict};
use super::{backup, ids, levels};
use crate::api::{ClusterSchemaRegistry, Reason, SchemaRegistry, SchemaRegistryStatus, condition, find_condition};
use crate::codes::Code;
use crate::controller::context::{Context, RegistryState};
use crate::controller::queue::loosened_subjects;
use crate::controller::report::events::{Transition, event_target};
use crate::controller::report::status_write::Importance;
use crate::controller::report::{level_events, outcome};
use crate::findings::render;
use crate::reconcile::connection::id_check::evidence::is_disposable;
use crate::reconcile::settings::global::scope_of;
use crate::reconcile::settings::task::RetainedSetting;
use crate::reconcile::{ConditionStatus, ObjectState, Verdict, key_of};
use crate::sync::lock;

/// The CRD's limit.
const MAX_ADVICE: usize = 32;

pub async fn report(
    registry: &SchemaRegistry,
    before: &SchemaRegistryStatus,
    observed: &Observed,
    context: &Arc<Context>,
    state: &mut ObjectState<RegistryState>,
) -> Action {
    let target = event_target(registry);
    let is_new_subject = false;
    while let Some(write) = state.own.settings.take_level_write() {
        if let Some(event) = level_events::of_write(write, &scope_of(&registry.spec).to_string(), is_new_subject) {
            context.events.publish(&event, &target).await;
        }
    }

    let (mut next, retained, missing_ids) = next_status(registry, before, observed, context);
    next.unanswered_writes = state.own.settings.unanswered.all().to_vec();
    if state.own.has_followed_deletions {
        next.loosened_subjects = loosened_subjects::of_registry(&key_of(registry), context);
    }
    if next != *before {
        let retained = level_events::of_retained(&retained, &before.advice);
        let ready = ready_transition(before, &next, verdict(registry, observed));
        let login_problem =
            ready.as_ref().filter(|transition| is_about_login(transition)).map(|transition| transition.note.clone());
        let transitions = [
            ready,
            backup_transition(before, &next),
            levels_transition(before, &next),
            ids_transition(before, &next, missing_ids),
        ];
        match write(registry, next, context, state).await {
            Ok(true) => {
                if let Some(error) = login_problem {
                    tracing::warn!(%error, "cannot log in to the registry");
                }
                for transition in retained.iter().chain(transitions.iter().flatten()) {
                    context.events.publish(transition, &target).await;
                }
            }
            // The object has changed, so another reconcile follows.
            Ok(false) => {}
            Err(retry) => return retry,
        }
    }

    match observed {
        // Applying `spec.global` failed with a transient error.
        Observed::Connected { global_failure: Some(failure), .. } if failure.is_transient() => {
            outcome::after_failure(failure, &mut state.waits)
        }
        _ => outcome::after(None, &mut state.waits),
    }
}

/// Builds the status from the connection's health, its backups, its levels and its schema ids. Also returns the
/// settings that outlive their declaration.
fn next_status(
    registry: &SchemaRegistry,
    before: &SchemaRegistryStatus,
    observed: &Observed,
    context: &Context,
) -> (SchemaRegistryStatus, Vec<RetainedSetting>, Option<String>) {
    let now = context.env.now();
    let mut next = status(registry, observed, before, &now);
    let connection = context.env.connections.existing(registry).filter(|connection| connection.serves(registry));

    let backups = connection.as_ref().map(|connection| lock(&connection.backup).clone()).unwrap_or_default();
    backup::add(&mut next, registry, backups, before, &now);

    let last_sweep = connection.as_ref().and_then(|connection| lock(&connection.levels.last_sweep).clone());
    let of_histories = last_sweep.iter().flatten().flat_map(|summary| summary.warnings.clone()).collect();
    levels::add(&mut next, registry, last_sweep, before, &now);

    let removed = connection.as_ref().and_then(|connection| lock(&connection.levels.removed_entries).clone());
    let of_entries = levels::record_loosening_entries(&mut next, registry, removed, before);
    let mut retained = Vec::new();
    // The advice stays as it is until everything has been read.
    if let (Observed::Connected { global: Some(global), .. }, Some(of_entries)) = (observed, of_entries) {
        retained.extend(global.retained.iter().cloned());
        retained.extend(
            [of_entries, of_histories].concat().into_iter().map(|advice| RetainedSetting { advice, is_warning: true }),
        );
        let warnings = retained.iter().filter(|retained| retained.is_warning);
        next.advice = warnings.map(|retained| render::advice(&retained.advice)).take(MAX_ADVICE).collect();
    }

    let known_ids = connection.map(|connection| {
        // An annotation may have just accepted a loss of ids, so update the connection from the resource first.
        context.env.follow_ledger(&connection);
        IdReport::of(&connection, is_disposable(&connection, &context.env))
    });
    let missing_ids = known_ids.as_ref().and_then(|report| ids::note_on_missing(registry, report));
    ids::add(&mut next, registry, known_ids, before, &now);
    (next, retained, missing_ids)
}

/// Writes the status like [`outcome::write`]. A resource without a namespace is a ClusterSchemaRegistry.
pub(super) async fn write(
    registry: &SchemaRegistry,
    status: SchemaRegistryStatus,
    context: &Context,
    state: &mut ObjectState<RegistryState>,
) -> Result<bool, Action> {
    let client = context.cluster.client.clone();
    let written = &mut state.own.written;
    let waits = &mut state.waits;
    match registry.namespace() {
        Some(namespace) => {
            let api = Api::<SchemaRegistry>::namespaced(client, &namespace);
            outcome::write(&api, &registry.metadata, status, Importance::Current, written, waits, context).await
        }
        None => {
            let api = Api::<ClusterSchemaRegistry>::all(client);
            outcome::write(&api, &registry.metadata, status, Importance::Current, written, waits, context).await
        }
    }
}

/// One event when backups begin to fail, and one when they work again. An outage has an event of its own.
fn backup_transition(before: &SchemaRegistryStatus, next: &SchemaRegistryStatus) -> Option<Transition> {
    let backed_up = find_condition(&next.conditions, condition::BACKED_UP)?;
    if backed_up.status == "True" && is_false(before, condition::BACKED_UP) {
        return Some(Transition::normal(condition::BACKED_UP, backed_up.message.clone()));
    }
    let is_new = is_false(next, condition::BACKED_UP) && !is_false(before, condition::BACKED_UP);
    if !is_new || is_false(next, condition::READY) {
        return None;
    }
    let note = format!("{}; see: schema-registrar explain BackupFailed", backed_up.message);
    Some(Transition::warning(Reason::BackupFailed, note))
}

/// One event for each result of `spec.levels`. An entry that has no subject yet is no warning.
fn levels_transition(before: &SchemaRegistryStatus, next: &SchemaRegistryStatus) -> Option<Transition> {
    let new = find_condition(&next.conditions, condition::LEVELS_APPLIED)?;
    let is_reported = find_condition(&before.conditions, condition::LEVELS_APPLIED)
        .is_some_and(|old| old.reason == new.reason && old.observed_generation == new.observed_generation);
    // The event of a worse problem has to stay the last.
    let has_worse_problem =
        [condition::READY, condition::IDS_INTACT, condition::BACKED_UP].into_iter().any(|other| is_false(next, other));
    if is_reported || new.status == "Unknown" || has_worse_problem {
        return None;
    }
    let warning = new.status == "False" && new.reason != Reason::SubjectMissing.as_str();
    let reason = if warning { Code::LevelsNotApplied.as_str() } else { condition::LEVELS_APPLIED };
    Some(Transition { warning, reason, note: new.message.clone() })
}

fn is_false(status: &SchemaRegistryStatus, condition_type: &str) -> bool {
    find_condition(&status.conditions, condition_type).is_some_and(|condition| condition.status == "False")
}

/// One event when ids go missing, and one when that is over. A loss changes Ready, and so has events of its own.
fn ids_transition(
    before: &SchemaRegistryStatus,
    next: &SchemaRegistryStatus,
    note_on_missing: Option<String>,
) -> Option<Transition> {
    let missing = Reason::IdsMissing.as_str();
    let was_missing =
        find_condition(&before.conditions, condition::IDS_INTACT).is_some_and(|old| old.reason == missing);
    let new = find_condition(&next.conditions, condition::IDS_INTACT)?;
    if was_missing {
        (new.status == "True").then(|| Transition::normal(Reason::IdsIntact.as_str(), new.message.clone()))
    } else {
        note_on_missing.filter(|_| new.reason == missing).map(|note| Transition::warning(Reason::IdsMissing, note))
    }
}

fn is_about_login(transition: &Transition) -> bool {
    [Reason::InvalidCredentials, Reason::RegistryUnauthorized].iter().any(|reason| reason.as_str() == transition.reason)
}

/// An outage or recovery gets one event here, instead of one per subject.
fn ready_transition(before: &SchemaRegistryStatus, next: &SchemaRegistryStatus, now: Verdict) -> Option<Transition> {
    // Unlike the verdict, the condition names the ids of a loss.
    let message = find_condition(&next.conditions, condition::READY)?.message.clone();
    let Some(was) = find_condition(&before.conditions, condition::READY) else {
        return (now.ready == ConditionStatus::False).then(|| Transition::warning(now.reason, message));
    };
    let has_other_ids = now.reason == Reason::RegistryIdentityChanged && was.message != message;
    if was.reason == now.reason.as_str() && !has_other_ids {
        return None;
    }
    match now.ready {
        ConditionStatus::Unknown if now.reason != Reason::Paused => None,
        ConditionStatus::True | ConditionStatus::Unknown => Some(Transition::normal(now.reason.as_str(), message)),
        ConditionStatus::False => Some(Transition::warning(now.reason, message)),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[rstest::rstest]
    #[case::intact("True", true)]
    #[case::ids_are_missing("False", false)]
    fn levels_do_not_hide_the_event_of_missing_ids(#[case] ids_intact: &str, #[case] has_event: bool) {
        let conditions = [(condition::LEVELS_APPLIED, "True"), (condition::IDS_INTACT, ids_intact)].map(
            |(name, status)| json!({"type": name, "status": status, "lastTransitionTime": "2026-01-01T00:00:00Z"}),
        );
        let next = serde_json::from_value(json!({"conditions": conditions})).unwrap();
        assert_eq!(levels_transition(&SchemaRegistryStatus::default(), &next).is_some(), has_event);
    }
}
