//! What the last comparison of a connection's known ids found, in the form that checks and messages need. Pure.

use std::collections::BTreeSet;

use crate::ids::account::{Entry, Issued, State};
use crate::ids::danger::{Danger, danger, danger_of};
use crate::ids::known::Source;
use crate::ids::set::{Id, IdSet};
use crate::ids::snapshot::Snapshot;
use crate::ids::timeline::{Declarations, Timeline};
use crate::reconcile::key_of;

#[derive(Clone, Debug, PartialEq)]
pub struct Findings {
    pub danger: Danger,
    pub missing: IdSet,
    pub reissued: IdSet,
    pub unreadable: IdSet,
    pub deleted: IdSet,
    pub unlisted: IdSet,
    /// The ids because of which nothing may be written.
    pub blocking: IdSet,
    /// The missing and reissued ids that a backup holds.
    pub in_backups: IdSet,
    /// Those that the statuses of this connection's Schemas record.
    pub in_statuses: IdSet,
    /// Those that Schemas record through another connection.
    pub in_other_statuses: IdSet,
    /// The Schemas of `in_statuses`, as `namespace/name`.
    pub schemas: BTreeSet<String>,
    /// The ids that the deleted-ids annotation names, although they are in use. Their loss would go unnoticed.
    pub exempt_in_use: IdSet,
    /// Whether the registry is still in IMPORT mode after a loss.
    pub is_restoring: bool,
}

impl Findings {
    pub fn intact() -> Findings {
        Findings::of(&[], &Issued::default())
    }

    pub fn of(entries: &[Entry<'_>], issued: &Issued) -> Findings {
        let ids = |select: &dyn Fn(&Entry<'_>) -> bool| -> IdSet {
            entries.iter().filter(|entry| select(entry)).map(|entry| entry.known.id).collect()
        };
        let binding = |state| ids(&|entry| entry.state == state && !entry.known.only_warns());
        let is_gone = |entry: &Entry<'_>| entry.state.is_gone();
        let schemas = entries.iter().filter(|entry| is_gone(entry)).filter_map(|entry| match entry.known.source {
            Source::Status(schema) => Some(key_of(schema).qualified()),
            _ => None,
        });
        Findings {
            danger: danger(entries, issued),
            missing: binding(State::Missing),
            reissued: binding(State::Reissued),
            unreadable: binding(State::Unknown),
            deleted: ids(&|entry| entry.state == State::Deleted && entry.known.is_from_backup()),
            unlisted: ids(&|entry| entry.state == State::Unlisted),
            blocking: ids(&|entry| danger_of(entry, issued) >= Danger::Unknown),
            in_backups: ids(&|entry| is_gone(entry) && entry.known.is_from_backup()),
            in_statuses: ids(&|entry| is_gone(entry) && matches!(entry.known.source, Source::Status(_))),
            in_other_statuses: ids(&|entry| is_gone(entry) && matches!(entry.known.source, Source::OtherStatus)),
            schemas: schemas.collect(),
            exempt_in_use: IdSet::default(),
            is_restoring: false,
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

    /// What the backup of this listing says about the ids that went on purpose.
    pub fn declarations(&self, earlier: &Timeline, given_up: &IdSet, listing: &Snapshot) -> Declarations {
        let mut listed = Issued::default();
        listing.highest_ids().iter().for_each(|id| listed.raise(id));
        let newly_deleted = self.deleted.union(&self.unlisted).union(given_up);
        Declarations {
            deleted_ids: earlier.next_deleted_ids(&newly_deleted, &self.in_backups),
            unlisted_ids: self.unlisted.iter().filter(|id| !listed.covers(*id)).collect(),
            ..Declarations::default()
        }
    }

    /// Whether the id was not found, and is expected to stay that way.
    pub fn lacks(&self, id: Id<'_>) -> bool {
        self.missing.contains(id) || self.unreadable.contains(id)
    }

    pub fn has_nothing_to_follow(&self) -> bool {
        self.danger == Danger::Safe && self.unreadable.is_empty()
    }
}

pub fn exempt_in_use(entries: &[Entry<'_>], deleted_ids: &IdSet) -> IdSet {
    let present = entries.iter().filter(|entry| entry.state == State::Present).map(|entry| entry.known.id);
    present.filter(|id| deleted_ids.contains(*id)).collect()
}
