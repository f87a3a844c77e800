//! Takes one backup, unless it would hide a loss.

use tokio::time::Instant;

use super::error::BackupError;
use super::prefix::{note_unread_newest, read_series, unread_newest, writer};
use crate::api::{BackupSpec, BackupStatus};
use crate::backup::capture::{RegistryCapture, capture};
use crate::backup::contents::Summary;
use crate::backup::store::error::StoreError;
use crate::backup::store::followed::SeriesSoFar;
use crate::controller::context::Context;
use crate::ids::account::HighestIssuedIds;
use crate::ids::danger::ReissueRisk;
use crate::ids::known::Annotations;
use crate::ids::set::{Id, IdSet};
use crate::ids::timeline::{Declarations, Timeline};
use crate::reconcile::Connection;
use crate::reconcile::connection::findings::Findings;
use crate::reconcile::connection::id_check::compare::{BackupListing, compare};
use crate::reconcile::connection::id_check::evidence::{self, KnownIdSources};
use crate::reconcile::connection::id_messages;
use crate::reconcile::connection::ledger::Backups;
use crate::registry::archive::versions::Scan;

/// The CRD's limit for `status.backup.highestIds`.
const MAX_HIGHEST_IDS: usize = 4096;

/// The result of a backup.
pub struct Stored {
    pub status: BackupStatus,
    pub gaps: Vec<String>,
    pub unpruned: Option<StoreError>,
    pub is_prefix_shared: bool,
}

pub async fn back_up(
    spec: &BackupSpec,
    followed: &mut SeriesSoFar,
    connection: &Connection,
    context: &Context,
) -> Result<Stored, BackupError> {
    // The first probe decides whether the connection is governed. The backups are needed during a loss, too.
    let server = connection.server().await;
    let series = read_series(spec, followed, connection, context).await?;
    let server = server.map_err(|_| BackupError::NotReady)?;
    let started = Instant::now();
    let reader = connection.reader();
    // With one request at a time, a reconcile never waits for more than one of the rate limit's tokens.
    let scan = Scan { reader: &reader, only: None, lanes: 1, progress: &|_, _| {} };
    let recorded_before = KnownIdSources::collect(connection, &context.env).ids_in_statuses();
    let mut captured = capture(scan, server.version.clone(), &followed.digests).await?;

    // An empty backup would pass for proof that the registry is new.
    if let Some(error) = followed.newest_error().filter(|_| captured.snapshot.held.is_empty()) {
        return Err(BackupError::EmptyAfterUnread(error.to_string()));
    }
    let annotations = evidence::annotations(connection, &context.env);
    let listing = BackupListing { snapshot: &captured.snapshot, recorded_before: &recorded_before };
    let findings = compare(connection, &context.env, Some(listing)).await.map_err(BackupError::Registry)?;
    if findings.danger >= ReissueRisk::Unknown {
        return Err(BackupError::DataLoss);
    }
    if connection.ledger.suspension().is_some() || !context.is_leader() {
        return Err(BackupError::NotReady);
    }
    if let Some((name, error)) = unread_newest(followed, connection, context)
        && !followed.timeline.was_restored_since(&captured.snapshot)
        && !is_past(&series.location(name), &captured, connection, context)
    {
        let message = id_messages::unread_newest_backup(&connection.resource, &error.to_string());
        return Err(BackupError::UnreadNewest(message));
    }
    let declarations = declarations(&followed.timeline, &findings, annotations, &captured, connection);
    captured.summary.accounts_for_earlier = followed.knows_every_id() && findings.accounts_for_backups();
    let backup = captured.into_backup(declarations)?;
    let (name, is_new) = series.add(&backup, &writer(connection), &followed.digests).await?;
    let status = BackupStatus {
        object: series.location(&name),
        time: format!("{:.0}", name.taken_at),
        subjects: backup.summary.subjects as i64,
        versions: backup.summary.versions as i64,
        highest_id: backup.summary.highest_id(),
        highest_ids: Some(highest_ids(&backup.summary).to_string()).filter(|list| list.len() <= MAX_HIGHEST_IDS),
    };
    let gaps = backup.summary.unknown.clone();
    drop(backup);
    if is_new {
        let registry = &connection.registry;
        tracing::info!(registry = %registry.name, namespace = %registry.namespace, object = %status.object, "backup stored");
        followed.update(&series).await?;
        note_unread_newest(followed, connection, context);
        connection.ledger.backups.send_replace(Backups::Read(followed.timeline.clone()));
        // The backup has recorded these deletions. The findings must not excuse a new schema that gets such an id.
        connection.ledger.state().wants_comparison |= !findings.deleted.is_empty();
    }
    connection.ledger.state().purged_subjects.retain(|_, purged_at| *purged_at >= started);
    let unpruned = series.prune(&writer(connection), spec.keep.unsigned_abs() as usize, &followed.digests).await.err();
    Ok(Stored { status, gaps, unpruned, is_prefix_shared: followed.timeline.is_shared() })
}

fn highest_ids(summary: &Summary) -> IdSet {
    let issued = summary.highest_ids.iter().filter(|(_, number)| **number > 0);
    issued.map(|(context, number)| Id { context, number: *number }).collect()
}

/// Whether the registry has issued, in each context, the highest id that the resource's status records for this object.
fn is_past(object: &str, captured: &RegistryCapture, connection: &Connection, context: &Context) -> bool {
    let recorded = context.env.with_registry(&connection.registry, |registry| registry.status.as_ref()?.backup.clone());
    let recorded = recorded.flatten().filter(|backup| backup.object == object);
    let Some(Ok(highest)) = recorded.and_then(|backup| backup.highest_ids).map(|list| list.parse::<IdSet>()) else {
        return false;
    };
    let issued = HighestIssuedIds(captured.summary.highest_ids.clone());
    highest.iter().all(|id| issued.covers(id))
}

fn declarations(
    timeline: &Timeline,
    findings: &Findings,
    annotations: Annotations,
    captured: &RegistryCapture,
    connection: &Connection,
) -> Declarations {
    let was_set_now = connection.ledger.state().newly_accepted == annotations.epoch;
    Declarations {
        epoch: timeline.next_epoch(annotations.epoch.as_deref(), was_set_now, captured.taken_at),
        outlived_millis: timeline.outlived_millis(),
        ..findings.declarations(timeline, &annotations.deleted_ids, &captured.snapshot)
    }
}
