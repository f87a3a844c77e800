//! Finds the Schema of an earlier revision that a Schema continues: its predecessor.
//!
//! The same Schema in an earlier revision usually has the same subject and file. A plain file's subject may change when
//! the file is moved or renamed, so such a file is also matched by record name, file name and similar text. An Avro IDL
//! file may yield one Schema for each record, whose name is then in `part`.

use std::cell::LazyCell;
use std::collections::{BTreeSet, HashSet};

use super::revision::{PlacedSchema, Revision, RevisionPair};
use crate::repository::formats::document;
use crate::repository::formats::plain::PlainFile;
use crate::repository::inventory::FileState;
use crate::repository::paths;
use crate::repository::project::names_a_subject;
use crate::repository::resources::resource::Role;
use crate::repository::tree::MAX_MIB;

/// Words of the schema languages, which say nothing about whether two files are related.
const SCHEMA_KEYWORDS: &str = "type name namespace record fields default null doc string int long boolean double float bytes enum symbols array \
    items map values logicalType syntax proto3 package message repeated optional import option int32 int64 bool object properties required \
    schema json org http https draft description title integer number additionalProperties true false id";

/// Fewer shared identifiers count as chance.
const MIN_SHARED_IDENTIFIERS: usize = 3;

/// The Schemas of an earlier revision that a Schema relates to.
#[derive(Default)]
pub struct RelatedSchemas {
    /// The Schemas that it continues, most similar path first. There are several if the match is ambiguous.
    pub predecessors: Vec<PlacedSchema>,
    /// Other Schemas for the same subject that still exist.
    pub others: Vec<PlacedSchema>,
}

impl<'a> RevisionPair<'a> {
    /// Finds the relatives of each of `wanted`, which are Schemas of the later revision. Where `follows_moves` is true,
    /// a plain file is also found under its former subject.
    pub fn relatives(
        &self,
        wanted: &[&PlacedSchema],
        follows_moves: impl Fn(&PlacedSchema) -> bool,
    ) -> Vec<RelatedSchemas> {
        let removed_files = LazyCell::new(|| self.removed_files());
        let mut all = Vec::new();
        for schema in wanted {
            let mut relatives = self.relatives_by_subject(schema);
            if relatives.predecessors.is_empty()
                && let Some(plain) = schema.plain_file()
                && follows_moves(schema)
            {
                relatives.predecessors = predecessors_of_moved_file(plain, &removed_files);
            }
            all.push(relatives);
        }
        all
    }

    fn relatives_by_subject(&self, wanted: &PlacedSchema) -> RelatedSchemas {
        // If the earlier generated file was stale, it is still what was deployed, so it is the predecessor.
        let generated =
            self.earlier.schemas_of_subject(&wanted.subject).find(|old| self.is_generated_from(old, wanted));
        if let Some(predecessor) = generated.or_else(|| self.earlier.counterpart_in_same_file(wanted)) {
            return RelatedSchemas { predecessors: vec![predecessor.clone()], others: Vec::new() };
        }

        let mut candidates = Vec::new();
        let mut others = Vec::new();
        for old in self.earlier.schemas_of_subject(&wanted.subject) {
            let is_same_declaration = are_source_and_output(old, wanted);
            if !is_same_declaration && self.is_continued_by_another(old, wanted) {
                others.push(old.clone());
            } else {
                candidates.push(old.clone());
            }
        }
        let mut predecessors = paths::highest_scoring(candidates, |old| SubjectMatch {
            same_registry: old.has_same_registry(wanted),
            same_project_membership: old.resource.is_outside_project() == wanted.resource.is_outside_project(),
            same_resource_name: old.resource.key == wanted.resource.key,
            shared_path_parts: old.path().iter().filter(|part| wanted.path().iter().any(|own| own == *part)).count(),
        });
        let wanted_path = wanted.path().to_string_lossy();
        predecessors.sort_by_key(|old| strsim::levenshtein(&old.path().to_string_lossy(), &wanted_path));
        RelatedSchemas { predecessors, others }
    }

    /// Whether `old` is in a generated manifest whose source is now the file of `wanted`.
    fn is_generated_from(&self, old: &PlacedSchema, wanted: &PlacedSchema) -> bool {
        if old.resource.source.role != Role::Generated {
            return false;
        }
        let state = self.later.inventory.state_of_file(old.path());
        matches!(state, Some(FileState::Covered(source)) if source == wanted.path())
    }

    /// Whether the earlier Schema `old` is continued by a Schema other than `wanted`.
    fn is_continued_by_another(&self, old: &PlacedSchema, wanted: &PlacedSchema) -> bool {
        // Another Schema has the better claim if it kept the file of `old`, or if `wanted` uses a different registry.
        let is_successor = |successor: &PlacedSchema| {
            successor.resource.id != wanted.resource.id
                && successor.has_same_registry(old)
                && (successor.path() == old.path() || !wanted.has_same_registry(old))
        };
        self.later.schemas_of_subject(&old.subject).any(is_successor) || self.exists_outside_scope(old)
    }

    /// Whether `old` still exists, in a readable file that was not loaded for the later revision.
    fn exists_outside_scope(&self, old: &PlacedSchema) -> bool {
        let Some(tree) = self.later_tree else { return false };
        if self.later.inventory.files.contains_key(old.path()) {
            return false;
        }
        let Some(Ok(text)) = tree.text(old.path(), MAX_MIB) else { return false };
        if old.plain_file().is_some() {
            return true;
        }
        let Ok(documents) = document::parse("", &text) else { return false };
        documents.iter().any(|document| document.is_ours() && document.text("/metadata/name") == old.resource.key.name)
    }

    /// The plain files whose subject has disappeared.
    fn removed_files(&self) -> Vec<RemovedFile<'a>> {
        let added = self.later.schemas.iter().filter(|placed| self.earlier.counterpart_in_same_file(placed).is_none());
        let added_files: Vec<_> = added.filter_map(PlacedSchema::plain_file).collect();
        let added_records: HashSet<_> = added_files.iter().filter_map(|plain| plain.body.record.as_deref()).collect();
        let added_names: HashSet<_> = added_files.iter().map(|plain| paths::file_name(&plain.path)).collect();

        let mut removed = Vec::new();
        for placed in &self.earlier.schemas {
            let Some(plain) = placed.plain_file() else { continue };
            let mut successors = self.later.schemas_of_subject(&placed.subject);
            let is_still_declared = successors.any(|successor| successor.resource.source.role != Role::Generated);
            if is_still_declared || self.exists_outside_scope(placed) {
                continue;
            }

            let record_reappears = plain.body.record.as_deref().is_some_and(|record| added_records.contains(record));
            let name_reappears = plain.part.is_none() && added_names.contains(paths::file_name(&plain.path));
            // A file that is matched by name must not also match another new file by similarity.
            let identifiers = if record_reappears || name_reappears { None } else { Some(identifiers_in_text(plain)) };
            let is_only_record =
                plain.part.is_some() && has_one_schema(plain, self.earlier) && has_one_schema(plain, self.later);
            removed.push(RemovedFile { placed, plain, record_reappears, is_only_record, identifiers });
        }
        removed
    }
}

/// How well an earlier Schema of the same subject matches. The fields are compared in this order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SubjectMatch {
    same_registry: bool,
    same_project_membership: bool,
    same_resource_name: bool,
    shared_path_parts: usize,
}

/// How well a removed plain file matches a new one. The fields are compared in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct FileMatch {
    same_path: bool,
    same_record: bool,
    same_name: bool,
    same_text: bool,
    similarity_percent: usize,
    common_path_prefix: usize,
}

struct RemovedFile<'a> {
    placed: &'a PlacedSchema,
    plain: &'a PlainFile,
    /// Whether a new file has the same record name.
    record_reappears: bool,
    /// Whether its IDL file has exactly one record in both revisions, so that a new name there is a rename.
    is_only_record: bool,
    /// The identifiers in its text, for similarity matching. None if a new file has its record name or file name.
    identifiers: Option<BTreeSet<&'a str>>,
}

/// The name of an IDL file's record, without its namespace.
fn short_name(file: &PlainFile) -> Option<&str> {
    file.part.as_ref()?.rsplit('.').next()
}

/// Whether one is a project's plain file, and the other a generated manifest for the same registry.
fn are_source_and_output(one: &PlacedSchema, other: &PlacedSchema) -> bool {
    let roles = [one.resource.source.role, other.resource.source.role];
    roles.contains(&Role::Generated) && roles.contains(&Role::Included) && one.has_same_registry(other)
}

fn has_one_schema(file: &PlainFile, revision: &Revision) -> bool {
    revision.schemas.iter().filter(|placed| placed.path() == file.path).count() == 1
}

fn identifiers_in_text(file: &PlainFile) -> BTreeSet<&str> {
    let words = file.body.text.split(|c: char| !c.is_alphanumeric() && c != '_');
    let mut identifiers: BTreeSet<_> = words.filter(|word| word.starts_with(char::is_alphabetic)).collect();
    identifiers.retain(|word| !SCHEMA_KEYWORDS.split_whitespace().any(|keyword| keyword == *word));
    identifiers
}

/// Finds a moved plain file's predecessor: by path, record name, file name or similar text.
fn predecessors_of_moved_file(new: &PlainFile, removed_files: &[RemovedFile<'_>]) -> Vec<PlacedSchema> {
    let new_identifiers = LazyCell::new(|| identifiers_in_text(new));
    let mut candidates = Vec::new();
    for removed in removed_files.iter().filter(|removed| removed.plain.body.schema_type == new.body.schema_type) {
        let old = removed.plain;
        let same_path = old.path == new.path;
        let same_record = new.body.record.is_some() && old.body.record == new.body.record;
        let same_name = old.path.file_name() == new.path.file_name() && short_name(old) == short_name(new);
        let same_text = old.body.text == new.body.text;
        let similarity_percent = match &removed.identifiers {
            None => 0,
            Some(identifiers) if same_text && !identifiers.is_empty() => 100,
            Some(identifiers) => shared_percent(identifiers, &new_identifiers),
        };

        let are_whole_files = old.part.is_none() && new.part.is_none();
        let is_renamed_in_place = same_path && (are_whole_files || removed.is_only_record);
        // The file that has the record name has a better claim than the one that has the file name.
        let is_moved = same_record || (same_name && !removed.record_reappears);
        let is_similar = similarity_percent >= required_similarity_percent(old, new);
        if is_renamed_in_place || is_moved || is_similar {
            let common_path_prefix = paths::common_prefix_length(&old.path, &new.path);
            let score =
                FileMatch { same_path, same_record, same_name, same_text, similarity_percent, common_path_prefix };
            candidates.push((score, removed.placed));
        }
    }
    let best = paths::highest_scoring(candidates, |(score, _)| *score);
    best.into_iter().map(|(_, placed)| placed.clone()).collect()
}

/// The percentage of all identifiers that both files have.
fn shared_percent(old: &BTreeSet<&str>, new: &BTreeSet<&str>) -> usize {
    let shared = old.intersection(new).count();
    if shared < MIN_SHARED_IDENTIFIERS { 0 } else { 100 * shared / old.union(new).count() }
}

/// Different events often share most of their fields, so another record name needs a higher similarity.
fn required_similarity_percent(old: &PlainFile, new: &PlainFile) -> usize {
    let is_record_renamed = matches!((&old.body.record, &new.body.record), (Some(old), Some(new)) if old != new);
    if !is_record_renamed {
        50
    } else if is_named_after_subject(old) && is_named_after_subject(new) {
        // `orders-value` and `refunds-value` with different records are almost certainly different subjects.
        100
    } else {
        60
    }
}

fn is_named_after_subject(file: &PlainFile) -> bool {
    names_a_subject(&file.path.file_stem().unwrap_or_default().to_string_lossy())
}
