//! Opens a connection's prefix, and gives the ids of its backups to the connection.

use super::error::BackupError;
use crate::api::{BackupSpec, DataKind};
use crate::backup::store::connect::{Address, OpenedStore, connect};
use crate::backup::store::error::StoreError;
use crate::backup::store::followed::SeriesSoFar;
use crate::backup::store::keys::Identity;
use crate::backup::store::series::{Name, Series};
use crate::controller::context::Context;
use crate::controller::monitor::secrets;
use crate::reconcile::Connection;
use crate::reconcile::connection::id_check::evidence;
use crate::reconcile::connection::ledger::Backups;
use crate::registry::archive::model::digest;
use crate::registry::credentials::CredentialsError;
use crate::schema::encoding::decode_lossy;

/// Identifies the registry resource in the names of its backups.
pub fn writer(connection: &Connection) -> String {
    format!("{:08x}", digest(&connection.registry.qualified()) >> 96)
}

/// Reads the new backups of the prefix, and gives their ids to the connection. An error does not take earlier ones away.
pub async fn read_series(
    spec: &BackupSpec,
    followed: &mut SeriesSoFar,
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

pub fn unread_newest<'a>(
    followed: &'a SeriesSoFar,
    connection: &Connection,
    context: &Context,
) -> Option<&'a (Name, StoreError)> {
    followed.unread_of_owner().filter(|_| !evidence::is_disposable(connection, &context.env))
}

pub fn note_unread_newest(followed: &SeriesSoFar, connection: &Connection, context: &Context) {
    let why = unread_newest(followed, connection, context).map(|(_, error)| error.to_string());
    connection.ledger.state().unread_backup = why;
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
            Identity::Keys(data.into_iter().map(|(key, bytes)| (key, decode_lossy(&bytes).into_owned())).collect())
        }
        None if is_shared && spec.workload_identity == Some(true) => Identity::Own,
        None => return Err(BackupError::OwnIdentity),
    };
    let address = Address { url: &spec.url, endpoint: spec.endpoint.as_deref(), region: spec.region.as_deref() };
    // That advice is for a person at the command line.
    Ok(Series(OpenedStore { advice: None, ..connect(&address, &identity, connection.allows_link_local)? }))
}
