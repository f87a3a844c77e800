//! Plans one resource that is not stored yet, among the operator's live resources.
//!
//! The plan runs in a temporary environment with a read-only connection, so the live index does not change.
//!
//! The admission webhook uses this. A `Producer` is the Schema of a subject, as its SchemaConsumers see it.

use std::sync::Arc;

use super::prediction::Prediction;
use crate::api::{ManagedKind, Schema, SchemaConsumer, SchemaConsumerStatus, SchemaRegistry};
use crate::reconcile::connection::pool::Connections;
use crate::reconcile::consumer::observed::Observed;
use crate::reconcile::consumer::{self, owner};
use crate::reconcile::index::consumers::Producer;
use crate::reconcile::index::ownership::Claimant;
use crate::reconcile::schema::drive;
use crate::reconcile::schema::report::status;
use crate::reconcile::{Env, ObjectState, Result, RunSettings, key_of};
use crate::schema::Subject;

/// Predicts what the operator would do with the Schema.
pub async fn preview(schema: &Schema, subject: &Subject, registry: &SchemaRegistry, live: &Env) -> Result<Prediction> {
    let env = read_only(registry, live).await?;
    let producer = Producer { key: key_of(schema), registry, subject: subject.without_default_context() };
    copy_consumers(&producer, live, &env);
    copy_claims(subject, registry, live, &env);
    let own = env.schema_claimant(&schema.clone().into());
    env.index().schemas.set(own);

    let outcome = drive::drive(schema, &env, &mut ObjectState::default(), None).await;
    let status = status::status(&outcome.observed, &outcome.plan, &outcome.before);
    Ok(Prediction::of_schema(&outcome, status.as_ref()))
}

/// Copies the consumers of a Schema from the live index.
fn copy_consumers(producer: &Producer<'_>, live: &Env, preview: &Env) {
    let undecodable = live.index().consumers.undecodable.clone();
    preview.index().consumers.undecodable = undecodable;
    for key in live.consumers(producer) {
        let Some(claim) = live.index().consumers.subjects.claimant(&key).cloned() else { continue };
        // These consumers use the same registry. Point them at this registry resource, the only one that was probed.
        preview.index().consumers.subjects.set(Claimant { registry: key_of(producer.registry), ..claim });
    }
}

/// Copies the claims of Schemas and SubjectConfigs on a subject from the live index.
fn copy_claims(subject: &Subject, registry: &SchemaRegistry, live: &Env, preview: &Env) {
    for kind in [ManagedKind::Schema, ManagedKind::SubjectConfig] {
        for key in live.claimants(kind, subject.without_default_context(), &live.registry_id(registry)) {
            let Some(claim) = live.index().claims(kind).claimant(&key).cloned() else { continue };
            preview.index().claims(kind).set(claim);
        }
    }
}

/// The status that a SchemaConsumer would get, if it can be determined.
pub async fn preview_consumer(
    consumer: &SchemaConsumer,
    registry: &SchemaRegistry,
    live: &Env,
) -> Result<Option<SchemaConsumerStatus>> {
    let env = read_only(registry, live).await?;
    let (before, observed) = consumer::drive::drive(consumer, &env, &mut ObjectState::default()).await;
    // Only the live index knows which Schema owns the subject.
    Ok(consumer::status::status(&Observed { owner: owner::find(consumer, &before, live), ..observed }, &before))
}

async fn read_only(registry: &SchemaRegistry, live: &Env) -> Result<Arc<Env>> {
    let connection = live.connect(registry)?.read_only().await?;
    Ok(Arc::new(Env::new(live.resources.clone(), Connections::only(connection), RunSettings::DRY_RUN)))
}
