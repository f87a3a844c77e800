//! Resets or reports the settings that a deleted resource or a removed entry of `spec.levels` has left behind.

use std::sync::Arc;

use super::listing::all_subjects;
use super::owner;
use super::state::RemovedEntries;
use crate::api::{AppliedSettings, Level, LevelEntry, Management, Reason, SchemaRegistry};
use crate::codes::Code;
use crate::findings::Warning;
use crate::reconcile::bindings::entries::MatchedEntry;
use crate::reconcile::settings::task::RetainedSetting;
use crate::reconcile::settings::tracker::LevelWrite;
use crate::reconcile::settings::{
    Decision, LevelChange, Record, Removal, Resets, SettingsGoal, Task, Tracker, global, only_level,
};
use crate::reconcile::unanswered::{KEPT_FOR, MAY_ARRIVE};
use crate::reconcile::{Connection, Env, RegistryFailure, Result, Session, one_line};
use crate::registry::Priority;
use crate::registry::admin::SettingsScope;
use crate::registry::settings::Settings;
use crate::schema::Subject;
use crate::sync::lock;

/// What became of the settings of one scope that are no longer declared.
#[derive(Default)]
pub struct Reset {
    /// The settings that were reset, or that a dry run would reset, with their new values.
    pub settings: Settings,
    pub level_change: Option<LevelChange>,
    /// The change of the level, once it is read back.
    pub level_write: Option<LevelWrite>,
    pub retained: Vec<RetainedSetting>,
}

/// Carries out a record whose resource declares nothing any more. `subject` is None for the connection's global scope.
pub async fn reset(
    connection: &Arc<Connection>,
    env: &Arc<Env>,
    subject: Option<&Subject>,
    mut record: Record,
) -> Result<Reset> {
    let (session, mut writer) = Session::open(env, connection.clone(), Priority::Change).await?;
    let mut scope = global::scope_of(&connection.resource.spec);
    let mut _guard = None;
    if let Some(subject) = subject {
        scope = SettingsScope::Subject(subject);
        _guard = Some(session.lock(subject).await);
        let given = std::mem::take(&mut record.others.settings);
        record.others = owner::declarations(&connection.resource, subject, env);
        record.others.settings.extend(given);
    }
    let task = Task::of_removal(&session, scope, record);
    let mut tracker = Tracker::default();
    let assessment = task.assess(&mut tracker).await?;
    let reset = Reset {
        settings: assessment.changes.requested.clone(),
        level_change: assessment.level_change,
        level_write: None,
        retained: assessment.retained.clone(),
    };
    if assessment.decision != Decision::Planned {
        task.converge(assessment, &mut writer, &mut tracker).await?;
    }
    Ok(Reset { level_write: tracker.take_level_write(), ..reset })
}

/// Sets the declared level of a subject, without the rest of its resource.
pub async fn replace_level(
    connection: &Arc<Connection>,
    env: &Arc<Env>,
    subject: &Subject,
    level: Level,
) -> Result<()> {
    let (session, mut writer) = Session::open(env, connection.clone(), Priority::Change).await?;
    let _guard = session.lock(subject).await;
    let task = Task::of(&session, subject, SettingsGoal::Declared(only_level(level), None));
    let mut tracker = Tracker::default();
    let assessment = task.assess(&mut tracker).await?;
    task.converge(assessment, &mut writer, &mut tracker).await?;
    Ok(())
}

/// The entries with `loosen` among `earlier` that a registry resource no longer has.
pub fn removed_entries(earlier: &[LevelEntry], registry: &SchemaRegistry) -> Vec<LevelEntry> {
    let is_removed = |entry: &&LevelEntry| entry.loosen == Some(true) && !registry.spec.levels.contains(entry);
    earlier.iter().filter(is_removed).cloned().collect()
}

/// Lets the subjects of removed entries inherit again, or reports them. `is_declared` names further subjects to skip.
pub async fn reset_entries(
    connection: &Arc<Connection>,
    env: &Arc<Env>,
    entries: &[LevelEntry],
    resets: Resets,
    is_declared: impl Fn(&str) -> bool,
) -> Result<RemovedEntries> {
    owner::check(&connection.resource, env)?;
    let names = all_subjects(connection).await?;
    let global = connection.server().await?.global;
    let mut result = RemovedEntries::default();
    lock(&connection.levels.unanswered).retain(|_, (_, failed_at)| failed_at.elapsed() < KEPT_FOR);
    for entry in entries {
        let mut former = connection.resource.clone();
        former.spec.levels = vec![entry.clone()];
        let matching = names.iter().filter(|name| MatchedEntry::find(&former, name).is_some() && !is_declared(name));
        let applied = AppliedSettings { level: Some(entry.compatibility), ..AppliedSettings::default() };
        let record = Record { applied, removal: Removal::Deletion, resets, ..Record::default() };

        let mut keeping = Vec::new();
        // The writes of an earlier process are unknown.
        let mut awaits_write =
            env.run.watches_resources && env.started.elapsed() < connection.timings.late_write_window;
        let mut has_unanswered = false;
        for subject in matching.filter_map(|name| Subject::parse(name).ok()) {
            awaits_write |= env.late_writes.is_expected(subject.as_str());
            has_unanswered |= lock(&connection.levels.unanswered).contains_key(subject.as_str());
            // One read rules out most subjects.
            let in_force = connection.level(&subject, &global).await;
            if in_force.is_ok_and(|in_force| in_force.and_then(|in_force| in_force.own) != applied.level) {
                continue;
            }
            match reset(connection, env, Some(&subject), record.clone()).await {
                Ok(reset) => {
                    // An operator that only observes has to remember the entry.
                    let is_planned = reset.level_change.is_some()
                        && connection.management == Management::Observe
                        && env.run.stores_statuses;
                    if is_planned || reset.retained.iter().any(|retained| retained.is_warning) {
                        keeping.push(subject.to_string());
                    }
                    result.resets.extend(reset.level_change.map(|change| (subject.to_string(), change)));
                }
                Err(failure) => {
                    keeping.push(subject.to_string());
                    result.failure.get_or_insert(failure);
                }
            }
        }
        if awaits_write {
            result.failure.get_or_insert(RegistryFailure::transient(Reason::AwaitingReadback, MAY_ARRIVE.to_owned()));
        }
        if awaits_write || has_unanswered || !keeping.is_empty() {
            result.remaining.push(entry.clone());
        }
        if !keeping.is_empty() {
            result.advice.push(retained_advice(entry, &keeping, connection, env));
        }
    }
    Ok(result)
}

fn retained_advice(entry: &LevelEntry, subjects: &[String], connection: &Connection, env: &Env) -> Warning {
    let first = one_line(&subjects[0], 200);
    let keep = match subjects.len() {
        1 => format!("subject {first:?} keeps"),
        count => format!("{count} subjects, such as {first:?}, keep"),
    };
    let inherited = connection.cached_server().and_then(|server| server.global.level);
    let remedy = if inherited.is_some_and(|inherited| !inherited.implies(entry.compatibility)) {
        "give them the earlier level through an entry with loosen: true, because it accepts other changes"
    } else if env.run.stores_statuses && connection.management == Management::Observe {
        "set management: Full, which resets it"
    } else {
        "add an entry with the earlier level"
    };
    let message = format!(
        "{keep} the level {} of an entry that was removed from spec.levels; to go back, {remedy}",
        entry.compatibility
    );
    Warning::new(Code::LevelRetained, message)
}
