//! Carries out a dry run's plan with the operator's loop, without an API server.
//!
//! This stands in for the controller: it keeps the statuses in memory, and reconciles each resource until it settles.

mod job;

use std::cell::Cell;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt, stream};
use tokio::time::Instant;

pub use self::job::{AppliedRecord, ApplyResult, JobOutcome, Registration};
use self::job::{Job, Stage};
use crate::api::{ManagedKind, Reason, Schema, SubjectConfig};
use crate::reconcile::dry_run::loaded::{Duplicate, LoadedResources, load};
use crate::reconcile::dry_run::manifests::{Manifests, MemoryStore, store};
use crate::reconcile::dry_run::one_shot::{CONCURRENCY, Planned};
use crate::reconcile::dry_run::order::in_layers;
use crate::reconcile::dry_run::prediction::ExpectedAction;
use crate::reconcile::schema::{SchemaState, overrides};
use crate::reconcile::settings::{LevelChange, Tracker, global};
use crate::reconcile::subject_config::state::ConfigState;
use crate::reconcile::{Env, ObjectKey, RegistryFailure, RunSettings, Timings, key_of};
use crate::registry::credentials::Secrets;

/// How long errors are retried after a resource has last settled.
const RETRY_TIMEOUT: Duration = Duration::from_secs(45);
/// The same during an override. It outlasts the time in which a timed-out request for NONE may still arrive.
const OVERRIDE_TIMEOUT: Duration = Timings::REAL.late_write_window.saturating_add(RETRY_TIMEOUT);
const FIRST_PAUSE: Duration = Duration::from_millis(10);
const LONGEST_PAUSE: Duration = Duration::from_secs(1);
/// How many passes in a row may settle nothing. A Schema can need one to adopt an existing version, and another to move
/// a `follow: Always` reference, before it settles.
const MAX_IDLE_PASSES: u32 = 3;

/// The resources of one apply, and the environment in which they are reconciled.
pub struct Run {
    env: Arc<Env>,
    objects: Arc<MemoryStore>,
    configs: Vec<Job<SubjectConfig, ConfigState>>,
    schemas: Vec<Job<Schema, SchemaState>>,
}

impl Run {
    /// Loads `manifests` for writing. Only the resources that their dry run, `planned`, would change are reconciled.
    pub async fn prepare(mut manifests: Manifests, planned: Planned, secrets: Secrets) -> Result<Run, Duplicate> {
        let Planned { configs: planned_configs, schemas, predictions, mut texts, .. } = planned;
        let is_unchanged = |kind, key| {
            predictions.get(&(kind, key)).is_some_and(|prediction| prediction.expected == ExpectedAction::Unchanged)
        };
        let latest = |schema: &Schema| schema.status.as_ref().and_then(|status| status.latest_version);
        // The latest version that the plan saw, or 0 for an empty subject. It reveals other clients' writes since then.
        let planned_on = schemas.iter().map(|schema| (key_of(schema), latest(schema).unwrap_or(0))).collect();
        // Loading resets a status, but other Schemas need the whole status of one that is not reconciled.
        let unchanged = schemas.iter().filter(|schema| is_unchanged(ManagedKind::Schema, key_of(*schema)));
        let mut statuses: HashMap<_, _> = unchanged.map(|schema| (key_of(schema), schema.status.clone())).collect();

        manifests.schemas = schemas;
        let adjust = |env, _: &Manifests| Env { run: RunSettings::APPLY, planned_on, ..env };
        let LoadedResources { env, objects, configs, schemas, .. } = load(manifests, secrets, adjust).await?;

        let mut run = Run { env, objects, configs: Vec::new(), schemas: Vec::new() };
        for (config, as_planned) in configs.into_iter().zip(planned_configs) {
            if is_unchanged(ManagedKind::SubjectConfig, key_of(&config)) {
                store(&run.objects.configs, as_planned.clone());
                run.configs.push(Job::new(as_planned, Stage::InSync));
            } else {
                run.configs.push(Job::new(config, Stage::New));
            }
        }
        for schema in schemas {
            match statuses.remove(&key_of(&schema)) {
                Some(status) => store(&run.objects.schemas, Schema { status, ..schema }.into()),
                None => {
                    let read = texts.remove(&key_of(&schema)).unwrap_or_default();
                    run.schemas.push(Job::new(schema, Stage::New).with_texts(read));
                }
            }
        }
        Ok(run)
    }

    /// Lets Schemas continue from the versions that an earlier run of this command has registered for them.
    pub fn continue_from(&mut self, records: &HashMap<ObjectKey, AppliedRecord>) {
        for job in &mut self.schemas {
            if let Some(record) = records.get(&key_of(&job.object)) {
                job.object.status = Some(record.status());
                store(&self.objects.schemas, job.object.clone().into());
            }
        }
    }

    /// Writes the `spec.global` of each registry resource that has one, and adds the changes of the level to `written`.
    pub async fn write_global_settings(&self, written: &mut Vec<LevelChange>) -> Result<(), RegistryFailure> {
        let connections = self.env.connections.all();
        for connection in connections.iter().filter(|connection| connection.resource.spec.global.is_some()) {
            let mut tracker = Tracker::default();
            let result = global::drive(connection, &self.env, Default::default(), &mut tracker, |_, _| true).await;
            written.extend(tracker.take_level_write().map(|write| write.change));
            let (_, obstacle) = result?;
            obstacle.map_or(Ok(()), Err)?;
        }
        Ok(())
    }

    /// Refreshes the cached global settings after a write. Several connections may lead to one registry.
    pub async fn read_global_settings(&self) -> Result<(), RegistryFailure> {
        for connection in self.env.connections.all() {
            connection.set_global(connection.global().await?);
        }
        Ok(())
    }

    /// Reconciles until every resource has settled, or one has failed. Calls `progress` for each that has settled.
    ///
    /// If `interrupt` completes first, it stops as soon as no override is holding a level lowered.
    pub async fn converge(mut self, progress: &dyn Fn(), interrupt: impl Future<Output = ()>) -> Vec<ApplyResult> {
        let env = self.env.clone();
        let interrupted = async {
            interrupt.await;
            // Each override holds a read lock until it has restored the level.
            env.lowered.write().await
        };
        tokio::select! {
            () = self.reconcile_all(progress) => {}
            _no_override = interrupted => {}
        }
        let configs = self.configs.into_iter().map(|job| job.into_applied(|state| &mut state.settings));
        configs
            .chain(self.schemas.into_iter().map(|job| job.into_applied(|state| &mut state.writes.settings)))
            .collect()
    }

    /// Runs passes until nothing is due, the remaining resources only wait for others, or the retries time out.
    async fn reconcile_all(&mut self, progress: &dyn Fn()) {
        let has_failed = Cell::new(false);
        let mut last_progress = Instant::now();
        let mut idle_passes = 0;
        loop {
            if self.pass(&has_failed, progress).await > 0 {
                last_progress = Instant::now();
                idle_passes = 0;
                continue;
            }

            idle_passes += 1;
            let is_done = self.stages().all(|stage| !stage.is_due(has_failed.get()));
            let is_stuck = idle_passes >= MAX_IDLE_PASSES && self.stages().all(|stage| stage != Stage::Retrying);
            let mut statuses = self.schemas.iter().filter_map(|job| job.object.status.as_ref());
            let is_overriding = statuses.any(|status| overrides::in_progress(status).is_some());
            let timeout = if is_overriding { OVERRIDE_TIMEOUT } else { RETRY_TIMEOUT };
            if is_done || is_stuck || last_progress.elapsed() > timeout {
                return;
            }

            // The exponent is capped to avoid an overflow.
            let backoff = FIRST_PAUSE * 2_u32.pow(idle_passes.min(10));
            tokio::time::sleep(backoff.min(LONGEST_PAUSE)).await;
            self.try_unavailable_registries().await;
        }
    }

    fn stages(&self) -> impl Iterator<Item = Stage> {
        let configs = self.configs.iter().map(|job| job.stage);
        configs.chain(self.schemas.iter().map(|job| job.stage))
    }

    /// Reconciles each resource that is due, SubjectConfigs first. Returns the number that have settled.
    async fn pass(&mut self, has_failed: &Cell<bool>, progress: &dyn Fn()) -> usize {
        self.wake_awaited_configs();
        let env = &self.env;
        let objects = &*self.objects;
        let settled = Cell::new(0);
        let record = |stage: Stage, is_first_result: bool| {
            if stage == Stage::Failed {
                has_failed.set(true);
            }
            if is_first_result && matches!(stage, Stage::InSync | Stage::Failed) {
                settled.set(settled.get() + 1);
                progress();
            }
        };

        let configs = stream::iter(self.configs.iter_mut().filter(|job| job.stage.is_due(has_failed.get())));
        let reconcile = async |job: &mut Job<SubjectConfig, ConfigState>| {
            // A woken SubjectConfig had settled before, and is not counted again.
            let is_first_result = job.stage != Stage::Woken;
            job.reconcile(env, objects).await;
            record(job.stage, is_first_result);
        };
        configs.for_each_concurrent(CONCURRENCY, &reconcile).await;

        let reconcile = async |job: &mut Job<Schema, SchemaState>| {
            job.reconcile(env, objects).await;
            let is_first_result = true;
            record(job.stage, is_first_result);
        };
        for layer in in_layers(self.schemas.iter_mut().collect(), |job| &job.object, env) {
            let due = stream::iter(layer.into_iter().filter(|job| job.stage.is_due(has_failed.get())));
            due.for_each_concurrent(CONCURRENCY, &reconcile).await;
        }
        settled.get()
    }

    /// Schedules the SubjectConfigs that were in sync but that a Schema waits for: another client changed the level.
    fn wake_awaited_configs(&mut self) {
        let waiting = self.schemas.iter().filter(|job| job.reason() == Some(Reason::WaitingForConfig));
        let awaited: HashSet<_> = waiting.filter_map(|job| self.env.config_of(&key_of(&job.object))).collect();
        for job in &mut self.configs {
            if job.stage == Stage::InSync && awaited.contains(&key_of(&job.object)) {
                job.stage = Stage::Woken;
            }
        }
    }

    /// Probes each registry whose probe failed, and pings each whose circuit breaker is open, as the operator's monitor
    /// does. Errors are left to the next reconcile to report.
    async fn try_unavailable_registries(&self) {
        for connection in self.env.connections.all() {
            if connection.cached_server().is_none() {
                let _ = connection.probe().await;
            } else if connection.is_breaker_open() && connection.may_try() {
                let _ = connection.ping().await;
            }
        }
    }
}
