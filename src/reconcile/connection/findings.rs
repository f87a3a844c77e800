//! The result of the last comparison of a connection's known ids, as the sets that checks and messages need.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;

use crate::ids::account::{AccountedId, HighestIssuedIds, IdState};
use crate::ids::danger::{ReissueRisk, danger, danger_of};
use crate::ids::known::{IdRecord, LastSeen, RecordSource};
use crate::ids::set::{Id, IdSet};
use crate::ids::snapshot::Snapshot;
use crate::ids::timeline::{Declarations, Timeline};
use crate::reconcile::key_of;

#[derive(Clone, Debug, PartialEq)]
pub struct Findings {
    pub danger: ReissueRisk,
    /// The ids that the registry no longer serves, for no known reason.
    pub missing: IdSet,
    /// The ids that now stand for another schema.
    pub reissued: IdSet,
    pub unreadable: IdSet,
    /// The ids whose records lack the registry's spelling, and that pass only because the other ids prove the registry.
    pub respelled: IdSet,
    /// The ids of backups that were deleted on purpose.
    pub deleted: IdSet,
    /// The ids that the registry still serves, although their versions were deleted permanently.
    pub unlisted: IdSet,
    /// The ids that block all writes.
    pub blocking: IdSet,
    /// The missing and reissued ids that a backup holds.
    pub in_backups: IdSet,
    /// The missing and reissued ids in the statuses of this connection's Schemas.
    pub in_statuses: IdSet,
    /// The missing and reissued ids in the statuses of consumers, and of other connections' Schemas.
    pub in_other_statuses: IdSet,
    /// The Schemas of `in_statuses`, as `namespace/name`.
    pub schemas: BTreeSet<String>,
    /// The missing and reissued ids by subject, except those of other connections.
    pub subjects: BTreeMap<String, IdSet>,
    /// The ids that the deleted-ids annotation names, although they are in use. Their loss would go unnoticed.
    pub exempt_in_use: IdSet,
    /// Whether the registry is still in IMPORT mode after a loss.
    pub is_restoring: bool,
    /// Since when ids have been gone, while that may still be due to a lagging node.
    pub unconfirmed_since: Option<Instant>,
}

impl Findings {
    pub fn intact() -> Findings {
        Findings::of(&[], &HighestIssuedIds::default())
    }

    /// Sorts the known ids into the sets. `issued` has the highest id that each context has issued.
    pub fn of(entries: &[AccountedId<'_>], issued: &HighestIssuedIds) -> Findings {
        let gone: Vec<_> = entries.iter().filter(|entry| entry.state.is_gone()).copied().collect();
        let mut schemas = BTreeSet::new();
        for entry in &gone {
            if let RecordSource::Status(schema) = entry.known.source {
                schemas.insert(key_of(schema).qualified());
            }
        }

        let own = gone.iter().filter(|entry| !matches!(entry.known.source, RecordSource::OtherStatus));
        let mut by_subject = BTreeMap::<_, Vec<_>>::new();
        for AccountedId { known, .. } in own {
            for subject in known.subjects() {
                by_subject.entry(subject).or_default().push(known.id);
            }
        }
        let subjects =
            by_subject.into_iter().map(|(subject, ids)| (subject.to_owned(), IdSet::from_iter(ids))).collect();
        let enforced_ids = |state| ids_where(entries, |entry| entry.state == state && !entry.known.only_warns());
        Findings {
            danger: danger(entries, issued),
            missing: enforced_ids(IdState::Missing),
            reissued: enforced_ids(IdState::Reissued),
            unreadable: enforced_ids(IdState::Unknown),
            respelled: IdSet::default(),
            deleted: ids_where(entries, |entry| entry.state == IdState::Deleted && entry.known.is_from_backup()),
            unlisted: ids_where(entries, |entry| entry.state == IdState::Unlisted),
            blocking: ids_where(entries, |entry| danger_of(entry, issued) >= ReissueRisk::Unknown),
            in_backups: ids_where(&gone, |entry| entry.known.is_from_backup()),
            in_statuses: ids_where(&gone, |entry| matches!(entry.known.source, RecordSource::Status(_))),
            in_other_statuses: ids_where(&gone, |entry| {
                matches!(entry.known.source, RecordSource::OtherStatus | RecordSource::Consumer)
            }),
            schemas,
            subjects,
            exempt_in_use: IdSet::default(),
            is_restoring: false,
            unconfirmed_since: None,
        }
    }

    /// Whether every id of the backups is present, or gone on purpose.
    pub fn accounts_for_backups(&self) -> bool {
        self.in_backups.is_empty() && self.unreadable.is_empty()
    }

    /// The ids that this connection reports as gone. Another connection reports those of its own Schemas.
    pub fn gone(&self) -> IdSet {
        self.in_backups.union(&self.in_statuses).union(&self.blocking)
    }

    /// Returns what the backup of this listing has to record about the ids that were deleted on purpose. `given_up` has
    /// those that were declared deleted.
    pub fn declarations(&self, earlier: &Timeline, given_up: &IdSet, listing: &Snapshot) -> Declarations {
        let mut listed = HighestIssuedIds::default();
        for id in listing.highest_ids().iter() {
            listed.raise(id);
        }

        let newly_deleted = self.deleted.union(&self.unlisted).union(given_up);
        Declarations {
            deleted_ids: earlier.next_deleted_ids(&newly_deleted, &self.in_backups),
            // Only an id above all listed ones is at risk of being issued again.
            unlisted_ids: self.unlisted.iter().filter(|id| !listed.covers(*id)).collect(),
            ..Declarations::default()
        }
    }

    /// Whether the id was missing or unreadable.
    pub fn lacks(&self, id: Id<'_>) -> bool {
        self.missing.contains(id) || self.unreadable.contains(id)
    }

    /// Whether no id is gone or unreadable, so that the monitor need not poll for its return.
    pub fn has_nothing_to_follow(&self) -> bool {
        self.danger == ReissueRisk::Safe && self.unreadable.is_empty()
    }
}

/// Returns the next [`Findings::unconfirmed_since`]. An id that is newly gone starts the `confirmation` time again.
pub fn unconfirmed_since(
    entries: &[AccountedId<'_>],
    previous: Option<&Findings>,
    now: Instant,
    confirmation: Duration,
) -> Option<Instant> {
    // A Schema lists an id as missing only after that time. A backup may have been read from the lagging node.
    let is_confirmed = |known: &IdRecord<'_>| known.last_seen == LastSeen::Gone && !known.is_from_backup();
    let gone = ids_where(entries, |entry| entry.state.is_gone() && !is_confirmed(&entry.known));
    if gone.is_empty() {
        return None;
    }
    let Some(previous) = previous else { return Some(now) };
    let gone_before = previous.gone().union(&previous.missing).union(&previous.reissued);
    if gone.iter().any(|id| !gone_before.contains(id)) {
        return Some(now);
    }
    previous.unconfirmed_since.filter(|since| now < *since + confirmation)
}

/// Returns the ids that the deleted-ids annotation names, although the registry still has them.
pub fn exempt_in_use(entries: &[AccountedId<'_>], deleted_ids: &IdSet) -> IdSet {
    ids_where(entries, |entry| entry.state == IdState::Present && deleted_ids.contains(entry.known.id))
}

fn ids_where(entries: &[AccountedId<'_>], select: impl Fn(&AccountedId<'_>) -> bool) -> IdSet {
    entries.iter().filter(|entry| select(entry)).map(|entry| entry.known.id).collect()
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::ids::account::account;
    use crate::ids::test_data::{issued, observations};

    /// The ids of two comparisons, the seconds between them, and the second at which the doubt began.
    #[rstest]
    #[case::node_has_caught_up("nothing same same", "same same same", 1, None)]
    #[case::newly_gone("same same same", "nothing same same", 99, Some(99))]
    #[case::node_may_still_lag("nothing same same", "nothing same same", 9, Some(0))]
    #[case::confirmed("nothing same same", "nothing same same", 10, None)]
    #[case::another_id_goes("nothing same same", "nothing nothing same", 10, Some(10))]
    #[case::only_a_backup_lacks_it("same same same", "nothing,gone same same", 1, Some(1))]
    fn a_missing_id_is_confirmed_by_time(
        #[case] first: &str,
        #[case] second: &str,
        #[case] seconds: u64,
        #[case] expected: Option<u64>,
    ) {
        let (start, confirmation, issued) = (Instant::now(), Duration::from_secs(10), issued(3));
        let at = |seconds| start + Duration::from_secs(seconds);
        let entries = account(&observations(first), &issued);
        let mut previous = Findings::of(&entries, &issued);
        previous.unconfirmed_since = unconfirmed_since(&entries, None, start, confirmation);

        let entries = account(&observations(second), &issued);

        assert_eq!(unconfirmed_since(&entries, Some(&previous), at(seconds), confirmation), expected.map(at));
    }
}
