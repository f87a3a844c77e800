//! Suspends a connection while its registry responds but cannot be trusted: it is loading, or has lost its data.

use tokio::time::Instant;

use super::hold::{Evidence, Hold, accept_command};
use super::{Connection, data_loss};
use crate::api::Reason;
use crate::reconcile::env::Env;
use crate::reconcile::failure::RegistryFailure;

/// Fails, and suspends the connection, if the registry is loading.
pub async fn check_ready(connection: &Connection) -> Result<(), RegistryFailure> {
    if connection.is_loading().await? {
        return Err(connection.suspend(Hold::Loading));
    }
    connection.hold().map_or(Ok(()), |hold| Err(hold.error(&connection.registry)))
}

/// Fails, and suspends the connection, if at least `threshold` recorded versions are lost.
pub async fn check_identity(connection: &Connection, env: &Env, threshold: usize) -> Result<Evidence, RegistryFailure> {
    let epoch = data_loss::epoch(env, &connection.registry);
    match data_loss::gather(connection, env).await? {
        Evidence::Lost(lost) if lost >= threshold => {
            Err(connection.suspend(Hold::Suspect { since: Instant::now(), epoch }))
        }
        evidence => Ok(evidence),
    }
}

/// Must pass before a write. Unlike a read, a write needs proof that the recorded versions are still there.
pub async fn check_intact(connection: &Connection, env: &Env) -> Result<(), RegistryFailure> {
    if check_identity(connection, env, 1).await? != Evidence::Unreadable {
        return Ok(());
    }
    let message = format!(
        "registry {:?} returns none of the versions that other Schemas recorded, so it may have lost its data; let its \
         account read those subjects, or if nothing is lost, run: {}",
        connection.registry.name,
        accept_command(&connection.registry)
    );
    Err(RegistryFailure::transient(Reason::RegistryError, message))
}
