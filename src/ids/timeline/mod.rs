//! Follows each id through a series of backups, and finds the *base*: the backup that a restore should return to.
//!
//! The base is not always the newest backup, which may have been taken after a wipe or during a restore. A backup is
//! identified by its position in the series, oldest first. Beyond the terms of [`crate::ids`]:
//!
//! - A backup *contradicts* earlier ones if it has another schema under one of their ids, or is of another registry.
//!   The ids that only such backups hold are *disputed*, and are not restored: an id keeps its first schema.
//! - An id is *outlived* if it disappeared before the operator tracked it, and the registry has stayed in use. Its
//!   absence causes a warning, but blocks no write.
//! - For the operator, a backup is its *own* if its registry resource wrote it, and *foreign* if another one did.

mod push;

use std::collections::BTreeSet;

use k8s_openapi::jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::account::HighestIssuedIds;
use super::known::{IdRecord, LastSeen, RecordSource, RecordedSchema};
use super::set::{Id, IdSet};
use super::snapshot::{IdHolder, Snapshot};

/// What a backup says about the ids of earlier ones. It is `summary.ledger` in the file.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Declarations {
    /// The ids of earlier backups that are gone on purpose.
    #[serde(skip_serializing_if = "IdSet::is_empty")]
    pub deleted_ids: IdSet,
    /// Those of them that nobody gave up, and that the registry would issue again once it forgets their schemas.
    #[serde(skip_serializing_if = "IdSet::is_empty")]
    pub unlisted_ids: IdSet,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epoch: Option<Epoch>,
    /// The ids that only backups from before this Unix time hold do not stop the operator.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outlived_millis: Option<i64>,
}

/// The time after an accepted loss.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Epoch {
    /// The value of the accept-identity annotation.
    pub name: String,
    /// Backups from before this Unix time no longer count.
    pub since_millis: i64,
}

/// The metadata of one backup.
#[derive(Clone, Debug, Default)]
pub struct Facts {
    pub taken_at: Timestamp,
    /// Identifies the registry resource that wrote it. None for the command line.
    pub writer: Option<String>,
    pub is_partial: bool,
    /// Whether a context was in IMPORT mode.
    pub is_importing: bool,
    /// The highest id that each context had issued: its *counter*.
    pub issued: HighestIssuedIds,
    /// None in a backup of release 0.3.0.
    pub declarations: Option<Declarations>,
}

/// What the series knows about an id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IdHistory {
    /// No later backup lacks it.
    Held,
    /// An evident loss took it: ids were reissued, the counter fell, or a restore followed. `at` is the first backup
    /// that lacks it.
    Lost {
        at: usize,
    },
    /// It is gone, and nothing says why.
    Missing {
        at: usize,
    },
    Deleted,
}

/// One id with one schema. A reissued id has a record for each of its schemas.
#[derive(Clone, Debug)]
pub struct Record {
    /// The id, the hashes of its schema, and one version that had it.
    pub held: IdHolder,
    /// The position of the newest backup that holds it.
    pub seen_in: usize,
    pub fate: IdHistory,
    /// Whether every backup that holds it contradicts earlier ones.
    is_disputed: bool,
    /// Whether its absence only warns.
    is_outlived: bool,
    /// See [`Declarations::unlisted_ids`].
    is_unlisted: bool,
}

impl Record {
    pub fn known(&self) -> IdRecord<'_> {
        let IdHolder { meaning, subject, version, schema_type, is_live, .. } = &self.held;
        IdRecord {
            id: self.held.id(),
            subject,
            version: *version,
            other_subjects: &self.held.other_subjects,
            schema_type: *schema_type,
            recorded: RecordedSchema::Meaning(*meaning),
            source: if self.is_outlived { RecordSource::OutlivedBackup } else { RecordSource::Backup },
            last_seen: match self.fate {
                IdHistory::Held if *is_live => LastSeen::Live,
                IdHistory::Held => LastSeen::SoftDeleted,
                IdHistory::Deleted if self.is_unlisted => LastSeen::Unlisted,
                _ => LastSeen::Gone,
            },
        }
    }

    /// Whether it is deleted, but must not be issued again.
    pub fn is_unlisted(&self) -> bool {
        self.fate == IdHistory::Deleted && self.is_unlisted
    }

    /// The position of the first backup that lacks it.
    pub fn gone_at(&self) -> Option<usize> {
        match self.fate {
            IdHistory::Lost { at } | IdHistory::Missing { at } => Some(at),
            IdHistory::Held | IdHistory::Deleted => None,
        }
    }

    /// Whether a backup that lacks it has lost something.
    fn counts(&self) -> bool {
        self.fate != IdHistory::Deleted && !self.is_disputed && !self.is_outlived
    }
}

/// The registry resource for which the operator reads a series.
#[derive(Clone, Debug)]
pub struct SeriesOwner {
    /// The [`Facts::writer`] of this resource's backups.
    pub writer: String,
    /// Whether it has the accept-identity annotation, which backups of release 0.3.0 do not record.
    pub has_accepted_a_loss: bool,
}

/// The ids of a series of backups, and what became of each.
#[derive(Clone, Debug, Default)]
pub struct Timeline {
    /// None for the command line.
    owner: Option<SeriesOwner>,
    backups: Vec<Facts>,
    records: Vec<Record>,
    /// The high ids that restores have imported to move the counter past the lost ids.
    placeholders: IdSet,
    /// The newest backup with a new placeholder, which shows that somebody restored.
    restored_at: Option<usize>,
    base: Option<usize>,
    /// Backups from before this Unix time no longer count.
    since_millis: i64,
    /// The values of the accept-identity annotation that backups have recorded.
    epoch_names: BTreeSet<String>,
}

impl Timeline {
    /// Creates the operator's timeline. Unlike the default one, it ignores foreign backups once it has its own, and
    /// lets ids be outlived, so that an upgrade does not stop a registry that is in use.
    pub fn for_operator(owner: SeriesOwner) -> Timeline {
        Timeline { owner: Some(owner), ..Timeline::default() }
    }

    /// Whether the registry has a placeholder that no backup so far has.
    pub fn was_restored_since(&self, snapshot: &Snapshot) -> bool {
        snapshot.placeholders.iter().any(|id| !self.placeholders.contains(id))
    }

    /// The Unix time just after the newest backup that holds an outlived id. Each new backup records it again, because
    /// the backups from which it was derived may be pruned.
    pub fn outlived_millis(&self) -> Option<i64> {
        let outlived = self.records.iter().filter(|record| record.is_outlived && record.fate != IdHistory::Deleted);
        outlived.map(|record| self.backups[record.seen_in].taken_at.as_millisecond() + 1).max()
    }

    fn is_own(&self, facts: &Facts) -> bool {
        self.owner.as_ref().is_some_and(|owner| facts.writer.as_ref() == Some(&owner.writer))
    }

    fn is_foreign(&self, facts: &Facts) -> bool {
        self.owner.is_some() && facts.writer.is_some() && !self.is_own(facts)
    }

    /// Whether a backup is foreign, and the operator has its own to decide by.
    fn is_ignored(&self, facts: &Facts) -> bool {
        self.is_foreign(facts) && self.backups.iter().any(|backup| self.is_own(backup))
    }

    /// The position of the backup to return to. If no backup qualifies, it is the newest.
    pub fn base(&self) -> Option<usize> {
        self.base.or(self.backups.len().checked_sub(1))
    }

    pub fn backup(&self, position: usize) -> &Facts {
        &self.backups[position]
    }

    /// The position of the newest backup that contradicts the base, as long as nobody has chosen between them.
    pub fn contested_by(&self) -> Option<usize> {
        let disputed = self.records.iter().filter(|record| record.is_disputed && record.fate != IdHistory::Deleted);
        disputed.map(|record| record.seen_in).max()
    }

    /// Every id with its first schema, including the deleted ones.
    pub fn records(&self) -> impl Iterator<Item = &Record> {
        self.records.iter().filter(|record| !record.is_disputed)
    }

    /// The ids that a registry has to account for.
    pub fn known(&self) -> impl Iterator<Item = IdRecord<'_>> {
        self.records().filter(|record| record.fate != IdHistory::Deleted || record.is_unlisted).map(Record::known)
    }

    /// The ids that an evident loss took.
    pub fn lost_ids(&self) -> IdSet {
        self.records()
            .filter(|record| matches!(record.fate, IdHistory::Lost { .. }))
            .map(|record| record.held.id())
            .collect()
    }

    /// The ids that are gone on purpose, and that no other schema has taken since.
    pub fn deleted_ids(&self) -> IdSet {
        let in_use: IdSet =
            self.records().filter(|record| record.fate != IdHistory::Deleted).map(|record| record.held.id()).collect();
        self.records().map(|record| record.held.id()).filter(|id| !in_use.contains(*id)).collect()
    }

    /// The ids that the next backup declares as deleted. It repeats earlier ones, because the backup that declared them
    /// may be pruned. An id that was issued again since, and is `gone` now, must not be among them.
    pub fn next_deleted_ids(&self, newly_deleted: &IdSet, gone: &IdSet) -> IdSet {
        let earlier =
            self.records.iter().filter(|record| record.fate == IdHistory::Deleted).map(|record| record.held.id());
        earlier.filter(|id| !gone.contains(*id)).collect::<IdSet>().union(newly_deleted)
    }

    /// The highest ids of all backups of the current epoch. Messages may also carry the ids of one that a restore
    /// skips.
    pub fn issued(&self) -> HighestIssuedIds {
        let mut issued = HighestIssuedIds::default();
        for facts in self.backups.iter().filter(|facts| facts.taken_at.as_millisecond() >= self.since_millis) {
            for (context, number) in &facts.issued.0 {
                issued.raise(Id { context, number: *number });
            }
        }
        issued
    }

    /// Whether another registry resource has written to the series after the owner did.
    pub fn is_shared(&self) -> bool {
        self.backups.iter().skip_while(|facts| !self.is_own(facts)).any(|facts| self.is_foreign(facts))
    }

    /// Whether this value of the accept-identity annotation accepts a loss that the series does not record yet.
    /// `was_set_now` says that the operator saw it being set.
    pub fn is_superseded_by(&self, epoch: &str, was_set_now: bool) -> bool {
        // An operator that writes declarations records the annotation, so a value that its backups lack is newer than
        // them.
        let would_have_recorded_it =
            self.backups.iter().any(|facts| facts.writer.is_some() && facts.declarations.is_some());
        !self.epoch_names.contains(epoch) && (was_set_now || would_have_recorded_it)
    }

    /// The epoch that the next backup records. A rebuilt cluster may lack the annotation, or have an older value.
    pub fn next_epoch(&self, annotation: Option<&str>, was_set_now: bool, now: Timestamp) -> Option<Epoch> {
        let name = match annotation {
            Some(name) if !self.epoch_names.contains(name) => name,
            _ => return self.last_recorded_epoch(),
        };
        let since_millis = if self.is_superseded_by(name, was_set_now) {
            let after_the_newest = self.backups.last().map_or(0, |newest| newest.taken_at.as_millisecond() + 1);
            now.as_millisecond().max(after_the_newest)
        } else {
            self.since_millis
        };
        Some(Epoch { name: name.to_owned(), since_millis })
    }

    fn last_recorded_epoch(&self) -> Option<Epoch> {
        let mut newest_first = self.backups.iter().rev().filter(|backup| !self.is_ignored(backup));
        newest_first.find_map(|backup| backup.declarations.as_ref()?.epoch.clone())
    }
}
