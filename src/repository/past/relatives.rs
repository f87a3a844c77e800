//! Finds the Schema of an earlier revision that a Schema continues: its predecessor.
//!
//! Usually it has the same subject and file. A plain file's subject may change when the file is moved or renamed, so
//! such a file is also matched by record name, file name and similar text.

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

/// The Schemas of an earlier revision that a Schema relates to.
#[derive(Default)]
pub struct Relatives {
    /// The Schemas that it continues, most similar path first. There are several if the match is ambiguous.
    pub predecessors: Vec<PlacedSchema>,
    /// Other Schemas for the same subject that still exist.
    pub others: Vec<PlacedSchema>,
}

impl<'a> RevisionPair<'a> {
    /// The relatives of each of `wanted`, which are Schemas of the later revision. `follows_moves` also finds a plain
    /// file under its former subject.
    pub fn relatives(&self, wanted: &[&PlacedSchema], follows_moves: impl Fn(&PlacedSchema) -> bool) -> Vec<Relatives> {
        let removed_files = LazyCell::new(|| self.removed_files());
        let find = |wanted: &&PlacedSchema| {
            let mut found = self.relatives_by_subject(wanted);
            if found.predecessors.is_empty() && wanted.plain_file().is_some() && follows_moves(wanted) {
                found.predecessors = predecessors_of_moved_file(wanted, &removed_files);
            }
            found
        };
        wanted.iter().map(find).collect()
    }

    fn relatives_by_subject(&self, wanted: &PlacedSchema) -> Relatives {
        // If the earlier generated file was stale, it is still what was deployed, so it is the predecessor.
        let is_replaced = |old: &&PlacedSchema| {
            old.resource.source.role == Role::Generated
                && matches!(self.later.inventory.state_of_file(old.path()), Some(FileState::Covered(source)) if source == wanted.path())
        };
        if let Some(same) = self
            .earlier
            .schemas_of_subject(&wanted.subject)
            .find(is_replaced)
            .or_else(|| self.earlier.counterpart_in_same_file(wanted))
        {
            return Relatives { predecessors: vec![same.clone()], others: Vec::new() };
        }
        let is_output = |old: &PlacedSchema| {
            let roles = [old, wanted].map(|side| side.resource.source.role);
            roles.contains(&Role::Generated) && roles.contains(&Role::Included) && old.has_same_registry(wanted)
        };
        let (mut gone, others): (Vec<_>, Vec<_>) = self
            .earlier
            .schemas_of_subject(&wanted.subject)
            .cloned()
            .partition(|old| is_output(old) || !self.is_continued_by_another(old, wanted));
        gone = paths::highest_scoring(gone, |old| {
            let (one, other) = (&old.resource, &wanted.resource);
            let common = old.path().iter().filter(|part| wanted.path().iter().any(|other| other == *part)).count();
            (
                old.has_same_registry(wanted),
                one.is_outside_project() == other.is_outside_project(),
                one.key == other.key,
                common,
            )
        });
        gone.sort_by_key(|old| strsim::levenshtein(&old.path().to_string_lossy(), &wanted.path().to_string_lossy()));
        Relatives { predecessors: gone, others }
    }

    /// Whether the earlier Schema `old` is continued by a Schema other than `wanted`.
    fn is_continued_by_another(&self, old: &PlacedSchema, wanted: &PlacedSchema) -> bool {
        let is_heir = |heir: &PlacedSchema| {
            heir.resource.id != wanted.resource.id
                && heir.has_same_registry(old)
                && (heir.path() == old.path() || !wanted.has_same_registry(old))
        };
        self.later.schemas_of_subject(&old.subject).any(is_heir) || self.exists_outside_scope(old)
    }

    fn exists_outside_scope(&self, old: &PlacedSchema) -> bool {
        let tree = self.later_tree.filter(|_| !self.later.inventory.files.contains_key(old.path()));
        let Some(Ok(text)) = tree.and_then(|tree| tree.text(old.path(), MAX_MIB)) else { return false };
        let is_same = |document: &document::Document| {
            document.is_ours() && document.text("/metadata/name") == old.resource.key.name
        };
        old.plain_file().is_some() || document::parse("", &text).is_ok_and(|all| all.iter().any(is_same))
    }

    /// The plain files whose subject has disappeared.
    fn removed_files(&self) -> Vec<RemovedFile<'a>> {
        let later: Vec<_> = self
            .later
            .schemas
            .iter()
            .filter(|placed| self.earlier.counterpart_in_same_file(placed).is_none())
            .filter_map(PlacedSchema::plain_file)
            .collect();
        let records: HashSet<_> = later.iter().filter_map(|plain| plain.body.record.as_deref()).collect();
        let names: HashSet<_> = later.iter().map(|plain| paths::file_name(&plain.path)).collect();
        let removed_files = |placed: &'a PlacedSchema| {
            let plain = placed.plain_file()?;
            let is_gone =
                self.later.schemas_of_subject(&placed.subject).all(|heir| heir.resource.source.role == Role::Generated)
                    && !self.exists_outside_scope(placed);
            let record_returns = plain.body.record.as_deref().is_some_and(|record| records.contains(record));
            let is_taken = record_returns || (plain.part.is_none() && names.contains(paths::file_name(&plain.path)));
            let has_one_record =
                |revision: &Revision| revision.schemas.iter().filter(|other| other.path() == plain.path).count() == 1;
            is_gone.then(|| RemovedFile {
                placed,
                plain,
                record_returns,
                is_only_record: plain.part.is_some() && has_one_record(self.earlier) && has_one_record(self.later),
                words: if is_taken { BTreeSet::new() } else { identifiers_in_text(plain) },
            })
        };
        self.earlier.schemas.iter().filter_map(removed_files).collect()
    }
}

struct RemovedFile<'a> {
    placed: &'a PlacedSchema,
    plain: &'a PlainFile,
    /// Whether a new file has the same record name.
    record_returns: bool,
    /// Whether it is the one record of an IDL file that still has one.
    is_only_record: bool,
    /// The identifiers in its text, for similarity matching. Empty if a new file has its record name or file name.
    words: BTreeSet<&'a str>,
}

/// The name of an IDL file's record, without its namespace.
fn short_name(file: &PlainFile) -> Option<&str> {
    file.part.as_ref()?.rsplit('.').next()
}

fn identifiers_in_text(file: &PlainFile) -> BTreeSet<&str> {
    let all = file.body.text.split(|c: char| !c.is_alphanumeric() && c != '_');
    let all: BTreeSet<_> = all.filter(|word| word.starts_with(char::is_alphabetic)).collect();
    all.into_iter().filter(|word| !SCHEMA_KEYWORDS.split_whitespace().any(|common| common == *word)).collect()
}

/// Finds a moved plain file's predecessor: by path, record name, file name or similar text.
fn predecessors_of_moved_file(wanted: &PlacedSchema, removed_files: &[RemovedFile<'_>]) -> Vec<PlacedSchema> {
    let Some(new) = wanted.plain_file() else { return Vec::new() };
    let new_words = LazyCell::new(|| identifiers_in_text(new));
    let score = |old: &RemovedFile<'_>| {
        let is_file = old.plain.part.is_none() && new.part.is_none();
        let has_record = new.body.record.is_some() && old.plain.body.record == new.body.record;
        let has_name = old.plain.path.file_name() == new.path.file_name() && short_name(old.plain) == short_name(new);
        let percent = || {
            let shared = old.words.intersection(&new_words).count();
            if old.plain.body.text == new.body.text {
                100
            } else if shared < 3 {
                0
            } else {
                100 * shared / old.words.union(&new_words).count()
            }
        };
        let similarity = if old.words.is_empty() { 0 } else { percent() };
        // Different events often share most of their fields, so another record name needs a higher similarity.
        let is_renamed =
            old.plain.body.record.as_ref().zip(new.body.record.as_ref()).is_some_and(|names| names.0 != names.1);
        let needed = match (
            is_renamed,
            [old.plain, new]
                .iter()
                .all(|file| names_a_subject(&file.path.file_stem().unwrap_or_default().to_string_lossy())),
        ) {
            (true, true) => 100,
            (true, false) => 60,
            (false, _) => 50,
        };
        let is_related = ((is_file || old.is_only_record) && old.plain.path == new.path)
            || has_record
            || (has_name && !old.record_returns)
            || similarity >= needed;
        (is_related && old.plain.body.schema_type == new.body.schema_type).then(|| {
            (
                old.plain.path == new.path,
                has_record,
                has_name,
                old.plain.body.text == new.body.text,
                similarity,
                paths::common_prefix_length(&old.plain.path, &new.path),
            )
        })
    };
    let scored: Vec<_> = removed_files.iter().filter_map(|old| Some((score(old)?, old.placed))).collect();
    paths::highest_scoring(scored, |scored| scored.0).into_iter().map(|(_, placed)| placed.clone()).collect()
}
