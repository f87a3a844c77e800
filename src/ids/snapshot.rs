//! The ids that a backup or a registry's listing holds, without their texts.

use std::collections::{HashMap, HashSet};

use super::account::IdAnswer;
use super::known::{IdRecord, RecordedSchema};
use super::meaning::{DigestCache, SchemaDigests, TextDigests};
use super::set::{Id, IdSet};
use crate::api::SchemaType;
use crate::registry::archive::model::{ArchivedVersion, RESERVED_IDS, VersionKey, context_scope, id_space};

/// An id, and one version that has it.
#[derive(Clone, Debug)]
pub struct IdHolder {
    context: Box<str>,
    number: i64,
    /// Hashes of the schema that ignore its formatting.
    pub meaning: SchemaDigests,
    pub subject: Box<str>,
    pub version: i64,
    /// The other subjects that have this id.
    pub other_subjects: Vec<Box<str>>,
    pub schema_type: SchemaType,
    /// Whether any version with this id is live.
    pub is_live: bool,
}

impl IdHolder {
    pub fn id(&self) -> Id<'_> {
        Id { context: &self.context, number: self.number }
    }

    fn matches(&self, recorded: RecordedSchema<'_>) -> bool {
        match recorded {
            RecordedSchema::Meaning(meaning) => self.meaning.is_same(meaning),
            RecordedSchema::Fingerprint { sent, stored, .. } => self.meaning.has_fingerprint(stored.unwrap_or(sent)),
            RecordedSchema::Nothing => true,
        }
    }
}

/// The ids of a registry at one moment.
#[derive(Clone, Debug, Default)]
pub struct Snapshot {
    /// Sorted by id. Karapace can have two schemas under one id.
    pub held: Vec<IdHolder>,
    /// The high ids that restores imported, so that the registry does not issue lower ones. No message carries them.
    pub placeholders: IdSet,
    /// Whether a restore is unfinished. It soft-deletes its placeholder near its end.
    pub has_live_placeholder: bool,
}

impl Snapshot {
    fn with_id(&self, id: Id<'_>) -> &[IdHolder] {
        let first = self.held.partition_point(|held| held.id() < id);
        let end = self.held.partition_point(|held| held.id() <= id);
        &self.held[first..end]
    }

    /// Whether the id has several schemas. Only a read by id shows which of them clients get.
    pub fn is_ambiguous(&self, id: Id<'_>) -> bool {
        self.with_id(id).len() > 1
    }

    /// Removes the ids that have several schemas.
    pub fn without_ambiguous_ids(mut self) -> Snapshot {
        let ambiguous: IdSet = self.held.iter().map(IdHolder::id).filter(|id| self.is_ambiguous(*id)).collect();
        self.held.retain(|held| !ambiguous.contains(held.id()));
        self
    }

    /// The position in `held` of this id with this meaning.
    pub fn position(&self, id: Id<'_>, meaning: SchemaDigests) -> Option<usize> {
        let first = self.held.partition_point(|held| held.id() < id);
        self.with_id(id).iter().position(|held| held.meaning.is_same(meaning)).map(|offset| first + offset)
    }

    /// Looks up a known id, and compares its schema with the recorded one.
    ///
    /// For a record from a status, `OtherSchema` is not certain: its fingerprint may be of an earlier algorithm.
    pub fn serves(&self, known: &IdRecord<'_>) -> IdAnswer {
        let candidates = self.with_id(known.id);
        if candidates.is_empty() {
            IdAnswer::Nothing
        } else if candidates.iter().any(|held| held.matches(known.recorded)) {
            IdAnswer::Same
        } else {
            IdAnswer::OtherSchema
        }
    }

    /// The ids that `earlier` holds, and that are missing here or stand for another schema.
    pub fn lacks_of<'a>(&self, earlier: &'a Snapshot) -> impl Iterator<Item = Id<'a>> {
        earlier.held.iter().filter(|held| self.position(held.id(), held.meaning).is_none()).map(IdHolder::id)
    }

    /// The highest id of each context, including placeholders.
    pub fn highest_ids(&self) -> IdSet {
        self.held.iter().map(IdHolder::id).collect::<IdSet>().union(&self.placeholders).highest_of_each_context()
    }

    /// Adds the ids of another snapshot.
    pub fn merge(&mut self, other: Snapshot) {
        self.held.extend(other.held);
        self.sort_and_dedup();
    }

    /// Sorts by id, and keeps one version for each id and schema: a live one, if there is one.
    fn sort_and_dedup(&mut self) {
        self.held.sort_by(|one, other| {
            let live_first = other.is_live.cmp(&one.is_live);
            one.id().cmp(&other.id()).then(one.meaning.cmp(&other.meaning)).then(live_first)
        });
        self.held.dedup_by(|next, kept| {
            let is_same = next.id() == kept.id() && next.meaning.is_same(kept.meaning);
            if is_same {
                kept.other_subjects.append(&mut next.other_subjects);
                if next.subject != kept.subject {
                    kept.other_subjects.push(next.subject.clone());
                }
            }
            is_same
        });
    }
}

/// Builds a [`Snapshot`] from one version at a time, without keeping the texts.
pub struct SnapshotBuilder<'a> {
    digests: &'a DigestCache,
    versions: Vec<VersionDigest>,
}

/// A version without its text. The ids of its references are known only once all versions have been added.
struct VersionDigest {
    key: VersionKey,
    number: i64,
    schema_type: SchemaType,
    is_live: bool,
    digests: TextDigests,
    /// The name and the target of each reference.
    references: Vec<(String, VersionKey)>,
}

impl VersionDigest {
    fn to_held(&self, ids: &HashMap<&VersionKey, i64>, has_contexts: bool) -> IdHolder {
        let references = self.references.iter().map(|(name, key)| (name.as_str(), ids.get(key).copied()));
        IdHolder {
            context: id_space(&self.key.subject, has_contexts).into(),
            number: self.number,
            meaning: self.digests.with_referenced_ids(references),
            subject: self.key.subject.as_str().into(),
            version: self.key.version,
            other_subjects: Vec::new(),
            schema_type: self.schema_type,
            is_live: self.is_live,
        }
    }
}

impl<'a> SnapshotBuilder<'a> {
    pub fn new(digests: &'a DigestCache) -> Self {
        SnapshotBuilder { digests, versions: Vec::new() }
    }

    pub fn add(&mut self, version: &ArchivedVersion) {
        let references =
            version.references.iter().map(|reference| (reference.name.clone(), version.target_of(reference)));
        self.versions.push(VersionDigest {
            key: version.key(),
            number: version.id,
            schema_type: version.schema_type,
            is_live: !version.deleted,
            digests: self.digests.get(version),
            references: references.collect(),
        });
    }

    /// Leaves out the versions for whose id the registry served another schema.
    pub fn leave_out<'k>(&mut self, shadowed: impl Iterator<Item = &'k VersionKey>) {
        let shadowed: HashSet<_> = shadowed.collect();
        self.versions.retain(|version| !shadowed.contains(&version.key));
    }

    pub fn finish(self, has_contexts: bool) -> Snapshot {
        let ids: HashMap<_, _> = self.versions.iter().map(|version| (&version.key, version.number)).collect();
        let all = self.versions.iter().map(|version| version.to_held(&ids, has_contexts));
        let (placeholders, held): (Vec<_>, Vec<_>) = all.partition(|held| is_placeholder(&held.subject));

        let mut snapshot = Snapshot {
            held,
            placeholders: placeholders.iter().map(IdHolder::id).collect(),
            has_live_placeholder: placeholders.iter().any(|placeholder| placeholder.is_live),
        };
        snapshot.sort_and_dedup();
        snapshot
    }
}

impl Extend<ArchivedVersion> for SnapshotBuilder<'_> {
    fn extend<I: IntoIterator<Item = ArchivedVersion>>(&mut self, versions: I) {
        for version in versions {
            self.add(&version);
        }
    }
}

/// Whether this is the subject, in any context, under which a restore imports its placeholder.
fn is_placeholder(subject: &str) -> bool {
    &subject[context_scope(subject).len()..] == RESERVED_IDS
}
