//! Visits the subjects that `spec.levels` matches, and sets their levels.
//!
//! One read shows whether a subject needs a write. If so, it is locked and read again, and only that read decides.
//! No decision rests on an earlier sweep, so an interrupted sweep can simply start again.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use futures::{StreamExt, stream};
use tokio::time::Instant;

use super::copies::CopiedSettings;
use super::listing::all_subjects;
use super::owner;
use super::plan::{Cause, SubjectOutcome, replaceable};
use super::summary::Summary;
use crate::api::{Level, ManagedKind, Reason, Schema, SchemaRegistry};
use crate::codes::Code;
use crate::findings::Warning;
use crate::reconcile::bindings::entries::MatchedEntry;
use crate::reconcile::history::new_level;
use crate::reconcile::schema::overrides;
use crate::reconcile::settings::task::planned_parent;
use crate::reconcile::settings::{CopyRecord, Decision, LevelChange, SettingsGoal, Task, Tracker, only_level};
use crate::reconcile::{Connection, Env, RegistryFailure, Result, Session, is_paused, one_line};
use crate::registry::Priority;
use crate::registry::admin::{SettingsScope, level_of};
use crate::registry::settings::Settings;
use crate::schema::Subject;
use crate::sync::lock;

/// Below the CRD's limit for the path of an advice.
const MAX_PATH: usize = 200;

/// On the command line, what the input files declare for a subject. Those resources are not in [`Env`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Declaration {
    /// A SubjectConfig sets its level, or may do so.
    SubjectConfig,
    /// No entry may loosen it below this level.
    Minimum(Level),
}

pub struct Sweep {
    connection: Arc<Connection>,
    env: Arc<Env>,
    pub declared: HashMap<String, Declaration>,
    /// The levels that were written, and have not been reported.
    written: Mutex<Vec<(String, LevelChange)>>,
    /// Where a subject's own config hides its parent's settings, they are copied into it and kept current.
    copies: CopiedSettings,
    /// The global level that a dry run would write first.
    planned_global: Option<Level>,
}

struct Visit {
    subject: Subject,
    entry: MatchedEntry,
    outcome: SubjectOutcome,
    warning: Option<Warning>,
}

impl Sweep {
    pub fn new(connection: Arc<Connection>, env: Arc<Env>) -> Sweep {
        let copies = CopiedSettings::default();
        Sweep { connection, env, declared: HashMap::new(), written: Mutex::default(), copies, planned_global: None }
    }

    /// The subjects whose config was written since the last call.
    pub fn take_written(&self) -> Vec<(String, LevelChange)> {
        let mut written = std::mem::take(&mut *lock(&self.written));
        written.sort_by(|(one, _), (other, _)| one.cmp(other));
        written
    }

    /// Visits every matching subject, and calls `report` with its name and its outcome. `recorded` is
    /// `status.inheritedSettings`.
    pub async fn run(
        &mut self,
        recorded: Vec<String>,
        mut report: impl FnMut(&str, &SubjectOutcome),
    ) -> Result<Summary> {
        let subjects = self.prepare(recorded).await?;
        let mut summary = Summary::new(&self.connection.resource.spec.levels);
        let visits = stream::iter(subjects).map(|subject| self.visit(subject));
        // In order, so that the examples in status are stable.
        let mut visits = visits.buffered(self.connection.drift_lanes());
        while let Some(visit) = visits.next().await {
            self.expect_active()?;
            let Some(Visit { subject, entry, outcome, warning }) = visit else { continue };
            summary.warnings.extend(warning);
            report(subject.as_str(), &outcome);
            summary.add(entry.index, subject.as_str(), outcome);
        }
        summary.inherited_settings = self.copies.record(summary.is_complete());
        Ok(summary)
    }

    /// Sets the level of one subject, ahead of other background work.
    pub async fn run_for(&self, subject: &Subject) -> Result<SubjectOutcome> {
        let Some(entry) = self.entry_of(subject) else { return Ok(SubjectOutcome::Absent) };
        self.write(subject, &entry, None, Priority::Change).await
    }

    /// Lists the matching subjects, and reads what they inherit.
    async fn prepare(&mut self, recorded: Vec<String>) -> Result<Vec<Subject>> {
        let (session, _) = Session::open(&self.env, self.connection.clone(), Priority::Drift).await?;
        owner::check(&self.connection.resource, &self.env)?;
        let names = all_subjects(&self.connection).await?;
        let matching = names.into_iter().filter(|name| MatchedEntry::find(&self.connection.resource, name).is_some());
        // No request can address a subject with an invalid name.
        let subjects: Vec<_> = matching.filter_map(|name| Subject::parse(&name).ok()).collect();

        // All subjects are in one context, and so have the same parent.
        let mut parent = None;
        let mut planned = Settings::new();
        if let Some(first) = subjects.first() {
            planned = planned_parent(&session, SettingsScope::Subject(first));
            self.planned_global = level_of(&planned);
            if self.connection.has_settings() {
                parent = session.parent_config(first).await?;
            }
        }
        let next_parent = parent.clone().map(|parent| parent.into_iter().chain(planned).collect());
        self.copies = CopiedSettings::new(next_parent.as_ref(), recorded).replacing(parent.as_ref());
        Ok(subjects)
    }

    fn entry_of(&self, subject: &Subject) -> Option<MatchedEntry> {
        let registry = &self.connection.resource;
        let entry = MatchedEntry::find(registry, subject.as_str())?;
        Some(match self.declared.get(subject.as_str()) {
            _ if !entry.may_loosen => entry,
            Some(Declaration::Minimum(level)) => entry.beside_schema(Some(*level)),
            _ => entry.beside_schema(owner::level_of_schema(registry, subject, &self.env)),
        })
    }

    async fn visit(&self, subject: Subject) -> Option<Visit> {
        let entry = self.entry_of(&subject)?;
        let outcome = self.reconcile(&subject, &entry).await.unwrap_or_else(SubjectOutcome::Failed);
        let warning = Box::pin(self.review_history(&subject, &entry, &outcome)).await;
        Some(Visit { subject, entry, outcome, warning })
    }

    /// The warning lasts from the plan until the history passes the level.
    async fn review_history(
        &self,
        subject: &Subject,
        entry: &MatchedEntry,
        outcome: &SubjectOutcome,
    ) -> Option<Warning> {
        let new_levels = &self.connection.levels.new_levels;
        let path = one_line(subject.as_str(), MAX_PATH);
        // After a restart, only the status shows that the level was new.
        let mut recorded = self.connection.resource.status.iter().flat_map(|status| &status.advice);
        if !new_levels.has(subject, entry.level)
            && recorded.any(|it| it.code() == Some(Code::HistoryFailsLevel) && it.path.as_ref() == Some(&path))
        {
            let to = entry.level;
            new_levels.expect(subject, LevelChange { from: to.of_latest(), to, was_inherited: false });
        }
        if !new_levels.has(subject, entry.level) || matches!(outcome, SubjectOutcome::LeftAlone(_)) {
            return None;
        }
        let (session, _) = Session::open(&self.env, self.connection.clone(), Priority::Drift).await.ok()?;
        let warning = new_level::of_expected(&session, subject, &Settings::new()).await;
        if warning.is_none() && matches!(outcome, SubjectOutcome::InSync) {
            new_levels.forget(subject);
        }
        warning.map(|warning| warning.at(path))
    }

    async fn reconcile(&self, subject: &Subject, entry: &MatchedEntry) -> Result<SubjectOutcome> {
        if let Some(cause) = self.other_writer(subject) {
            return Ok(SubjectOutcome::LeftAlone(cause));
        }
        let permit = self.connection.permits.acquire(Priority::Drift).await;
        let server = self.connection.server().await?;
        let expected = if self.copies.may_be_outdated() { None } else { Some(entry.level) };
        let (read, config) = self.connection.level_and_config(subject, &server.global, expected).await?;
        let config = config.map(|config| config.settings).unwrap_or_default();
        drop(permit);

        let own = read.and_then(|read| read.own);
        self.report_late_write(subject, own);
        let in_force = own.or(self.planned_global).or(read.map(|read| read.level));
        if let Err(cause) = replaceable(entry, in_force) {
            return Ok(SubjectOutcome::LeftAlone(cause));
        }
        // A SubjectConfig without a level still maintains the other settings.
        let has_config = owner::config_of(&self.connection.resource, subject, &self.env).is_some();
        let outdated = if has_config { None } else { self.copies.outdated(&config) };
        if own == Some(entry.level) && outdated.is_none() {
            return Ok(SubjectOutcome::InSync);
        }
        Box::pin(self.write(subject, entry, outdated, Priority::Drift)).await
    }

    /// Sends at most one write, and reads it back.
    async fn write(
        &self,
        subject: &Subject,
        entry: &MatchedEntry,
        copying: Option<CopyRecord>,
        priority: Priority,
    ) -> Result<SubjectOutcome> {
        let (session, mut writer) = Session::open(&self.env, self.connection.clone(), priority).await?;
        let _guard = session.lock(subject).await;
        if !self.connection.has_versions(subject).await? {
            return Ok(SubjectOutcome::Absent);
        }
        let task = Task::of(&session, subject, SettingsGoal::Declared(only_level(entry.level), copying));
        let mut tracker = Tracker::default();
        let assessment = task.assess(&mut tracker).await?;

        // The resources may have changed during the waits, so they are checked last.
        self.expect_active()?;
        owner::check(&self.connection.resource, &self.env)?;
        if let Some(cause) = self.other_writer(subject) {
            return Ok(SubjectOutcome::LeftAlone(cause));
        }
        let entry = self.entry_of(subject).unwrap_or_else(|| entry.clone());
        let from = match replaceable(&entry, level_of(&assessment.found.effective())) {
            Ok(from) => from,
            Err(cause) => return Ok(SubjectOutcome::LeftAlone(cause)),
        };
        // Without a change of the level, only the copies are written.
        let change = assessment.level_change.unwrap_or(LevelChange { from, to: from, was_inherited: false });
        // A command has warned in its plan.
        if self.env.run.stores_statuses || matches!(assessment.decision, Decision::Planned) {
            self.connection.levels.new_levels.expect(subject, change);
        }
        let step = match &assessment.decision {
            Decision::Write(step) => step,
            Decision::Planned => return Ok(SubjectOutcome::Planned(change)),
            Decision::Wait(_) => {
                return Ok(task.obstacle(&assessment).map_or(SubjectOutcome::InSync, SubjectOutcome::Waiting));
            }
            _ => return Ok(task.obstacle(&assessment).map_or(SubjectOutcome::InSync, SubjectOutcome::Failed)),
        };

        let is_accepted = task.apply(step, &assessment.found, &mut writer, &mut tracker).await?;
        let read_back = task.assess(&mut tracker).await;
        // A later sweep would find the level in place, so a write that reads do not show yet is reported now.
        let unanswered = &self.connection.levels.unanswered;
        if is_accepted || tracker.take_level_write().is_some() {
            lock(unanswered).remove(subject.as_str());
            lock(&self.written).push((subject.to_string(), change));
        } else {
            lock(unanswered).insert(subject.to_string(), (change, Instant::now()));
        }
        Ok(task.obstacle(&read_back?).map_or(SubjectOutcome::InSync, SubjectOutcome::Failed))
    }

    fn report_late_write(&self, subject: &Subject, own_level: Option<Level>) {
        let mut unanswered = lock(&self.connection.levels.unanswered);
        if let Some(&(change, _)) = unanswered.get(subject.as_str())
            && Some(change.to) == own_level
        {
            unanswered.remove(subject.as_str());
            lock(&self.written).push((subject.to_string(), change));
        }
    }

    /// Says if another resource controls the subject's level.
    fn other_writer(&self, subject: &Subject) -> Option<Cause> {
        let env = &self.env;
        let registry = &self.connection.resource;
        let config = owner::config_of(registry, subject, env);
        let is_given = self.declared.get(subject.as_str()) == Some(&Declaration::SubjectConfig);
        if is_given || config.is_some_and(|key| owner::sets_level(&key, subject, env)) {
            return Some(Cause::SubjectConfig);
        }
        // An override has temporarily set NONE. If we wrote now, it would not restore the original level.
        let is_overriding = |schema: &Schema| schema.status.as_ref().and_then(overrides::in_progress).is_some();
        let schemas = env.claimants(ManagedKind::Schema, subject.as_str(), &env.registry_id(registry));
        schemas.iter().any(|key| env.with_schema(key, is_overriding) == Some(true)).then_some(Cause::Override)
    }

    /// Fails if the registry is unavailable, or its resource was edited, paused or deleted.
    fn expect_active(&self) -> Result<()> {
        if let Some(failure) = self.connection.failure() {
            return Err(failure);
        }
        let is_unchanged = |now: &SchemaRegistry| {
            now.spec.levels == self.connection.resource.spec.levels
                && now.spec.management == self.connection.resource.spec.management
                && !is_paused(now)
                && now.metadata.deletion_timestamp.is_none()
        };
        if self.env.with_registry(&self.connection.registry, is_unchanged) == Some(true) {
            return Ok(());
        }
        Err(RegistryFailure::transient(Reason::Progressing, "the registry resource was edited or paused".to_owned()))
    }
}
