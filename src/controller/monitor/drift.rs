//! Detects drift: changes that another client has made in the registry.
//!
//! For a converged resource, each tick makes the cheapest request that would show a change, and enqueues the resource
//! only if there is one. Other resources are reconciled on every tick.
//!
//! A resource is *converged* if its status shows nothing left to do. A *level* is a compatibility level.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt, stream};

use crate::api::{LevelStatus, ManagedKind, Schema, SubjectConfig};
use crate::controller::context::Context;
use crate::reconcile::bindings::levels::REGISTRY_LEVELS;
use crate::reconcile::consumer::owner::needs_polling;
use crate::reconcile::schema::references::tracks_latest;
use crate::reconcile::schema::report::status::is_converged as schema_is_converged;
use crate::reconcile::settings::declared;
use crate::reconcile::subject_config::readiness::{has_history_findings, is_converged as config_is_converged};
use crate::reconcile::subject_config::status::level_status;
use crate::reconcile::{Connection, ObjectKey, subject_of};
use crate::registry::admin::LEVEL;
use crate::registry::{LevelSource, Priority};
use crate::schema::{Subject, Version};

/// A converged subject gets a full reconcile once in this many ticks.
const FULL_RECONCILE_TICKS: u64 = 6;

/// The periodic drift check of one connection.
pub struct Sweep {
    connection: Arc<Connection>,
    context: Arc<Context>,
    ticks: u64,
    /// The versions of each Schema's subject, if the last tick read them.
    versions: HashMap<ObjectKey, Vec<Version>>,
}

impl Sweep {
    pub fn new(connection: Arc<Connection>, context: Arc<Context>) -> Sweep {
        Sweep { connection, context, ticks: 0, versions: HashMap::new() }
    }

    /// The drift interval, shortened by up to 10% of jitter.
    pub fn interval(&self) -> Duration {
        self.connection.drift_check.mul_f64(0.9 + 0.1 * fastrand::f64())
    }

    pub async fn tick(&mut self) {
        if self.context.is_registry_paused(&self.connection) {
            return;
        }
        self.ticks += 1;
        self.connection.is_swept.store(true, std::sync::atomic::Ordering::Relaxed);
        if self.connection.resource.spec.global.is_some() {
            self.context.queues.registries.enqueue(self.connection.registry.clone());
        }
        self.check_global().await;

        // A standby needs only the global settings, for the webhook.
        if !self.context.is_leader() {
            return;
        }
        let concurrency = self.connection.drift_lanes();
        let configs = self.context.env.index().users(ManagedKind::SubjectConfig, &self.connection.registry);
        stream::iter(configs).for_each_concurrent(concurrency, |config| self.check_config(config)).await;

        let schemas = self.context.env.index().users(ManagedKind::Schema, &self.connection.registry);
        let checks = stream::iter(schemas).map(|schema| self.check_schema(schema)).buffer_unordered(concurrency);
        let observed: Vec<_> = checks.filter_map(std::future::ready).collect().await;
        // Replacing the map drops deleted Schemas.
        self.versions = observed.into_iter().collect();
        self.check_consumers();
    }

    /// Enqueues the consumers whose subject no Schema watches. Those of one subject share their requests.
    fn check_consumers(&self) {
        let env = &self.context.env;
        let mut claims: Vec<_> =
            env.index().consumers.subjects.of_registry(&self.connection.registry).cloned().collect();
        claims.retain(|claim| env.with_consumer(&claim.object, |consumer| needs_polling(consumer, env)) == Some(true));
        claims.sort_by(|a, b| (&a.subject, &a.object).cmp(&(&b.subject, &b.object)));
        self.context.recheck_consumers(claims.into_iter().map(|claim| claim.object));
    }

    /// Reads the global settings, and enqueues the registry's resources if they changed.
    pub async fn check_global(&self) {
        if self.context.is_registry_paused(&self.connection) {
            return;
        }

        let _permit = self.connection.permits.acquire(Priority::Drift).await;
        let registry = &self.connection.registry;
        let was_failing = self.connection.reported_failure().is_some();
        match self.connection.global().await {
            Ok(global) => {
                let has_changed = self.connection.set_global(global);
                if has_changed || was_failing {
                    self.context.queues.registries.enqueue(registry.clone());
                    self.context.enqueue_dependents(registry);
                }
            }
            Err(failure) => {
                if self.connection.set_global_failed(failure) {
                    self.context.queues.registries.enqueue(registry.clone());
                }
            }
        }
    }

    /// Enqueues a Schema if its versions changed. Returns them if they were read.
    async fn check_schema(&self, key: ObjectKey) -> Option<(ObjectKey, Vec<Version>)> {
        let object = self.context.cluster.schemas.get(&key)?;
        let Ok(schema) = &object.0 else { return None };
        // The list of versions does not show a changed level or a newer referenced version.
        let needs_reconcile = tracks_latest(&schema.spec) || schema.spec.compatibility.is_some();
        if !schema_is_converged(schema) || needs_reconcile || self.is_due_in_full(&key) {
            self.context.queues.schemas.enqueue(key);
            return None;
        }

        let _permit = self.connection.permits.acquire(Priority::Drift).await;
        if self.connection.failure().is_some() {
            return None;
        }
        let subject = subject_of(schema)?;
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

        // After a restart, a Schema may have been confirmed only by a bulk read, which shows no levels. Check its level
        // once.
        let is_unverified = !self.versions.contains_key(&key) && !self.context.states.schemas.contains(&key);
        if is_unverified && !self.has_level_of_status(schema, &subject).await {
            self.context.queues.schemas.enqueue(key.clone());
        }
        if has_drifted(self.versions.get(&key), &versions, latest_of(schema)) {
            self.context.queues.schemas.enqueue(key.clone());
            self.context.queues.configs.enqueue_all(self.context.env.config_of(&key));
        }
        Some((key, versions))
    }

    /// Whether the registry confirms the level in the Schema's status. False if it cannot be read.
    async fn has_level_of_status(&self, schema: &Schema, subject: &Subject) -> bool {
        let Some(server) = self.connection.cached_server() else { return false };
        let Ok(level) = self.connection.level(subject, &server.global).await else { return false };
        level.map(level_status) == schema_level(schema)
    }

    /// Enqueues a SubjectConfig if its effective level changed.
    async fn check_config(&self, key: ObjectKey) {
        let Some(object) = self.context.cluster.configs.get(&key) else { return };
        let Ok(config) = &object.0 else { return };
        if !is_level_check_sufficient(config) || self.is_due_in_full(&key) {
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

        let has_changed = match self.connection.level(&subject, &server.global).await {
            Ok(level) => config_level(config) != level.map(level_status).as_ref(),
            Err(failure) => self.connection.classify(failure).await.is_of_subject,
        };
        if has_changed {
            self.context.queues.configs.enqueue(key);
        }
    }

    /// Whether it is this resource's turn for a full reconcile. The hash spreads the resources over the ticks.
    fn is_due_in_full(&self, key: &ObjectKey) -> bool {
        let mut hasher = DefaultHasher::new();
        key.hash(&mut hasher);
        self.ticks.wrapping_add(hasher.finish()).is_multiple_of(FULL_RECONCILE_TICKS)
    }
}

/// Whether reading the level is enough to confirm a SubjectConfig's status.
fn is_level_check_sufficient(config: &SubjectConfig) -> bool {
    let status = config.status.as_ref();
    let has_other_settings = declared(&config.spec).keys().any(|name| name != LEVEL)
        || status.is_some_and(|status| status.inherited_settings.is_some());
    // A user who follows advice should see the result at the next tick.
    let has_advice = status.is_some_and(|status| !status.advice.is_empty());
    config_is_converged(config) && !has_other_settings && !has_advice && !has_history_findings(config)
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
