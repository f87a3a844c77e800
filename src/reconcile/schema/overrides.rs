//! Lowers a subject's level to NONE for one register request, and restores it, where `force=true` cannot be used.
//!
//! One reconcile records the level in `status.override`. Only a later one that finds it there lowers the level. The
//! record stays until reads confirm the level and no request can still arrive, so neither a crash nor a timeout leaves
//! the subject unprotected.
//!
//! `state.writes.journal` is what this process knows about that record: `Inherited` from an earlier process, `Open` while the
//! level may be NONE, and `Closed` otherwise.

use std::sync::Arc;

use super::SchemaState;
use super::observed::OverrideDenial;
use super::state::Journal;
use super::target::declared_level_of;
use crate::api::{AppliedSettings, Level, OverrideStatus, Reason, Schema, SchemaStatus};
use crate::findings::Field;
use crate::findings::Phrase;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::reconcile::bindings::registries::{Access, may_override};
use crate::reconcile::bindings::request::Request;
use crate::reconcile::common::deletion;
use crate::reconcile::settings::{Decision, SettingsGoal, Task, Tracker};
use crate::reconcile::{Env, Managed, ObjectKey, RegistryFailure, Result, Session, Writer, key_of, registry_name};
use crate::schema::Subject;

/// The record of an override that may have lowered the level.
pub fn in_progress(status: &SchemaStatus) -> Option<&OverrideStatus> {
    status.last_override.as_ref().filter(|record| record.restore_level.is_some())
}

/// The record with which a NONE that arrives after its override has ended is treated like a removed declaration.
pub fn late_level_record(status: &SchemaStatus, tracker: &Tracker) -> Option<AppliedSettings> {
    let record = in_progress(status)?;
    Some(AppliedSettings {
        pending_level: Some(tracker.unanswered.levels().find(|level| *level == Level::None)?),
        earlier_level: record.restore_level,
        was_inherited: record.inherited,
        ..AppliedSettings::default()
    })
}

const UNDECLARED_LEVEL: &str = "an override lowers the level for one request, and after a crash only a declared level \
    is put back; declare this subject's compatibility";

pub fn foreign_level() -> Sentence {
    sentence!(
        "{} cannot bypass a SubjectConfig in another namespace; ask its owner to change the level",
        Field::Override
    )
}

/// Why no override passes the level of a subject with a logical policy.
pub fn under_logical_policy(policy: &str) -> String {
    format!("compatibilityPolicy: {policy} allows no exception, so change the schema, or that setting")
}

/// Denies an override of a level that could not be restored. Also denies one of a level that another namespace's
/// SubjectConfig sets, unless a ClusterSchemaRegistry allows it.
pub fn denial(schema: &Schema, session: &Session) -> Option<OverrideDenial> {
    // `breaking_change` is the field `spec.override`.
    let _requested_override = schema.spec.breaking_change.as_ref()?;
    let env = &session.env;
    let key = key_of(schema);
    let denied = |why: Sentence| RegistryFailure::permanent(Reason::AccessDenied, why);
    // On the command line, status is lost in a crash, so only a declared level could be restored.
    if env.has_volatile_statuses && declared_level_of(schema, env).is_none() {
        return Some(OverrideDenial::UndeclaredLevel(denied(UNDECLARED_LEVEL.into())));
    }
    has_foreign_level(&key, session).then(|| OverrideDenial::Always(denied(foreign_level())))
}

fn has_foreign_level(schema: &ObjectKey, session: &Session) -> bool {
    // Without a SubjectConfig, no other namespace has a say.
    let Some(config) = session.env.config_of(schema) else { return false };
    !may_override(schema, &config, &session.connection.registry, Some(&session.registry_id()))
}

/// Why an override would be denied if the Schema had one. One that only bypasses consumers leaves the level alone.
pub fn why_unavailable(schema: &Schema, subject: &Subject, lowers_level: bool, session: &Session) -> Option<Sentence> {
    let key = key_of(schema);
    let request = Request { overrides: true, ..schema.request(subject) };
    // From the cache, because a connection outlives an edit of the access rules.
    let env = &session.env;
    let access =
        env.with_registry(&session.connection.registry, |registry| env.access(registry, &key.namespace, &request));
    if let Some(Access::Denied { by, .. }) = access {
        return Some(sentence!(
            "{} allows no override here, so change the schema, or ask its owner",
            registry_name(&by)
        ));
    }
    (lowers_level && has_foreign_level(&key, session)).then(foreign_level)
}

/// Lowers the level to NONE, and returns whether it wrote. The following register request serves as the read-back.
pub async fn lower(
    session: &Session,
    subject: &Subject,
    record: &OverrideStatus,
    writer: &mut Writer,
    tracker: &mut Tracker,
) -> Result<bool> {
    if record.restore_level == Some(Level::None) {
        return Ok(false);
    }
    let task = Task::of(session, subject, SettingsGoal::Lowered);
    let assessment = task.assess(tracker).await?;
    match &assessment.decision {
        Decision::Write(step) if task.apply(step, &assessment.found, writer, tracker).await? => Ok(true),
        _ => task.obstacle(&assessment).map_or(Ok(false), Err),
    }
}

/// Restores the level. Succeeds once the record can be removed from status. `was_lowered` is true if the registry has
/// just accepted NONE.
pub async fn restore(
    session: &Session,
    subject: &Subject,
    record: &OverrideStatus,
    was_lowered: bool,
    writer: &mut Writer,
    state: &mut SchemaState,
) -> Result<()> {
    if let Some(level) = record.restore_level.filter(|level| *level != Level::None) {
        let goal = SettingsGoal::Restored { level, was_inherited: record.inherited == Some(true) };
        let task = Task::of(session, subject, goal);
        let late_writes = &session.env.late_writes;
        let result = async {
            let assessment = task.assess(&mut state.writes.settings).await?;
            // NONE may still appear: an earlier process may have a request in flight, or a lagging node does not show
            // our own write yet. So keep the record open and check again.
            if state.writes.journal == Journal::Inherited || (was_lowered && assessment.changes.config.is_none()) {
                late_writes.expect(subject.as_str(), session.connection.timings.late_write_window);
                state.writes.journal = Journal::Open;
            }
            task.converge(assessment, writer, &mut state.writes.settings).await
        };
        result.await.map_err(|failure| not_restored(level, &failure.message))?;
        if late_writes.is_expected(subject.as_str()) {
            let message =
                sentence!("{} was interrupted; confirming for 90 s that the level stays {level}", Field::Override);
            return Err(RegistryFailure::transient(Reason::AwaitingReadback, message));
        }
    }
    state.writes.journal = Journal::Closed;
    Ok(())
}

fn not_restored(level: Level, why: impl Phrase) -> RegistryFailure {
    RegistryFailure::transient(
        Reason::NotHeld,
        sentence!("{} may have left the level at NONE, and {level} is not restored yet: {why}", Field::Override, why),
    )
}

/// Restores a level that an earlier reconcile may have left at NONE, even if the resource is now paused, invalid or denied.
pub async fn recover(schema: &Schema, status: &SchemaStatus, env: &Arc<Env>, state: &mut SchemaState) -> Result<()> {
    let is_own_status = status.observed_uid == schema.metadata.uid;
    if state.writes.journal == Journal::Closed || !is_own_status || !env.run.carries_out_plans {
        return Ok(());
    }
    let Some(record) = in_progress(status) else { return Ok(()) };
    let Some(level) = record.restore_level else { return Ok(()) };
    let Some(Ok(subject)) = status.subject.as_deref().map(Subject::parse) else { return Ok(()) };

    let (session, mut writer, _guard) =
        deletion::open(env, schema, &subject, None).await.map_err(|why| not_restored(level, &why))?;
    let was_lowered = false;
    restore(&session, &subject, record, was_lowered, &mut writer, state).await
}
