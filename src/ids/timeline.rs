//! Follows each id through a series of backups, and finds the backup to return to.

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

/// One backup, apart from its ids.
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
    /// An evident loss took it: ids were reissued, the counter fell, or a restore followed. `at` lacks it first.
    Lost {
        at: usize,
    },
    /// It is gone, and nothing says why.
    Missing {
        at: usize,
    },
    Deleted,
}

/// One id with one meaning.
#[derive(Clone, Debug)]
pub struct Record {
    pub held: Held,
    /// The position of the newest backup that holds it.
    pub seen_in: usize,
    pub fate: Fate,
    /// Whether only backups hold it that contradict earlier ones. An id keeps its first meaning.
    is_rival: bool,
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
        self.fate != Fate::Deleted && !self.is_rival && !self.is_outlived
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
struct Signs {
    /// It cannot continue the earlier ones: it gives an id another meaning, or is of another registry.
    contradicts: bool,
    /// It contradicts them, its counter fell, or it has shrunk and kept none of their ids.
    shows_loss: bool,
    has_new_ids: bool,
}

#[derive(Clone, Debug, Default)]
pub struct Timeline {
    owner: Option<Owner>,
    backups: Vec<Facts>,
    records: Vec<Record>,
    placeholders: IdSet,
    /// The newest backup with a new placeholder, which shows that somebody restored.
    restored_at: Option<usize>,
    base: Option<usize>,
    /// Backups from before this Unix time no longer count.
    since_millis: i64,
    epoch_names: BTreeSet<String>,
}

impl Timeline {
    /// The operator decides by its own backups, and an upgrade must not stop a registry that is in use.
    pub fn for_operator(owner: Owner) -> Timeline {
        Timeline { owner: Some(owner), ..Timeline::default() }
    }

    /// Adds the next backup, in the order of time.
    pub fn push(&mut self, facts: Facts, snapshot: Snapshot) {
        let position = self.backups.len();
        let is_ignored = self.is_foreign(&facts) && self.has_own_backup();
        self.backups.push(facts);
        if is_ignored {
            return;
        }
        if let Some(epoch) = self.newest().declarations.as_ref().and_then(|declared| declared.epoch.clone()) {
            self.epoch_names.insert(epoch.name);
            self.start_epoch(epoch.since_millis);
        }
        if let Some(millis) = self.newest().declarations.as_ref().and_then(|declared| declared.outlived_millis) {
            self.outlive_backups_before(millis);
        }
        if self.was_restored_since(&snapshot) {
            self.restored_at = Some(position);
            self.placeholders = self.placeholders.union(&snapshot.placeholders);
        }
        let states = self.states(&snapshot);
        let mut signs = self.signs(&states, &snapshot);
        let outlives = self.outlives_earlier(&signs);
        let was_accepted = outlives && signs.shows_loss && self.is_after_unrecorded_acceptance();
        signs.contradicts &= !outlives;
        self.update_fates(&states, &signs, outlives);
        let has_live_placeholder = snapshot.has_live_placeholder;
        self.take_ids(snapshot, signs.contradicts);
        if was_accepted {
            self.start_epoch(self.newest().taken_at.as_millisecond());
        }
        if !signs.contradicts && !has_live_placeholder && self.is_whole(&signs) {
            self.base = Some(position);
        }
    }

    /// Whether the registry has a placeholder that no backup so far has.
    pub fn was_restored_since(&self, snapshot: &Snapshot) -> bool {
        snapshot.placeholders.iter().any(|id| !self.placeholders.contains(id))
    }

    fn outlive_backups_before(&mut self, millis: i64) {
        for record in self.records.iter_mut().filter(|_| self.owner.is_some()) {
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

    fn has_own_backup(&self) -> bool {
        self.backups.iter().any(|facts| self.is_own(facts))
    }

    /// Forgets the ids of earlier backups. For the commands, one resource cannot accept the loss of another.
    fn start_epoch(&mut self, since_millis: i64) {
        self.since_millis = self.since_millis.max(since_millis);
        let writer = self.newest().writer.clone();
        let count = self.records.len();
        self.records.retain(|record| {
            let holder = &self.backups[record.seen_in];
            let is_of_another = self.owner.is_none() && holder.writer.is_some() && holder.writer != writer;
            holder.taken_at.as_millisecond() >= since_millis || is_of_another
        });
        // The backups that the rivals contradicted no longer count.
        if self.records.len() < count {
            self.records.iter_mut().for_each(|record| record.is_rival = false);
        }
    }

    /// The state of each record in the newest backup. A partial backup proves no absence.
    fn states(&self, snapshot: &Snapshot) -> Vec<State> {
        let facts = self.newest();
        let is_restored = self.restored_at == Some(self.backups.len() - 1);
        let observe = |record| {
            let known = Record::known(record);
            let known = if is_restored { known.after_loss() } else { known };
            let is_declared = facts.declarations.as_ref().is_some_and(|all| all.deleted_ids.contains(known.id));
            let served = match snapshot.serves(&known) {
                Served::Nothing if facts.is_partial => Served::Unreadable,
                served => served,
            };
            Observation { known, served, is_given_up: is_declared || record.fate == Fate::Deleted }
        };
        let observations: Vec<_> = self.records.iter().map(observe).collect();
        account(&observations, &facts.issued).into_iter().map(|entry| entry.state).collect()
    }

    fn signs(&self, states: &[State], snapshot: &Snapshot) -> Signs {
        let facts = self.newest();
        let in_state = |wanted: State| {
            let all = self.records.iter().zip(states);
            all.filter(move |(record, state)| **state == wanted && record.counts()).map(|(record, _)| record)
        };
        let is_of_another_registry = |record: &Record| {
            let holder = &self.backups[record.seen_in].writer;
            let first_to_lack = record.gone_at().map_or(&facts.writer, |at| &self.backups[at].writer);
            holder.is_some() && [first_to_lack, &facts.writer].iter().all(|other| other.is_some() && *other != holder)
        };
        let contradicts = in_state(State::Reissued).next().is_some()
            || (self.owner.is_none() && in_state(State::Missing).any(is_of_another_registry));
        let has_fallen = in_state(State::Missing).any(|record| facts.issued.fell_below(record.held.id()));
        let is_emptied =
            in_state(State::Present).next().is_none() && snapshot.held.len() < in_state(State::Missing).count();
        Signs {
            contradicts,
            shows_loss: contradicts || has_fallen || is_emptied,
            has_new_ids: snapshot.held.len() > states.iter().filter(|state| **state == State::Present).count(),
        }
    }

    /// Whether the ids that the newest backup lacks only warn from now on.
    fn outlives_earlier(&self, signs: &Signs) -> bool {
        let facts = self.newest();
        let earlier = &self.backups[..self.backups.len() - 1];
        let follows_another_resource = self.is_own(facts)
            && earlier.iter().any(|facts| self.is_foreign(facts))
            && !earlier.iter().any(|facts| self.is_own(facts));
        let is_from_before_the_ledger = self.owner.is_some() && facts.declarations.is_none() && !facts.is_partial;
        let was_used_on = facts.writer.is_some() && signs.has_new_ids;
        follows_another_resource
            || (is_from_before_the_ledger
                && (!signs.shows_loss || was_used_on || self.is_after_unrecorded_acceptance()))
    }

    /// An operator of release 0.3.0 uploaded after a loss that it had noticed only once a person had accepted it.
    fn is_after_unrecorded_acceptance(&self) -> bool {
        let facts = self.newest();
        let has_accepted = self.owner.as_ref().is_some_and(|owner| owner.has_accepted_a_loss);
        has_accepted && facts.writer.is_some() && facts.declarations.is_none()
    }

    fn update_fates(&mut self, states: &[State], signs: &Signs, outlives: bool) {
        let position = self.backups.len() - 1;
        let is_restored = self.restored_at == Some(position);
        let declarations = self.backups[position].declarations.as_ref();
        for (record, state) in self.records.iter_mut().zip(states) {
            record.fate = match (state, record.fate) {
                (State::Present, _) => Fate::Held,
                (State::Deleted | State::Unlisted, _) => Fate::Deleted,
                (State::Unknown, fate) => fate,
                // Somebody chose between the two meanings by restoring the first.
                (State::Reissued, _) if record.is_rival && is_restored && !signs.contradicts => Fate::Deleted,
                (_, Fate::Held) if signs.shows_loss || is_restored => Fate::Lost { at: position },
                (_, Fate::Held) => Fate::Missing { at: position },
                // The counter has passed the id without a restore, so it had not fallen.
                (_, Fate::Lost { at }) if !signs.shows_loss && self.restored_at < Some(at) => Fate::Missing { at },
                (_, fate) => fate,
            };
            if record.is_rival && is_restored && !signs.contradicts {
                record.is_rival = false;
                // The backup that holds it was passed over, so it is a question, not part of that loss.
                record.fate = record.gone_at().map_or(record.fate, |at| Fate::Missing { at });
            }
            record.is_outlived |= outlives && record.gone_at().is_some();
            if let Some(declared) = declarations.filter(|declared| declared.deleted_ids.contains(record.held.id())) {
                record.is_unlisted = declared.unlisted_ids.contains(record.held.id());
            }
        }
    }

    /// Makes the newest backup the holder of each of its ids.
    fn take_ids(&mut self, snapshot: Snapshot, contradicts: bool) {
        let seen_in = self.backups.len() - 1;
        let mut is_rival = vec![contradicts; snapshot.held.len()];
        self.records.retain(|record| {
            let position = snapshot.position(record.held.id(), record.held.meaning);
            if let Some(position) = position {
                is_rival[position] &= record.is_rival;
            }
            position.is_none()
        });
        let record = |(held, is_rival)| Record {
            held,
            seen_in,
            fate: Fate::Held,
            is_rival,
            is_outlived: false,
            is_unlisted: false,
        };
        self.records.extend(snapshot.held.into_iter().zip(is_rival).map(record));
        self.records.shrink_to_fit();
    }

    /// Whether the newest backup is of the whole registry, and not from during a loss or a restore.
    fn is_whole(&self, signs: &Signs) -> bool {
        let lacks_lost_id =
            self.records.iter().any(|record| record.counts() && matches!(record.fate, Fate::Lost { .. }));
        let has_entered_import_mode =
            self.newest().is_importing && self.base.is_some_and(|base| !self.backups[base].is_importing);
        // A restore begins with that mode, and its first import is a placeholder. Other imports show that the mode is meant.
        let was_importing = self.backups.iter().nth_back(1).is_some_and(|previous| previous.is_importing);
        let has_other_imports = was_importing && signs.has_new_ids && self.restored_at <= self.base;
        let is_being_restored = has_entered_import_mode && !has_other_imports;
        !(self.newest().is_partial || lacks_lost_id || is_being_restored)
    }

    /// The position of the backup to return to. Without a whole one, it is the newest.
    pub fn base(&self) -> Option<usize> {
        self.base.or(self.backups.len().checked_sub(1))
    }

    pub fn backup(&self, position: usize) -> &Facts {
        &self.backups[position]
    }

    /// The position of the newest backup that contradicts the base, as long as nobody has chosen between them.
    pub fn contested_by(&self) -> Option<usize> {
        let rivals = self.records.iter().filter(|record| record.is_rival && record.fate != Fate::Deleted);
        rivals.map(|record| record.seen_in).max()
    }

    /// Every id with its first meaning, including the deleted ones.
    pub fn records(&self) -> impl Iterator<Item = &Record> {
        self.records.iter().filter(|record| !record.is_rival)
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

    /// The highest ids of all backups that count. Messages may carry those of one that was passed over.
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
        let Some(name) = annotation.filter(|name| !self.epoch_names.contains(*name)) else {
            let own = self.backups.iter().rev().filter(|facts| !(self.is_foreign(facts) && self.has_own_backup()));
            return own.filter_map(|facts| facts.declarations.as_ref()?.epoch.clone()).next();
        };
        let after_the_newest = self.backups.last().map_or(0, |newest| newest.taken_at.as_millisecond() + 1);
        let since_millis = match self.is_superseded_by(name, was_set_now) {
            true => now.as_millisecond().max(after_the_newest),
            false => self.since_millis,
        };
        Some(Epoch { name: name.to_owned(), since_millis })
    }
}
