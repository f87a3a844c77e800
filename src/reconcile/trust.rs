//! Suspends a connection while its registry responds but cannot be trusted: it is loading, or has lost its data.

use tokio::time::Instant;

use super::connection::Connection;
use super::env::Env;
use super::error::RegistryFailure;
use super::hold::{Evidence, Hold};
use super::identity;

/// Fails, and suspends the connection, if the registry is loading.
pub async fn check_ready(connection: &Connection) -> Result<(), RegistryFailure> {
    match connection.client.is_loading().await {
        Ok(false) => connection.hold().map_or(Ok(()), |hold| Err(hold.error(&connection.registry))),
        Ok(true) => Err(connection.suspend(Hold::Loading)),
        Err(error) => connection.track(Err(error)),
    }
}

/// Fails, and suspends the connection, if at least `threshold` recorded versions are lost.
pub async fn check_identity(connection: &Connection, env: &Env, threshold: usize) -> Result<(), RegistryFailure> {
    let epoch = identity::epoch(env, &connection.registry);
    match identity::gather(connection, env).await? {
        Evidence::Lost(lost) if lost >= threshold => {
            Err(connection.suspend(Hold::Suspect { since: Instant::now(), epoch }))
        }
        _ => Ok(()),
    }
}
