//! The observe, plan and apply loop for one SubjectConfig.

use std::sync::Arc;

use tokio::time::Instant;

use super::audit_history::{self, Audit};
use super::hidden_versions;
use super::observe::{self, observed};
use super::plan::{Observed, Plan, Snapshot, plan};
use super::state::{ConfigState, LevelSet};
use crate::api::{AppliedSettings, Reason, Schema, SubjectConfig, SubjectConfigStatus, UnansweredWrite};
use crate::findings::Warning;
use crate::reconcile::connection::session;
use crate::reconcile::history::new_level;
use crate::reconcile::levels::owner::request_level;
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::recorder::{Recorder, StatusStore};
use crate::reconcile::settings::task::MAX_WRITES;
use crate::reconcile::settings::unanswered::is_known_to_status;
use crate::reconcile::settings::{Step, Task};
use crate::reconcile::{Claim, Env, NoSession, ObjectState, Result, Writer, key_of, newest, within_the_hour};
use crate::registry::Priority;
use crate::registry::admin::Section;

/// The result of one reconcile, ready to be reported.
pub struct ConfigOutcome {
    /// The status before this reconcile, with the writes that it has recorded in advance.
    pub before: SubjectConfigStatus,
    pub observed: Observed,
    pub plan: Plan,
    pub audit: Audit,
    /// A write of the level that has been read back.
    pub level_set: Option<LevelSet>,
    /// The copies of inherited settings as of the last write.
    pub copies: Option<Vec<String>>,
    /// The next `status.appliedSettings`.
    pub applied: Option<AppliedSettings>,
    pub unanswered_writes: Vec<UnansweredWrite>,
    /// What the settings do to producers. None if that is not known.
    pub(crate) obstacles: Option<Vec<LookupProblem>>,
    /// The warning that the history fails a level which is only planned. Once that is set, the audit reports it.
    pub(crate) new_level_advice: Option<Warning>,
}

impl ConfigOutcome {
    pub(crate) fn is_for_new_subject(&self) -> bool {
        let has_versions = self.observed.snapshot().and_then(|snapshot| snapshot.has_versions);
        has_versions == Some(false) || matches!(self.audit, Audit::NoVersions)
    }
}

/// Brings the subject's settings in line with the resource.
pub async fn drive(
    config: &SubjectConfig,
    env: &Arc<Env>,
    state: &mut ObjectState<ConfigState>,
    store: Option<&dyn StatusStore<SubjectConfigStatus>>,
) -> ConfigOutcome {
    let before =
        newest(config.status.as_ref(), config.metadata.resource_version.as_deref(), state.own.written.as_ref());
    let mut before = before.unwrap_or_default().into_owned();
    state.own.settings.resume(before.applied_settings, &before.unanswered_writes, &env.now());
    // An edit or a requested reconcile resets the count.
    let counts = !state.is_requested && before.observed_generation == config.metadata.generation;
    state.own.put_backs =
        within_the_hour(before.put_backs.iter().chain(&state.own.put_backs).filter(|_| counts), &env.now());
    let unread = observed(config, &before, env, &state.own, Err(NoSession::Outdated));
    let priority = if unread.was_in_sync { Priority::Drift } else { Priority::Change };
    let opened = match (&unread.paused_by, &unread.claim, &unread.subject) {
        (None, Claim::Owner, Ok(subject)) => session::begin(env, config, &before.conditions, subject, priority, state)
            .await
            .map(|session| (session, subject)),
        _ => Err(NoSession::Outdated),
    };
    let ((session, mut writer, _guard), subject) = match opened {
        Ok(opened) => opened,
        Err(why) => {
            let observed = Observed { registry: Err(why), ..unread };
            return ConfigOutcome {
                copies: before.inherited_settings.clone(),
                applied: before.applied_settings,
                unanswered_writes: state.own.settings.unanswered.all().to_vec(),
                before,
                plan: plan_and_log(config, &observed),
                observed,
                audit: Audit::default(),
                level_set: None,
                obstacles: None,
                new_level_advice: None,
            };
        }
    };
    state.own.settings.begin(&session.connection, state.is_requested);
    let age = state.generation_age(unread.generation, before.observed_generation, Instant::now());
    let mut record = observe::record_of(config, Some(&before), subject, &session);
    record.is_in_grace = age.is_some_and(|age| env.run.waited(age) < unread.timings.grace);
    let (state, mut copies, mut writes) = (&mut state.own, before.inherited_settings.clone(), 0);
    let mut recorder = Recorder::new(store, &before.unanswered_writes);
    let (observed, plan) = loop {
        let goal = observe::goal(config, copies.clone(), before.compatibility.is_none() && writes == 0, env);
        let task = Task { record: Some(record.clone()), ..Task::of(&session, subject, goal) };
        let snapshot = match observe::snapshot(&task, config, subject, &before, &mut state.settings).await {
            Ok(snapshot) => Ok(snapshot),
            Err(failure) => Err(NoSession::Unavailable(session.connection.classify(failure).await)),
        };
        writer.log_arrivals(task.scope, state.settings.unanswered.take_arrivals());
        let observed = Observed {
            was_in_sync: unread.was_in_sync && (snapshot.is_ok() || writes == 0),
            ..observed(config, &before, env, state, snapshot)
        };
        let plan = plan_and_log(config, &observed);
        if let Some(snapshot) = observed.snapshot() {
            record.applied = snapshot.settings.applied;
        }
        let (Plan::Write(step), true) = (&plan, writes < MAX_WRITES) else { break (observed, plan) };
        if !session.may_write(config, subject) {
            break (observed, Plan::Keep);
        }
        writes += 1;
        let inheritance = observed.snapshot().and_then(|snapshot| snapshot.settings.changes.inheritance.as_ref());
        copies = inheritance.and_then(|inheritance| inheritance.copies.clone()).or(copies);
        // Status gets the earlier level, or the copy, first. The next reconcile writes.
        let needs_record = observed.snapshot().is_some_and(|snapshot| snapshot.settings.needs_record);
        if needs_record
            || inheritance.is_some_and(|inheritance| inheritance.has_unrecorded_level(&before.inherited_settings))
        {
            break (observed, plan);
        }
        let planned = entries(config, &before, &observed, step, env);
        let status_with = |unanswered_writes| SubjectConfigStatus { unanswered_writes, ..before.clone() };
        if let Err(failure) =
            recorder.record(&planned, &state.settings.unanswered, &mut state.written, status_with).await
        {
            break (observed, Plan::Report(failure));
        }
        if let Err(failure) = apply(&task, step, &observed, &mut writer, state).await {
            break (observed, Plan::Report(failure));
        }
    };
    before.unanswered_writes = recorder.into_stored();
    if plan == Plan::InSync {
        state.held_at = Some(observed.generation);
        let had_level = before.applied_settings.is_some_and(|applied| applied.level.is_some());
        if had_level && record.applied.level.is_none() && env.run.watches_resources {
            request_level(&session.connection.resource, subject, env);
        }
    }
    let level_set = state.level_set.take_if(|_| observed.snapshot().is_some() && observed.replaced_level().is_none());
    let audit = audit_history::audit(&observed, &plan, &before, &session).await;
    let obstacles = match observed.snapshot() {
        Some(_) => hidden_versions::observe(&observed, subject, &session, state).await.ok(),
        None => None,
    };
    let is_planned = matches!(&plan, Plan::Report(failure) if failure.reason == Reason::Planned);
    let has_history = |snapshot: &&Snapshot| is_planned && snapshot.has_versions != Some(false);
    let new_level_advice = match observed.snapshot().filter(has_history).and_then(|it| it.settings.level_change) {
        Some(change) => Box::pin(new_level::of_change(&session, subject, change, &observed.declared)).await,
        None => None,
    };
    let (applied, unanswered_writes) = (record.applied.for_status(), state.settings.unanswered.all().to_vec());
    ConfigOutcome {
        before,
        observed,
        plan,
        audit,
        level_set,
        copies,
        applied,
        unanswered_writes,
        obstacles,
        new_level_advice,
    }
}

/// The entries that status needs before `step` is sent. A new subject needs none, so that a large first apply stays cheap.
fn entries(
    config: &SubjectConfig,
    before: &SubjectConfigStatus,
    observed: &Observed,
    step: &Step,
    env: &Env,
) -> Vec<UnansweredWrite> {
    let Some(Snapshot { settings, has_versions, .. }) = observed.snapshot() else { return Vec::new() };
    let has_version = |schema: &Schema| schema.status.as_ref().is_some_and(|status| status.latest_version.is_some());
    let is_in_use = *has_versions == Some(true)
        || before.history.is_some()
        || env.schema_of(&key_of(config)).and_then(|key| env.with_schema(&key, has_version)) == Some(true);
    // Nobody makes a new subject read-only.
    let is_new_subject = observed.generation == 1 && !is_in_use && settings.applied.mode.is_none();
    let generation = config.metadata.generation;
    if is_new_subject || is_known_to_status(&before.conditions, generation, before.applied_settings, settings.applied) {
        return Vec::new();
    }
    settings.changes.entries(step, &observed.now)
}

async fn apply(
    task: &Task<'_>,
    step: &Step,
    observed: &Observed,
    writer: &mut Writer,
    state: &mut ConfigState,
) -> Result<()> {
    let Some(snapshot) = observed.snapshot() else { return Ok(()) };
    let is_accepted = task.apply(step, &snapshot.settings.found, writer, &mut state.settings).await?;
    if let (Step::Set(Section::Config, _), Some(level), Some(replaced)) =
        (step, observed.wanted(), observed.replaced_level())
    {
        let is_put_back = observed.is_put_back();
        state.level_set = Some(LevelSet { level, replaced: replaced.and_then(|replaced| replaced.own), is_put_back });
        state.put_backs.extend((is_put_back && is_accepted).then(|| observed.now.clone()));
    }
    Ok(())
}

fn plan_and_log(config: &SubjectConfig, observed: &Observed) -> Plan {
    let (rule, plan) = plan(observed);
    let subject = observed.subject.as_ref().map_or("", |subject| subject.as_str());
    let object = key_of(config).qualified();
    tracing::debug!(kind = "SubjectConfig", object, subject, rule, "plan: {}", plan.summary());
    plan
}
