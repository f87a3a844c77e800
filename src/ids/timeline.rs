//! Follows each id through a series of backups, and finds the *base*: the backup that a restore should return to.
//!
//! The base is not always the newest backup, which may have been taken after a wipe or during a restore. A backup is
//! identified by its position in the series, oldest first. Beyond the terms of [`crate::ids`]:
//!
//! - A backup *contradicts* earlier ones if it has another schema under one of their ids, or is of another registry.
//!   The ids that only such backups hold are *disputed*, and are not restored: an id keeps its first schema.
//! - An id is *outlived* if it went before the operator tracked it, and the registry has stayed in use. It only warns.
//! - For the operator, a backup is its *own* if its registry resource wrote it, and *foreign* if another one did.

use std::collections::BTreeSet;

use k8s_openapi::jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::account::{Issued, Observation, Served, State, account};
use super::known::{Known, LastSeen, Recorded, Source};
use super::set::{Id, IdSet};
use super::snapshot::{Held, Snapshot};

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
    pub issued: Issued,
    /// None in a backup of release 0.3.0.
    pub declarations: Option<Declarations>,
}

/// What the series knows about an id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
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
    pub held: Held,
    /// The position of the newest backup that holds it.
    pub seen_in: usize,
    pub fate: Fate,
    /// Whether every backup that holds it contradicts earlier ones.
    is_disputed: bool,
    /// Whether its absence only warns.
    is_outlived: bool,
    /// See [`Declarations::unlisted_ids`].
    is_unlisted: bool,
}

impl Record {
    pub fn known(&self) -> Known<'_> {
        let Held { meaning, subject, version, schema_type, is_live, .. } = &self.held;
        Known {
            id: self.held.id(),
            subject,
            version: *version,
            schema_type: *schema_type,
            recorded: Recorded::Meaning(*meaning),
            source: if self.is_outlived { Source::OutlivedBackup } else { Source::Backup },
            last_seen: match self.fate {
                Fate::Held if *is_live => LastSeen::Live,
                Fate::Held => LastSeen::SoftDeleted,
                Fate::Deleted if self.is_unlisted => LastSeen::Unlisted,
                _ => LastSeen::Gone,
            },
        }
    }

    /// Whether it is deleted, but must not be issued again.
    pub fn is_unlisted(&self) -> bool {
        self.fate == Fate::Deleted && self.is_unlisted
    }

    /// The position of the first backup that lacks it.
    pub fn gone_at(&self) -> Option<usize> {
        match self.fate {
            Fate::Lost { at } | Fate::Missing { at } => Some(at),
            Fate::Held | Fate::Deleted => None,
        }
    }

    /// Whether a backup that lacks it has lost something.
    fn counts(&self) -> bool {
        self.fate != Fate::Deleted && !self.is_disputed && !self.is_outlived
    }
}

/// The registry resource for which the operator reads a series.
#[derive(Clone, Debug)]
pub struct Owner {
    pub writer: String,
    /// Whether it has the accept-identity annotation, which backups of release 0.3.0 do not record.
    pub has_accepted_a_loss: bool,
}

/// How a backup differs from those before it.
struct Changes {
    /// It cannot continue the earlier ones: it gives an id another meaning, or is of another registry.
    contradicts: bool,
    /// It contradicts them, its counter fell, or it has shrunk and kept none of their ids.
    shows_loss: bool,
    has_new_ids: bool,
}

/// The ids of a series of backups, and what became of each.
#[derive(Clone, Debug, Default)]
pub struct Timeline {
    /// None for the command line.
    owner: Option<Owner>,
    backups: Vec<Facts>,
    records: Vec<Record>,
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
    pub fn for_operator(owner: Owner) -> Timeline {
        Timeline { owner: Some(owner), ..Timeline::default() }
    }

    /// Adds the next backup, in the order of time.
    pub fn push(&mut self, facts: Facts, snapshot: Snapshot) {
        let position = self.backups.len();
        let is_ignored = self.is_ignored(&facts);
        self.backups.push(facts);
        if is_ignored {
            return;
        }

        self.apply_declarations();
        if self.was_restored_since(&snapshot) {
            self.restored_at = Some(position);
            self.placeholders = self.placeholders.union(&snapshot.placeholders);
        }

        let states = self.states(&snapshot);
        let mut changes = self.changes(&states, &snapshot);
        let outlives = self.outlives_earlier(&changes);
        let is_accepted_loss = outlives && changes.shows_loss && self.is_after_unrecorded_acceptance();
        if outlives {
            changes.contradicts = false;
        }

        let has_live_placeholder = snapshot.has_live_placeholder;
        self.update_fates(&states, &changes, outlives);
        self.record_ids(snapshot, changes.contradicts);
        if is_accepted_loss {
            self.start_epoch(self.newest().taken_at.as_millisecond());
        }

        if !changes.contradicts && !has_live_placeholder && self.can_be_base(&changes) {
            self.base = Some(position);
        }
    }

    /// Applies what the newest backup declares about earlier backups: which no longer count, and which only warn.
    fn apply_declarations(&mut self) {
        let Some(declarations) = &self.newest().declarations else { return };
        let epoch = declarations.epoch.clone();
        let outlived_millis = declarations.outlived_millis;

        if let Some(epoch) = epoch {
            self.epoch_names.insert(epoch.name);
            self.start_epoch(epoch.since_millis);
        }
        if let Some(millis) = outlived_millis
            && self.owner.is_some()
        {
            self.outlive_backups_before(millis);
        }
    }

    /// Whether the registry has a placeholder that no backup so far has.
    pub fn was_restored_since(&self, snapshot: &Snapshot) -> bool {
        snapshot.placeholders.iter().any(|id| !self.placeholders.contains(id))
    }

    fn outlive_backups_before(&mut self, millis: i64) {
        for record in &mut self.records {
            record.is_outlived |= self.backups[record.seen_in].taken_at.as_millisecond() < millis;
        }
    }

    /// The time before which backups only warn. Each backup repeats it, because the one that showed it may be pruned.
    pub fn outlived_millis(&self) -> Option<i64> {
        let outlived = self.records.iter().filter(|record| record.is_outlived && record.fate != Fate::Deleted);
        outlived.map(|record| self.backups[record.seen_in].taken_at.as_millisecond() + 1).max()
    }

    fn newest(&self) -> &Facts {
        &self.backups[self.backups.len() - 1]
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

    /// Forgets the ids that only backups from before this time hold.
    fn start_epoch(&mut self, since_millis: i64) {
        self.since_millis = self.since_millis.max(since_millis);

        let writer = self.newest().writer.clone();
        let count_before = self.records.len();
        self.records.retain(|record| {
            let backup = &self.backups[record.seen_in];
            // For the command line, one registry resource cannot accept the loss of another.
            let is_of_another_writer = self.owner.is_none() && backup.writer.is_some() && backup.writer != writer;
            backup.taken_at.as_millisecond() >= since_millis || is_of_another_writer
        });

        // The backups that were contradicted no longer count, which ends the dispute.
        if self.records.len() < count_before {
            for record in &mut self.records {
                record.is_disputed = false;
            }
        }
    }

    /// Returns the state of each record in the newest backup, in the order of the records.
    fn states(&self, snapshot: &Snapshot) -> Vec<State> {
        let facts = self.newest();
        let is_restored = self.restored_at == Some(self.backups.len() - 1);

        let mut observations = Vec::with_capacity(self.records.len());
        for record in &self.records {
            let known = if is_restored { record.known().after_loss() } else { record.known() };
            let served = match snapshot.serves(&known) {
                // A partial backup does not prove that an id is gone.
                Served::Nothing if facts.is_partial => Served::Unreadable,
                served => served,
            };
            let is_declared_deleted =
                facts.declarations.as_ref().is_some_and(|declared| declared.deleted_ids.contains(known.id));
            let is_given_up = is_declared_deleted || record.fate == Fate::Deleted;
            observations.push(Observation { known, served, is_given_up });
        }
        account(&observations, &facts.issued).into_iter().map(|entry| entry.state).collect()
    }

    /// Summarizes how the newest backup differs from the earlier ones.
    fn changes(&self, states: &[State], snapshot: &Snapshot) -> Changes {
        let mut has_present_id = false;
        let mut has_reissued_id = false;
        let mut missing = Vec::new();
        for (record, state) in self.records.iter().zip(states) {
            if !record.counts() {
                continue;
            }
            match state {
                State::Present => has_present_id = true,
                State::Reissued => has_reissued_id = true,
                State::Missing => missing.push(record),
                State::Deleted | State::Unlisted | State::Unknown => {}
            }
        }

        let contradicts = has_reissued_id
            || (self.owner.is_none() && missing.iter().any(|record| self.is_of_another_registry(record)));
        let has_counter_fallen = missing.iter().any(|record| self.newest().issued.fell_below(record.held.id()));
        let is_emptied = !has_present_id && snapshot.held.len() < missing.len();
        let already_known = states.iter().filter(|state| **state == State::Present).count();
        Changes {
            contradicts,
            shows_loss: contradicts || has_counter_fallen || is_emptied,
            has_new_ids: snapshot.held.len() > already_known,
        }
    }

    /// Whether a missing id seems to belong to another registry: the resource that backed it up wrote neither the first
    /// backup that lacks it, nor the newest.
    fn is_of_another_registry(&self, record: &Record) -> bool {
        let Some(writer) = &self.backups[record.seen_in].writer else { return false };
        let has_other_writer = |backup: &Facts| backup.writer.as_ref().is_some_and(|other| other != writer);
        let first_to_lack = match record.gone_at() {
            Some(position) => &self.backups[position],
            None => self.newest(),
        };
        has_other_writer(first_to_lack) && has_other_writer(self.newest())
    }

    /// Whether the ids that the newest backup lacks only warn from now on.
    fn outlives_earlier(&self, changes: &Changes) -> bool {
        let newest = self.newest();
        let earlier = &self.backups[..self.backups.len() - 1];
        let is_first_own_backup = self.is_own(newest) && !earlier.iter().any(|backup| self.is_own(backup));
        if is_first_own_backup && earlier.iter().any(|backup| self.is_foreign(backup)) {
            return true;
        }

        // Release 0.3.0 did not declare deleted ids, so the operator cannot expect its backups to explain them.
        let is_full_legacy_backup = newest.declarations.is_none() && !newest.is_partial;
        if self.owner.is_none() || !is_full_legacy_backup {
            return false;
        }
        let stayed_in_use = newest.writer.is_some() && changes.has_new_ids;
        !changes.shows_loss || stayed_in_use || self.is_after_unrecorded_acceptance()
    }

    /// Whether the newest backup may follow a loss that a user accepted under release 0.3.0. That operator did not
    /// record the acceptance, but after noticing a loss it uploaded nothing until then.
    fn is_after_unrecorded_acceptance(&self) -> bool {
        let facts = self.newest();
        let has_accepted = self.owner.as_ref().is_some_and(|owner| owner.has_accepted_a_loss);
        has_accepted && facts.writer.is_some() && facts.declarations.is_none()
    }

    /// Updates each record with its state in the newest backup.
    fn update_fates(&mut self, states: &[State], changes: &Changes, outlives: bool) {
        let position = self.backups.len() - 1;
        let is_restored = self.restored_at == Some(position);
        let declarations = self.backups[position].declarations.as_ref();

        for (record, state) in self.records.iter_mut().zip(states) {
            // A user has chosen between the contradicting backups by restoring the earlier ones.
            let is_dispute_settled = record.is_disputed && is_restored && !changes.contradicts;
            record.fate = match state {
                State::Present => Fate::Held,
                State::Deleted | State::Unlisted => Fate::Deleted,
                State::Unknown => record.fate,
                State::Reissued if is_dispute_settled => Fate::Deleted,
                State::Reissued | State::Missing => match record.fate {
                    Fate::Held if changes.shows_loss || is_restored => Fate::Lost { at: position },
                    Fate::Held => Fate::Missing { at: position },
                    // The counter has passed the id without a restore, so it had not fallen.
                    Fate::Lost { at } if !changes.shows_loss && self.restored_at < Some(at) => Fate::Missing { at },
                    unchanged => unchanged,
                },
            };

            if is_dispute_settled {
                record.is_disputed = false;
                // The restore skipped the backup that holds it, so a later restore asks before it brings the id back.
                if let Some(at) = record.gone_at() {
                    record.fate = Fate::Missing { at };
                }
            }
            if outlives && record.gone_at().is_some() {
                record.is_outlived = true;
            }
            if let Some(declared) = declarations
                && declared.deleted_ids.contains(record.held.id())
            {
                record.is_unlisted = declared.unlisted_ids.contains(record.held.id());
            }
        }
    }

    /// Adds a record for each id of the newest backup, in place of any earlier record of the same id and schema.
    fn record_ids(&mut self, snapshot: Snapshot, contradicts: bool) {
        // The ids of a contradicting backup are disputed, except those that already have an undisputed record.
        let mut disputed = vec![contradicts; snapshot.held.len()];
        self.records.retain(|record| {
            let Some(index) = snapshot.position(record.held.id(), record.held.meaning) else { return true };
            if !record.is_disputed {
                disputed[index] = false;
            }
            false
        });

        let seen_in = self.backups.len() - 1;
        self.records.reserve(snapshot.held.len());
        for (held, is_disputed) in snapshot.held.into_iter().zip(disputed) {
            let record =
                Record { held, seen_in, fate: Fate::Held, is_disputed, is_outlived: false, is_unlisted: false };
            self.records.push(record);
        }
        self.records.shrink_to_fit();
    }

    /// Whether the newest backup is of the whole registry, and not from during a loss or a restore.
    fn can_be_base(&self, changes: &Changes) -> bool {
        let lacks_lost_id =
            self.records.iter().any(|record| record.counts() && matches!(record.fate, Fate::Lost { .. }));
        !self.newest().is_partial && !lacks_lost_id && !self.is_being_restored(changes)
    }

    /// Whether the newest backup is in IMPORT mode because of a restore.
    fn is_being_restored(&self, changes: &Changes) -> bool {
        let has_entered_import_mode =
            self.newest().is_importing && self.base.is_some_and(|base| !self.backups[base].is_importing);

        // The first import of a restore is a placeholder. New ids without one show that the mode is meant to stay.
        let was_importing = self.backups.iter().nth_back(1).is_some_and(|previous| previous.is_importing);
        let has_placeholder_since_base = self.restored_at > self.base;
        let has_other_imports = was_importing && changes.has_new_ids && !has_placeholder_since_base;

        has_entered_import_mode && !has_other_imports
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
        let disputed = self.records.iter().filter(|record| record.is_disputed && record.fate != Fate::Deleted);
        disputed.map(|record| record.seen_in).max()
    }

    /// Every id with its first meaning, including the deleted ones.
    pub fn records(&self) -> impl Iterator<Item = &Record> {
        self.records.iter().filter(|record| !record.is_disputed)
    }

    /// The ids that a registry has to account for.
    pub fn known(&self) -> impl Iterator<Item = Known<'_>> {
        self.records().filter(|record| record.fate != Fate::Deleted || record.is_unlisted).map(Record::known)
    }

    /// The ids that are gone on purpose, and that no other schema has taken since.
    pub fn deleted_ids(&self) -> IdSet {
        let in_use: IdSet =
            self.records().filter(|record| record.fate != Fate::Deleted).map(|record| record.held.id()).collect();
        self.records().map(|record| record.held.id()).filter(|id| !in_use.contains(*id)).collect()
    }

    /// The ids that the next backup declares as deleted. It repeats earlier ones, because the backup that declared them
    /// may be pruned. An id that was issued again since, and is `gone` now, must not be among them.
    pub fn next_deleted_ids(&self, newly_deleted: &IdSet, gone: &IdSet) -> IdSet {
        let earlier = self.records.iter().filter(|record| record.fate == Fate::Deleted).map(|record| record.held.id());
        earlier.filter(|id| !gone.contains(*id)).collect::<IdSet>().union(newly_deleted)
    }

    /// The highest ids of all backups of the current epoch. Messages may also carry the ids of one that a restore
    /// skips.
    pub fn issued(&self) -> Issued {
        let mut issued = Issued::default();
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
