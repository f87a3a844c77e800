//! What the last comparison of a connection's known ids found, in the form that checks and messages need. Pure.

use std::collections::BTreeSet;

use crate::ids::account::{Entry, Issued, State};
use crate::ids::danger::{Danger, danger, danger_of};
use crate::ids::known::Source;
use crate::ids::set::{Id, IdSet};
use crate::reconcile::key_of;

#[derive(Clone, Debug, PartialEq)]
pub struct Findings {
    pub danger: Danger,
    pub missing: IdSet,
    pub reissued: IdSet,
    pub unreadable: IdSet,
    pub deleted: IdSet,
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
            blocking: ids(&|entry| danger_of(entry, issued) >= Danger::Unknown),
            in_backups: ids(&|entry| is_gone(entry) && entry.known.is_from_backup()),
            in_statuses: ids(&|entry| is_gone(entry) && matches!(entry.known.source, Source::Status(_))),
            in_other_statuses: ids(&|entry| is_gone(entry) && matches!(entry.known.source, Source::OtherStatus)),
            schemas: schemas.collect(),
            exempt_in_use: IdSet::default(),
            is_restoring: false,
        }
    }

    /// The ids that this connection reports as gone. Another connection reports those of its own Schemas.
    pub fn gone(&self) -> IdSet {
        self.in_backups.union(&self.in_statuses).union(&self.blocking)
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
