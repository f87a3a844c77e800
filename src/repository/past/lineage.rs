//! Follows Schemas back through git history, across moves, broken commits and deletions.
//!
//! A revision is loaded only for the commits that touch a followed Schema.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::PathBuf;

use super::dangling;
use super::loader::Loader;
use super::revision::{PlacedSchema, Revision, RevisionPair, is_new_version};
use crate::api::{DeletionPolicy, SchemaType};
use crate::compat::formats::Unreadable;
use crate::compat::model::profile::CONFLUENT_8_3;
use crate::repository::error::CommandError;
use crate::repository::formats::document::API_GROUP_PREFIX;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::paths;
use crate::repository::project::FILE_NAME;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::tree::commit::Commit;
use crate::repository::tree::git::{ChangedPath, Log, LogEntry};
use crate::repository::tree::{MAX_MIB, Tree};
use crate::schema::Reading;

/// A version of a subject.
#[derive(Clone)]
pub struct Version {
    /// The revision that introduced it.
    pub label: String,
    /// The date and subject line of that commit.
    pub description: String,
    pub snapshot: Snapshot,
    /// The Schema in that revision.
    pub placed: PlacedSchema,
}

impl Version {
    /// The version that a Schema declares. None if no registry would accept its text. References that its revision
    /// lacks are taken from `later`.
    pub fn declared_by(placed: &PlacedSchema, later: &PlacedSchema, label: &str) -> Option<Version> {
        let borrowed_from_later = || {
            let references = later.snapshot()?.references;
            Some(Snapshot { references, ..placed.catalog.snapshot_without_references(&placed.resource)? })
                .filter(|snapshot| !snapshot.references.is_empty())
        };
        let is_valid = |snapshot: &Snapshot| match snapshot.parse(Reading::New, &CONFLUENT_8_3) {
            Ok(_) => true,
            Err(Unreadable::Undefined(_)) => placed.catalog.external_reference(snapshot).is_some(),
            // An older registry may have accepted it.
            Err(_) => !snapshot.parse(Reading::Stored, &CONFLUENT_8_3).is_err_and(|error| error.is_refusal()),
        };
        let snapshot = placed.snapshot().filter(is_valid).or_else(|| borrowed_from_later().filter(is_valid))?;
        let repaired = match snapshot.stored.schema_type {
            SchemaType::Json => {
                later.snapshot().and_then(|later| dangling::with_references_of_repair(&snapshot, &later))
            }
            _ => None,
        };
        let snapshot = repaired.unwrap_or(snapshot);
        Some(Version { label: label.to_owned(), description: String::new(), snapshot, placed: placed.clone() })
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum HistoryDepth {
    /// Load only the latest version of the subject.
    Latest,
    /// Load all versions of the subject.
    Subject,
    /// Also load the versions that a plain file had under earlier subjects.
    File,
}

/// The state of following one Schema back through git history.
pub struct HistorySearch {
    /// The Schema in the earliest revision in which it was found.
    current: PlacedSchema,
    depth: HistoryDepth,
    position: SearchPosition,
    /// The versions found so far, newest first.
    pub versions: Vec<Version>,
}

#[derive(PartialEq, Eq)]
enum SearchPosition {
    /// `current` is the last of `versions`. Only a change to these files changes it.
    Valid(Vec<PathBuf>),
    /// `current` was never registered.
    Invalid,
    Absent,
    Finished,
}

impl HistorySearch {
    /// Starts a search. `found` is the Schema in the commit where the search starts.
    pub fn new(wanted: &PlacedSchema, found: Option<&PlacedSchema>, depth: HistoryDepth) -> HistorySearch {
        let mut search =
            HistorySearch { current: wanted.clone(), depth, position: SearchPosition::Absent, versions: Vec::new() };
        found.into_iter().for_each(|placed| search.visit_commit(placed));
        search
    }

    fn visit_commit(&mut self, placed: &PlacedSchema) {
        self.position = match Version::declared_by(placed, &self.current, "") {
            Some(version) => {
                if self.versions.last().is_none_or(|newer| is_new_version(&version.snapshot, &newer.snapshot)) {
                    self.versions.push(version);
                }
                let sources = placed.catalog.dependency_closure(&placed.resource);
                SearchPosition::Valid(
                    sources
                        .iter()
                        .flat_map(|input| input.source.inputs.iter().chain([&input.source.path]))
                        .cloned()
                        .collect(),
                )
            }
            None => SearchPosition::Invalid,
        };
        self.current = placed.clone();
    }

    /// Attributes the oldest known version to this commit, until an earlier commit shows the same text.
    fn attribute_to_commit(&mut self, step: &LogEntry) {
        if let (SearchPosition::Valid(_), Some(version)) = (&self.position, self.versions.last_mut()) {
            (version.label, version.description) = (format!("commit {}", step.commit), step.description.clone());
        }
    }

    fn step_back(&mut self, found: Option<&PlacedSchema>, later: Option<&Revision>) {
        let is_deleted = |old: &PlacedSchema| {
            let is_broken = later.is_some_and(|revision| revision.inventory.has_failed(old.path()));
            !is_broken
                && old
                    .resource
                    .schema()
                    .is_some_and(|schema| schema.spec.deletion_policy.unwrap_or_default() != DeletionPolicy::Retain)
        };
        match found {
            Some(old) if self.position == SearchPosition::Absent && is_deleted(old) => {
                self.position = SearchPosition::Finished
            }
            Some(old) => self.visit_commit(old),
            None => self.position = SearchPosition::Absent,
        }
    }

    fn follows_moves(&self) -> bool {
        self.position != SearchPosition::Absent
            && (self.depth == HistoryDepth::File || self.current.resource.is_outside_project())
    }
}

/// An index from changed files to the searches that they may affect.
#[derive(Default)]
struct SearchIndex {
    /// Searches by file path and by each parent directory, which may be a link or a submodule.
    by_path: HashMap<PathBuf, Vec<usize>>,
    invalid: Vec<usize>,
    present: Vec<usize>,
    /// The searches whose Schema is absent, by resource name, subject, file name and last part of the subject.
    by_word: HashMap<String, Vec<usize>>,
}

fn last_word(subject: &str) -> &str {
    let name = subject.trim_end_matches("-value").trim_end_matches("-key");
    name.rsplit(['.', '/', ':']).next().unwrap_or(name)
}

impl SearchIndex {
    fn of_searches(searches: &[HistorySearch]) -> SearchIndex {
        let mut index = SearchIndex::default();
        for (at, HistorySearch { current, position, .. }) in searches.iter().enumerate() {
            match position {
                SearchPosition::Valid(inputs) => {
                    let all: HashSet<_> = inputs.iter().flat_map(|input| input.ancestors()).collect();
                    all.into_iter().for_each(|path| index.by_path.entry(path.to_owned()).or_default().push(at));
                    index.present.push(at);
                }
                SearchPosition::Invalid => {
                    index.by_path.entry(current.path().to_owned()).or_default().push(at);
                    index.invalid.push(at);
                }
                SearchPosition::Absent => {
                    // Watch its last path too, because the file may only have been invalid for a few commits.
                    index.by_path.entry(current.path().to_owned()).or_default().push(at);
                    let (subject, own) =
                        (&current.subject, current.resource.document.text("/spec/subjectNaming/topic"));
                    let words = [
                        &current.resource.key.name,
                        subject.rsplit(['/', ':']).next().unwrap_or(subject),
                        paths::file_name(current.path()),
                        last_word(subject),
                        own,
                    ];
                    words
                        .into_iter()
                        .filter(|word| !word.is_empty())
                        .for_each(|word| index.by_word.entry(word.to_owned()).or_default().push(at));
                }
                SearchPosition::Finished => {}
            }
        }
        index
    }

    fn is_empty(&self) -> bool {
        self.present.is_empty() && self.invalid.is_empty() && self.by_word.is_empty()
    }

    /// The searches that a change may affect. `parent` already has the files as they were before the change.
    fn affected_searches(&self, change: &ChangedPath, parent: &Commit, loader: &Loader) -> Vec<usize> {
        let (path, name) = (&change.path, paths::file_name(&change.path));
        let mut all = self.by_path.get(path).cloned().unwrap_or_default();
        let is_setting = name == FILE_NAME || name.starts_with("buf.");
        all.extend(self.present.iter().filter(|_| is_setting));
        let may_be_referenced = change.before.is_some() && is_candidate(path) && loader.loads_everything_at(path);
        all.extend(self.invalid.iter().filter(|_| is_setting || may_be_referenced));
        if self.by_word.is_empty()
            || change.before.is_none()
            || !is_candidate(path)
            || !(change.is_deleted || loader.loads_everything_at(path))
        {
            return all;
        }
        let text = parent.text(path, MAX_MIB).and_then(Result::ok).unwrap_or_default();
        let is_manifest = text.contains(API_GROUP_PREFIX);
        let content = if is_manifest || (change.is_deleted && !name.ends_with("ml")) { &text[..] } else { "" };
        let own = [name, name.rsplit_once('.').map_or(name, |(stem, _)| stem)]
            .into_iter()
            .filter(|_| change.is_deleted && !is_manifest);
        let words = content.split(|c: char| !c.is_alphanumeric() && !"_-.".contains(c)).chain(own);
        all.extend(words.filter_map(|word| self.by_word.get(word)).flatten());
        all
    }
}

/// Fills in the versions of each search. `commit` has the files of `hash`, and `tip` was loaded from them.
pub fn follow_git_history(
    searches: &mut [HistorySearch],
    mut commit: Commit,
    hash: &str,
    tip: &Revision,
    loader: &Loader,
) -> Result<(), CommandError> {
    let mut tip_if_later = Some(tip);
    let (mut log, mut index, top) =
        (Log::open(&commit.top, hash)?, SearchIndex::of_searches(searches), commit.top.clone());
    // The child of `commit`. It is loaded only to find a Schema that has moved.
    let mut later_commit = commit.clone();
    while let Some(step) = log.next_commit()?.filter(|_| !index.is_empty()) {
        commit.revert_to_parent(&step.changes);
        let concerned: BTreeSet<_> =
            step.changes.iter().flat_map(|change| index.affected_searches(change, &commit, loader)).collect();
        if !concerned.is_empty() {
            concerned.iter().for_each(|at| searches[*at].attribute_to_commit(&step));
            let mut pending: Vec<_> = concerned.into_iter().collect();
            for at in pending
                .extract_if(.., |at| searches[*at].depth == HistoryDepth::Latest && !searches[*at].versions.is_empty())
                .collect::<Vec<_>>()
            {
                searches[at].position = SearchPosition::Finished;
            }
            let earlier = loader.load(&commit)?;
            pending.retain(|at| {
                let found = earlier
                    .counterpart_in_same_file(&searches[*at].current)
                    .filter(|_| searches[*at].position != SearchPosition::Absent);
                found.inspect(|placed| searches[*at].visit_commit(placed)).is_none()
            });
            if !pending.is_empty() {
                let loaded;
                let later = match tip_if_later {
                    Some(tip) => tip,
                    None => {
                        loaded = loader.load(&later_commit)?;
                        &loaded
                    }
                };
                find_predecessors(searches, &mut pending, &RevisionPair { earlier: &earlier, later, later_tree: None });
                let is_outside =
                    |change: &ChangedPath| change.before.is_some() && !loader.loads_everything_at(&change.path);
                if !pending.is_empty()
                    && (step.changes.iter().any(is_outside)
                        || pending.iter().any(|at| !loader.loads_everything_at(searches[*at].current.path())))
                {
                    let earlier = loader.load_all(&commit, &top)?;
                    find_predecessors(
                        searches,
                        &mut pending,
                        &RevisionPair { earlier: &earlier, later, later_tree: Some(&later_commit) },
                    );
                }
                pending.iter().for_each(|at| searches[*at].step_back(None, None));
            }
            index = SearchIndex::of_searches(searches);
        }
        later_commit.revert_to_parent(&step.changes);
        tip_if_later = None;
    }
    Ok(())
}

/// Moves each pending search to its predecessor in `pair.earlier`. Those without one stay in `pending`.
fn find_predecessors(searches: &mut [HistorySearch], pending: &mut Vec<usize>, pair: &RevisionPair<'_>) {
    let pending_searches = || pending.iter().map(|at| &searches[*at]);
    let wanted: Vec<_> = pending_searches()
        .map(|search| pair.later.counterpart_in_same_file(&search.current).unwrap_or(&search.current))
        .collect();
    let movable = wanted.iter().zip(pending_searches()).filter(|(_, search)| search.follows_moves());
    let movable: HashSet<_> = movable.map(|(placed, _)| placed.resource.id).collect();
    let mut found = pair.relatives(&wanted, |placed| movable.contains(&placed.resource.id)).into_iter();
    pending.retain(|at| {
        let old = found.next().and_then(|relatives| relatives.predecessors.into_iter().next());
        old.inspect(|placed| searches[*at].step_back(Some(placed), Some(pair.later))).is_none()
    });
}
