//! Applies `spec.levels`: to all subjects at the interval of the drift check, and to a Schema's subject on request.
//! Also follows up on the levels of removed entries and deleted resources.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::time::{sleep, sleep_until, timeout};

use crate::api::{LevelEntry, Management, Reason, SchemaRegistry, condition, find_condition};
use crate::codes::Code;
use crate::controller::context::Context;
use crate::controller::report::events::Transition;
use crate::controller::report::events::event_target;
use crate::controller::report::level_events;
use crate::findings::Warning;
use crate::reconcile::levels::owner::request_level;
use crate::reconcile::levels::plan::SubjectOutcome;
use crate::reconcile::levels::removed;
use crate::reconcile::levels::state::{DeletedResource, RemovedEntries};
use crate::reconcile::levels::sweep::Sweep;
use crate::reconcile::settings::LevelChange;
use crate::reconcile::settings::Resets;
use crate::reconcile::settings::level::{list_changes, list_loosenings_by_entries};
use crate::reconcile::{Connection, FAILURE_TRIES, backoff};
use crate::registry::admin::SettingsScope;
use crate::schema::Subject;
use crate::sync::lock;

/// The pause after a transient error. It doubles up to the drift interval, because a retry reads every subject.
const FIRST_RETRY: Duration = Duration::from_secs(2);

/// The interval for checking whether levels may be written again.
const INACTIVE_POLL: Duration = Duration::from_secs(1);

pub async fn run(connection: &Arc<Connection>, context: &Context) {
    let has_entries = !connection.resource.spec.levels.is_empty() || !removed_entries(connection, context).is_empty();
    let entries = async {
        if has_entries {
            tokio::join!(Box::pin(sweep_regularly(connection, context)), Box::pin(serve_requests(connection, context)));
        }
    };
    tokio::join!(entries, follow_deletions(connection, context));
}

async fn sweep_regularly(connection: &Arc<Connection>, context: &Context) {
    // The same apply may bring SubjectConfigs, which take precedence.
    sleep(connection.timings.grace).await;
    let mut retry = FIRST_RETRY;
    loop {
        until_active(connection, context).await;
        // Resets come first, because a remaining entry may tighten a level only half the way.
        let mut needs_retry = reset_removed_entries(connection, context).await;
        if !connection.resource.spec.levels.is_empty() {
            needs_retry |= sweep(connection, context).await;
        }
        context.queues.registries.enqueue(connection.registry.clone());

        let pause = if needs_retry { retry.min(connection.drift_check) } else { connection.drift_check };
        retry = if needs_retry { pause * 2 } else { FIRST_RETRY };
        let _ = timeout(pause, connection.levels.sweep_requested.notified()).await;
    }
}

/// Returns whether it has to be repeated soon.
async fn sweep(connection: &Arc<Connection>, context: &Context) -> bool {
    let was_applied = context.env.with_registry(&connection.registry, has_applied_levels) == Some(true);
    let mut sweep = Sweep::new(connection.clone(), context.env.clone());
    let result = sweep.run(recorded_settings(connection, context), |_, _| {}).await;
    report_written(sweep.take_written(), was_applied, connection, context).await;
    let needs_retry = match &result {
        Ok(summary) => summary.needs_retry,
        Err(failure) => failure.is_transient() || connection.failure().is_some(),
    };
    *lock(&connection.levels.last_sweep) = Some(result);
    needs_retry
}

/// Returns whether it has to be repeated soon.
async fn reset_removed_entries(connection: &Arc<Connection>, context: &Context) -> bool {
    let entries = removed_entries(connection, context);
    if entries.is_empty() {
        return false;
    }
    let resets = Resets::Tightening.or_asked_by(&connection.resource.spec);
    let result = match removed::reset_entries(connection, &context.env, &entries, resets, |_| false).await {
        Ok(result) => result,
        // Another resource has the right to the levels.
        Err(failure) if matches!(failure.reason, Reason::AccessDenied | Reason::SubjectConflict) => {
            RemovedEntries::default()
        }
        Err(failure) if failure.is_transient() => return true,
        Err(failure) => {
            let message = format!("the subjects of a removed entry of spec.levels may keep its level: {}", failure);
            let advice = Warning::new(Code::LevelRetained, message).within(1024);
            RemovedEntries { remaining: entries, advice: vec![advice], ..RemovedEntries::default() }
        }
    };
    let changed: Vec<_> = result.resets.iter().filter(|(_, change)| change.from != change.to).cloned().collect();
    if connection.management == Management::Full
        && let Some(subjects) = list_changes(&changed)
    {
        context.enqueue_claimants(result.resets.iter().map(|(subject, _)| subject.clone()));
        let note = format!("an entry was removed from spec.levels; reset the level of {subjects}");
        context
            .events
            .publish(&Transition::normal(Code::LevelReset.as_str(), note), &event_target(&connection.resource))
            .await;
    }
    let needs_retry = result.failure.as_ref().is_some_and(|failure| failure.is_transient());
    *lock(&connection.levels.removed_entries) = Some(result);
    needs_retry
}

async fn serve_requests(connection: &Arc<Connection>, context: &Context) {
    let sweep = Sweep::new(connection.clone(), context.env.clone());
    loop {
        let Ok(subject) = Subject::parse(&connection.levels.next_request().await) else { continue };
        until_active(connection, context).await;
        // The next sweep retries, and reports an error or a wait. A grace period ends soon, so it starts one.
        if matches!(sweep.run_for(&subject).await, Ok(SubjectOutcome::Waiting(wait)) if wait.reason == Reason::Progressing)
        {
            connection.levels.sweep_requested.notify_one();
        }
        let was_applied = context.env.with_registry(&connection.registry, has_applied_levels) == Some(true);
        report_written(sweep.take_written(), was_applied, connection, context).await;
    }
}

/// Reports the settings that deleted resources have left, on the registry resource.
async fn follow_deletions(connection: &Arc<Connection>, context: &Context) {
    loop {
        let deleted = connection.levels.next_deleted().await;
        sleep_until(deleted.grace_until).await;
        for event in Box::pin(settle_deletion(&deleted, connection, context)).await {
            context.events.publish(&event, &event_target(&connection.resource)).await;
        }
        connection.levels.settle_deleted();
    }
}

async fn settle_deletion(
    deleted: &DeletedResource,
    connection: &Arc<Connection>,
    context: &Context,
) -> Vec<Transition> {
    let DeletedResource { subject, record, .. } = deleted;
    let scope = SettingsScope::Subject(subject).to_string();
    let mut tries = 0;
    let result = loop {
        until_active(connection, context).await;
        tries += 1;
        match removed::reset(connection, &context.env, Some(subject), record.clone()).await {
            Err(failure) if failure.is_transient() && tries < FAILURE_TRIES => {
                sleep(backoff(tries, fastrand::f64())).await
            }
            result => break result,
        }
    };
    request_level(&connection.resource, subject, &context.env);
    match result {
        Ok(reset) => {
            let is_new_subject = false;
            let written = reset.level_write.and_then(|write| level_events::of_write(write, &scope, is_new_subject));
            let warnings = reset.retained.iter().filter(|retained| retained.is_warning);
            written.into_iter().chain(level_events::of_retained(warnings, &[])).collect()
        }
        Err(failure) => {
            let note = format!("{scope} may keep the looser level or the mode of a deleted resource: {}", failure);
            vec![Transition { warning: true, reason: Code::LevelRetained.as_str(), note }]
        }
    }
}

/// Waits until this replica may write, and knows all SubjectConfigs and the level that subjects inherit.
async fn until_active(connection: &Connection, context: &Context) {
    while !context.is_leader()
        || !context.is_listed()
        || context.has_unlisted_kind()
        || context.is_registry_paused(connection)
        || connection.failure().is_some()
        || connection.global_pending.load(Ordering::Relaxed)
    {
        sleep(INACTIVE_POLL).await;
    }
}

fn recorded_settings(connection: &Connection, context: &Context) -> Vec<String> {
    let recorded = |registry: &SchemaRegistry| Some(registry.status.as_ref()?.inherited_settings.clone());
    context.env.with_registry(&connection.registry, recorded).flatten().unwrap_or_default()
}

fn removed_entries(connection: &Connection, context: &Context) -> Vec<LevelEntry> {
    let removed = |registry: &SchemaRegistry| {
        Some(removed::removed_entries(&registry.status.as_ref()?.loosening_levels, &connection.resource))
    };
    context.env.with_registry(&connection.registry, removed).flatten().unwrap_or_default()
}

/// Whether a sweep of the current entries has ended before.
fn has_applied_levels(registry: &SchemaRegistry) -> bool {
    let Some(status) = &registry.status else { return false };
    find_condition(&status.conditions, condition::LEVELS_APPLIED).is_some_and(|applied| {
        applied.status != "Unknown" && applied.observed_generation == registry.metadata.generation
    })
}

/// Enqueues the resources of the subjects that got a level, and publishes the loosenings. If the entries `were_applied`
/// before, a subject with another level of its own was changed by another client.
async fn report_written(
    written: Vec<(String, LevelChange)>,
    were_applied: bool,
    connection: &Connection,
    context: &Context,
) {
    context.enqueue_claimants(written.iter().map(|(subject, _)| subject.clone()));
    let (loosened, mut put_back): (Vec<_>, Vec<_>) = written.into_iter().partition(|(_, change)| change.is_loosening());
    put_back.retain(|(_, change)| were_applied && !change.was_inherited && change.from != change.to);

    let target = event_target(&connection.resource);
    if let Some(subjects) = list_changes(&put_back) {
        context
            .events
            .publish(
                &Transition::normal("LevelPutBack", format!("spec.levels put back the level of {subjects}")),
                &target,
            )
            .await;
    }
    if let Some(subjects) = list_loosenings_by_entries(&loosened) {
        let note = format!("spec.levels loosened the level of {subjects}");
        context.events.publish(&Transition { warning: true, reason: "LevelsLoosened", note }, &target).await;
    }
}
