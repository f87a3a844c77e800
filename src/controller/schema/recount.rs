//! Keeps `status.consumers.count` of converged Schemas current. A reconcile would read the registry for each consumer
//! that comes or goes.

use futures::{StreamExt, stream};
use kube::Api;

use crate::api::{ConsumersStatus, Schema, SchemaStatus};
use crate::controller::api_failures::log_failure;
use crate::controller::context::Context;
use crate::controller::report::status_write;
use crate::reconcile::ObjectKey;
use crate::reconcile::schema::report::consumers::names_consumers;
use crate::reconcile::schema::report::status::is_converged;

const CONCURRENT_WRITES: usize = 8;

/// Whether a change to a consumer can affect only the count in this Schema's status.
pub fn is_sufficient(schema: &Schema) -> bool {
    let is_plain = |status: &SchemaStatus| status.observed_uid == schema.metadata.uid && !names_consumers(status);
    is_converged(schema) && schema.metadata.deletion_timestamp.is_none() && schema.status.as_ref().is_some_and(is_plain)
}

/// Works through the queue for as long as the operator runs.
pub async fn run(context: &Context) {
    loop {
        let due = context.queues.recounts.take().await;
        stream::iter(due).for_each_concurrent(CONCURRENT_WRITES, |key| recount(key, context)).await;
    }
}

async fn recount(key: ObjectKey, context: &Context) {
    // A new leader reconciles everything.
    if !context.is_leader() {
        return;
    }
    let Some(count) = context.env.with_producer(&key, |producer| context.env.consumers(producer).len()) else { return };
    let next = |schema: &Schema| Some((schema.metadata.clone(), with_count(schema, i64::try_from(count).ok()?)?));
    let Some((metadata, status)) = context.env.with_schema(&key, next).flatten() else { return };
    let api = Api::<Schema>::namespaced(context.cluster.client.clone(), &key.namespace);
    // After a conflict, the watch delivers the newer object, which is enqueued here again.
    match status_write::write_if_unchanged(&api, &metadata, &status).await {
        Ok(true) => context.metrics.status_written("Schema"),
        Ok(false) => {}
        Err(error) => {
            log_failure!(error, "failed to write the number of consumers; reconciling the Schema instead");
            context.queues.schemas.enqueue(key);
        }
    }
}

/// The status with this count, if that is another one and nothing else can differ.
fn with_count(schema: &Schema, count: i64) -> Option<SchemaStatus> {
    let status = schema.status.as_ref().filter(|_| is_sufficient(schema))?;
    let consumers = (count > 0).then(|| ConsumersStatus { count, ..ConsumersStatus::default() });
    (consumers != status.consumers).then(|| SchemaStatus { consumers, ..status.clone() })
}
