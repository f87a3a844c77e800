//! Detects drift: changes that another client has made in the registry.
//!
//! For a converged resource, each tick makes the cheapest request that would show a change, and enqueues the resource
//! only if there is one. Other resources are reconciled on every tick. Each resource has its own time within a tick, so
//! that the registry's other clients meet no burst.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::{Arc, Mutex};

use futures::{StreamExt, stream};
use tokio::time::{Instant, sleep, sleep_until};

use crate::api::Level;
use crate::api::{AppliedSettings, LevelStatus, ManagedKind, Schema, SchemaRegistry, SubjectConfig, UnansweredWrite};
use crate::codes::Code;
use crate::controller::context::Context;
use crate::reconcile::bindings::levels::REGISTRY_LEVELS;
use crate::reconcile::consumer::owner::needs_polling;
use crate::reconcile::schema::bulk;
use crate::reconcile::schema::references::tracks_latest;
use crate::reconcile::schema::report::status::is_converged as schema_is_converged;
use crate::reconcile::settings::declared;
use crate::reconcile::subject_config::readiness::{has_history_findings, is_converged as config_is_converged};
use crate::reconcile::subject_config::status::level_status;
use crate::reconcile::{Connection, ObjectKey, subject_of};
use crate::registry::admin::LEVEL;
use crate::registry::{LevelSource, Priority};
use crate::schema::{Subject, Version};
use crate::sync::lock;

/// A converged subject gets a full reconcile once in this many ticks.
const FULL_RECONCILE_TICKS: u64 = 6;

/// The same for a Schema whose level is read on every tick, and whose latest version a listing confirms.
const FULL_RECONCILE_TICKS_WITH_LEVEL: u64 = 30;

/// The resources are listed this often in a tick, so that a new one need not wait for the next tick.
const SLICES: u32 = 20;

/// Up to this many Schemas that have left the listing are checked at once.
const MAX_UNLISTED: usize = 5;

/// The periodic drift check of one connection.
pub struct Sweep {
    connection: Arc<Connection>,
    context: Arc<Context>,
    ticks: u64,
    /// The versions of each Schema's subject, if the last tick read them.
    versions: HashMap<ObjectKey, Vec<Version>>,
    /// The Schemas whose latest version the listing of this tick has confirmed.
    confirmed: HashSet<ObjectKey>,
    /// The number of the registry's versions, according to the last listing.
    registry_size: usize,
    /// The Schemas whose level was read, although they have had no full reconcile.
    with_verified_level: Mutex<HashSet<ObjectKey>>,
}

enum DueCheck {
    Config(ObjectKey),
    Schema(ObjectKey),
    /// The consumers of one subject share their requests.
    Consumers(Vec<ObjectKey>),
}

impl Sweep {
    pub fn new(connection: Arc<Connection>, context: Arc<Context>) -> Sweep {
        Sweep {
            connection,
            context,
            ticks: 0,
            versions: HashMap::new(),
            confirmed: HashSet::new(),
            registry_size: 0,
            with_verified_level: Mutex::default(),
        }
    }

    /// Each interval starts with a pause, because a new connection has just read everything.
    pub async fn run(mut self) {
        loop {
            let interval = self.connection.drift_check.mul_f64(0.9 + 0.1 * fastrand::f64());
            let end = Instant::now() + interval;
            sleep(interval / 6).await;
            if !self.is_stopped() {
                self.tick(end).await;
            }
            sleep_until(end).await;
        }
    }

    fn is_stopped(&self) -> bool {
        self.context.is_registry_paused(&self.connection) || self.connection.is_breaker_open()
    }

    async fn tick(&mut self, end: Instant) {
        self.ticks += 1;
        self.connection.is_swept.store(true, std::sync::atomic::Ordering::Relaxed);
        let has_unanswered = |registry: &SchemaRegistry| {
            registry.status.iter().any(|status| may_change(&status.unanswered_writes, status.applied_settings))
        };
        if self.connection.resource.spec.global.is_some()
            || self.context.env.with_registry(&self.connection.registry, has_unanswered) == Some(true)
        {
            self.context.queues.registries.enqueue(self.connection.registry.clone());
        }
        check_global(&self.connection, &self.context).await;

        // A standby needs only the global settings, for the webhook.
        if !self.context.is_leader() {
            return;
        }
        self.compare_with_listing().await;
        let start = Instant::now();
        let length = end.saturating_duration_since(start) / SLICES;
        let mut versions = HashMap::new();
        for slice in 0..SLICES {
            let slice_start = start + length * slice;
            sleep_until(slice_start).await;
            let due = self.due_in(slice);
            let spacing = length.div_f64(due.len().max(1) as f64);
            let start_of = |position: usize| slice_start + spacing.mul_f64(position as f64);
            let checks: Vec<_> = due.into_iter().enumerate().map(|(at, due)| self.check(due, start_of(at))).collect();
            let checks = stream::iter(checks).buffer_unordered(self.connection.drift_lanes());
            versions.extend(checks.filter_map(std::future::ready).collect::<Vec<_>>().await);
        }
        // Replacing the map drops deleted Schemas.
        self.versions = versions;
        let context = &self.context;
        lock(&self.with_verified_level)
            .retain(|key| context.cluster.schemas.get(key).is_some() && !context.states.schemas.contains(key));
    }

    fn due_in(&self, slice: u32) -> Vec<DueCheck> {
        let (env, registry) = (&self.context.env, &self.connection.registry);
        let is_due = |hash: u64| (hash / FULL_RECONCILE_TICKS) % u64::from(SLICES) == u64::from(slice);
        let of_kind = |kind| {
            let mut keys = env.index().users(kind, registry);
            keys.retain(|key| is_due(hash_of(key)));
            keys.sort();
            keys
        };
        let mut all: Vec<_> = of_kind(ManagedKind::SubjectConfig).into_iter().map(DueCheck::Config).collect();
        all.extend(of_kind(ManagedKind::Schema).into_iter().map(DueCheck::Schema));

        let mut by_subject = BTreeMap::<_, Vec<_>>::new();
        for claim in
            env.index().consumers.subjects.of_registry(registry).filter(|claim| is_due(hash_of(&claim.subject)))
        {
            by_subject.entry(claim.subject.clone()).or_default().push(claim.object.clone());
        }
        all.extend(by_subject.into_values().map(DueCheck::Consumers));
        all
    }

    async fn check(&self, due: DueCheck, start: Instant) -> Option<(ObjectKey, Vec<Version>)> {
        sleep_until(start).await;
        match due {
            _ if self.is_stopped() => {}
            DueCheck::Schema(key) => return self.check_schema(key).await,
            DueCheck::Config(key) => self.check_config(key).await,
            DueCheck::Consumers(mut keys) => {
                // A Schema that watches their subject wakes them itself.
                let env = &self.context.env;
                keys.retain(|key| env.with_consumer(key, |consumer| needs_polling(consumer, env)) == Some(true));
                keys.sort();
                self.context.recheck_consumers(keys);
            }
        }
        None
    }

    /// Spares the Schemas whose latest version a listing shows their own request, and wakes those for which that has
    /// changed. Access rules can hide a subject from a listing, so one that it lacks gets its own request.
    async fn compare_with_listing(&mut self) {
        let env = &self.context.env;
        let mut schemas = env.index().users(ManagedKind::Schema, &self.connection.registry);
        schemas.retain(|key| env.with_schema(key, needs_reconcile) == Some(false));
        let listing = match self.connection.failure() {
            None => bulk::latest_versions(&self.connection, schemas.len(), &mut self.registry_size).await,
            Some(_) => HashMap::new(),
        };
        let confirmed_before = std::mem::take(&mut self.confirmed);
        let mut unlisted = Vec::new();
        for key in schemas {
            let compare = |schema: &Schema| {
                let (version, id) = schema.status.as_ref()?.version_in_use()?;
                let listed = listing.get(subject_of(schema)?.without_default_context())?;
                Some(*listed == (version, id) && latest_of(schema) == Some(version))
            };
            match env.with_schema(&key, compare).flatten() {
                Some(true) => _ = self.confirmed.insert(key),
                Some(false) if confirmed_before.contains(&key) => self.enqueue_drifted(&key),
                None if confirmed_before.contains(&key) => unlisted.push(key),
                _ => {}
            }
        }
        // More than a few mean that the listing has failed, and a burst would make that worse.
        if unlisted.len() <= MAX_UNLISTED {
            unlisted.iter().for_each(|key| self.enqueue_drifted(key));
        }
    }

    fn enqueue_drifted(&self, key: &ObjectKey) {
        self.context.queues.schemas.enqueue(key.clone());
        self.context.queues.configs.enqueue_all(self.context.env.config_of(key));
    }

    /// Enqueues a Schema if its versions changed. Returns them if they were read.
    async fn check_schema(&self, key: ObjectKey) -> Option<(ObjectKey, Vec<Version>)> {
        let object = self.context.cluster.schemas.get(&key)?;
        let Ok(schema) = &object.0 else { return None };
        let is_confirmed = self.confirmed.contains(&key);
        let has_level = schema.spec.compatibility.is_some();
        let ticks = if has_level { FULL_RECONCILE_TICKS_WITH_LEVEL } else { FULL_RECONCILE_TICKS };
        if needs_reconcile(schema) || (has_level && !is_confirmed) || self.is_due_in_full(&key, ticks) {
            self.context.queues.schemas.enqueue(key);
            return None;
        }

        // After a restart, a Schema may have been confirmed only by a bulk read, which shows no levels. Check its level
        // once.
        let is_unverified = has_level
            || (!lock(&self.with_verified_level).contains(&key) && !self.context.states.schemas.contains(&key));
        if is_confirmed && !is_unverified {
            return None;
        }

        let _permit = self.connection.permits.acquire(Priority::Drift).await;
        if self.connection.failure().is_some() {
            return None;
        }
        let subject = subject_of(schema)?;
        if is_unverified {
            if !self.has_level_of_status(schema, &subject).await {
                self.context.queues.schemas.enqueue(key.clone());
            }
            lock(&self.with_verified_level).insert(key.clone());
        }
        if is_confirmed {
            return None;
        }
        let versions = match self.connection.versions(&subject).await {
            Ok(versions) => versions,
            Err(failure) => {
                // An error of the whole registry is reported on the registry resource instead.
                if self.connection.classify(failure).await.is_of_subject {
                    self.context.queues.schemas.enqueue(key);
                }
                return None;
            }
        };

        let in_use = schema.status.as_ref().and_then(|status| Version::new(status.version_in_use()?.0));
        let is_version_missing = in_use.is_some_and(|version| !versions.contains(&version));
        if is_version_missing || has_drifted(self.versions.get(&key), &versions, latest_of(schema)) {
            self.enqueue_drifted(&key);
        }
        Some((key, versions))
    }

    /// Whether the registry confirms the level in the Schema's status. False if it cannot be read.
    async fn has_level_of_status(&self, schema: &Schema, subject: &Subject) -> bool {
        let Some(server) = self.connection.cached_server() else { return false };
        let read = self.connection.level_and_config(subject, &server.global, schema.spec.compatibility);
        let Ok((level, _)) = read.await else { return false };
        level.map(level_status) == schema_level(schema)
    }

    /// Enqueues a SubjectConfig if its effective level changed.
    async fn check_config(&self, key: ObjectKey) {
        let Some(object) = self.context.cluster.configs.get(&key) else { return };
        let Ok(config) = &object.0 else { return };
        if !is_level_check_sufficient(config) || self.is_due_in_full(&key, FULL_RECONCILE_TICKS) {
            self.context.queues.configs.enqueue(key);
            return;
        }

        let _permit = self.connection.permits.acquire(Priority::Drift).await;
        if self.connection.failure().is_some() {
            return;
        }
        let Some(server) = self.connection.cached_server() else { return };
        let Some(name) = config.status.as_ref().and_then(|status| status.subject.as_ref()) else { return };
        let Ok(subject) = Subject::parse(name) else { return };

        let has_changed =
            match self.connection.level_and_config(&subject, &server.global, config.spec.compatibility).await {
                Ok((level, _)) => config_level(config) != level.map(level_status).as_ref(),
                Err(failure) => self.connection.classify(failure).await.is_of_subject,
            };
        if has_changed {
            self.context.queues.configs.enqueue(key);
        }
    }

    /// Whether it is this resource's turn for a full reconcile. The hash spreads the resources over the ticks.
    fn is_due_in_full(&self, key: &ObjectKey, ticks: u64) -> bool {
        self.ticks.wrapping_add(hash_of(key)).is_multiple_of(ticks)
    }
}

/// Whether neither its versions nor its level would show what has changed, such as a newer referenced version.
fn needs_reconcile(schema: &Schema) -> bool {
    !schema_is_converged(schema)
        || tracks_latest(&schema.spec)
        || schema.spec.compatibility.is_some_and(|declared| !has_only_this_level(schema, declared))
        || schema.status.as_ref().is_some_and(|status| may_change(&status.unanswered_writes, status.applied_settings))
}

/// A user who follows advice on a setting should see the result at the next tick.
fn has_only_this_level(schema: &Schema, declared: Level) -> bool {
    let Some(status) = &schema.status else { return false };
    schema_level(schema).is_some_and(|reported| reported.level == declared)
        && status.inherited_settings.is_none()
        && status.advice.iter().all(|advice| advice.code().is_some_and(Code::is_from_engine))
}

/// Whether a write of a resource may still arrive.
fn may_change(unanswered: &[UnansweredWrite], applied: Option<AppliedSettings>) -> bool {
    !unanswered.is_empty() || applied.is_some_and(|applied| applied.pending_level.is_some())
}

fn hash_of(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Reads the global settings, and enqueues the registry's resources if they changed.
pub async fn check_global(connection: &Connection, context: &Context) {
    if context.is_registry_paused(connection) {
        return;
    }

    let _permit = connection.permits.acquire(Priority::Drift).await;
    let registry = &connection.registry;
    let was_failing = connection.reported_failure().is_some();
    match connection.global().await {
        Ok(global) => {
            let has_changed = connection.set_global(global);
            if has_changed || was_failing {
                context.queues.registries.enqueue(registry.clone());
                context.enqueue_dependents(registry);
            }
        }
        Err(failure) => {
            if connection.set_global_failed(failure) {
                context.queues.registries.enqueue(registry.clone());
            }
        }
    }
}

/// Whether reading the level is enough to confirm a SubjectConfig's status.
fn is_level_check_sufficient(config: &SubjectConfig) -> bool {
    let status = config.status.as_ref();
    let has_other_settings = declared(&config.spec).keys().any(|name| name != LEVEL)
        || status.is_some_and(|status| status.inherited_settings.is_some());
    // A user who follows advice should see the result at the next tick.
    let has_advice = status.is_some_and(|status| !status.advice.is_empty());
    let has_unanswered = status.is_some_and(|status| !status.unanswered_writes.is_empty());
    config_is_converged(config)
        && !has_other_settings
        && !has_advice
        && !has_unanswered
        && !has_history_findings(config)
}

/// Whether the versions differ from the previous list or from status. Status matters if the last reconcile failed.
fn has_drifted(before: Option<&Vec<Version>>, now: &[Version], in_status: Option<i64>) -> bool {
    before.is_some_and(|before| before != now) || now.last().map(|latest| latest.number()) != in_status
}

fn latest_of(schema: &Schema) -> Option<i64> {
    schema.status.as_ref()?.latest_version
}

fn schema_level(schema: &Schema) -> Option<LevelStatus> {
    let in_status = schema.status.as_ref()?.compatibility.as_ref()?;
    let level_source = match in_status.level_source.as_deref()? {
        // To the registry, it is the subject's own level.
        REGISTRY_LEVELS => LevelSource::Subject.to_string(),
        source => source.to_owned(),
    };
    Some(LevelStatus { level: in_status.level?, level_source })
}

fn config_level(config: &SubjectConfig) -> Option<&LevelStatus> {
    config.status.as_ref()?.compatibility.as_ref()
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::as_reported(None, &[1, 2], Some(2), false)]
    #[case::as_before(Some(vec![1, 2]), &[1, 2], Some(2), false)]
    #[case::a_newer_version(Some(vec![1, 2]), &[1, 2, 3], Some(2), true)]
    #[case::a_newer_version_that_was_not_reported_yet(Some(vec![1, 2, 3]), &[1, 2, 3], Some(2), true)]
    #[case::an_older_version_is_gone(Some(vec![1, 2]), &[2], Some(2), true)]
    #[case::the_subject_is_gone(Some(vec![1]), &[], Some(1), true)]
    #[case::no_subject(None, &[], None, false)]
    fn drift_is_detected_until_status_reports_it(
        #[case] before: Option<Vec<i64>>,
        #[case] now: &[i64],
        #[case] reported: Option<i64>,
        #[case] expected: bool,
    ) {
        let versions = |numbers: &[i64]| numbers.iter().filter_map(|number| Version::new(*number)).collect::<Vec<_>>();
        let before = before.map(|before| versions(&before));
        assert_eq!(has_drifted(before.as_ref(), &versions(now), reported), expected);
    }
}
