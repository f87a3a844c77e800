//! Backs up a connection that has `spec.backup`. It runs beside the reconciles, and gives them the ids that the
//! backups hold.

mod error;
mod prefix;
mod take;

use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

use k8s_openapi::jiff::Timestamp;
use tokio::time::{Instant, sleep};

use self::error::BackupError;
use self::prefix::writer;
use self::take::{Stored, back_up};
use crate::api::ManagedKind;
use crate::backup::store::followed::SeriesSoFar;
use crate::controller::context::Context;
use crate::ids::timeline::SeriesOwner;
use crate::reconcile::Connection;
use crate::reconcile::connection::backup_report::BackupReport;
use crate::reconcile::connection::id_check::evidence;
use crate::sync::lock;

/// How soon the backups are read once this replica leads, or a pause has ended. The first write waits for that.
const ACTIVATION_POLL: Duration = Duration::from_millis(250);

/// Runs for as long as the connection exists.
pub async fn run(connection: &Connection, context: &Context) {
    let Some(spec) = &connection.resource.spec.backup else { return };
    let poll = connection.timings.backup_poll;
    let interval = Duration::from_secs(spec.interval_seconds.unsigned_abs().into());
    let (mut due, mut seen, mut pause) = (Instant::now(), None, poll);
    let mut followed = None;
    loop {
        // The comparison of the ids needs every Schema.
        if !context.is_leader() || !context.is_listed() || context.is_registry_paused(connection) {
            sleep(ACTIVATION_POLL).await;
            continue;
        }
        let versions = Some(known_versions(connection, context));
        let is_wanted = std::mem::take(&mut connection.ledger.state().wants_backup);
        if Instant::now() >= due || versions != seen || is_wanted {
            seen = versions;
            let followed = followed.get_or_insert_with(|| {
                SeriesSoFar::new(Some(owner(connection, context)), connection.ledger.digests.clone())
            });
            let result = back_up(spec, followed, connection, context).await;
            let are_writes_waiting = connection.ledger.has_unreadable_backups();
            pause = match &result {
                Ok(_) => poll,
                // These fail before the registry is read, so trying again costs little.
                Err(BackupError::NotReady | BackupError::Governed | BackupError::Secret(_)) => poll,
                Err(_) if are_writes_waiting => poll,
                Err(_) => (2 * pause).min(interval).min(30 * poll),
            };
            due = Instant::now() + if result.is_ok() { interval } else { pause };
            record(result, connection, context);
        }
        sleep(poll).await;
    }
}

fn owner(connection: &Connection, context: &Context) -> SeriesOwner {
    SeriesOwner {
        writer: writer(connection),
        has_accepted_a_loss: evidence::annotations(connection, &context.env).epoch.is_some(),
    }
}

/// Changes whenever a Schema of this connection registers or notices a version.
fn known_versions(connection: &Connection, context: &Context) -> u64 {
    let schemas = context.env.index().users(ManagedKind::Schema, &connection.registry);
    let hashes = schemas.iter().filter_map(|key| {
        let latest = context.env.with_schema(key, |schema| {
            let status = schema.status.as_ref()?;
            status.latest_version.zip(status.id)
        });
        let mut hasher = DefaultHasher::new();
        (key, latest??).hash(&mut hasher);
        Some(hasher.finish())
    });
    hashes.fold(0, u64::wrapping_add)
}

fn record(result: Result<Stored, BackupError>, connection: &Connection, context: &Context) {
    let mut report = lock(&connection.backup);
    let before = report.clone();
    match result {
        Ok(Stored { status, gaps, unpruned, is_prefix_shared }) => {
            report.stored = Some(status);
            report.gaps = gaps;
            report.is_prefix_shared = is_prefix_shared;
            report.confirmed_at = Some(Timestamp::now());
            report.failure = None;
            report.unpruned = unpruned.map(|error| error.to_string());
        }
        Err(error) => report.failure = Some(error.to_string()),
    }
    // The time of the last confirmation is only a metric.
    if *report != (BackupReport { confirmed_at: report.confirmed_at, ..before }) {
        context.queues.registries.enqueue(connection.registry.clone());
    }
}
