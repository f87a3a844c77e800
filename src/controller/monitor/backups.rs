//! Backs up a connection that has `spec.backup`. It runs beside the reconciles, and affects none of them.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

use k8s_openapi::jiff::Timestamp;
use tokio::time::{Instant, sleep};

use super::secrets;
use crate::api::{BackupSpec, BackupStatus, DataKind, ManagedKind};
use crate::backup::capture::capture;
use crate::backup::store::connect::{Address, ConnectError, Identity, connect};
use crate::backup::store::series::{Series, StoreError};
use crate::controller::cache::api_reads::ReadError as ApiError;
use crate::controller::context::Context;
use crate::reconcile::connection::backup_report::BackupReport;
use crate::reconcile::connection::data_loss;
use crate::reconcile::connection::hold::Evidence;
use crate::reconcile::{Connection, RegistryFailure};
use crate::registry::archive::model::digest;
use crate::registry::archive::versions::{ReadError, Scan};
use crate::registry::credentials::CredentialsError;
use crate::sync::lock;

#[derive(Debug, thiserror::Error)]
enum BackupError {
    #[error("no backup is taken while the registry is not Ready")]
    NotReady,
    #[error("no backup is taken, because the registry does not return the newest versions that Schemas recorded")]
    DataLoss,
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

/// Runs for as long as the connection exists.
pub async fn run(connection: &Connection, context: &Context) {
    let Some(spec) = &connection.resource.spec.backup else { return };
    let poll = connection.timings.backup_poll;
    let interval = Duration::from_secs(spec.interval_seconds.unsigned_abs().into());
    let (mut due, mut seen, mut pause) = (Instant::now(), None, poll);
    loop {
        // The data-loss check needs every Schema.
        let is_active = context.is_leader() && context.is_listed() && !context.is_registry_paused(connection);
        let versions = is_active.then(|| known_versions(connection, context));
        if is_active && (Instant::now() >= due || versions != seen) {
            seen = versions;
            let result = back_up(spec, connection, context).await;
            pause = match &result {
                Ok(_) => poll,
                // These fail before the registry is read, so trying again costs little.
                Err(BackupError::NotReady | BackupError::Governed | BackupError::Secret(_)) => poll,
                Err(_) => (2 * pause).min(interval).min(30 * poll),
            };
            due = Instant::now() + if result.is_ok() { interval } else { pause };
            record(result, connection, context);
        }
        sleep(poll).await;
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

/// The stored backup, and why old ones could not be pruned.
async fn back_up(
    spec: &BackupSpec,
    connection: &Connection,
    context: &Context,
) -> Result<(BackupStatus, Option<StoreError>), BackupError> {
    let server = connection.server().await.map_err(|_| BackupError::NotReady)?;
    let series = open(spec, connection, context).await?;
    series.check().await?;
    let reader = connection.reader();
    // With one request at a time, a reconcile never waits for more than one of the rate limit's tokens.
    let scan = Scan { reader: &reader, only: None, lanes: 1, progress: &|_, _| {} };
    let backup = capture(scan, server.version.clone()).await?;

    // Checked last, so that a wipe during the read is noticed too.
    let evidence = data_loss::gather(connection, &context.env).await.map_err(BackupError::Registry)?;
    if matches!(evidence, Evidence::Lost(1..) | Evidence::Unreadable) {
        return Err(BackupError::DataLoss);
    }
    if connection.hold().is_some() || !context.is_leader() {
        return Err(BackupError::NotReady);
    }
    let writer = format!("{:08x}", digest(&connection.registry.qualified()) >> 96);
    let (name, is_new) = series.add(&backup, &writer).await?;
    let stored = BackupStatus {
        object: series.location(&name),
        time: format!("{:.0}", name.taken_at),
        subjects: backup.summary.subjects as i64,
        versions: backup.summary.versions as i64,
        highest_id: backup.summary.highest_id(),
    };
    if is_new {
        let registry = &connection.registry;
        tracing::info!(registry = %registry.name, namespace = %registry.namespace, object = %stored.object, "backup stored");
    }
    drop(backup);
    Ok((stored, series.prune(&writer, spec.keep.unsigned_abs() as usize).await.err()))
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

fn record(result: Result<(BackupStatus, Option<StoreError>), BackupError>, connection: &Connection, context: &Context) {
    let mut report = lock(&connection.backup);
    let before = report.clone();
    match result {
        Ok((stored, unpruned)) => {
            report.stored = Some(stored);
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
