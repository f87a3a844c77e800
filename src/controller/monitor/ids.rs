//! Polls a suspended connection until its registry can be trusted again.

use tokio::time::{Instant, sleep};

use crate::controller::context::Context;
use crate::reconcile::Connection;
use crate::reconcile::connection::data_loss;

/// Rechecks a suspended connection, and confirms or lifts the suspension. Runs for as long as the connection exists.
pub async fn monitor(connection: &Connection, context: &Context) {
    let registry = &connection.registry;
    loop {
        sleep(connection.timings.hold_poll).await;
        let is_active = !connection.is_open() && !context.is_registry_paused(connection);
        let Some(hold) = connection.hold().filter(|_| is_active) else { continue };
        if connection.is_loading().await != Ok(false) {
            continue;
        }
        let Ok(evidence) = data_loss::gather_after_loss(connection, &context.env).await else { continue };
        let next = hold.next(evidence, &data_loss::epoch(&context.env, registry), Instant::now(), &connection.timings);
        if next.as_ref() != Some(&hold) {
            // The cached global level may have been read while the registry was incomplete.
            if let Ok(global) = connection.global().await {
                connection.set_global(global);
            }
            connection.set_hold(next);
            context.queues.registries.enqueue(registry.clone());
            context.enqueue_dependents(registry);
        }
    }
}
