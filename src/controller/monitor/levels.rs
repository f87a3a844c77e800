//! Applies `spec.levels`: to all subjects at the interval of the drift check, and to a Schema's subject on request.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::time::{sleep, timeout};

use crate::api::Level;
use crate::api::SchemaRegistry;
use crate::controller::context::Context;
use crate::controller::report::events::Transition;
use crate::controller::schema_registry::event_target;
use crate::reconcile::Connection;
use crate::reconcile::levels::plan::Outcome;
use crate::reconcile::levels::sweep::Sweep;
use crate::schema::Subject;
use crate::sync::lock;

/// The pause after a transient error. It doubles up to the drift interval, because a retry reads every subject.
const FIRST_RETRY: Duration = Duration::from_secs(2);

/// The interval for checking whether levels may be written again.
const INACTIVE_POLL: Duration = Duration::from_secs(1);

pub async fn run(connection: &Arc<Connection>, context: &Context) {
    if !connection.resource.spec.levels.is_empty() {
        tokio::join!(Box::pin(sweep_regularly(connection, context)), Box::pin(serve_requests(connection, context)));
    }
}

async fn sweep_regularly(connection: &Arc<Connection>, context: &Context) {
    // The same apply may bring SubjectConfigs, which take precedence.
    sleep(connection.timings.grace).await;
    let mut retry = FIRST_RETRY;
    loop {
        until_active(connection, context).await;
        let sweep = Sweep::new(connection.clone(), context.env.clone());
        let recorded = recorded_settings(connection, context);
        let mut loosened = Vec::new();
        let report = |subject: &str, new: Level, outcome: &Outcome| {
            enqueue_if_written(subject, outcome, context);
            if let Outcome::Written { old } = outcome
                && !new.implies(*old)
            {
                loosened.push(format!("{subject:?} from {old} to {new}"));
            }
        };
        let result = sweep.run(recorded, report).await;
        report_loosened(&loosened, connection, context).await;
        let needs_retry = match &result {
            Ok(summary) => summary.needs_retry,
            Err(failure) => failure.passes || connection.failure().is_some(),
        };
        *lock(&connection.levels.last_sweep) = Some(result);
        context.queues.registries.enqueue(connection.registry.clone());

        let pause = if needs_retry { retry.min(connection.drift_check) } else { connection.drift_check };
        retry = if needs_retry { pause * 2 } else { FIRST_RETRY };
        let _ = timeout(pause, connection.levels.sweep_requested.notified()).await;
    }
}

async fn serve_requests(connection: &Arc<Connection>, context: &Context) {
    let sweep = Sweep::new(connection.clone(), context.env.clone());
    loop {
        let Ok(subject) = Subject::parse(&connection.levels.next_request().await) else { continue };
        until_active(connection, context).await;
        // The next sweep retries and reports an error.
        if let Ok(outcome) = sweep.run_for(&subject).await {
            enqueue_if_written(subject.as_str(), &outcome, context);
        }
    }
}

/// Waits until this replica may write, and knows all SubjectConfigs and the level that subjects inherit.
async fn until_active(connection: &Connection, context: &Context) {
    while !context.is_leader()
        || !context.is_listed()
        || context.is_registry_paused(connection)
        || connection.failure().is_some()
        || connection.global_pending.load(Ordering::Relaxed)
    {
        sleep(INACTIVE_POLL).await;
    }
}

fn recorded_settings(connection: &Connection, context: &Context) -> Vec<String> {
    let recorded = |registry: &SchemaRegistry| Some(registry.status.as_ref()?.inherited_settings.clone());
    context.env.with_registry(&connection.registry, recorded).flatten().unwrap_or_default()
}

fn enqueue_if_written(subject: &str, outcome: &Outcome, context: &Context) {
    if matches!(outcome, Outcome::Written { .. }) {
        context.enqueue_claimants([subject.to_owned()]);
    }
}

/// Reverting a wrong pattern does not undo its writes, so they get an event.
async fn report_loosened(changes: &[String], connection: &Connection, context: &Context) {
    let subjects = match changes {
        [] => return,
        [only] => format!("subject {only}"),
        [first, ..] => format!("{} subjects, such as {first}", changes.len()),
    };
    let note = format!(
        "spec.levels loosened {subjects}; removing the entry does not undo that, but an entry with the old level does; \
         the operator's log has each old level"
    );
    context.events.publish(&Transition::normal("LevelsLoosened", note), &event_target(&connection.resource)).await;
}
