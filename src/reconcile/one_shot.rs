//! Plans manifests against a registry once, without an API server and without writing.

use std::sync::{Arc, Mutex};

use futures::future::BoxFuture;

use super::connection::Connection;
use super::env::{Env, RunMode};
use super::error::RegistryFailure;
use super::input_error::InputError;
use super::manifests::{MemoryStore, store};
use super::object::{ObjectKey, key_of};
use super::ownership::{Claimant, Ownership};
use super::pool::Connections;
use super::state::ObjectState;
use super::{credentials, schema, subject_config};
use crate::api::{Management, Reason, Schema, SchemaRegistrySpec, SchemaStatus, SubjectConfig};
use crate::sync::lock;

pub use super::manifests::Manifests;

/// The resources in their input order, each with the status that `management: Observe` would give it.
#[derive(Debug)]
#[non_exhaustive]
pub struct Planned {
    /// The SubjectConfigs.
    pub configs: Vec<SubjectConfig>,
    /// The Schemas.
    pub schemas: Vec<Schema>,
}

/// Two manifests claim one name or one subject. Without creation times, neither can be chosen as the owner.
#[derive(Debug, thiserror::Error)]
#[error("{kind}s \"{}/{}\" and \"{}/{}\" have the same name or subject; remove one of them", first.namespace, first.name, second.namespace, second.name)]
pub struct Duplicate {
    kind: &'static str,
    first: ObjectKey,
    second: ObjectKey,
}

/// Plans every resource. A Schema without `lastApplied` is assumed to have registered its subject's latest version.
pub async fn plan(manifests: Manifests) -> Result<Planned, Duplicate> {
    let Manifests { mut registries, mut configs, mut schemas, mut config_maps } = manifests;
    let all = (registries.iter_mut().map(|it| &mut it.metadata))
        .chain(configs.iter_mut().map(|it| &mut it.metadata))
        .chain(schemas.iter_mut().map(|it| &mut it.metadata))
        .chain(config_maps.iter_mut().map(|it| &mut it.metadata));
    all.for_each(|metadata| _ = metadata.namespace.get_or_insert_with(|| "default".to_owned()));
    let config_maps = config_maps.into_iter().map(|it| (key_of(&it), it)).collect();
    let objects = Arc::new(MemoryStore { config_maps, ..MemoryStore::default() });
    let env = Arc::new(Env::new(objects.clone(), Connections::new(false, probe), RunMode::OneShot));
    for mut registry in registries {
        registry.spec.management = Management::Observe;
        store(&objects.registries, registry.clone());
        // Ownership depends on the probed identity. Errors are reported on the resources that use the registry.
        if let Ok(connection) = env.connect(&registry) {
            let _ = connection.server().await;
        }
    }
    for config in &mut configs {
        (config.metadata.generation, config.status) = (Some(1), None);
        let claimant = env.config_claimant(config);
        claim("SubjectConfig", &env.config_claims, claimant, &env)?;
        store(&objects.configs, config.clone());
    }
    for schema in &mut schemas {
        let SchemaStatus { last_applied, references, .. } = schema.status.take().unwrap_or_default();
        schema.status = Some(SchemaStatus { last_applied, references, ..SchemaStatus::default() });
        schema.metadata.generation = Some(1);
        let claimant = env.schema_claimant(schema);
        claim("Schema", &env.schema_claims, claimant, &env)?;
        store(&objects.schemas, schema.clone());
    }
    // Levels first: a Schema is evaluated at the level that its SubjectConfig would set.
    for config in &mut configs {
        let outcome = subject_config::drive::drive(config, &env, &mut ObjectState::default()).await;
        config.status = subject_config::status::status(&outcome.observed, &outcome.plan, &outcome.before);
        store(&objects.configs, config.clone());
    }
    plan_schemas(&mut schemas, &objects, &env).await;
    Ok(Planned { configs, schemas })
}

/// Repeats the Schemas that wait for another one, until a pass makes no progress.
async fn plan_schemas(schemas: &mut [Schema], objects: &MemoryStore, env: &Arc<Env>) {
    let mut waiting: Vec<&mut Schema> = schemas.iter_mut().collect();
    loop {
        let count = waiting.len();
        for schema in std::mem::take(&mut waiting) {
            let outcome = schema::drive::drive(schema, env, &mut ObjectState::default()).await;
            schema.status = schema::status::status(&outcome.observed, &outcome.plan, &outcome.before);
            store(&objects.schemas, schema.clone());
            if matches!(outcome.observed.inputs.error, Some(InputError::NotReady { .. })) {
                waiting.push(schema);
            }
        }
        if waiting.len() == count {
            return;
        }
    }
}

fn claim(kind: &'static str, claims: &Mutex<Ownership>, claimant: Claimant, env: &Env) -> Result<(), Duplicate> {
    let mut claims = lock(claims);
    let owner =
        env.identity(&claimant.registry).and_then(|it| claims.owner(&claimant.subject, &it, |key| env.identity(key)));
    if let Some(first) = owner.or(claims.claimant(&claimant.object)) {
        return Err(Duplicate { kind, first: first.object.clone(), second: claimant.object });
    }
    claims.set(claimant);
    Ok(())
}

/// Probes a new connection once. Secrets are not available, so a registry that names one reports it as missing.
fn probe(connection: Arc<Connection>, spec: SchemaRegistrySpec) -> BoxFuture<'static, ()> {
    connection.set_credentials(credentials::build(&spec, &Default::default()).map_err(|error| RegistryFailure {
        reason: Reason::InvalidCredentials,
        message: format!("registry {:?}: {error}", connection.registry.name),
        passes: false,
        is_of_subject: false,
    }));
    Box::pin(async move { drop(connection.probe().await) })
}
