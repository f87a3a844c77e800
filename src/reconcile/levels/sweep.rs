//! Visits the subjects that `spec.levels` matches, and sets their levels.
//!
//! One read shows whether a subject needs a write. If so, it is locked and read again, and only that read decides.
//! Nothing is remembered about a subject, so an interrupted sweep can simply start again.

use std::collections::HashSet;
use std::sync::Arc;

use futures::{StreamExt, stream};

use super::copies::Copies;
use super::owner;
use super::plan::{Cause, Outcome, replaceable};
use super::summary::Summary;
use crate::api::{Level, ManagedKind, Reason, Schema, SchemaRegistry};
use crate::reconcile::bindings::entries::MatchedEntry;
use crate::reconcile::schema::overrides;
use crate::reconcile::settings::task::planned_parent;
use crate::reconcile::settings::{Copying, Decision, Goal, Task, Tracker, only_level};
use crate::reconcile::{Connection, Env, RegistryFailure, Result, Session, is_paused};
use crate::registry::Priority;
use crate::registry::admin::{Scope, level_of};
use crate::schema::Subject;

pub struct Sweep {
    connection: Arc<Connection>,
    env: Arc<Env>,
    /// On the command line, the subjects whose level a SubjectConfig of the input sets.
    pub configured: HashSet<String>,
    copies: Copies,
    /// The global level that a dry run would write first.
    planned_global: Option<Level>,
}

impl Sweep {
    pub fn new(connection: Arc<Connection>, env: Arc<Env>) -> Sweep {
        Sweep { connection, env, configured: HashSet::new(), copies: Copies::default(), planned_global: None }
    }

    /// Visits every matching subject, and calls `report` with its name, its entry's level and its outcome. `recorded`
    /// is `status.inheritedSettings`.
    pub async fn run(
        mut self,
        recorded: Vec<String>,
        mut report: impl FnMut(&str, Level, &Outcome),
    ) -> Result<Summary> {
        let subjects = self.prepare(recorded).await?;
        let mut summary = Summary::new(&self.connection.resource.spec.levels);
        let visits = stream::iter(subjects).map(|subject| self.visit(subject));
        // In order, so that the examples in status are stable.
        let mut visits = visits.buffered(self.connection.drift_lanes());
        while let Some(visit) = visits.next().await {
            self.expect_active()?;
            let Some((subject, entry, outcome)) = visit else { continue };
            report(subject.as_str(), entry.level, &outcome);
            summary.add(entry.index, subject.as_str(), outcome);
        }
        summary.inherited_settings = self.copies.record(summary.is_complete());
        Ok(summary)
    }

    /// Sets the level of one subject, ahead of other background work.
    pub async fn run_for(&self, subject: &Subject) -> Result<Outcome> {
        let Some(entry) = self.entry_of(subject.as_str()) else { return Ok(Outcome::Absent) };
        self.write(subject, &entry, None, Priority::Change).await
    }

    /// Lists the matching subjects, and reads what they inherit.
    async fn prepare(&mut self, recorded: Vec<String>) -> Result<Vec<Subject>> {
        let (session, _) = Session::open(&self.env, self.connection.clone(), Priority::Drift).await?;
        owner::check(&self.connection.resource, &self.env)?;
        let Some(names) = self.connection.subjects().await? else {
            let message = format!(
                "registry {:?} lists only some of its subjects; raise its limit, or expose Apicurio's native API",
                self.connection.registry.name
            );
            return Err(RegistryFailure::permanent(Reason::RegistryError, message));
        };
        let matching = names.into_iter().filter(|name| self.entry_of(name).is_some());
        // No request can address a subject with an invalid name.
        let subjects: Vec<_> = matching.filter_map(|name| Subject::parse(&name).ok()).collect();

        // All subjects are in one context, and so have the same parent.
        let mut parent = None;
        if let Some(first) = subjects.first() {
            self.planned_global = level_of(&planned_parent(&session, Scope::Subject(first)));
            if self.connection.has_settings() {
                parent = session.parent_config(first).await?;
            }
        }
        self.copies = Copies::new(parent.as_ref(), recorded);
        Ok(subjects)
    }

    fn entry_of(&self, subject: &str) -> Option<MatchedEntry> {
        let mut entry = MatchedEntry::find(&self.connection.resource, subject)?;
        // A namespace that cannot be listed may have a stricter SubjectConfig.
        entry.may_loosen &= !self.env.resources.is_incomplete();
        Some(entry)
    }

    async fn visit(&self, subject: Subject) -> Option<(Subject, MatchedEntry, Outcome)> {
        let entry = self.entry_of(subject.as_str())?;
        let outcome = self.reconcile(&subject, &entry).await.unwrap_or_else(Outcome::Failed);
        Some((subject, entry, outcome))
    }

    async fn reconcile(&self, subject: &Subject, entry: &MatchedEntry) -> Result<Outcome> {
        if let Some(cause) = self.other_writer(subject) {
            return Ok(Outcome::LeftAlone(cause));
        }
        let permit = self.connection.permits.acquire(Priority::Drift).await;
        let server = self.connection.server().await?;
        let (read, config) = self.connection.level_and_config(subject, &server.global).await?;
        drop(permit);

        let own = read.and_then(|read| read.own);
        let in_force = own.or(self.planned_global).or(read.map(|read| read.level));
        if let Err(cause) = replaceable(entry, in_force) {
            return Ok(Outcome::LeftAlone(cause));
        }
        // A SubjectConfig without a level still maintains the other settings.
        let has_config = owner::config_of(&self.connection.resource, subject, &self.env).is_some();
        let outdated = if has_config { None } else { self.copies.outdated(&config) };
        if own == Some(entry.level) && outdated.is_none() {
            return Ok(Outcome::InSync);
        }
        Box::pin(self.write(subject, entry, outdated, Priority::Drift)).await
    }

    /// Sends at most one write, and reads it back.
    async fn write(
        &self,
        subject: &Subject,
        entry: &MatchedEntry,
        copying: Option<Copying>,
        priority: Priority,
    ) -> Result<Outcome> {
        let (session, mut writer) = Session::open(&self.env, self.connection.clone(), priority).await?;
        let _guard = session.lock(subject).await;
        if !self.connection.has_versions(subject).await? {
            return Ok(Outcome::Absent);
        }
        let task = Task::of(&session, subject, Goal::Declared(only_level(entry.level), copying));
        let mut tracker = Tracker::default();
        let assessment = task.assess(&mut tracker).await?;

        // The resources may have changed during the waits, so they are checked last.
        self.expect_active()?;
        owner::check(&self.connection.resource, &self.env)?;
        if let Some(cause) = self.other_writer(subject) {
            return Ok(Outcome::LeftAlone(cause));
        }
        let old = match replaceable(entry, level_of(&assessment.found.effective())) {
            Ok(old) => old,
            Err(cause) => return Ok(Outcome::LeftAlone(cause)),
        };
        let step = match &assessment.decision {
            Decision::Write(step) => step,
            Decision::Planned => return Ok(Outcome::Planned { old }),
            _ => return Ok(task.obstacle(&assessment).map_or(Outcome::InSync, Outcome::Failed)),
        };

        let registry = &self.connection.registry.name;
        tracing::info!(%registry, %subject, %old, new = %entry.level, "applying spec.levels");
        task.apply(step, &mut writer, &mut tracker).await?;
        let read_back = task.assess(&mut tracker).await?;
        Ok(task.obstacle(&read_back).map_or(Outcome::Written { old }, Outcome::Failed))
    }

    /// Says if another resource controls the subject's level.
    fn other_writer(&self, subject: &Subject) -> Option<Cause> {
        let env = &self.env;
        let registry = &self.connection.resource;
        let config = owner::config_of(registry, subject, env);
        if self.configured.contains(subject.as_str()) || config.is_some_and(|key| owner::sets_level(&key, subject, env))
        {
            return Some(Cause::SubjectConfig);
        }
        // An override's NONE hides the real level, which would not be restored over ours.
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
