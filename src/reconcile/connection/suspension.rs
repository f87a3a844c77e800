//! Decides when a connection is suspended, and when that ends.
//!
//! A loss of ids is only suspected at first, because a registry node may lag. If it lasts for the confirmation time,
//! the connection stays suspended until no id blocks writes and the restore has finished, or a user accepts the loss.
//!
//! A suspension stops writes, and usually reads.

use tokio::time::Instant;

use super::findings::Findings;
use super::id_messages;
use crate::api::{Reason, SchemaRegistry};
use crate::findings::Term;
use crate::findings::sentence;
use crate::ids::account::AccountedId;
use crate::ids::danger::ReissueRisk;
use crate::ids::loss::Loss;
use crate::reconcile::{RegistryFailure, Timings, key_of};

/// Why no resource may write through a connection.
#[derive(Clone, Debug, PartialEq)]
pub enum Suspension {
    /// The registry is replaying its storage.
    Loading,
    /// Known ids are gone, possibly only on a node that lags.
    Suspect { since: Instant },
    /// Known ids stayed gone for the confirmation time.
    Lost(Loss),
}

/// The result of comparing all known ids with a registry.
pub struct IdComparison<'a> {
    pub entries: &'a [AccountedId<'a>],
    pub findings: &'a Findings,
    /// The value of the accept-identity annotation. A user accepts a loss by changing it.
    pub epoch: Option<&'a str>,
}

impl Suspension {
    pub fn loss(&self) -> Option<&Loss> {
        if let Suspension::Lost(loss) = self { Some(loss) } else { None }
    }

    /// Whether resources may still read the registry, so that those which need no write stay Ready.
    pub fn allows_reads(&self) -> bool {
        self.loss().is_some_and(Loss::concerns_only_writes)
    }

    /// The error for the resources that use the registry. It names no id, so that it stays the same during a restore.
    pub fn error(&self, resource: &SchemaRegistry) -> RegistryFailure {
        let registry = key_of(resource).name;
        let is_transient = !matches!(self, Suspension::Lost(_));
        let unavailable = |message| RegistryFailure::of_registry(Reason::RegistryUnavailable, message, is_transient);
        match self {
            Suspension::Loading => {
                unavailable(sentence!("{registry} is still loading its schemas", registry = Term::registry(&registry)))
            }
            Suspension::Suspect { .. } => unavailable(sentence!(
                "{registry} does not return versions that it had",
                registry = Term::registry(&registry)
            )),
            Suspension::Lost(_) => RegistryFailure::of_registry(
                Reason::RegistryIdentityChanged,
                id_messages::stopped(resource),
                is_transient,
            ),
        }
    }

    /// The suspension that follows a comparison. None allows writes.
    pub fn next(
        current: Option<&Suspension>,
        found: &IdComparison<'_>,
        now: Instant,
        timings: &Timings,
    ) -> Option<Self> {
        let Findings { danger, blocking, is_restoring, .. } = found.findings;
        let is_loss = *danger == ReissueRisk::Loss;
        match current {
            None | Some(Suspension::Loading) if is_loss => Some(Suspension::Suspect { since: now }),
            None | Some(Suspension::Loading) => None,

            Some(Suspension::Suspect { .. }) if !is_loss && !is_restoring => None,
            Some(Suspension::Suspect { since }) if now < *since + timings.data_loss_confirmation => current.cloned(),
            Some(Suspension::Suspect { .. }) => {
                let loss = Loss { epoch: found.epoch.map(str::to_owned), ..Loss::default() };
                Some(Suspension::Lost(loss.with_ids_of(found.entries)))
            }

            Some(Suspension::Lost(loss)) if is_loss => Some(Suspension::Lost(loss.with_ids_of(found.entries))),
            Some(Suspension::Lost(_)) if blocking.is_empty() && !is_restoring => None,
            Some(Suspension::Lost(_)) => current.cloned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use rstest::rstest;

    use super::*;

    fn findings(danger: ReissueRisk, blocking: &str) -> Findings {
        Findings { danger, blocking: blocking.parse().unwrap(), ..Findings::intact() }
    }

    #[rstest]
    #[case::intact("", Findings::intact(), 0, "")]
    #[case::missing_ids_stop_nobody("", findings(ReissueRisk::IdsMissing, ""), 0, "")]
    #[case::loss_is_suspected_first("", findings(ReissueRisk::Loss, "3"), 99, "Suspect")]
    #[case::node_may_still_lag("Suspect", findings(ReissueRisk::Loss, "3"), 9, "Suspect")]
    #[case::loss_is_confirmed("Suspect", findings(ReissueRisk::Loss, "3"), 10, "Lost")]
    #[case::restore_began_at_once_and_was_interrupted("Suspect", Findings { is_restoring: true, ..Findings::intact() }, 10, "Lost")]
    #[case::node_has_caught_up("Suspect", Findings::intact(), 10, "")]
    #[case::awaited_id_is_only_reserved("Lost", findings(ReissueRisk::IdsMissing, "3"), 99, "Lost")]
    #[case::highest_id_is_unreadable("Lost", findings(ReissueRisk::Unknown, "3"), 99, "Lost")]
    #[case::restore_is_running("Lost", Findings { is_restoring: true, ..Findings::intact() }, 99, "Lost")]
    #[case::only_ids_of_backups_are_missing("Lost", findings(ReissueRisk::IdsMissing, ""), 99, "")]
    fn a_confirmed_loss_suspends_until_no_id_blocks(
        #[case] current: &str,
        #[case] findings: Findings,
        #[case] seconds: u64,
        #[case] expected: &str,
    ) {
        let since = Instant::now();
        let named = |name| match name {
            "Suspect" => Some(Suspension::Suspect { since }),
            "Lost" => Some(Suspension::Lost(Loss::default())),
            _ => None,
        };
        let comparison = IdComparison { entries: &[], findings: &findings, epoch: None };
        let now = since + Duration::from_secs(seconds);

        let next = Suspension::next(named(current).as_ref(), &comparison, now, &Timings::REAL);

        assert_eq!(next.as_ref().map(std::mem::discriminant), named(expected).as_ref().map(std::mem::discriminant));
    }
}
