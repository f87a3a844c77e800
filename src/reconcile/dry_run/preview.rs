//! Plans one Schema that is not stored yet, among the operator's live resources.

use std::sync::Arc;

use super::prediction::Prediction;
use crate::api::{ManagedKind, Schema, SchemaRegistry};
use crate::reconcile::connection::pool::Connections;
use crate::reconcile::schema::drive;
use crate::reconcile::schema::report::status;
use crate::reconcile::{Env, ObjectState, Result, RunMode};
use crate::schema::Subject;

/// What the operator would do with the Schema.
pub async fn preview(schema: &Schema, subject: &Subject, registry: &SchemaRegistry, live: &Env) -> Result<Prediction> {
    let connection = live.connect(registry)?.read_only().await?;
    let env = Arc::new(Env::new(live.resources.clone(), Connections::only(connection), RunMode::OneShot));
    for kind in [ManagedKind::Schema, ManagedKind::SubjectConfig] {
        for key in live.claimants(kind, subject.without_default_context(), &live.registry_id(registry)) {
            let claim = live.index().claims(kind).claimant(&key).cloned();
            claim.into_iter().for_each(|it| drop(env.index().claims(kind).set(it)));
        }
    }
    let own = env.schema_claimant(&schema.clone().into());
    env.index().schemas.set(own);
    let outcome = drive::drive(schema, &env, &mut ObjectState::default()).await;
    Ok(Prediction::of_schema(&outcome, status::status(&outcome.observed, &outcome.plan, &outcome.before).as_ref()))
}
