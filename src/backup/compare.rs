//! Compares versions with what a registry has, by id and by subject and version. Pure.

use std::collections::{BTreeMap, HashMap, HashSet, VecDeque};
use std::fmt;
use std::sync::Arc;

use super::contents::Contents;
use super::placeholder::is_placeholder;
use crate::registry::archive::model::{ArchivedReference, ArchivedVersion, GLOBAL, VersionKey, id_space};
use crate::schema::{CanonicalForm, Reference};

/// How a registry holds a version.
#[derive(Debug, PartialEq)]
pub enum VersionState {
    /// It has this id and schema. The registry's copy may differ in spelling, metadata and deletion, and has
    /// another number if its own is taken.
    Present(Arc<ArchivedVersion>),
    Missing,
    Conflict(Conflict),
}

/// A version that cannot be restored without changing what the registry has.
#[derive(Clone, Debug, PartialEq)]
pub struct Conflict {
    pub wanted: Arc<ArchivedVersion>,
    /// What the registry has instead.
    pub found: Option<Arc<ArchivedVersion>>,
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
    /// A version that it references can only be a soft-deleted spare, and the product cannot reference that.
    SpareReference(VersionKey),
    /// The import would go to the subject that the alias names.
    Alias,
    /// Confluent permanently deletes a subject's soft-deleted version when its id is imported again.
    PurgesDeleted,
    /// Apicurio imports a version only together with new content.
    ContentExists,
    /// The same in a move from another product, where a registration would give the version another number.
    SharedId,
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
            ConflictKind::SpareReference(referenced) => write!(
                f,
                "{key} (id {id}) references {referenced}, whose number is taken, and this registry cannot reference a soft-deleted spare version"
            ),
            ConflictKind::Alias => write!(f, "{key} (id {id}) cannot be imported while its subject is an alias"),
            ConflictKind::PurgesDeleted => {
                write!(f, "importing {key} would permanently delete a soft-deleted version that also has id {id}")
            }
            ConflictKind::SharedId => write!(
                f,
                "Apicurio already has id {id}, and cannot give it to {key} under that number; restore all subjects with that id together, into an empty Apicurio"
            ),
            ConflictKind::ContentExists => write!(
                f,
                "Apicurio already has the content of id {id}, and cannot import {key} for it; registering that text again gives it this id"
            ),
        }
    }
}

/// The versions of a registry, or of a backup. Of several with one subject and number, the first has that number.
#[derive(Clone, Default)]
pub struct Index {
    has_contexts: bool,
    by_key: HashMap<VersionKey, Arc<ArchivedVersion>>,
    by_id: HashMap<(String, i64), Arc<ArchivedVersion>>,
    by_subject_and_id: HashMap<(String, i64), Arc<ArchivedVersion>>,
    by_global_id: HashMap<i64, Arc<ArchivedVersion>>,
}

impl Index {
    /// `unlisted` are the schemas that the registry serves for an id, although no version or not every version with that
    /// id has them.
    pub fn new(versions: &[Arc<ArchivedVersion>], unlisted: &[Arc<ArchivedVersion>], has_contexts: bool) -> Index {
        let mut index = Index { has_contexts, ..Index::default() };
        versions.iter().for_each(|version| index.add(version));
        for schema in unlisted {
            index.by_id.insert(index.id_key(schema), schema.clone());
        }
        index
    }

    pub fn add(&mut self, version: &Arc<ArchivedVersion>) {
        self.by_key.entry(version.key()).or_insert_with(|| version.clone());
        let in_subject = self.by_subject_and_id.entry((version.subject.clone(), version.id));
        let in_subject = in_subject.or_insert_with(|| version.clone());
        if in_subject.deleted && !version.deleted {
            *in_subject = version.clone();
        }
        self.by_global_id.extend(version.global_id.map(|global_id| (global_id, version.clone())));
        self.by_id.entry(self.id_key(version)).or_insert_with(|| version.clone());
    }

    fn id_key(&self, version: &ArchivedVersion) -> (String, i64) {
        (id_space(&version.subject, self.has_contexts).to_owned(), version.id)
    }

    pub fn get(&self, key: &VersionKey) -> Option<&Arc<ArchivedVersion>> {
        self.by_key.get(key)
    }

    /// The schema that has the id of `version`.
    pub fn with_id_of(&self, version: &ArchivedVersion) -> Option<&Arc<ArchivedVersion>> {
        self.by_id.get(&self.id_key(version))
    }

    /// The version of a subject that has this id, and a live one if there is one.
    pub fn in_subject(&self, subject: &str, id: i64) -> Option<&Arc<ArchivedVersion>> {
        self.by_subject_and_id.get(&(subject.to_owned(), id))
    }

    /// The version that a reference means: the one with its id if it has one, and else the one with its number.
    pub fn referenced(
        &self,
        referrer: &ArchivedVersion,
        reference: &ArchivedReference,
    ) -> Option<&Arc<ArchivedVersion>> {
        let key = referrer.target_of(reference);
        let at_number = self.get(&key).filter(|found| reference.id.is_none_or(|id| id == found.id));
        at_number.or_else(|| self.in_subject(&key.subject, reference.id?))
    }

    /// Whether the number of `wanted` belongs to another id, here or else in its `source`.
    pub fn is_number_taken(&self, wanted: &ArchivedVersion, source: &Index) -> bool {
        let key = wanted.key();
        self.get(&key).or(source.get(&key)).is_some_and(|holder| holder.id != wanted.id)
    }

    /// Whether the id of `wanted` stands for its schema, under whichever subject and number.
    pub fn serves(&self, wanted: &ArchivedVersion, source: &Index) -> bool {
        self.with_id_of(wanted).is_some_and(|found| self.is_same_schema(wanted, source, found))
    }

    /// `source` has the versions that `wanted` references.
    pub fn state(&self, wanted: &Arc<ArchivedVersion>, source: &Index) -> VersionState {
        let conflict = |kind, found: &Arc<ArchivedVersion>| {
            VersionState::Conflict(Conflict { wanted: wanted.clone(), found: Some(found.clone()), kind })
        };
        let at_number = self.get(&wanted.key());
        let copy = match self.is_number_taken(wanted, source) {
            true => self.in_subject(&wanted.subject, wanted.id),
            false => at_number,
        };
        let with_global_id = wanted.global_id.and_then(|global_id| self.by_global_id.get(&global_id));
        if let Some(found) = with_global_id.filter(|found| copy.is_none_or(|copy| copy.key() != found.key())) {
            return conflict(ConflictKind::GlobalId, found);
        }
        let mut with_id = [self.with_id_of(wanted), copy].into_iter().flatten();
        if let Some(found) = with_id.find(|found| !self.is_same_schema(wanted, source, found)) {
            return conflict(ConflictKind::Id, found);
        }
        match (copy, at_number) {
            (Some(copy), _) => VersionState::Present(copy.clone()),
            (None, Some(found)) => conflict(ConflictKind::Version, found),
            (None, None) => VersionState::Missing,
        }
    }

    /// Whether a version of `source` and one of this registry decode data alike. References are compared by what they
    /// lead to, because one number may stand for different schemas on the two sides.
    pub fn is_same_schema(&self, wanted: &ArchivedVersion, source: &Index, found: &ArchivedVersion) -> bool {
        let mut pending = vec![(wanted, found)];
        let mut seen = HashSet::new();
        while let Some((wanted, found)) = pending.pop() {
            let (ours, theirs) = (references_by_name(wanted), references_by_name(found));
            if !ours.keys().eq(theirs.keys()) || !self.has_same_text(wanted, found) {
                return false;
            }
            for (ours, theirs) in ours.into_values().zip(theirs.into_values()) {
                let meant = source.referenced(wanted, ours).or_else(|| self.referenced(wanted, ours));
                let resolved = self.get(&found.target_of(theirs));
                match (meant, resolved) {
                    (Some(meant), Some(resolved)) if meant.id == resolved.id => {}
                    (Some(meant), Some(resolved)) => {
                        let is_new = seen.insert((meant.key(), meant.id, resolved.key()));
                        pending.extend(is_new.then_some((meant.as_ref(), resolved.as_ref())));
                    }
                    // The id that the reference means is unknown, and another one has its place.
                    (None, Some(_)) if ours.id.is_some() => return false,
                    _ if ours.version != theirs.version => return false,
                    _ => {}
                }
            }
        }
        true
    }

    /// Each product spells a stored text in its own way.
    fn has_same_text(&self, wanted: &ArchivedVersion, found: &ArchivedVersion) -> bool {
        if wanted.schema_type != found.schema_type {
            return false;
        }
        if wanted.schema == found.schema || (is_placeholder(wanted) && is_placeholder(found)) {
            return true;
        }
        let form = |version: &ArchivedVersion| CanonicalForm::read(version.schema_type, &version.schema).ok();
        let (Some(wanted_form), Some(found_form)) = (form(wanted), form(found)) else { return false };
        let linked = |form: CanonicalForm| form.linked_with(&self.referenced_texts(found));
        wanted_form.has_same_text(&found_form) || linked(wanted_form) == linked(found_form)
    }

    /// The direct and indirect references of a version.
    pub fn referenced_texts<'a>(&'a self, version: &'a ArchivedVersion) -> Vec<Reference<'a>> {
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
        referenced
    }
}

/// A version's references by their names and subjects.
fn references_by_name(version: &ArchivedVersion) -> BTreeMap<(&str, String), &ArchivedReference> {
    let references = version.references.iter();
    references.map(|reference| ((reference.name.as_str(), version.target_of(reference).subject), reference)).collect()
}

/// Groups versions so that each references only those of earlier groups. A group is sorted by id. Versions in a cycle
/// come last. `index` has the same versions.
pub fn in_dependency_order(versions: &[Arc<ArchivedVersion>], index: &Index) -> Vec<Vec<Arc<ArchivedVersion>>> {
    let positions: HashMap<_, _> =
        versions.iter().enumerate().map(|(at, version)| ((version.key(), version.id), at)).collect();
    let mut referrers = vec![Vec::new(); versions.len()];
    let mut awaited = vec![0_usize; versions.len()];
    for (at, version) in versions.iter().enumerate() {
        let referenced = version.references.iter().filter_map(|reference| index.referenced(version, reference));
        for referenced in referenced.filter_map(|referenced| positions.get(&(referenced.key(), referenced.id))) {
            referrers[*referenced].push(at);
            awaited[at] += 1;
        }
    }
    let mut ready: VecDeque<_> = (0..versions.len()).filter(|at| awaited[*at] == 0).map(|at| (at, 0)).collect();
    let mut groups: Vec<Vec<Arc<ArchivedVersion>>> = Vec::new();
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

impl Contents {
    pub fn index(&self) -> Index {
        Index::new(&self.versions, &[], self.summary.has_contexts)
    }
}

/// Describes the loss, if Apicurio has a version of the backup under another global id.
pub fn lost_global_id(wanted: &ArchivedVersion, found: &ArchivedVersion) -> Option<String> {
    let (old, new) = wanted.global_id.zip(found.global_id)?;
    if old == new || is_placeholder(wanted) {
        return None;
    }
    Some(format!("{} has another global id, {new}, so messages that carry {old} cannot be read", wanted.key()))
}

/// How a registry differs from a backup.
#[derive(Default)]
pub struct BackupComparison {
    pub missing: Vec<Arc<ArchivedVersion>>,
    pub conflicts: Vec<Conflict>,
    /// The versions that Apicurio has under another global id, so that their own stands for nothing.
    pub lost_global_ids: Vec<String>,
    /// The versions that mean the same, and differ in something else.
    pub differences: Vec<String>,
}

impl BackupComparison {
    pub fn of(backup: &Contents, registry: &Index) -> BackupComparison {
        let mut comparison = BackupComparison::default();
        let source = backup.index();
        let served = backup.versions.iter().filter(|version| !backup.summary.is_shadowed(version));
        for version in served {
            let lacks_context =
                !registry.has_contexts && id_space(&version.subject, backup.summary.has_contexts) != GLOBAL;
            match registry.state(version, &source) {
                _ if lacks_context => comparison.missing.push(version.clone()),
                VersionState::Missing => comparison.missing.push(version.clone()),
                VersionState::Conflict(conflict) => comparison.conflicts.push(conflict),
                VersionState::Present(found) => {
                    comparison.lost_global_ids.extend(lost_global_id(version, &found));
                    let number = format!("number (version {} in the registry)", found.version);
                    let parts = [
                        (found.version != version.version, number.as_str()),
                        (found.schema != version.schema, "spelling"),
                        (version.guid.is_some() && found.guid != version.guid, "GUID"),
                        (version.global_id.is_some() && found.global_id.is_none(), "global id"),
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
