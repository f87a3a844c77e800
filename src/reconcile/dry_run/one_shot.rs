//! Plans manifests against a registry once, without an API server and without writing.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use futures::{StreamExt, stream};
use kube::Resource;

use super::loaded::{LoadedResources, load};
use super::manifests::{MemoryStore, store};
use super::order::in_layers;
use super::prediction::Prediction;
use crate::api::{LastApplied, ManagedKind, Schema, SchemaConsumer, SubjectConfig, condition};
use crate::reconcile::connection::version_cache::PLANNED_ID;
use crate::reconcile::history::{self, Texts};
use crate::reconcile::schema::drive::SchemaOutcome;
use crate::reconcile::schema::references::AvailableVersion;
use crate::reconcile::schema::{self, Plan, SchemaState};
use crate::reconcile::{Env, InputError, ObjectKey, ObjectState, consumer, key_of, subject_config};
use crate::registry::credentials::Secrets;

pub use super::loaded::Duplicate;
pub use super::manifests::Manifests;

type PredictionKey = (ManagedKind, ObjectKey);
pub(crate) type Predictions = HashMap<PredictionKey, Prediction>;

pub(crate) const CONCURRENCY: usize = 16;

/// How many passes in a row may finish no Schema. One can be needed to adopt an existing version, and another to move a
/// `follow: Always` reference.
const MAX_IDLE_PASSES: u32 = 2;

/// The resources in their input order, each with the status that `management: Observe` would give it.
#[derive(Default)]
pub struct Planned {
    /// The SubjectConfigs.
    pub configs: Vec<SubjectConfig>,
    /// The Schemas.
    pub schemas: Vec<Schema>,
    pub(crate) consumers: Vec<SchemaConsumer>,
    pub(crate) predictions: Predictions,
    /// The earlier versions that were read for each pending change, so that its write need not read them again.
    pub(crate) texts: HashMap<ObjectKey, Texts>,
}

/// Plans every resource, and calls `progress` after each. With `assumes_ownership`, a Schema without `lastApplied` and
/// conditions is assumed to have registered its subject's latest version.
///
/// The Schemas and SubjectConfigs in `settled` keep their result from that earlier plan, and are not read again.
pub async fn plan(
    manifests: Manifests,
    settled: Planned,
    secrets: Secrets,
    assumes_ownership: bool,
    progress: &(dyn Fn() + Sync),
) -> Result<Planned, Duplicate> {
    let adjust =
        |env, manifests: &Manifests| Env { assumed_owners: assumed_owners(manifests, assumes_ownership), ..env };
    let LoadedResources { env, objects, mut configs, mut schemas, mut consumers } =
        load(manifests, secrets, adjust).await?;

    let configs_to_plan = restore_settled(&mut configs, settled.configs, |config| store(&objects.configs, config));
    let schemas_to_plan =
        restore_settled(&mut schemas, settled.schemas, |schema| store(&objects.schemas, schema.into()));
    let (mut predictions, mut texts) = (settled.predictions, settled.texts);

    // Levels first: a Schema is evaluated at the level that its SubjectConfig would set.
    let of_configs = stream::iter(configs_to_plan).map(|config| plan_config(config, &objects, &env, progress));
    predictions.extend(of_configs.buffer_unordered(CONCURRENCY).collect::<Vec<_>>().await);

    predictions.extend(plan_schemas(schemas_to_plan, &objects, &env, &mut texts, progress).await);

    // Consumers last: they read the versions that would be registered.
    let of_consumers = stream::iter(&mut consumers).map(|consumer| plan_consumer(consumer, &env, progress));
    predictions.extend(of_consumers.buffer_unordered(CONCURRENCY).collect::<Vec<_>>().await);
    Ok(Planned { configs, schemas, consumers, predictions, texts })
}

/// Replaces each settled resource with its planned form, and passes that to `publish`. Returns the other resources.
fn restore_settled<K: Resource + Clone>(all: &mut [K], settled: Vec<K>, publish: impl Fn(K)) -> Vec<&mut K> {
    let mut settled: HashMap<_, _> = settled.into_iter().map(|object| (key_of(&object), object)).collect();
    let mut to_plan = Vec::new();
    for object in all {
        if let Some(planned) = settled.remove(&key_of(object)) {
            publish(planned.clone());
            *object = planned;
        } else {
            to_plan.push(object);
        }
    }
    to_plan
}

async fn plan_config(
    config: &mut SubjectConfig,
    objects: &MemoryStore,
    env: &Arc<Env>,
    progress: &(dyn Fn() + Sync),
) -> (PredictionKey, Prediction) {
    let outcome = subject_config::drive::drive(config, env, &mut ObjectState::default(), None).await;
    config.status = subject_config::status::status(&outcome);
    store(&objects.configs, config.clone());
    progress();
    ((ManagedKind::SubjectConfig, key_of(config)), Prediction::of_config(&outcome, config.status.as_ref()))
}

async fn plan_consumer(
    consumer: &mut SchemaConsumer,
    env: &Arc<Env>,
    progress: &(dyn Fn() + Sync),
) -> (PredictionKey, Prediction) {
    let (before, observed) = consumer::drive::drive(consumer, env, &mut ObjectState::default()).await;
    consumer.status = consumer::status::status(&observed, &before);
    progress();
    ((ManagedKind::SchemaConsumer, key_of(consumer)), Prediction::of_consumer(&observed, consumer.status.as_ref()))
}

/// Returns the resources that have no status, and so are assumed to own their subject.
/// Schemas count only if `includes_schemas`.
fn assumed_owners(manifests: &Manifests, includes_schemas: bool) -> HashSet<(ManagedKind, ObjectKey)> {
    let is_unknown = |schema: &&Schema| schema.status.as_ref().is_none_or(|status| status.conditions.is_empty());
    let schemas = manifests.schemas.iter().filter(|schema| includes_schemas && is_unknown(schema));
    let configs = manifests.configs.iter().filter(|config| config.status.is_none());
    let configs = configs.map(|config| (ManagedKind::SubjectConfig, key_of(config)));
    schemas.map(|schema| (ManagedKind::Schema, key_of(schema))).chain(configs).collect()
}

/// Plans each Schema after those that it references. One that still waits is retried until the passes make no progress.
async fn plan_schemas(
    schemas: Vec<&mut Schema>,
    objects: &MemoryStore,
    env: &Arc<Env>,
    texts: &mut HashMap<ObjectKey, Texts>,
    progress: &(dyn Fn() + Sync),
) -> Predictions {
    // Find the edited Schemas now, because the first pass overwrites the statuses that `may_be_edited` reads.
    let edited: &HashSet<_> =
        &schemas.iter().filter(|schema| may_be_edited(schema, env)).map(|schema| key_of(&**schema)).collect();
    let mut predictions = Predictions::new();
    let mut layers = in_layers(schemas, |schema| schema, env).into_iter();
    let mut waiting = Vec::new();
    let mut idle_passes = 0;
    let mut spare_bytes = history::MAX_BYTES_FOR_WRITES;
    loop {
        if waiting.is_empty() || idle_passes == MAX_IDLE_PASSES {
            let Some(layer) = layers.next() else { return predictions };
            waiting.extend(layer);
            idle_passes = 0;
        }
        idle_passes += 1;
        let drive = |schema| async move {
            let schema: &mut Schema = schema;
            let mut state = ObjectState::<SchemaState>::default();
            state.own.has_pending_edit = edited.contains(&key_of(schema));
            let outcome = schema::drive::drive(schema, env, &mut state, None).await;
            (outcome, schema, std::mem::take(&mut state.own.caches.texts))
        };
        let mut pass = stream::iter(std::mem::take(&mut waiting)).map(drive).buffer_unordered(CONCURRENCY);
        while let Some((outcome, schema, read)) = pass.next().await {
            if matches!(outcome.plan, Plan::Planned(_)) {
                let kept = read.only_registered().within(&mut spare_bytes);
                texts.insert(key_of(schema), kept);
            }
            schema.status = schema::report::status::status(&outcome.observed, &outcome.plan, &outcome.before);
            // Hide a version that is about to be replaced from the Schemas that reference this one.
            if !outcome.is_provisional() {
                store(&objects.schemas, as_applied(schema.clone(), &outcome).into());
            }
            let prediction = Prediction::of_schema(&outcome, schema.status.as_ref());
            predictions.insert((ManagedKind::Schema, key_of(schema)), prediction);

            if needs_another_pass(&outcome) {
                waiting.push(schema);
            } else {
                idle_passes = 0;
                progress();
            }
        }
    }
}

/// Whether the plan of a Schema may change once other Schemas have been planned.
fn needs_another_pass(outcome: &SchemaOutcome) -> bool {
    let inputs = &outcome.observed.inputs;
    // Even without `follow: Always`, the target's plan is needed, to warn that the reference will be outdated.
    let awaits_target =
        inputs.declared.iter().any(|reference| matches!(reference.available, AvailableVersion::Pending { .. }));
    let has_reference_to_move = inputs.is_following();
    has_reference_to_move
        || awaits_target
        || outcome.observed.consumers.verdicts.as_ref().is_some_and(|verdicts| verdicts.is_provisional)
        || matches!(inputs.error, Some(InputError::NotReady { .. } | InputError::VersionNotFound { .. }))
}

/// Whether the spec may differ from the last applied one. Without a base revision or a status, any spec may.
fn may_be_edited(schema: &Schema, env: &Env) -> bool {
    let is_edited = schema.status.as_ref().is_some_and(|status| {
        status.last_applied.is_some() && status.observed_generation != schema.metadata.generation
    });
    is_edited || env.assumed_owners.contains(&(ManagedKind::Schema, key_of(schema)))
}

/// A Schema as its dependents would see it once its plan is carried out.
fn as_applied(mut schema: Schema, outcome: &SchemaOutcome) -> Schema {
    if !matches!(outcome.plan, Plan::Planned(_) | Plan::PlannedLevel(_)) {
        return schema;
    }
    let Some(status) = &mut schema.status else { return schema };
    status.conditions.retain(|condition| condition.type_ == condition::READY);
    for ready in &mut status.conditions {
        ready.status = "True".into();
    }

    // There is no candidate if the plan only registers the same schema in normalized form. The fingerprint then stays.
    let applied = status.last_applied.as_ref().map(|applied| applied.fingerprint.clone());
    let fingerprint = status.candidate.take().or(applied);
    if let Some(fingerprint) = fingerprint
        && matches!(outcome.plan, Plan::Planned(_))
    {
        let version = schema::drive::next_version(&outcome.observed).number();
        status.last_applied = Some(LastApplied { fingerprint, version, id: PLANNED_ID.0, stored: None });
        status.earlier_version = None;
        status.references = outcome.observed.inputs.resolved.clone().unwrap_or_default();
    }
    schema
}
