//! Why a connection is suspended, and when that ends. Pure.

use tokio::time::Instant;

use crate::api::{ACCEPT_IDENTITY_ANNOTATION, Reason};
use crate::reconcile::{ObjectKey, RegistryFailure, Timings};

/// The result of checking the newest recorded versions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// At least one recorded version still has its id.
    Intact,
    /// Every version that could be checked is lost. The count is zero if no version is recorded.
    Lost(usize),
    /// Versions are recorded, but none could be read.
    Unreadable,
}

/// Why no resource may use a connection.
#[derive(Clone, Debug, PartialEq)]
pub enum Hold {
    /// The registry is replaying its storage.
    Loading,
    /// Recorded versions are missing, possibly only on a node that lags.
    Suspect { since: Instant, epoch: Option<String> },
    /// The recorded versions stayed missing. `epoch` is the accept-identity annotation at that time.
    IdentityChanged { epoch: Option<String> },
}

/// The command that makes the operator forget the versions recorded so far.
pub fn accept_command(registry: &ObjectKey) -> String {
    let object = match registry.is_cluster_scoped() {
        true => format!("rcregistry {}", registry.name),
        false => format!("rregistry {} --namespace {}", registry.name, registry.namespace),
    };
    // Flux removes annotations that kubectl's default field manager owns.
    format!(
        "kubectl annotate --field-manager=flux-client-side-apply --overwrite {object} {ACCEPT_IDENTITY_ANNOTATION}=$(date +%s)"
    )
}

impl Hold {
    pub fn error(&self, key: &ObjectKey) -> RegistryFailure {
        let registry = &key.name;
        let (reason, problem) = match self {
            Hold::Loading => (Reason::RegistryUnavailable, "is still loading its schemas".to_owned()),
            Hold::Suspect { .. } => (Reason::RegistryUnavailable, "does not return versions that it had".to_owned()),
            Hold::IdentityChanged { .. } => (
                Reason::RegistryIdentityChanged,
                format!(
                    "has lost versions that it had, so new schemas could reuse the ids in existing messages; restore its data, or allow writes again with: {}",
                    accept_command(key)
                ),
            ),
        };
        let message = format!("registry {registry:?} {problem}");
        RegistryFailure::of_registry(reason, message, reason == Reason::RegistryUnavailable)
    }

    /// The next state after a data-loss check of a ready registry. None lifts the suspension.
    pub(crate) fn next(
        &self,
        evidence: Evidence,
        current_epoch: &Option<String>,
        now: Instant,
        timings: &Timings,
    ) -> Option<Hold> {
        match self {
            Hold::Loading => None,
            _ if evidence == Evidence::Intact => None,
            Hold::Suspect { epoch, .. } | Hold::IdentityChanged { epoch } if epoch != current_epoch => None,
            Hold::Suspect { since, epoch } if now >= *since + timings.data_loss_confirmation => {
                Some(Hold::IdentityChanged { epoch: epoch.clone() })
            }
            _ => Some(self.clone()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn confirmed_data_loss_suspends_until_it_is_recovered_or_accepted() {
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
            let now = since + Duration::from_secs(seconds);
            assert_eq!(hold.next(evidence, &epoch, now, &Timings::REAL).as_ref(), expected);
        }
    }
}
