//! Suspends a connection while its registry responds but cannot be trusted: it is loading, or has lost its data.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::connection::Connection;
use super::context::{Context, is_paused};
use super::schema::plan::READBACK_PATIENCE;
use super::trouble::Trouble;
use super::witnesses::{self, Evidence};
use crate::api::{ACCEPT_IDENTITY_ANNOTATION, Reason};

const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// Why no resource may use a connection.
#[derive(Clone, Debug, PartialEq)]
pub enum Hold {
    /// The registry is replaying its storage.
    Loading,
    /// Recorded versions are missing, possibly only on a node that lags.
    Suspect { since: Instant, epoch: Option<String> },
    /// They stayed missing. `epoch` is the accept-identity annotation at that time.
    IdentityChanged { epoch: Option<String> },
}

impl Hold {
    pub fn error(&self, registry: &str) -> Trouble {
        let (reason, problem) = match self {
            Hold::Loading => (Reason::RegistryUnavailable, "is still loading its schemas".to_owned()),
            Hold::Suspect { .. } => (Reason::RegistryUnavailable, "does not return versions that it had".to_owned()),
            Hold::IdentityChanged { .. } => (
                Reason::RegistryIdentityChanged,
                format!(
                    "has lost versions that it had, so new schemas could reuse the ids in existing messages; restore its data, or allow writes again with: kubectl annotate --overwrite rregistry {registry} {ACCEPT_IDENTITY_ANNOTATION}=$(date +%s)"
                ),
            ),
        };
        let message = format!("registry {registry:?} {problem}");
        Trouble { reason, message, passes: reason == Reason::RegistryUnavailable, is_of_subject: false }
    }

    /// The hold after new evidence from a registry that is ready.
    fn next(&self, evidence: Evidence, current_epoch: &Option<String>, now: Instant) -> Option<Hold> {
        match self {
            Hold::Loading => None,
            _ if evidence == Evidence::Intact => None,
            Hold::Suspect { epoch, .. } | Hold::IdentityChanged { epoch } if epoch != current_epoch => None,
            Hold::Suspect { since, epoch } if now >= *since + READBACK_PATIENCE => {
                Some(Hold::IdentityChanged { epoch: epoch.clone() })
            }
            _ => Some(self.clone()),
        }
    }
}

/// Fails, and suspends the connection, if the registry is loading.
pub async fn check_ready(connection: &Connection) -> Result<(), Trouble> {
    match connection.client.is_loading().await {
        Ok(false) => connection.hold().map_or(Ok(()), |hold| Err(hold.error(&connection.registry.name))),
        Ok(true) => Err(connection.suspend(Hold::Loading)),
        Err(error) => connection.track(Err(error)),
    }
}

/// Fails, and suspends the connection, if at least `threshold` recorded versions are lost.
pub async fn check_identity(connection: &Connection, context: &Context, threshold: usize) -> Result<(), Trouble> {
    let epoch = witnesses::epoch(context, &connection.registry);
    match witnesses::gather(connection, context).await? {
        Evidence::Lost(lost) if lost >= threshold => {
            Err(connection.suspend(Hold::Suspect { since: Instant::now(), epoch }))
        }
        _ => Ok(()),
    }
}

/// Confirms or lifts holds for as long as the connection exists.
pub async fn monitor(connection: &Connection, context: &Context) {
    let registry = &connection.registry;
    loop {
        sleep(POLL_INTERVAL).await;
        let is_active = !connection.is_open() && context.registries.get(registry).is_some_and(|it| !is_paused(&*it));
        let Some(hold) = connection.hold().filter(|_| is_active) else { continue };
        if connection.client.is_loading().await != Ok(false) {
            continue;
        }
        let Ok(evidence) = witnesses::gather(connection, context).await else { continue };
        let next = hold.next(evidence, &witnesses::epoch(context, registry), Instant::now());
        if next.as_ref() != Some(&hold) {
            // The cached global level may have been read while the registry was incomplete.
            if let Ok(global) = connection.client.global().await {
                connection.set_global(global);
            }
            connection.set_hold(next);
            context.wake_registries.wake(registry.clone());
            context.wake_dependents(registry);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loss_is_confirmed_and_ends_only_by_recovery_or_acceptance() {
        let since = Instant::now();
        let (suspect, changed) = (Hold::Suspect { since, epoch: None }, Hold::IdentityChanged { epoch: None });
        for (hold, evidence, epoch, seconds, expected) in [
            (&suspect, Evidence::Lost(2), None, 9, Some(&suspect)),
            (&suspect, Evidence::Lost(2), None, 10, Some(&changed)),
            (&suspect, Evidence::Intact, None, 10, None),
            (&changed, Evidence::Lost(0), None, 99, Some(&changed)),
            (&changed, Evidence::Intact, None, 99, None),
            (&changed, Evidence::Lost(0), Some("1".to_owned()), 99, None),
        ] {
            assert_eq!(hold.next(evidence, &epoch, since + Duration::from_secs(seconds)).as_ref(), expected);
        }
    }
}
