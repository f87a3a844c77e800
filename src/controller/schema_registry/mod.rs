//! The controller of `SchemaRegistry`: opens the connection and reports its health.

mod report;
mod status;

use std::sync::Arc;

use kube::runtime::controller::Action;

use super::context::Context;
use crate::api::SchemaRegistry;
use crate::reconcile::object::{is_paused, key_of};
use crate::reconcile::written::newest;
use status::Seen;

pub async fn reconcile(registry: &SchemaRegistry, context: &Arc<Context>) -> Action {
    if registry.metadata.deletion_timestamp.is_some() {
        return Action::await_change();
    }
    let key = key_of(registry);
    let mut memory = context.states.registries.take(&key, &registry.metadata);
    let version = registry.metadata.resource_version.as_deref();
    let before = newest(registry.status.as_ref(), version, memory.own.written.as_ref());
    let before = before.cloned().unwrap_or_default();
    let seen = observe(registry, context, memory.is_asked_anew).await;
    let action = report::report(registry, &before, &seen, context, &mut memory).await;
    context.states.registries.put(key, memory, |key| context.cluster.registries.get(key).is_some());
    action
}

async fn observe(registry: &SchemaRegistry, context: &Arc<Context>, reconnect: bool) -> Seen {
    if is_paused(registry) {
        return Seen::Paused;
    }
    let connection = match context.env.connect(registry) {
        Ok(connection) => connection,
        Err(trouble) => return Seen::Trouble(trouble),
    };
    if reconnect {
        connection.reconnect.notify_one();
    }
    match connection.facts().await {
        Ok(facts) => match connection.shown_trouble() {
            None => Seen::Connected { identity: connection.identity(), facts },
            Some(trouble) => Seen::Trouble(trouble),
        },
        Err(trouble) => Seen::Trouble(trouble),
    }
}
