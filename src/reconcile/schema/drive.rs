//! The observe, plan and apply loop for one Schema.

use std::sync::Arc;

use tokio::time::Instant;

use super::apply::Application;
use super::observe::{self, deleted_version, findable, normalize, version_in_use};
use super::observed::Bypass;
use super::report::consumers::names_consumers;
use super::report::{status, verdicts};
use super::state::Journal;
use super::{
    Blocked, Change, InSync, Observed, Plan, Refused, SchemaState, Step, Target, Update, Wait, bypass, consumers,
    dependents, evaluate, level_alone, overrides, timeouts,
};
use crate::api::{Schema, SchemaStatus};
use crate::reconcile::common::deadline::Deadline;
use crate::reconcile::connection::shared_check::SharedCheck;
use crate::reconcile::history::new_level;
use crate::reconcile::recorder::{Recorder, StatusStore};
use crate::reconcile::{Env, ObjectState, Writer, newest};
use crate::registry::Stored;
use crate::registry::admin::SettingsScope;
use crate::registry::settings::Settings;
use crate::schema::{Fingerprint, Version};

/// The step limit of one reconcile: set the level, evaluate, check, register. Anything further is requeued.
const MAX_STEPS: usize = 4;

/// The result of one reconcile, ready to be reported.
pub struct SchemaOutcome {
    /// The status before this reconcile, with the writes that it has recorded in advance.
    pub before: SchemaStatus,
    pub observed: Observed,
    pub plan: Plan,
    /// A write that has been read back.
    pub registered: Option<Change>,
    /// The inputs of the comparison, for the command line and the webhook.
    pub compared: Option<Arc<evaluate::ComparisonInput>>,
    /// The check, made before a write, that the registry has lost no data. Kept until the status is written, so that
    /// concurrent writes can share it until then.
    pub check: Option<Arc<SharedCheck>>,
}

impl SchemaOutcome {
    /// Whether the Schema is in sync, but a `follow: Always` reference is about to give it a new version. The command
    /// line hides such a status from the Schemas that reference this one, which would otherwise use the old version.
    pub(crate) fn is_provisional(&self) -> bool {
        matches!(self.plan, Plan::InSync(_)) && self.registered.is_none() && self.observed.inputs.is_following()
    }
}

/// Brings the subject in line with the resource. Releases the subject lock and the connection permit on return.
pub async fn drive(
    schema: &Schema,
    env: &Arc<Env>,
    state: &mut ObjectState<SchemaState>,
    store: Option<&dyn StatusStore<SchemaStatus>>,
) -> SchemaOutcome {
    let resource_version = schema.metadata.resource_version.as_deref();
    let mut before =
        newest(schema.status.as_ref(), resource_version, state.own.written.as_ref()).unwrap_or_default().into_owned();
    state.own.record_rejection(&before);
    state.own.has_open_request |= state.is_requested;
    // The writes in a restored status are another object's.
    let own = if before.observed_uid == schema.metadata.uid { &before } else { &SchemaStatus::default() };
    state.own.writes.settings.resume(own.applied_settings, &own.unanswered_writes, &env.now());

    let mut recorder = Recorder::new(store, &before.unanswered_writes);
    let restore_error = overrides::recover(schema, &before, env, &mut state.own).await.err();
    let (mut observed, mut opened) = observe::observe(schema, &before, restore_error, env, state).await;
    if env.run.stores_statuses && super::plan::needs_level_alone(&observed) {
        // Releases the subject's lock.
        opened = None;
        Box::pin(level_alone::hold(schema, &before, &mut observed, env, &mut recorder, state)).await;
        observed.update(Update::DeletedInUse(version_in_use::deleted(&before, &state.own)));
    }
    let Some((target, mut writer)) = opened else {
        before.unanswered_writes = recorder.into_stored();
        observed.update(Update::Unanswered(state.own.writes.settings.unanswered.all().to_vec()));
        start_or_continue_wait(&before, &mut observed, env, &mut state.own);
        return SchemaOutcome {
            before,
            plan: plan_and_log(schema, &observed),
            observed,
            registered: None,
            compared: None,
            check: None,
        };
    };

    let state = &mut state.own;
    let plan = run_steps(schema, &before, &mut observed, &target, &mut writer, &mut recorder, state).await;
    before.unanswered_writes = recorder.into_stored();
    // This reconcile only records the level that an override will lower, so there is nothing to restore yet.
    if plan == Plan::RecordOverride {
        state.writes.journal = Journal::Closed;
    }
    timeouts::count(&target.timed_out, &observed, &plan, state);
    start_or_continue_wait(&before, &mut observed, env, state);

    // `shown` is the write that this reconcile has read back.
    let registered = state.writes.shown.take();
    let has_result = registered.is_some() || matches!(plan, Plan::InSync(_) | Plan::Refused(_) | Plan::Blocked(_));
    state.has_open_request &= !has_result;
    for update in observe_for_status(schema, &before, &observed, &plan, registered, &target, state).await {
        observed.update(update);
    }

    // Free the canonical form, which is as large as the text. With a ConfigMap it is needed to detect edits.
    if matches!(plan, Plan::InSync(_)) && schema.spec.schema_from.is_none() {
        state.form = None;
    }
    // Versions stay cached only while a change is pending.
    if observed.judged.is_none() && observed.provenance.takeover.is_none() {
        state.caches.texts.forget();
    } else if env.run.watches_resources {
        // A change can stay pending for days. A command needs all versions again for its write.
        state.caches.texts.trim();
    }

    if matches!(plan, Plan::Planned(_)) && !env.run.carries_out_plans {
        publish_planned(&observed, &target);
    }
    let compared = if env.run.returns_comparisons { target.compared.into_inner() } else { None };
    SchemaOutcome { before, observed, plan, registered, compared, check: writer.into_check() }
}

fn plan_and_log(schema: &Schema, observed: &Observed) -> Plan {
    let (rule, plan) = super::plan::plan_with_rule(observed);
    let subject = observed.spec.subject.as_ref().map_or("", |subject| subject.as_str());
    let object = crate::reconcile::key_of(schema).qualified();
    tracing::debug!(kind = "Schema", object, subject, rule, "plan: {}", plan.summary());
    plan
}

/// Sets the deadline of a wait. Another text gets a new one, and so does a rollout in which an old pod has gone.
fn start_or_continue_wait(before: &SchemaStatus, observed: &mut Observed, env: &Env, state: &mut SchemaState) {
    if !env.run.stores_statuses {
        return;
    }
    let has_new_input = before.observed_generation != Some(observed.generation)
        || before.config_map_version != observed.inputs.config_map_version;
    // The candidate alone does not show an edit, because it is only estimated while the references are unresolved.
    let is_new_text = has_new_input
        && before.candidate.as_deref() != observed.spec.fingerprint.as_ref().ok().map(Fingerprint::as_str);
    let mut has_progressed = false;
    if let Some(old_pods) = observed.consumers.old_pods() {
        has_progressed = state.old_pods.replace(old_pods).is_some_and(|earlier| old_pods < earlier);
    }

    let conditions = if is_new_text || has_progressed { &[][..] } else { &before.conditions };
    observed.update(Update::Deadline(Deadline::of(conditions, observed.timings.wait_deadline, &observed.now)));
}

/// Plans and applies steps until the plan is a final result, or has to wait for the next reconcile. Returns that plan.
async fn run_steps(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &mut Observed,
    target: &Target,
    writer: &mut Writer,
    recorder: &mut Recorder<'_, SchemaStatus>,
    state: &mut SchemaState,
) -> Plan {
    let mut steps = 0;
    loop {
        writer.log_arrivals(SettingsScope::Subject(&target.subject), state.writes.settings.unanswered.take_arrivals());
        let last_failure = state.timers.failed(observed, Instant::now());
        observed.update(Update::Attempts { last_failure, has_unread_write: state.writes.unread_write.is_some() });
        observed.update(Update::Unanswered(state.writes.settings.unanswered.all().to_vec()));
        let plan = plan_and_log(schema, observed);

        // Write a registered version to status before registering another one.
        let is_second_write =
            state.writes.shown.is_some() && matches!(plan, Plan::Act(Step::Register(_)) | Plan::Override(_));
        if !plan.is_step() || plan.is_record() || is_second_write || steps == MAX_STEPS {
            return plan;
        }
        let is_write = !matches!(plan, Plan::Act(Step::Judge(_) | Step::Check(_)));
        if is_write && !target.session.may_write(schema, &target.subject) {
            return Plan::Keep;
        }

        steps += 1;
        let step = Application { schema, before, observed, target, writer, recorder, state };
        for update in step.apply(&plan).await {
            observed.update(update);
        }
    }
}

/// Reads the data that only the status needs. After an error, the next reconcile retries.
async fn observe_for_status(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &Observed,
    plan: &Plan,
    registered: Option<Change>,
    target: &Target,
    state: &mut SchemaState,
) -> Vec<Update> {
    let mut updates = Vec::new();
    if let Plan::InSync(why) = plan {
        // The edit is complete, unless a `follow: Always` reference still has to be updated.
        state.has_pending_edit &= observed.inputs.is_following();
        let applied = before.last_applied.as_ref().and_then(|applied| Version::new(applied.version));
        if observed.latest().is_some_and(|latest| latest.is_spec() && Some(latest.version) > applied) {
            state.applied_before = applied;
        }
        if why.is_latest() && target.session.env.run.shows_history {
            updates.extend(evaluate_in_sync(observed, before, target, state).await.unwrap_or_default());
            updates.extend(consumers_in_sync(schema, observed, before, target, state).await);
        }
        if registered.is_some() {
            let may_register = false;
            updates.extend(normalize::observe(observed, target, may_register).await);
        }
    }

    let is_edit_stopped = plan.is_held() || matches!(plan, Plan::Refused(_) | Plan::Blocked(Blocked::ByPolicy));
    let may_have_producers = observed.is_pending() && !observed.provenance.is_restored;
    if is_edit_stopped && may_have_producers && target.session.env.run.stores_statuses {
        version_in_use::watch(before, observed, &target.session.connection, &target.subject, state).await;
        updates.push(Update::DeletedInUse(version_in_use::deleted(before, state)));
    }

    let has_history = observed.latest().is_some_and(|latest| latest.version > Version::FIRST);
    if let (Plan::PlannedLevel(_), true, Some(change)) = (plan, has_history, observed.settings.levels.change) {
        let warning = Box::pin(new_level::of_change(&target.session, &target.subject, change, &Settings::new())).await;
        updates.extend(warning.map(Update::NewLevel));
    }

    // The engine does not run again during the backoff.
    if !matches!(plan, Plan::Wait(Wait::RegistryFailed { .. }) | Plan::Blocked(Blocked::RegistryFails { .. })) {
        state.cause_of_failure = None;
    } else if observed.judged.is_some() {
        state.cause_of_failure = verdicts::first_finding(observed);
    }
    updates.extend(state.cause_of_failure.clone().map(Update::CauseOfFailure));

    if plan.is_about_another_version() {
        updates.push(Update::OtherVersion(observe::review::describe_other_version(observed, target).await));
    }

    let is_of_level = matches!(plan, Plan::Refused(Refused::Incompatible { .. } | Refused::ByEngine));
    let mut logical_policy = observed.logical_policy();
    if is_of_level
        && schema.spec.breaking_change.is_none()
        && let Ok(bypass) = bypass::observe(observed, target).await
    {
        updates.push(Update::Bypass(bypass));
        if let Bypass::Impossible(policy) = bypass {
            logical_policy = Some(policy);
        }
    }
    if verdicts::can_be_overridden(plan) {
        let why = match logical_policy {
            Some(policy) if is_of_level => Some(overrides::under_logical_policy(policy).into()),
            _ => overrides::why_unavailable(schema, &target.subject, is_of_level, &target.session),
        };
        updates.extend(why.map(Update::OverrideUnavailable));
    }

    let is_or_may_become_latest = matches!(
        plan,
        Plan::InSync(InSync::Latest | InSync::LatestToRegistry)
            | Plan::Planned(_)
            | Plan::PlannedLevel(_)
            | Plan::Blocked(Blocked::NotAdopted { .. })
    );
    if is_or_may_become_latest
        && !observed.settings.is_replica
        && !target.follows_assumed_version()
        && let Ok(found) = findable::observe(schema, observed, target, registered.is_some(), state).await
    {
        updates.push(Update::Findability(found));
    }

    if matches!(plan, Plan::InSync(_) | Plan::Planned(_) | Plan::Refused(_))
        && let Ok(broken) = dependents::broken(schema, observed, target, &mut state.caches.dependents).await
    {
        updates.push(Update::Dependents(broken));
    }
    updates
}

/// Evaluates an in-sync schema against its predecessors, once per generation, level and version list. This covers
/// adopted subjects and deleted versions.
async fn evaluate_in_sync(
    observed: &Observed,
    before: &SchemaStatus,
    target: &Target,
    state: &mut SchemaState,
) -> Option<Vec<Update>> {
    let latest = observed.latest()?.version;
    // After its write, a command would only look for a deleted predecessor, but it has just compared with a live one.
    let has_predecessor = observed.judged.iter().flat_map(|judged| &judged.compared).any(|version| *version < latest);
    if has_predecessor && !target.session.env.run.stores_statuses {
        return None;
    }
    let has_verdicts = before.compatibility.as_ref().is_some_and(|reported| {
        reported.level == observed.known_level() && (latest == Version::FIRST || reported.levels.is_some())
    });
    let is_in_status = before.observed_generation == Some(observed.generation)
        && status::has_applied(before, observed)
        && before.latest_version == Some(latest.number())
        && has_verdicts;

    // A first version has no predecessors, which saves the request.
    let live = if latest == Version::FIRST { Vec::new() } else { target.versions().await.ok()? };
    let has_same_versions = state.evaluated_versions.as_ref().is_none_or(|previous| *previous == live);
    state.evaluated_versions = Some(live.clone());

    let mut updates = Vec::new();
    if observed.judged.is_none() {
        if is_in_status && has_same_versions {
            return None;
        }
        updates.push(evaluate::evaluate_latest(observed, target, state).await.ok()?);
    }
    match deleted_version::advice(&live, observed, target).await {
        Ok(advice) => updates.extend(advice.map(Update::BreaksDeletedVersion)),
        // Without verdicts in status, the next reconcile tries again.
        Err(failure) if failure.is_transient() => return None,
        // The account may not read deleted versions.
        Err(_) => {}
    }
    Some(updates)
}

/// Checks the last registered change against the consumers. Runs after a write from an earlier reconcile is confirmed,
/// and for as long as status names a consumer, because that consumer may be updated.
async fn consumers_in_sync(
    schema: &Schema,
    observed: &Observed,
    before: &SchemaStatus,
    target: &Target,
    state: &mut SchemaState,
) -> Option<Update> {
    let latest = observed.latest()?.version.number();
    let applied = before.last_applied.as_ref()?.version;
    let is_due = latest > applied || names_consumers(before);
    if !is_due || observed.consumers.verdicts.is_some() || observed.consumers.count == Some(0) {
        return None;
    }
    consumers::of_latest(schema, observed, target, state).await.ok().map(Update::Consumers)
}

/// The number that a pending change is expected to get.
pub fn next_version(observed: &Observed) -> Version {
    observed.latest().and_then(|latest| Version::new(latest.version.number() + 1)).unwrap_or(Version::FIRST)
}

/// Lets the other Schemas of a dry run reference this one's next version.
fn publish_planned(observed: &Observed, target: &Target) {
    let stored = Stored { version: next_version(observed), ..target.as_stored() };
    let env = &target.session.env;
    let registry_id = target.session.registry_id();
    // Several registry resources may point to the same registry.
    for connection in env.connections.all() {
        if env.registry_id(&connection.resource).is_same(&registry_id) {
            connection.versions.plan(stored.clone());
        }
    }
}

#[cfg(test)]
#[path = "timer_tests.rs"]
mod tests;
