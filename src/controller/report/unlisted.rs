//! Tells the resources that wait why nothing is written while a kind cannot be listed.
//!
//! It uses events, because only the leader writes a status, and no replica becomes that without its lists.

use std::time::Duration;

use kube::Resource;

use super::events::Transition;
use crate::api::{Reason, SchemaRegistry, SubjectConfig};
use crate::controller::context::Context;
use crate::controller::queue::kind::Kind;
use crate::reconcile::{CachedConsumer, CachedSchema};

const INTERVAL: Duration = Duration::from_secs(2);

/// Never returns.
pub async fn report(context: &Context) {
    loop {
        tokio::time::sleep(INTERVAL).await;
        let Some(failed) = context.cluster.listing.unlisted.lasting() else { continue };
        let warning = Transition::warning(Reason::WaitingForConfig, failed.to_string());
        warn_waiting::<SchemaRegistry>(&warning, context).await;
        warn_waiting::<SubjectConfig>(&warning, context).await;
        warn_waiting::<CachedSchema>(&warning, context).await;
        warn_waiting::<CachedConsumer>(&warning, context).await;
    }
}

async fn warn_waiting<K: Kind>(warning: &Transition, context: &Context) {
    let is_converged = |object: &K| object.scheduling().is_some_and(|scheduling| scheduling.is_converged);
    for object in K::cache_and_queue(context).0.all() {
        if object.meta().deletion_timestamp.is_some() || !object.0.as_ref().is_ok_and(is_converged) {
            context.events.publish_once::<K>(warning, object.meta()).await;
        }
    }
}
