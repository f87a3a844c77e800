//! Plans manifests against a registry once, without an API server and without writing.

use std::collections::HashMap;
use std::sync::Arc;

use futures::future::BoxFuture;
use futures::{StreamExt, stream};

use super::manifests::{MemoryStore, store};
use super::prediction::Prediction;
use crate::api::{
    LastApplied, ManagedKind, Management, Reason, Schema, SchemaConsumer, SchemaConsumerStatus, SchemaRegistrySpec,
    SchemaStatus, SubjectConfig, condition,
};
use crate::reconcile::connection::pool::Connections;
use crate::reconcile::connection::version_cache::PLANNED_ID;
use crate::reconcile::index::ownership::Claimant;
use crate::reconcile::schema::drive::Outcome;
use crate::reconcile::schema::{self, Plan, SchemaState};
use crate::reconcile::{
    Connection, Env, InputError, ObjectKey, ObjectState, RegistryFailure, RunMode, consumer, key_of, subject_config,
};
use crate::registry::credentials::{self, Objects};

pub use super::manifests::Manifests;

type Predictions = HashMap<(ManagedKind, ObjectKey), Prediction>;

const CONCURRENCY: usize = 16;

/// The resources in their input order, each with the status that `management: Observe` would give it.
#[non_exhaustive]
pub struct Planned {
    /// The SubjectConfigs.
    pub configs: Vec<SubjectConfig>,
    /// The Schemas.
    pub schemas: Vec<Schema>,
    pub(crate) consumers: Vec<SchemaConsumer>,
    pub(crate) predictions: Predictions,
}

/// Two manifests claim one name or one subject. Without creation times, neither can be chosen as the owner.
#[derive(Debug, thiserror::Error)]
#[error("{kind:?}s \"{}/{}\" and \"{}/{}\" have the same name or subject; remove one of them", first.namespace, first.name, second.namespace, second.name)]
pub struct Duplicate {
    kind: ManagedKind,
    first: ObjectKey,
    second: ObjectKey,
}

/// Plans every resource. A Schema without `lastApplied` and conditions is assumed to have registered its subject's latest version.
pub async fn plan(manifests: Manifests) -> Result<Planned, Duplicate> {
    plan_with(manifests, Objects::new(), true, &|| {}).await
}

/// The environment of a dry run, whose connections use `secrets`.
pub(crate) fn environment(objects: Arc<MemoryStore>, secrets: Objects) -> Env {
    let connections = Connections::new(false, move |connection, spec| probe(connection, &spec, &secrets));
    Env::new(objects, connections, RunMode::OneShot)
}

/// [`plan`] with credentials. Calls `progress` after each resource.
pub(crate) async fn plan_with(
    manifests: Manifests,
    secrets: Objects,
    assumes_ownership: bool,
    progress: &(dyn Fn() + Sync),
) -> Result<Planned, Duplicate> {
    let Manifests { mut registries, mut configs, mut schemas, mut config_maps, mut consumers, unedited } = manifests;
    let all = (registries.iter_mut().map(|it| &mut it.metadata))
        .chain(configs.iter_mut().map(|it| &mut it.metadata))
        .chain(schemas.iter_mut().map(|it| &mut it.metadata))
        .chain(consumers.iter_mut().map(|it| &mut it.metadata))
        .chain(config_maps.iter_mut().map(|it| &mut it.metadata));
    all.for_each(|metadata| _ = metadata.namespace.get_or_insert_with(|| "default".to_owned()));
    let config_maps = config_maps.into_iter().map(|it| (key_of(&it), it)).collect();
    let objects = Arc::new(MemoryStore { config_maps, ..MemoryStore::default() });
    let is_unknown = |schema: &&Schema| schema.status.as_ref().is_none_or(|it| it.conditions.is_empty());
    let assumed = schemas.iter().filter(|it| assumes_ownership && is_unknown(it));
    let unknown = configs.iter().filter(|it| it.status.is_none()).map(|it| (ManagedKind::SubjectConfig, key_of(it)));
    let assumed_owners = assumed.map(|it| (ManagedKind::Schema, key_of(it))).chain(unknown).collect();
    let env = Arc::new(Env { assumed_owners, trusts_enforcement: true, ..environment(objects.clone(), secrets) });
    for mut registry in registries {
        registry.spec.management = Management::Observe;
        store(&objects.registries, registry.clone());
        // Ownership depends on the probed identity. Errors are reported on the resources that use the registry.
        if let Ok(connection) = env.connect(&registry) {
            let _ = connection.server().await;
        }
    }
    for config in &mut configs {
        config.metadata.generation = Some(1);
        config.status.iter_mut().for_each(|it| (it.observed_generation, it.conditions) = (None, Vec::new()));
        let claimant = env.config_claimant(config);
        claim(ManagedKind::SubjectConfig, claimant, &env)?;
        store(&objects.configs, config.clone());
    }
    for schema in &mut schemas {
        let SchemaStatus { last_applied, references, declared_entries, registry_epoch, .. } =
            schema.status.take().unwrap_or_default();
        let observed_generation = unedited.contains(&key_of(schema)).then_some(1);
        let kept =
            SchemaStatus { last_applied, references, declared_entries, registry_epoch, ..SchemaStatus::default() };
        schema.status = Some(SchemaStatus { observed_generation, ..kept });
        schema.metadata.generation = Some(1);
        let cached = schema.clone().into();
        claim(ManagedKind::Schema, env.schema_claimant(&cached), &env)?;
        store(&objects.schemas, cached);
    }
    for consumer in &mut consumers {
        let SchemaConsumerStatus { subject, alias_of, fingerprint, references, .. } =
            consumer.status.take().unwrap_or_default();
        let subject = subject.filter(|_| alias_of.is_some());
        consumer.status =
            Some(SchemaConsumerStatus { subject, alias_of, fingerprint, references, ..Default::default() });
        let claimant = env.consumer_claimant(consumer);
        env.index().consumers.set(consumer, claimant);
        store(&objects.consumers, consumer.clone().into());
    }
    // Levels first: a Schema is evaluated at the level that its SubjectConfig would set.
    let plan_config = |config| async {
        let config: &mut SubjectConfig = config;
        let outcome = subject_config::drive::drive(config, &env, &mut ObjectState::default()).await;
        config.status = subject_config::status::status(&outcome);
        store(&objects.configs, config.clone());
        progress();
        ((ManagedKind::SubjectConfig, key_of(config)), Prediction::of_config(&outcome, config.status.as_ref()))
    };
    let mut predictions: Predictions =
        stream::iter(&mut configs).map(plan_config).buffer_unordered(CONCURRENCY).collect().await;
    predictions.extend(plan_schemas(&mut schemas, &objects, &env, progress).await);
    // Consumers last: they read the versions that would be registered.
    let plan_consumer = |consumer| async {
        let consumer: &mut SchemaConsumer = consumer;
        let (before, observed) = consumer::drive::drive(consumer, &env, &mut ObjectState::default()).await;
        consumer.status = consumer::status::status(&observed, &before);
        progress();
        ((ManagedKind::SchemaConsumer, key_of(consumer)), Prediction::of_consumer(&observed, consumer.status.as_ref()))
    };
    let of_consumers = stream::iter(&mut consumers).map(plan_consumer).buffer_unordered(CONCURRENCY);
    predictions.extend(of_consumers.collect::<Vec<_>>().await);
    Ok(Planned { configs, schemas, consumers, predictions })
}

/// Plans the Schemas in passes, retrying those that wait for another Schema. Adopting a version and following a
/// reference take one pass each, so it stops after two passes without progress.
async fn plan_schemas(
    schemas: &mut [Schema],
    objects: &MemoryStore,
    env: &Arc<Env>,
    progress: &(dyn Fn() + Sync),
) -> Predictions {
    let (mut waiting, mut predictions, mut idle): (Vec<&mut Schema>, _, _) =
        (schemas.iter_mut().collect(), HashMap::new(), 0);
    while idle < 2 {
        idle += 1;
        let drive = |schema| async move {
            let schema: &mut Schema = schema;
            let mut state = ObjectState::<SchemaState>::default();
            // Without a base revision or a status, any manifest may have been edited.
            state.own.has_pending_edit = env.assumed_owners.contains(&(ManagedKind::Schema, key_of(schema)));
            (schema::drive::drive(schema, env, &mut state).await, schema)
        };
        let mut pass = stream::iter(std::mem::take(&mut waiting)).map(drive).buffer_unordered(CONCURRENCY);
        while let Some((outcome, schema)) = pass.next().await {
            schema.status = schema::report::status::status(&outcome.observed, &outcome.plan, &outcome.before);
            store(&objects.schemas, as_applied(schema.clone(), &outcome).into());
            predictions
                .insert((ManagedKind::Schema, key_of(schema)), Prediction::of_schema(&outcome, schema.status.as_ref()));
            let inputs = &outcome.observed.inputs;
            if inputs.is_following()
                || outcome.observed.consumers.verdicts.as_ref().is_some_and(|it| it.is_provisional)
                || matches!(inputs.error, Some(InputError::NotReady { .. } | InputError::VersionNotFound { .. }))
            {
                waiting.push(schema);
            } else {
                idle = 0;
                progress();
            }
        }
    }
    predictions
}

/// A Schema as its dependents would see it once its plan is carried out.
fn as_applied(mut schema: Schema, outcome: &Outcome) -> Schema {
    if let (Plan::Planned(_) | Plan::PlannedLevel(_), Some(status)) = (&outcome.plan, &mut schema.status) {
        status.conditions.retain(|it| it.type_ == condition::READY);
        status.conditions.iter_mut().for_each(|it| it.status = "True".into());
        if let Some(fingerprint) = status.candidate.take() {
            let version = schema::drive::next_version(&outcome.observed).number();
            status.last_applied = Some(LastApplied { fingerprint, version, id: PLANNED_ID.0, stored: None });
            status.references = outcome.observed.inputs.resolved.clone().unwrap_or_default();
        }
    }
    schema
}

fn claim(kind: ManagedKind, claimant: Claimant, env: &Env) -> Result<(), Duplicate> {
    let (own, claims) = (env.registry_id_at(&claimant.registry), &mut *env.index());
    let is_same =
        |it: &Claimant| env.registry_id_at(&it.registry).zip(own.as_ref()).is_some_and(|it| it.0.is_same(it.1));
    let owner = claims.claims(kind).claims_on(&claimant.subject).into_iter().find(is_same);
    if let Some(first) = owner.as_ref().or(claims.claims(kind).claimant(&claimant.object)) {
        return Err(Duplicate { kind, first: first.object.clone(), second: claimant.object });
    }
    claims.claims(kind).set(claimant);
    Ok(())
}

/// Probes a new connection once.
fn probe(connection: Arc<Connection>, spec: &SchemaRegistrySpec, secrets: &Objects) -> BoxFuture<'static, ()> {
    connection.set_credentials(credentials::build(spec, secrets).map_err(|error| {
        RegistryFailure::of_registry(
            Reason::InvalidCredentials,
            format!("registry {:?}: {error}", connection.registry.name),
            false,
        )
    }));
    Box::pin(async move { drop(connection.probe_once().await) })
}
