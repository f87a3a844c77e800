//! Decides which ids the product must account for, from the registry's changes, the statuses and the backups.

use std::collections::{BTreeMap, BTreeSet};

use super::contents::{Binding, Contents, Id};
use super::gateway::{Author, Change};

/// Where an id is recorded.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Source {
    Backup,
    /// The status of the Schema with this name, which is also its subject.
    Status(String),
}

#[derive(Default)]
pub struct Oracle {
    /// The registry after the last change.
    pub contents: Contents,
    /// Whether the registry has given a reason to stop writing since the last recovery.
    pub may_be_stopped: bool,
    /// Whether the operator reads the backups.
    has_backup: bool,
    records: BTreeSet<(Binding, Source)>,
    /// Everything that the registry ever held, known or not.
    issued: BTreeSet<Binding>,
    /// What an id last stood for in a subject.
    last_bindings: BTreeMap<(String, Id), Binding>,
    soft_deleted: BTreeSet<Binding>,
    /// What another client has deleted permanently.
    purged: BTreeSet<Binding>,
    forgotten: BTreeSet<Binding>,
    given_up: BTreeSet<Id>,
}

impl Oracle {
    pub fn new(has_backup: bool) -> Oracle {
        Oracle { has_backup, ..Oracle::default() }
    }

    pub fn observe_change(&mut self, change: &Change) {
        self.contents = change.after.clone();
        for version in &change.after.versions {
            self.issued.insert(version.binding);
            self.last_bindings.insert((version.subject.clone(), version.binding.id), version.binding);
            self.soft_deleted.extend(version.is_deleted.then_some(version.binding));
        }
        let removed = change.before.without(&change.after);
        match change.author {
            Author::Operator => {
                self.forgotten.extend(removed);
                self.supersede_by(change);
            }
            Author::Outside => self.forget_soft_deleted(&removed),
            // A restore locks the registry.
            Author::Command => self.may_be_stopped = true,
        }
        self.may_be_stopped |= !self.is_safe();
    }

    pub fn observe_backup(&mut self, backup: &Contents) {
        self.records.extend(backup.bindings().into_iter().map(|binding| (binding, Source::Backup)));
    }

    pub fn observe_status(&mut self, schema: &str, id: Id) {
        let binding = self.last_bindings.get(&(schema.to_owned(), id));
        self.records.extend(binding.map(|binding| (*binding, Source::Status(schema.to_owned()))));
    }

    /// A status need not keep an earlier id that the registry has.
    pub fn supersede(&mut self, schema: &str, current: Id) {
        let status = Source::Status(schema.to_owned());
        self.records.retain(|(it, source)| *source != status || it.id == current || !self.contents.has(*it));
    }

    pub fn observe_purge(&mut self, removed: BTreeSet<Binding>) {
        self.purged.extend(removed);
    }

    pub fn observe_recovery(&mut self) {
        self.may_be_stopped = !self.is_safe();
    }

    /// Deleting a Schema gives up what only its status knew.
    pub fn delete_status(&mut self, schema: &str) {
        self.records.retain(|(_, source)| *source != Source::Status(schema.to_owned()));
    }

    pub fn give_up(&mut self, ids: &[Id]) {
        self.given_up.extend(ids);
    }

    pub fn accept_loss(&mut self) {
        self.forgotten.extend(&self.issued);
    }

    /// The ids that these sources record, and that nobody has deleted or given up.
    pub fn known(&self, is_source: impl Fn(&Source) -> bool) -> BTreeSet<Binding> {
        let recorded = self.records.iter().filter(|(_, source)| is_source(source)).map(|(binding, _)| *binding);
        recorded.filter(|it| !self.forgotten.contains(it) && !self.given_up.contains(&it.id)).collect()
    }

    pub fn known_to_operator(&self) -> BTreeSet<Binding> {
        self.known(|source| self.has_backup || *source != Source::Backup)
    }

    /// Those that the registry lacks, although nothing prevents their restore.
    pub fn restorable(&self, known: BTreeSet<Binding>) -> Vec<Binding> {
        // A version stays a conflict if its reference is one, even if that text has got another id since.
        let has_lost_its_id = |text| self.issued.iter().any(|it| it.meaning.text == text && self.is_ambiguous(*it));
        let is_usable = |text| self.contents.has_text(text) && !has_lost_its_id(text);
        let has_reference = |it: &Binding| it.meaning.referenced.is_none_or(is_usable);
        let missing = known.into_iter().filter(|it| !self.contents.has(*it));
        missing.filter(|it| !self.is_ambiguous(*it) && has_reference(it)).collect()
    }

    pub fn was_purged(&self, id: Id) -> bool {
        self.purged.iter().any(|it| it.id == id)
    }

    /// The number of the text that an id last stood for in a subject.
    pub fn text_of(&self, subject: &str, id: Id) -> Option<u32> {
        self.last_bindings.get(&(subject.to_owned(), id)).map(|it| it.meaning.text)
    }

    /// Whether the id has also stood for another schema. Only one of them can have it.
    fn is_ambiguous(&self, binding: Binding) -> bool {
        self.issued.iter().any(|other| other.id == binding.id && *other != binding)
    }

    /// Whether no id was issued twice, and the registry can show that none will be.
    fn is_safe(&self) -> bool {
        self.issued.iter().all(|it| it.id <= self.contents.highest_id && !self.is_ambiguous(*it))
    }

    /// The status that follows a registration may be written only after the next loss.
    fn supersede_by(&mut self, change: &Change) {
        for added in change.after.versions.iter().filter(|it| !change.before.has(it.binding)) {
            self.supersede(&added.subject, added.binding.id);
        }
    }

    /// A soft-deleted id counts as deleted on purpose, unless a live id of the backups went with it.
    fn forget_soft_deleted(&mut self, removed: &BTreeSet<Binding>) {
        let live = &self.known(|source| *source == Source::Backup) - &self.soft_deleted;
        if live.is_disjoint(removed) {
            self.forgotten.extend(removed & &self.soft_deleted);
        }
    }
}
