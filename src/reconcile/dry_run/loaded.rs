//! Loads manifests into an environment, as the watches would load them from an API server.

use std::collections::HashSet;
use std::sync::Arc;

use futures::future::BoxFuture;

use super::manifests::{Manifests, MemoryStore, planned_globals, store};
use crate::api::{
    ManagedKind, Management, Reason, Schema, SchemaConsumer, SchemaConsumerStatus, SchemaRegistry, SchemaRegistrySpec,
    SchemaStatus, SubjectConfig,
};
use crate::findings::Term;
use crate::findings::sentence;
use crate::reconcile::bindings::registries::RegistryResource;
use crate::reconcile::connection::pool::Connections;
use crate::reconcile::index::ownership::Claimant;
use crate::reconcile::other_levels::RepositoryLevels;
use crate::reconcile::{Connection, Env, ObjectKey, RegistryFailure, RunSettings, key_of, registry_name};
use crate::registry::answers::Answers;
use crate::registry::credentials::{self, Secrets};
use crate::schema::Subject;

/// The generation of every loaded resource, since no API server assigns one.
const GENERATION: i64 = 1;

/// Two manifests claim one name or one subject. Without creation times, neither can be chosen as the owner.
#[derive(Debug, thiserror::Error)]
#[error("{kind:?}s \"{}/{}\" and \"{}/{}\" have the same name or subject; remove one of them", first.namespace, first.name, second.namespace, second.name)]
pub struct Duplicate {
    kind: ManagedKind,
    first: ObjectKey,
    second: ObjectKey,
}

/// The resources in their input order, and the environment that holds a copy of each.
pub struct LoadedResources {
    pub env: Arc<Env>,
    pub objects: Arc<MemoryStore>,
    pub configs: Vec<SubjectConfig>,
    pub schemas: Vec<Schema>,
    pub consumers: Vec<SchemaConsumer>,
}

/// The environment of a dry run. Its connections use `secrets`, and ask the registry only for what `answers` lacks.
pub fn environment(objects: Arc<MemoryStore>, secrets: Secrets, answers: Option<Arc<Answers>>) -> Env {
    let allow_link_local = false;
    let connections = Connections::new(allow_link_local, move |connection, spec| {
        if let Some(answers) = &answers {
            connection.share_answers(answers.clone());
        }
        probe(connection, &spec, &secrets)
    });
    Env::new(objects, connections, RunSettings::DRY_RUN)
}

/// Loads manifests, and probes their registries. `adjust` completes the environment before it is used.
pub async fn load(
    mut manifests: Manifests,
    secrets: Secrets,
    adjust: impl FnOnce(Env, &Manifests) -> Env,
) -> Result<LoadedResources, Duplicate> {
    manifests.default_namespaces();
    let config_maps = manifests.config_maps.drain(..).map(|config_map| (key_of(&config_map), config_map)).collect();
    let objects = Arc::new(MemoryStore { config_maps, ..MemoryStore::default() });
    let writers = manifests.registries.iter().filter(|registry| RegistryResource::unprobed(registry).writes());
    let env = Env {
        planned_writers: writers.map(key_of).collect(),
        run: RunSettings { shows_history: !manifests.hides_statuses, ..RunSettings::DRY_RUN },
        trusts_enforcement: true,
        planned_globals: planned_globals(&manifests.registries),
        has_volatile_statuses: manifests.is_for_apply,
        given_policies: std::mem::take(&mut manifests.policies),
        earlier_releases: std::mem::take(&mut manifests.earlier_releases),
        repository_levels: manifests.repository_levels.clone(),
        ..environment(objects.clone(), secrets, manifests.answers.clone())
    };
    let env = Arc::new(adjust(env, &manifests));
    // A write rests on a new read, and outdates the earlier ones.
    if let Some(answers) = manifests.answers.as_ref().filter(|_| env.run.carries_out_plans) {
        answers.close();
    }

    let Manifests { registries, mut configs, mut schemas, mut consumers, unedited, is_for_apply, .. } = manifests;
    for mut registry in registries {
        registry.spec.management = if env.run.carries_out_plans { Management::Full } else { Management::Observe };
        store(&objects.registries, registry.clone());
        // Ownership depends on the probed identity. Errors are reported on the resources that use the registry.
        if let Ok(connection) = env.connect(&registry) {
            let _ = connection.server().await;
            if is_for_apply && !env.run.carries_out_plans {
                // If many subjects are new, one listing replaces a request for each.
                connection.absences.enable();
                connection.assumed.get_or_init(|| manifests.assumed_versions.clone());
            }
        }
    }

    for config in &mut configs {
        config.metadata.generation = Some(GENERATION);
        if let Some(status) = &mut config.status {
            status.observed_generation = None;
            status.conditions.clear();
        }
        claim(ManagedKind::SubjectConfig, env.config_claimant(config), &env)?;
        store(&objects.configs, config.clone());
    }
    for schema in &mut schemas {
        keep_applied_record(schema, &unedited);
        let cached = schema.clone().into();
        claim(ManagedKind::Schema, env.schema_claimant(&cached), &env)?;
        store(&objects.schemas, cached);
    }
    for consumer in &mut consumers {
        keep_read_record(consumer, &env);
        let claimant = env.consumer_claimant(consumer);
        env.index().consumers.set(consumer, claimant);
        store(&objects.consumers, consumer.clone().into());
    }
    for connection in env.connections.all().into_iter().filter(|connection| connection.failure().is_none()) {
        let subjects: Vec<_> = (env.index().schemas.of_registry(&connection.registry))
            .filter_map(|claim| Subject::parse(&claim.subject).ok())
            .collect();
        connection.prefetch(&subjects).await;
    }
    Ok(LoadedResources { env, objects, configs, schemas, consumers })
}

/// Loads only registry resources, and returns the connection of the one named `key`.
pub(crate) async fn connect_only(
    key: &ObjectKey,
    registries: &[SchemaRegistry],
    secrets: &Secrets,
    levels: &Arc<RepositoryLevels>,
    answers: Option<Arc<Answers>>,
    run: RunSettings,
) -> Result<(Arc<Connection>, Arc<Env>), RegistryFailure> {
    let manifests = Manifests {
        registries: registries.to_vec(),
        repository_levels: levels.clone(),
        answers,
        ..Manifests::default()
    };
    let loaded = load(manifests, secrets.clone(), |env, _| Env { run, ..env }).await;
    let env =
        loaded.map_err(|duplicate| RegistryFailure::permanent(Reason::SubjectConflict, duplicate.to_string()))?.env;
    let missing =
        || RegistryFailure::permanent(Reason::RegistryNotFound, format!("{} is not in the input", registry_name(key)));
    let connection = env.with_registry(key, |registry| env.connect(registry)).ok_or_else(missing)??;
    Ok((connection, env))
}

/// Reduces a status to what the Schema has last applied.
fn keep_applied_record(schema: &mut Schema, unedited: &HashSet<ObjectKey>) {
    let status = schema.status.take().unwrap_or_default();
    let SchemaStatus { last_applied, earlier_version, references, declared_entries, registry_epoch, .. } = status;
    // An observed generation that equals the generation marks the spec as not edited.
    let observed_generation = if unedited.contains(&key_of(schema)) { Some(GENERATION) } else { None };
    let mut earlier_schema = status.earlier_schema;
    if let Some(accepted) = &mut earlier_schema {
        let is_unedited = observed_generation.is_some();
        let is_settled = Some(accepted.generation) == status.observed_generation;
        // Generation 0 lets the edit make the earlier version the latest.
        accepted.generation = if is_unedited && is_settled { GENERATION } else { 0 };
    }
    let kept = SchemaStatus {
        last_applied,
        earlier_schema,
        references,
        declared_entries,
        registry_epoch,
        ..SchemaStatus::default()
    };
    schema.status =
        Some(SchemaStatus { observed_generation, earlier_version, applied_settings: status.applied_settings, ..kept });
    schema.metadata.generation = Some(GENERATION);
}

/// Reduces a status to what the consumer has read: its alias, its referenced versions and its subject's latest version.
fn keep_read_record(consumer: &mut SchemaConsumer, env: &Env) {
    let SchemaConsumerStatus { subject, alias_of, fingerprint, references, latest_version, .. } =
        consumer.status.take().unwrap_or_default();
    // After a permanent delete, only this shows that the subject has had versions.
    let latest_version = match latest_version {
        Some(version) if subject == env.consumer_subject(consumer).ok() => Some(version),
        _ => None,
    };
    let subject = if alias_of.is_some() { subject } else { None };
    consumer.status =
        Some(SchemaConsumerStatus { subject, alias_of, fingerprint, references, latest_version, ..Default::default() });
}

/// Adds a resource's claim on its subject to the index. Fails if that subject or the resource's name is taken.
fn claim(kind: ManagedKind, claimant: Claimant, env: &Env) -> Result<(), Duplicate> {
    let own_registry = env.registry_id_at(&claimant.registry);
    let mut index = env.index();
    let claims = index.claims(kind);

    let same_subject = claims.claims_on(&claimant.subject).into_iter().find(|other| {
        match (env.registry_id_at(&other.registry), &own_registry) {
            (Some(other_registry), Some(own_registry)) => other_registry.is_same(own_registry),
            _ => false,
        }
    });
    let same_name = claims.claimant(&claimant.object);
    if let Some(first) = same_subject.as_ref().or(same_name) {
        return Err(Duplicate { kind, first: first.object.clone(), second: claimant.object });
    }
    claims.set(claimant);
    Ok(())
}

/// Gives a new connection its credentials, and probes the registry.
fn probe(connection: Arc<Connection>, spec: &SchemaRegistrySpec, secrets: &Secrets) -> BoxFuture<'static, ()> {
    connection.pace_for_a_command();
    connection.set_credentials(credentials::build(spec, secrets).map_err(|error| {
        let is_transient = false;
        RegistryFailure::of_registry(
            Reason::InvalidCredentials,
            sentence!("{}: {error}", Term::registry(&connection.registry.name)),
            is_transient,
        )
    }));
    Box::pin(async move {
        match connection.management {
            Management::Observe => drop(connection.probe_once().await),
            // A write must not rest on a guess of the product.
            Management::Full => drop(connection.probe_repeatedly().await),
        }
    })
}
