//! Decides which scopes enter IMPORT mode, and which mode each has in the end. Pure.
//!
//! A scope that is found in IMPORT mode is taken for an interrupted restore, which is then finished as the backup says.
//! Where that would be wrong, a restore first leaves a *note* in the registry: the mode of a made-up subject. It needs
//! no id, and can be read back by name.

use std::collections::{BTreeMap, BTreeSet};

use super::target::Target;
use crate::backup::contents::Scopes;
use crate::registry::archive::model::{
    ALL_CONTEXTS, ArchivedVersion, GLOBAL, IMPORT, READWRITE, VersionKey, describe_scope, digest, is_subject,
};
use crate::registry::import::write::Write;

const NOTE_PREFIX: &str = "schema-registrar.restore-note.";

/// The note that holds the mode which a scope had before the restore.
pub fn mode_note(scope: &str) -> String {
    note(&("mode", scope))
}

/// The note that says that the target had a version as a live one before the restore.
pub fn live_note(key: &VersionKey) -> String {
    note(&("live", &key.subject, key.version))
}

/// The note that says that a subject's version with this id is a spare, which has yet to be soft-deleted.
pub fn spare_note(version: &ArchivedVersion) -> String {
    note(&("spare", &version.subject, version.id))
}

pub fn is_note(scope: &str) -> bool {
    scope.starts_with(NOTE_PREFIX)
}

fn note(about: &impl serde::Serialize) -> String {
    format!("{NOTE_PREFIX}{:016x}", digest(about) >> 64)
}

fn set(scope: &str, mode: Option<&str>) -> Write {
    Write::Mode { scope: scope.to_owned(), mode: mode.map(str::to_owned) }
}

/// The mode writes of a restore, in their order. Those of one list are independent of each other.
#[derive(Default)]
pub struct ModeWrites {
    pub add_notes: Vec<Write>,
    pub enter_import: Vec<Write>,
    pub finish_subjects: Vec<Write>,
    /// Producers can register again after these.
    pub finish_contexts: Vec<Write>,
    pub remove_notes: Vec<Write>,
    pub kept: Vec<String>,
    /// The scopes that end in IMPORT mode.
    pub left_in_import: Vec<String>,
}

pub struct Modes<'a> {
    wanted: &'a Scopes,
    target: &'a Target,
    /// Whether whole contexts enter IMPORT mode, which stops producers from registering.
    is_whole: bool,
    locked: BTreeSet<String>,
    /// The versions that stay live although the backup has them soft-deleted.
    live: Vec<VersionKey>,
    /// The notes about spares, and whether each is still needed.
    spare_notes: BTreeMap<String, bool>,
}

impl<'a> Modes<'a> {
    pub fn new(wanted: &'a Scopes, target: &'a Target, is_whole: bool) -> Self {
        Modes { wanted, target, is_whole, locked: BTreeSet::new(), live: Vec::new(), spare_notes: BTreeMap::new() }
    }

    fn found(&self, scope: &str) -> Option<&'a str> {
        self.target.scopes.get(scope)?.mode.as_deref()
    }

    /// The effective mode, once the scopes that are locked so far have entered IMPORT mode.
    fn effective(&self, scope: &str) -> &'a str {
        let own = |scope: &str| if self.locked.contains(scope) { Some(IMPORT) } else { self.found(scope) };
        self.target.lineage(scope).into_iter().find_map(own).unwrap_or(READWRITE)
    }

    /// Whether a restore has imported this version, and has yet to soft-delete it. Call it before locking anything.
    pub fn awaits_deletion(&self, key: &VersionKey) -> bool {
        self.effective(&key.subject) == IMPORT && self.found(&live_note(key)).is_none()
    }

    pub fn keep_live(&mut self, key: VersionKey) {
        self.live.push(key);
    }

    /// Whether a restore has imported this version as a spare, and has not finished.
    pub fn is_unfinished_spare(&self, version: &ArchivedVersion) -> bool {
        self.found(&spare_note(version)).is_some()
    }

    /// Has a spare's note in the registry until the restore finishes.
    pub fn note_spare(&mut self, spare: &ArchivedVersion) {
        self.spare_notes.insert(spare_note(spare), true);
    }

    /// Removes a spare's note in the end, if there is one.
    pub fn forget_spare(&mut self, spare: &ArchivedVersion) {
        self.spare_notes.entry(spare_note(spare)).or_insert(false);
    }

    /// Makes a subject accept imports.
    pub fn lock_subject(&mut self, subject: &str) {
        if self.is_whole {
            self.lock(self.target.context_of(subject));
        }
        // A subject's own mode wins over that of its context.
        self.lock(subject);
    }

    /// Makes a scope accept a config.
    pub fn allow_config(&mut self, scope: &str) {
        if self.effective(scope).starts_with("READONLY") {
            self.lock(scope);
        }
    }

    fn lock(&mut self, scope: &str) {
        if self.effective(scope) != IMPORT {
            self.locked.insert(scope.to_owned());
        }
    }

    /// A mode of the scope's own. The global scope reads as READWRITE while it has none.
    fn own(scope: &str, mode: Option<&'a str>) -> Option<&'a str> {
        mode.filter(|mode| scope != GLOBAL || *mode != READWRITE)
    }

    fn in_backup(&self, scope: &str) -> Option<&'a str> {
        Self::own(scope, self.wanted.get(scope)?.mode.as_deref())
    }

    fn final_mode(&self, scope: &str) -> Option<&'a str> {
        match Self::own(scope, self.found(scope)) {
            Some(IMPORT) => self.found(&mode_note(scope)).or(self.in_backup(scope)),
            found => found.or(self.in_backup(scope)),
        }
    }

    /// `scopes` are all that the restore concerns.
    pub fn writes(&self, scopes: &BTreeSet<String>) -> ModeWrites {
        let mut writes = ModeWrites::default();
        let mut notes = BTreeMap::new();
        for scope in scopes.iter().filter(|scope| self.is_whole || is_subject(scope)) {
            let (is_locked, last, in_backup) =
                (self.locked.contains(scope), self.final_mode(scope), self.in_backup(scope));
            if is_locked {
                writes.enter_import.push(set(scope, Some(IMPORT)));
            }
            if self.found(scope).is_some() {
                let needed = last.filter(|_| is_locked && last != in_backup);
                // Under the lock, a note that an earlier run could not remove would count.
                if is_locked && needed.is_none() && self.found(&mode_note(scope)).is_some() {
                    writes.add_notes.push(set(&mode_note(scope), None));
                } else {
                    notes.insert(mode_note(scope), needed);
                }
            }
            if let Some((had, keeps)) = in_backup.zip(last).filter(|(had, keeps)| had != keeps) {
                writes.kept.push(format!("{} had the mode {had}, and keeps {keeps}", describe_scope(scope)));
            }
            if last == Some(IMPORT) {
                writes.left_in_import.push(scope.clone());
            }
            let now = if is_locked { Some(IMPORT) } else { Self::own(scope, self.found(scope)) };
            match last {
                _ if now == last => {}
                _ if is_subject(scope) => writes.finish_subjects.push(set(scope, last)),
                None if scope == GLOBAL && !self.global_inherits() => {
                    writes.finish_contexts.push(set(scope, Some(READWRITE)));
                }
                _ => writes.finish_contexts.push(set(scope, last)),
            }
        }
        for key in &self.live {
            notes.insert(live_note(key), (self.effective(&key.subject) == IMPORT).then_some(READWRITE));
        }
        // Such a registry shows a subject's mode only if it differs from the global one.
        let hides_readwrite =
            self.target.dialect.listing.subjects_report_global_mode && self.effective(GLOBAL) != IMPORT;
        let visible = if hides_readwrite { IMPORT } else { READWRITE };
        for (note, is_needed) in &self.spare_notes {
            notes.insert(note.clone(), is_needed.then_some(visible));
        }
        for (note, needed) in notes {
            if needed.is_some() && needed != self.found(&note) {
                writes.add_notes.push(set(&note, needed));
            }
            if needed.or(self.found(&note)).is_some() {
                writes.remove_notes.push(set(&note, None));
            }
        }
        writes
    }

    /// Whether the global scope ends without a mode. Only registries that have a scope above it can remove that mode.
    fn global_inherits(&self) -> bool {
        let is_explicit = self.wanted.get(GLOBAL).is_some_and(|settings| settings.mode.is_some());
        self.final_mode(ALL_CONTEXTS).is_some() && !(is_explicit && self.in_backup(ALL_CONTEXTS).is_some())
    }
}
