//! Reports an object that cannot be decoded, which happens only with a modified CRD.

use std::sync::Arc;

use kube::core::PartialObjectMetaExt;
use kube::runtime::controller::Action;
use kube::{Api, Resource};

use super::kind::Kind;
use crate::api::{ClusterSchemaRegistry, Reason};
use crate::controller::api_failures::log_failure;
use crate::controller::context::{Context, SpecRevision};
use crate::controller::report::state_event::state_event;
use crate::controller::report::status_write::write_conditions;
use crate::reconcile::common::messages::without_values;
use crate::reconcile::guarded::Undecodable;
use crate::reconcile::{ConditionStatus, ObjectKey, Progress, Verdict, conditions, one_line};
use crate::sync::lock;

/// Sets `InvalidResource` on the object, once per generation.
pub async fn report<K: Kind>(invalid: &Undecodable<K>, context: &Arc<Context>) -> Action {
    let meta = &invalid.metadata;
    let key = ObjectKey {
        namespace: meta.namespace.clone().unwrap_or_default(),
        name: meta.name.clone().unwrap_or_default(),
    };
    let generation = meta.generation.unwrap_or_default();
    let kind = K::kind(&()).into_owned();

    let revision = SpecRevision { uid: meta.uid.clone(), generation: meta.generation };
    let last_reported = lock(&context.states.undecodable).insert((kind.clone(), key.clone()), revision.clone());
    if last_reported == Some(revision) {
        return Action::await_change();
    }

    let why = one_line(&without_values(&invalid.error), 500);
    let message = format!("cannot decode this {kind}: {why}; correct it, and install the CRDs of this release");
    let verdict = Verdict::new(ConditionStatus::False, Progress::Stalled, Reason::InvalidResource, message);
    let conditions = conditions(&verdict, &[], generation, &context.env.now());

    let client = context.cluster.client.clone();
    let written = if key.is_cluster_scoped() {
        write_conditions(&Api::<ClusterSchemaRegistry>::all(client), meta, generation, &conditions).await
    } else {
        write_conditions(&Api::<K>::namespaced(client, &key.namespace), meta, generation, &conditions).await
    };
    match written {
        Ok(()) => {
            context.metrics.status_written(&kind);
            if !key.is_cluster_scoped()
                && let Some(event) = state_event(&[], &verdict)
            {
                let object = meta.clone().into_response_partial::<K>();
                context.events.publish(&event, &object.object_ref(&())).await;
            }
        }
        Err(error) => {
            log_failure!(error, "failed to write the status; retrying");
            lock(&context.states.undecodable).remove(&(kind, key));
            // Failures are not counted for such an object, so the delay does not grow.
            let backoff_step = 2;
            return Action::requeue(crate::reconcile::retries::backoff(backoff_step, fastrand::f64()));
        }
    }
    Action::await_change()
}
