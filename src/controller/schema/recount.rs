//! Keeps `status.consumers.count` of converged Schemas current. A reconcile would read the registry for each consumer
//! that comes or goes.

use futures::{StreamExt, stream};
use kube::Api;

use crate::api::{ConsumersStatus, Schema, SchemaStatus};
use crate::codes::Code;
use crate::controller::api_failures::log_failure;
use crate::controller::context::Context;
use crate::controller::report::status_write;
use crate::reconcile::ObjectKey;
use crate::reconcile::schema::report::consumers::names_consumers;
use crate::reconcile::schema::report::status::is_converged;

const CONCURRENT_WRITES: usize = 8;

/// Whether a change to a consumer can affect only the count in this Schema's status, and the advice to declare one.
pub fn is_sufficient(schema: &Schema) -> bool {
    let Some(status) = &schema.status else { return false };
    is_converged(schema)
        && schema.metadata.deletion_timestamp.is_none()
        && status.observed_uid == schema.metadata.uid
        && !names_consumers(status)
}

/// Works through the queue for as long as the operator runs.
pub async fn run(context: &Context) {
    loop {
        let due = context.queues.recounts.take().await;
        stream::iter(due).for_each_concurrent(CONCURRENT_WRITES, |key| recount(key, context)).await;
    }
}

async fn recount(key: ObjectKey, context: &Context) {
    // A standby can drop the key, because it reconciles everything when it becomes the leader.
    if !context.is_leader() {
        return;
    }
    let Some(count) = context.env.with_producer(&key, |producer| context.env.consumers(producer).len()) else { return };
    let Ok(count) = i64::try_from(count) else { return };
    let update = context.env.with_schema(&key, |schema| {
        let status = with_count(schema, count)?;
        Some((schema.metadata.clone(), status))
    });
    let Some((metadata, status)) = update.flatten() else { return };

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

/// Returns the status with this count. None if the count is unchanged, or if the Schema needs a full reconcile.
fn with_count(schema: &Schema, count: i64) -> Option<SchemaStatus> {
    if !is_sufficient(schema) {
        return None;
    }
    let status = schema.status.as_ref()?;
    let consumers = if count > 0 { Some(ConsumersStatus { count, ..ConsumersStatus::default() }) } else { None };
    if consumers == status.consumers {
        return None;
    }
    let mut advice = status.advice.clone();
    advice.retain(|advice| count == 0 || !advice.code().is_some_and(Code::asks_for_consumers));
    Some(SchemaStatus { consumers, advice, ..status.clone() })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[rstest::rstest]
    #[case::first_consumer(0, 1, Some(&["EnumGrew"][..]))]
    #[case::same_count(1, 1, None)]
    #[case::last_consumer_is_gone(1, 0, Some(&["EnumGrew", "OldReadersLoseField"][..]))]
    fn a_consumer_ends_the_advice_to_declare_one(#[case] old: i64, #[case] new: i64, #[case] codes: Option<&[&str]>) {
        let time = "2026-01-01T00:00:00Z";
        let schema = json!({
            "metadata": {"name": "a", "uid": "own", "generation": 1},
            "spec": {"schema": "\"int\""},
            "status": {
                "observedGeneration": 1, "observedUid": "own", "consumers": (old > 0).then(|| json!({"count": old})),
                "advice": [{"code": "EnumGrew", "message": ""}, {"code": "OldReadersLoseField", "message": ""}],
                "conditions": [{"type": "Ready", "status": "True", "reason": "InSync", "message": "", "lastTransitionTime": time}],
            },
        });

        let status = with_count(&serde_json::from_value(schema).unwrap(), new);

        let kept = status.as_ref().map(|status| Vec::from_iter(status.advice.iter().map(|it| it.code.as_str())));
        assert_eq!(kept.as_deref(), codes);
    }
}
