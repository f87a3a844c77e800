//! Adds the next backup to a [`Timeline`]: what became of each earlier id, and whether the backup is the new base.
//!
//! `owner` is the registry resource for which the operator reads the backups, and None for the command line.

use super::{Facts, IdHistory, Record, Timeline};
use crate::ids::account::{IdAnswer, IdState, Observation, account};
use crate::ids::snapshot::Snapshot;

/// How a backup differs from those before it.
struct Changes {
    /// It cannot continue the earlier ones: it gives an id another meaning, or is of another registry.
    contradicts: bool,
    /// It contradicts them, its counter fell, or it has shrunk and kept none of their ids.
    shows_loss: bool,
    has_new_ids: bool,
}

impl Timeline {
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

    fn newest(&self) -> &Facts {
        &self.backups[self.backups.len() - 1]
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

    fn outlive_backups_before(&mut self, millis: i64) {
        for record in &mut self.records {
            record.is_outlived |= self.backups[record.seen_in].taken_at.as_millisecond() < millis;
        }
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
    fn states(&self, snapshot: &Snapshot) -> Vec<IdState> {
        let facts = self.newest();
        let is_restored = self.restored_at == Some(self.backups.len() - 1);

        let mut observations = Vec::with_capacity(self.records.len());
        for record in &self.records {
            let known = if is_restored { record.known().after_loss() } else { record.known() };
            let served = match snapshot.serves(&known) {
                // A partial backup does not prove that an id is gone.
                IdAnswer::Nothing if facts.is_partial => IdAnswer::Unreadable,
                served => served,
            };
            let is_declared_deleted =
                facts.declarations.as_ref().is_some_and(|declared| declared.deleted_ids.contains(known.id));
            let is_given_up = is_declared_deleted || record.fate == IdHistory::Deleted;
            observations.push(Observation { known, served, is_given_up, is_transient: false });
        }
        account(&observations, &facts.issued).into_iter().map(|entry| entry.state).collect()
    }

    /// Summarizes how the newest backup differs from the earlier ones.
    fn changes(&self, states: &[IdState], snapshot: &Snapshot) -> Changes {
        let mut has_present_id = false;
        let mut has_reissued_id = false;
        let mut missing = Vec::new();
        for (record, state) in self.records.iter().zip(states) {
            if !record.counts() {
                continue;
            }
            match state {
                IdState::Present => has_present_id = true,
                IdState::Reissued => has_reissued_id = true,
                IdState::Missing => missing.push(record),
                IdState::Deleted | IdState::Unlisted | IdState::Unknown => {}
            }
        }

        let contradicts = has_reissued_id
            || (self.owner.is_none() && missing.iter().any(|record| self.is_of_another_registry(record)));
        let has_counter_fallen = missing.iter().any(|record| self.newest().issued.fell_below(record.held.id()));
        let is_emptied = !has_present_id && snapshot.held.len() < missing.len();
        let already_known = states.iter().filter(|state| **state == IdState::Present).count();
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
    /// record the acceptance, but after noticing a loss it uploaded no backup until the loss was accepted.
    fn is_after_unrecorded_acceptance(&self) -> bool {
        let facts = self.newest();
        let has_accepted = self.owner.as_ref().is_some_and(|owner| owner.has_accepted_a_loss);
        has_accepted && facts.writer.is_some() && facts.declarations.is_none()
    }

    /// Updates each record with its state in the newest backup.
    fn update_fates(&mut self, states: &[IdState], changes: &Changes, outlives: bool) {
        let position = self.backups.len() - 1;
        let is_restored = self.restored_at == Some(position);
        let declarations = self.backups[position].declarations.as_ref();

        for (record, state) in self.records.iter_mut().zip(states) {
            // A user has chosen between the contradicting backups by restoring the earlier ones.
            let is_dispute_settled = record.is_disputed && is_restored && !changes.contradicts;
            record.fate = match state {
                IdState::Present => IdHistory::Held,
                IdState::Deleted | IdState::Unlisted => IdHistory::Deleted,
                IdState::Unknown => record.fate,
                IdState::Reissued if is_dispute_settled => IdHistory::Deleted,
                IdState::Reissued | IdState::Missing => match record.fate {
                    IdHistory::Held if changes.shows_loss || is_restored => IdHistory::Lost { at: position },
                    IdHistory::Held => IdHistory::Missing { at: position },
                    // The signs of a loss are gone, although nobody has restored since (None sorts first). So the
                    // counter had only seemed to fall.
                    IdHistory::Lost { at } if !changes.shows_loss && self.restored_at < Some(at) => {
                        IdHistory::Missing { at }
                    }
                    unchanged => unchanged,
                },
            };

            if is_dispute_settled {
                record.is_disputed = false;
                // The restore skipped the backup that holds it, so a later restore asks before it brings the id back.
                if let Some(at) = record.gone_at() {
                    record.fate = IdHistory::Missing { at };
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
                Record { held, seen_in, fate: IdHistory::Held, is_disputed, is_outlived: false, is_unlisted: false };
            self.records.push(record);
        }
        self.records.shrink_to_fit();
    }

    /// Whether the newest backup is of the whole registry, and not from during a loss or a restore.
    fn can_be_base(&self, changes: &Changes) -> bool {
        let lacks_lost_id =
            self.records.iter().any(|record| record.counts() && matches!(record.fate, IdHistory::Lost { .. }));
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
}
