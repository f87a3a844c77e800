//! Backs up a connection that has `spec.backup`. It runs beside the reconciles, and gives them the ids that the
//! backups hold.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

use k8s_openapi::jiff::Timestamp;
use tokio::time::{Instant, sleep};

use super::secrets;
use crate::api::{BackupSpec, BackupStatus, DataKind, ManagedKind};
use crate::backup::capture::{Captured, capture};
use crate::backup::store::connect::{Address, ConnectError, Identity, connect};
use crate::backup::store::followed::Followed;
use crate::backup::store::series::{Name, Series, StoreError};
use crate::controller::cache::api_reads::ReadError as ApiError;
use crate::controller::context::Context;
use crate::ids::danger::Danger;
use crate::ids::known::Annotations;
use crate::ids::timeline::{Declarations, Owner, Timeline};
use crate::reconcile::connection::backup_report::BackupReport;
use crate::reconcile::connection::findings::Findings;
use crate::reconcile::connection::id_check::compare::compare;
use crate::reconcile::connection::id_check::evidence;
use crate::reconcile::connection::id_messages;
use crate::reconcile::connection::ledger::Backups;
use crate::reconcile::{Connection, RegistryFailure};
use crate::registry::archive::model::digest;
use crate::registry::archive::versions::{ReadError, Scan};
use crate::registry::credentials::CredentialsError;
use crate::sync::lock;

#[derive(Debug, thiserror::Error)]
enum BackupError {
    #[error("no backup is taken while the registry is not Ready")]
    NotReady,
    #[error("no backup is taken, because the registry does not return the known ids; see the condition IdsIntact")]
    DataLoss,
    #[error("no backup is taken of an empty registry, because {0}; if the registry is new, delete that object")]
    EmptyAfterUnread(String),
    #[error("{0}")]
    UnreadNewest(String),
    #[error("a ClusterSchemaRegistry governs this registry; set spec.backup there instead")]
    Governed,
    #[error(
        "only a ClusterSchemaRegistry may use the operator's identity; replace spec.backup.workloadIdentity with secretRef"
    )]
    OwnIdentity,
    #[error("spec.backup.secretRef: {0}")]
    Secret(CredentialsError),
    #[error("cannot read the Secret of spec.backup: {0}")]
    Api(#[from] ApiError),
    #[error("spec.backup: {0}")]
    Connect(#[from] ConnectError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("cannot read the registry: {0}")]
    Read(#[from] ReadError),
    #[error("{}", .0.message)]
    Registry(RegistryFailure),
}

/// How soon the backups are read once this replica leads, or a pause has ended. The first write waits for that.
const ACTIVATION_POLL: Duration = Duration::from_millis(250);

/// The result of a backup.
struct Stored {
    status: BackupStatus,
    unpruned: Option<StoreError>,
    is_prefix_shared: bool,
}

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
                Followed::new(Some(owner(connection, context)), connection.ledger.digests.clone())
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

fn owner(connection: &Connection, context: &Context) -> Owner {
    Owner {
        writer: writer(connection),
        has_accepted_a_loss: evidence::annotations(connection, &context.env).epoch.is_some(),
    }
}

fn writer(connection: &Connection) -> String {
    format!("{:08x}", digest(&connection.registry.qualified()) >> 96)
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

async fn back_up(
    spec: &BackupSpec,
    followed: &mut Followed,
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
    let captured = capture(scan, server.version.clone(), &followed.digests).await?;

    // An empty backup would pass for proof that the registry is new.
    if let Some(error) = followed.newest_error().filter(|_| captured.snapshot.held.is_empty()) {
        return Err(BackupError::EmptyAfterUnread(error.to_string()));
    }
    let annotations = evidence::annotations(connection, &context.env);
    let findings = compare(connection, &context.env, Some(&captured.snapshot)).await.map_err(BackupError::Registry)?;
    if findings.danger >= Danger::Unknown {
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
    let backup = captured.into_backup(declarations)?;
    let (name, is_new) = series.add(&backup, &writer(connection), &followed.digests).await?;
    let status = BackupStatus {
        object: series.location(&name),
        time: format!("{:.0}", name.taken_at),
        subjects: backup.summary.subjects as i64,
        versions: backup.summary.versions as i64,
        highest_id: backup.summary.highest_id(),
    };
    drop(backup);
    if is_new {
        let registry = &connection.registry;
        tracing::info!(registry = %registry.name, namespace = %registry.namespace, object = %status.object, "backup stored");
        followed.update(&series).await?;
        note_unread_newest(followed, connection, context);
        connection.ledger.backups.send_replace(Backups::Read(followed.timeline.clone()));
    }
    connection.ledger.state().purged_subjects.retain(|_, purged_at| *purged_at >= started);
    let unpruned = series.prune(&writer(connection), spec.keep.unsigned_abs() as usize, &followed.digests).await.err();
    Ok(Stored { status, unpruned, is_prefix_shared: followed.timeline.is_shared() })
}

fn unread_newest<'a>(
    followed: &'a Followed,
    connection: &Connection,
    context: &Context,
) -> Option<&'a (Name, StoreError)> {
    followed.unread_of_owner().filter(|_| !evidence::is_disposable(connection, &context.env))
}

fn note_unread_newest(followed: &Followed, connection: &Connection, context: &Context) {
    let why = unread_newest(followed, connection, context).map(|(_, error)| error.to_string());
    connection.ledger.state().unread_backup = why;
}

/// Whether the registry has issued the highest id that the resource's status records for this object.
fn is_past(object: &str, captured: &Captured, connection: &Connection, context: &Context) -> bool {
    let recorded = context.env.with_registry(&connection.registry, |registry| registry.status.as_ref()?.backup.clone());
    recorded
        .flatten()
        .is_some_and(|backup| backup.object == object && backup.highest_id <= captured.summary.highest_id())
}

/// Reads the new backups of the prefix, and gives their ids to the connection. An error does not take earlier ones away.
async fn read_series(
    spec: &BackupSpec,
    followed: &mut Followed,
    connection: &Connection,
    context: &Context,
) -> Result<Series, BackupError> {
    let result = async {
        let series = open(spec, connection, context).await?;
        followed.update(&series).await?;
        Ok(series)
    };
    let result = result.await;
    if result.is_ok() {
        note_unread_newest(followed, connection, context);
    }
    connection.ledger.backups.send_modify(|backups| match &result {
        Ok(_) => {
            let has_no_ids = followed.timeline.known().next().is_none();
            *backups = match followed.newest_error().filter(|_| has_no_ids) {
                Some(error) => Backups::Unreadable(error.to_string()),
                None => Backups::Read(followed.timeline.clone()),
            }
        }
        Err(BackupError::Governed) => *backups = Backups::NotConfigured,
        Err(_) if matches!(backups, Backups::Read(_)) => {}
        Err(error) => *backups = Backups::Unreadable(error.to_string()),
    });
    result
}

fn declarations(
    timeline: &Timeline,
    findings: &Findings,
    annotations: Annotations,
    captured: &Captured,
    connection: &Connection,
) -> Declarations {
    let was_set_now = connection.ledger.state().newly_accepted == annotations.epoch;
    Declarations {
        epoch: timeline.next_epoch(annotations.epoch.as_deref(), was_set_now, captured.taken_at),
        outlived_millis: timeline.outlived_millis(),
        ..findings.declarations(timeline, &annotations.deleted_ids, &captured.snapshot)
    }
}

/// Opens the store with the credentials that this resource may use.
async fn open(spec: &BackupSpec, connection: &Connection, context: &Context) -> Result<Series, BackupError> {
    let is_shared = connection.registry.is_cluster_scoped();
    if !is_shared {
        context.env.installation.allows(&connection.registry).map_err(BackupError::Registry)?;
        // Its backup would hand a tenant the subjects that the access rules keep from it.
        if context.env.registry_id(&connection.resource).is_governed() {
            return Err(BackupError::Governed);
        }
    }
    let identity = match &spec.secret_ref {
        Some(secret) => {
            let found = secrets::read(&context.cluster, &connection.registry, DataKind::Secret, &secret.name).await?;
            let missing = || BackupError::Secret(CredentialsError::SecretNotFound(secret.name.clone()));
            let data = found.filter(|object| object.is_labelled).ok_or_else(missing)?.data;
            let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim_start_matches('\u{feff}').to_owned();
            Identity::Keys(data.into_iter().map(|(key, bytes)| (key, text(&bytes))).collect())
        }
        None if is_shared && spec.workload_identity == Some(true) => Identity::Own,
        None => return Err(BackupError::OwnIdentity),
    };
    let address = Address { url: &spec.url, endpoint: spec.endpoint.as_deref(), region: spec.region.as_deref() };
    Ok(Series(connect(&address, &identity, connection.allows_link_local)?))
}

fn record(result: Result<Stored, BackupError>, connection: &Connection, context: &Context) {
    let mut report = lock(&connection.backup);
    let before = report.clone();
    match result {
        Ok(Stored { status, unpruned, is_prefix_shared }) => {
            report.stored = Some(status);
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
