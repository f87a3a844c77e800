//! Records that a registry has lost schema ids, and decides which of them keep the loss from ending.
//!
//! For example, a wiped registry would issue id 7 again for another schema. Writes stop until the ids that Schemas use
//! are restored, and the registry's counter has reached the highest lost id. The parent module defines the terms.

use std::collections::HashSet;

use serde::{Deserialize, Serialize};

use super::account::{AccountedId, HighestIssuedIds, IdState};
use super::known::{LastSeen, RecordSource, RecordedSchema};
use super::set::IdSet;
use crate::api::recorded::{self, RecordedLoss};
use crate::api::{LossStatus, SchemaRegistry};
use crate::registry::archive::reader::MAX_VERSIONS;

/// Keeps the record at a few KiB. The ids that are left out are still recorded in the statuses of their Schemas.
const MAX_RANGES: usize = 300;

/// The lost ids. The record outlives the statuses and backups that proved the loss, so deleting those does not end it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Loss {
    /// The ids that have to stand for their schemas again.
    pub awaited_ids: IdSet,
    /// The highest id that each context lost. The registry has to show that it will not issue it again.
    pub highest_ids: IdSet,
    /// The accept-identity annotation at the time. Another value accepts the loss.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epoch: Option<String>,
}

impl Loss {
    /// The record in a registry resource's status.
    pub(crate) fn recorded_in(registry: &SchemaRegistry) -> Option<RecordedLoss> {
        let status = registry.status.as_ref()?;
        recorded::loss(status.loss.as_ref(), &status.conditions)
    }

    /// Parses a record. Returns None if it has no ids, or if they cannot be parsed.
    pub(crate) fn of_record(record: &RecordedLoss) -> Option<Loss> {
        let RecordedLoss::WithIds(LossStatus { awaited_ids, highest_ids, epoch }) = record else { return None };
        Some(Loss {
            awaited_ids: awaited_ids.parse().ok()?,
            highest_ids: highest_ids.parse().ok()?,
            epoch: epoch.clone(),
        })
    }

    /// Whether the only danger is that a write takes a lost id: no Schema awaits one, and none was reissued. A damaged
    /// record has no ids at all, and proves nothing.
    pub fn concerns_only_writes(&self) -> bool {
        self.awaited_ids.is_empty() && !self.highest_ids.is_empty()
    }

    pub fn to_status(&self) -> LossStatus {
        LossStatus {
            awaited_ids: self.awaited_ids.to_string(),
            highest_ids: self.highest_ids.to_string(),
            epoch: self.epoch.clone(),
        }
    }

    /// Adds the ids that are gone now. Those that had gone before the loss need not return.
    pub fn with_ids_of(&self, entries: &[AccountedId<'_>]) -> Loss {
        let gone = || entries.iter().filter(|entry| entry.state.is_gone() && !entry.known.only_warns());
        let awaited: IdSet = gone().filter(|entry| must_be_restored(entry)).map(|entry| entry.known.id).collect();
        let all: IdSet = gone().map(|entry| entry.known.id).collect();
        Loss {
            awaited_ids: self.awaited_ids.union(&awaited).last_ranges(MAX_RANGES),
            highest_ids: self.highest_ids.union(&all).highest_of_each_context().last_ranges(MAX_RANGES),
            epoch: self.epoch.clone(),
        }
    }

    /// The ids that keep the loss from ending. `given_up` has those that a user has declared deleted on purpose.
    pub fn outstanding(&self, entries: &[AccountedId<'_>], issued: &HighestIssuedIds, given_up: &IdSet) -> IdSet {
        let is_proof = |entry: &&AccountedId<'_>| entry.state.is_accounted_for() && entry.known.has_schema();
        let accounted_for: HashSet<_> = entries.iter().filter(is_proof).map(|entry| entry.known.id).collect();
        // The ranges were parsed from a status, and could be huge, so the iteration is bounded.
        let awaited = self.awaited_ids.iter().take(MAX_VERSIONS);
        let uncovered = self.highest_ids.iter().take(MAX_RANGES).filter(|id| !issued.covers(*id));
        awaited.chain(uncovered).filter(|id| !accounted_for.contains(id) && !given_up.contains(*id)).collect()
    }
}

/// Whether an id that is gone has to stand for its schema again before the loss ends.
fn must_be_restored(AccountedId { known, state }: &AccountedId<'_>) -> bool {
    // This id is of a Schema that uses another registry resource, which records its own loss.
    if matches!(known.source, RecordSource::OtherStatus) {
        return false;
    }
    let was_applied = matches!(known.recorded, RecordedSchema::Fingerprint { .. }) && known.last_seen != LastSeen::Gone;
    *state == IdState::Reissued || was_applied
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::ids::account::account;
    use crate::ids::test_data::{issued, observations};

    /// The loss took id 2 from a backup and id 3 from a status. Id 1 had gone from a status before.
    #[rstest]
    #[case::nothing_is_back("nothing,status,gone nothing nothing,status", 0, "", "3")]
    #[case::only_reserved("nothing,status,gone nothing nothing,status", 1003, "", "3")]
    #[case::status_id_is_back("nothing,status,gone nothing same,status", 3, "", "")]
    #[case::status_id_is_reissued("nothing,status,gone same other,status", 3, "", "3")]
    #[case::status_id_is_unreadable("nothing,status,gone same unreadable,status", 1003, "", "3")]
    #[case::schema_was_deleted("nothing,status,gone same", 1003, "", "3")]
    #[case::given_up("nothing,status,gone same", 2, "3", "")]
    fn a_loss_awaits_the_ids_that_it_took_from_statuses(
        #[case] later: &str,
        #[case] highest_issued: i64,
        #[case] given_up: &str,
        #[case] expected: &str,
    ) {
        let wiped = account(&observations("nothing,status,gone nothing nothing,status"), &issued(0));
        let loss = Loss::default().with_ids_of(&wiped);
        let issued = issued(highest_issued);

        let outstanding =
            loss.outstanding(&account(&observations(later), &issued), &issued, &given_up.parse().unwrap());

        assert_eq!(outstanding.to_string(), expected);
    }

    #[rstest]
    #[case::uncovered(1, "2")]
    #[case::covered(1002, "")]
    fn a_loss_remembers_its_highest_id_without_the_backups(#[case] highest_issued: i64, #[case] expected: &str) {
        let loss = Loss::default().with_ids_of(&account(&observations("same nothing"), &issued(1)));
        assert_eq!(loss.outstanding(&[], &issued(highest_issued), &IdSet::default()).to_string(), expected);
    }

    #[test]
    fn the_record_keeps_its_format() {
        let text = r#"{"awaitedIds":"2-3,:.eu:1","highestIds":"11,:.eu:1","epoch":"7"}"#;
        assert_eq!(serde_json::to_string(&serde_json::from_str::<Loss>(text).unwrap()).unwrap(), text);
    }
}
