//! Collects the planner's input for one `SubjectConfig`. Reads only.

use super::plan::{Observed, Snapshot};
use super::readiness::is_in_sync;
use super::state::ConfigState;
use crate::api::{Level, ManagedKind, Schema, SubjectConfig, SubjectConfigStatus};
use crate::reconcile::common::missing_registry;
use crate::reconcile::common::naming::config_subject;
use crate::reconcile::levels::owner::entry_for;
use crate::reconcile::levels::records;
use crate::reconcile::schema::overrides;
use crate::reconcile::settings::{CopyRecord, Record, SettingsGoal, Task, Tracker, declared, found, only_level};
use crate::reconcile::unanswered::Content;
use crate::reconcile::{Env, NoSession, Result, Session, Timings, key_of, within_the_hour};
use crate::registry::admin::SettingsScope;
use crate::schema::Subject;

pub fn subject(config: &SubjectConfig, env: &Env) -> Result<Subject, String> {
    let name = config_subject(config, env.context(&key_of(config), &config.spec.registry_ref).as_deref());
    Subject::parse(&name.map_err(|error| error.to_string())?).map_err(|error| error.to_string())
}

/// Combines the resource with what is known of the registry. `before` is its current status.
pub fn observed(
    config: &SubjectConfig,
    before: &SubjectConfigStatus,
    env: &Env,
    state: &ConfigState,
    registry: Result<Snapshot, NoSession>,
) -> Observed {
    Observed {
        generation: config.metadata.generation.unwrap_or_default(),
        now: env.now(),
        timings: Timings::of(&config.metadata),
        paused_by: env.paused_by(config, &config.spec.registry_ref),
        claim: env.claim(ManagedKind::SubjectConfig, &key_of(config)),
        subject: subject(config, env),
        registry_name: config.spec.registry_ref.name.clone(),
        other_registries: missing_registry::alternatives(&key_of(config).namespace, &config.spec.registry_ref, env),
        declared: declared(&config.spec),
        was_in_sync: is_in_sync(config, before),
        was_held: state.held_at.is_some() && state.held_at == config.metadata.generation,
        put_backs: within_the_hour(state.put_backs.iter(), &env.now()),
        registry,
    }
}

/// The goal of a SubjectConfig. `recorded` names its copies of inherited settings.
pub fn goal(config: &SubjectConfig, recorded: Option<Vec<String>>, is_new: bool, env: &Env) -> SettingsGoal {
    let read = |schema: &Schema| {
        (schema.spec.compatibility, schema.status.as_ref().and_then(overrides::in_progress).is_some())
    };
    let (level, is_overriding) =
        env.schema_of(&key_of(config)).and_then(|key| env.with_schema(&key, read)).unwrap_or_default();
    let level = level.or_else(|| level_of_entry(config, env));
    let copying = CopyRecord { recorded, is_new, reserved: level.map(only_level).unwrap_or_default() };
    // Do not maintain copies during an override: its level NONE would look like another client's edit of a copy.
    SettingsGoal::Declared(declared(&config.spec), (!is_overriding).then_some(copying))
}

/// What a SubjectConfig has applied according to `status`.
pub fn record_of(
    config: &SubjectConfig,
    status: Option<&SubjectConfigStatus>,
    subject: &Subject,
    session: &Session,
) -> Record {
    let applied = status.and_then(|status| status.applied_settings);
    let copies = status.and_then(|status| status.inherited_settings.as_deref());
    let is_edited = status.and_then(|status| status.observed_generation) != config.metadata.generation;
    Record {
        is_edited,
        ..records::of_resource(config, subject, &session.connection.resource, applied, copies, &session.env)
    }
}

/// The level that `spec.levels` gives the subject of a SubjectConfig that declares none.
fn level_of_entry(config: &SubjectConfig, env: &Env) -> Option<Level> {
    let subject = subject(config, env).ok()?;
    let registry = key_of(config).registry(&config.spec.registry_ref);
    env.with_registry(&registry, |registry| entry_for(registry, &subject, env))?.map(|entry| entry.level)
}

pub async fn snapshot(
    task: &Task<'_>,
    config: &SubjectConfig,
    subject: &Subject,
    before: &SubjectConfigStatus,
    tracker: &mut Tracker,
) -> Result<Snapshot> {
    let connection = &task.session.connection;
    let mut settings = task.assess(tracker).await?;
    // The declaration may have moved here from the subject's Schema.
    let env = &task.session.env;
    let found = Content::Level(settings.found.level().and_then(|level| level.own));
    let has_sent = |schema: &Schema| {
        schema.status.iter().flat_map(|status| &status.unanswered_writes).any(|write| write.content() == found)
    };
    settings.is_own_level |=
        env.schema_of(&key_of(config)).and_then(|key| env.with_schema(&key, has_sent)) == Some(true);
    let level = match settings.found.alias().map(|target| Subject::parse(&subject.qualify(target))) {
        Some(Ok(target)) => match found::read(task.session, SettingsScope::Subject(&target), None).await {
            Err(failure) if failure.is_of_subject => None,
            result => result?.level(),
        },
        _ => settings.found.level(),
    };
    let may_be_deleted = settings.found.own.is_none() && before.history.is_some();
    let may_be_new =
        settings.level_change.is_some_and(|change| change.needs_warning(false) && !change.needs_warning(true));
    let needs_versions =
        may_be_deleted || may_be_new || config.spec.alias.as_ref().is_some_and(|alias| !alias.is_empty());
    let has_versions = if needs_versions { Some(connection.has_versions(subject).await?) } else { None };
    Ok(Snapshot { obstacle: task.obstacle(&settings), settings, level, has_versions, has_unread: tracker.has_unread() })
}
