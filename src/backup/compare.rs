//! Compares versions with what a registry has, by id and by subject and version. Pure.

use std::collections::{HashMap, HashSet, VecDeque};
use std::fmt;
use std::sync::Arc;

use super::contents::Contents;
use crate::registry::archive::model::{Archived, GLOBAL, VersionKey, id_space};
use crate::schema::{CanonicalForm, Reference};

/// How a registry holds a version.
#[derive(Debug, PartialEq)]
pub enum State {
    /// It has this id and schema. The registry's copy may differ in spelling, metadata and deletion.
    Present(Arc<Archived>),
    Missing,
    Conflict(Conflict),
}

/// A version that cannot be restored without changing what the registry has.
#[derive(Clone, Debug, PartialEq)]
pub struct Conflict {
    pub wanted: Arc<Archived>,
    /// What the registry has instead.
    pub found: Option<Arc<Archived>>,
    pub kind: ConflictKind,
}

#[derive(Clone, Debug, PartialEq)]
pub enum ConflictKind {
    /// Its id stands for another schema.
    Id,
    /// The source already served another schema for its id.
    Shadowed,
    /// Its subject and version have another id.
    Version,
    /// Its global id in Apicurio stands for another schema.
    GlobalId,
    /// A version that it references has a conflict.
    Reference(VersionKey),
    /// The import would go to the subject that the alias names.
    Alias,
    /// Confluent permanently deletes a subject's soft-deleted version when its id is imported again.
    PurgesDeleted,
    /// Apicurio imports a version only together with new content.
    ContentExists,
}

impl fmt::Display for Conflict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (key, id) = (self.wanted.key(), self.wanted.id);
        match &self.kind {
            ConflictKind::Id => write!(f, "id {id} of {key} stands for another schema in the registry"),
            ConflictKind::Shadowed => {
                write!(f, "{key} is left out, because the source served another schema for its id {id}")
            }
            ConflictKind::GlobalId => {
                let global_id = self.wanted.global_id.unwrap_or_default();
                write!(f, "global id {global_id} of {key} belongs to another version in the registry")
            }
            ConflictKind::Version => {
                let found = self.found.as_ref().map_or(0, |found| found.id);
                write!(f, "{key} had id {id}, and has id {found} in the registry")
            }
            ConflictKind::Reference(referenced) => {
                write!(f, "{key} (id {id}) references {referenced}, which has a conflict")
            }
            ConflictKind::Alias => write!(f, "{key} (id {id}) cannot be imported while its subject is an alias"),
            ConflictKind::PurgesDeleted => {
                write!(f, "importing {key} would permanently delete a soft-deleted version that also has id {id}")
            }
            ConflictKind::ContentExists => write!(
                f,
                "Apicurio already has the content of id {id}, and cannot import {key} for it; registering that text again gives it this id"
            ),
        }
    }
}

/// The versions of a registry.
#[derive(Clone)]
pub struct Index {
    has_contexts: bool,
    by_key: HashMap<VersionKey, Arc<Archived>>,
    by_id: HashMap<(String, i64), Arc<Archived>>,
    by_global_id: HashMap<i64, Arc<Archived>>,
}

impl Index {
    /// `unlisted` are the schemas that the registry serves for an id, although no version or not every version with that
    /// id has them.
    pub fn new(versions: &[Arc<Archived>], unlisted: &[Arc<Archived>], has_contexts: bool) -> Index {
        let mut index =
            Index { has_contexts, by_key: HashMap::new(), by_id: HashMap::new(), by_global_id: HashMap::new() };
        versions.iter().for_each(|version| index.add(version));
        for schema in unlisted {
            index.by_id.insert(index.id_key(schema), schema.clone());
        }
        index
    }

    pub fn add(&mut self, version: &Arc<Archived>) {
        self.by_key.insert(version.key(), version.clone());
        self.by_global_id.extend(version.global_id.map(|global_id| (global_id, version.clone())));
        self.by_id.entry(self.id_key(version)).or_insert_with(|| version.clone());
    }

    fn id_key(&self, version: &Archived) -> (String, i64) {
        (id_space(&version.subject, self.has_contexts).to_owned(), version.id)
    }

    pub fn get(&self, key: &VersionKey) -> Option<&Arc<Archived>> {
        self.by_key.get(key)
    }

    /// The schema that has the id of `version`.
    pub fn with_id_of(&self, version: &Archived) -> Option<&Arc<Archived>> {
        self.by_id.get(&self.id_key(version))
    }

    pub fn state(&self, wanted: &Arc<Archived>) -> State {
        let conflict = |kind, found: &Arc<Archived>| {
            State::Conflict(Conflict { wanted: wanted.clone(), found: Some(found.clone()), kind })
        };
        let with_global_id = wanted.global_id.and_then(|global_id| self.by_global_id.get(&global_id));
        if let Some(found) = with_global_id.filter(|found| found.key() != wanted.key()) {
            return conflict(ConflictKind::GlobalId, found);
        }
        match (self.with_id_of(wanted), self.get(&wanted.key())) {
            (Some(found), _) if !self.is_same_schema(wanted, found) => conflict(ConflictKind::Id, found),
            (_, Some(found)) if found.id != wanted.id => conflict(ConflictKind::Version, found),
            (_, Some(found)) if !self.is_same_schema(wanted, found) => conflict(ConflictKind::Id, found),
            (_, Some(found)) => State::Present(found.clone()),
            (_, None) => State::Missing,
        }
    }

    /// Whether both decode data alike. Each product spells a stored text in its own way.
    fn is_same_schema(&self, one: &Archived, other: &Archived) -> bool {
        let references = |version: &Archived| -> HashSet<_> {
            version.references.iter().map(|reference| (reference.name.clone(), version.target_of(reference))).collect()
        };
        if one.schema_type != other.schema_type || references(one) != references(other) {
            return false;
        }
        if one.schema == other.schema {
            return true;
        }
        let form = |version: &Archived| CanonicalForm::read(version.schema_type, &version.schema).ok();
        let (Some(one_form), Some(other_form)) = (form(one), form(other)) else { return false };
        one_form.has_same_text(&other_form) || self.linked(one, one_form) == self.linked(one, other_form)
    }

    /// Resolves the imported names in a form, through the references of `version`.
    fn linked(&self, version: &Archived, form: CanonicalForm) -> CanonicalForm {
        let (mut pending, mut seen, mut referenced) = (vec![version], HashSet::new(), Vec::new());
        while let Some(referrer) = pending.pop() {
            for reference in &referrer.references {
                let key = referrer.target_of(reference);
                if let Some(found) = self.get(&key).filter(|_| seen.insert(key.clone())) {
                    referenced.push(Reference { name: &reference.name, text: &found.schema });
                    pending.push(found);
                }
            }
        }
        form.linked_with(&referenced)
    }
}

/// Groups versions so that each references only those of earlier groups. A group is sorted by id. Versions in a cycle
/// come last.
pub fn in_dependency_order(versions: &[Arc<Archived>]) -> Vec<Vec<Arc<Archived>>> {
    let positions: HashMap<_, _> = versions.iter().enumerate().map(|(at, version)| (version.key(), at)).collect();
    let mut referrers = vec![Vec::new(); versions.len()];
    let mut awaited = vec![0_usize; versions.len()];
    for (at, version) in versions.iter().enumerate() {
        for referenced in version.referenced().filter_map(|key| positions.get(&key)) {
            referrers[*referenced].push(at);
            awaited[at] += 1;
        }
    }
    let mut ready: VecDeque<_> = (0..versions.len()).filter(|at| awaited[*at] == 0).map(|at| (at, 0)).collect();
    let mut groups: Vec<Vec<Arc<Archived>>> = Vec::new();
    while let Some((at, depth)) = ready.pop_front() {
        groups.resize_with(depth + 1, Vec::new);
        groups[depth].push(versions[at].clone());
        for referrer in &referrers[at] {
            awaited[*referrer] -= 1;
            if awaited[*referrer] == 0 {
                ready.push_back((*referrer, depth + 1));
            }
        }
    }
    groups.push((0..versions.len()).filter(|at| awaited[*at] > 0).map(|at| versions[at].clone()).collect());
    groups.iter_mut().for_each(|group| group.sort_by_cached_key(|version| (version.id, version.key())));
    groups
}

/// How a registry differs from a backup.
#[derive(Default)]
pub struct Comparison {
    pub missing: Vec<Arc<Archived>>,
    pub conflicts: Vec<Conflict>,
    /// The versions that mean the same, and differ in something else.
    pub differences: Vec<String>,
}

impl Comparison {
    pub fn of(backup: &Contents, registry: &Index) -> Comparison {
        let mut comparison = Comparison::default();
        let served = backup.versions.iter().filter(|version| !backup.summary.is_shadowed(version));
        for version in served {
            let lacks_context =
                !registry.has_contexts && id_space(&version.subject, backup.summary.has_contexts) != GLOBAL;
            match registry.state(version) {
                _ if lacks_context => comparison.missing.push(version.clone()),
                State::Missing => comparison.missing.push(version.clone()),
                State::Conflict(conflict) => comparison.conflicts.push(conflict),
                State::Present(found) => {
                    let parts = [
                        (found.schema != version.schema, "spelling"),
                        (version.guid.is_some() && found.guid != version.guid, "GUID"),
                        (version.global_id.is_some() && found.global_id != version.global_id, "global id"),
                        (found.metadata != version.metadata, "metadata"),
                        (found.rule_set != version.rule_set, "rules"),
                        (found.deleted != version.deleted, "deletion"),
                    ];
                    let parts: Vec<_> =
                        parts.into_iter().filter(|(differs, _)| *differs).map(|(_, part)| part).collect();
                    if !parts.is_empty() {
                        comparison.differences.push(format!("{}: {}", version.key(), parts.join(", ")));
                    }
                }
            }
        }
        comparison
    }
}
