//! Follows Schemas back through git history, across moves, broken commits and deletions.
//!
//! Each Schema has a [`HistorySearch`], whose list of versions grows only as far as a caller asks. The searches of one
//! question share a pass over `git log`. Loading a revision is costly, so it is done only for the commits that may touch
//! a followed Schema.
//!
//! A search is identified by its position in the slice of searches.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

use super::lineage::{Version, input_files};
use super::loader::Loader;
use super::narrow::PlainFiles;
use super::returns::ReturnSearches;
use super::revision::{PlacedSchema, Revision, RevisionPair, is_new_version};
use crate::api::{DeletionPolicy, Level, Override};
use crate::matching::has_word;
use crate::repository::error::CommandError;
use crate::repository::formats::document::API_GROUP_PREFIX;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::level_words::lines_with_settings;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::project::FILE_NAME;
use crate::repository::renderers::kustomization;
use crate::repository::tree::commit::Commit;
use crate::repository::tree::git::{ChangedPath, Log, LogEntry};
use crate::repository::tree::{MAX_MIB, Tree};

/// The value of `is_enough` for a question that needs every version.
pub fn never_enough(_: usize, _: &[Version]) -> bool {
    false
}

/// Ends a pass over the history, whatever its searches still lack.
#[derive(Clone, Copy)]
pub struct ReadLimit {
    pub commits: usize,
    /// The commits whose resources are loaded.
    pub revisions: usize,
}

impl ReadLimit {
    pub const NONE: ReadLimit = ReadLimit { commits: usize::MAX, revisions: usize::MAX };
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum HistoryDepth {
    /// Load only the latest version of the subject.
    Latest,
    /// Load all versions of the subject.
    Subject,
    /// Also load the versions that a schema file, such as an `.avsc`, had under earlier subjects.
    File,
}

/// The state of following one Schema back through git history.
pub struct HistorySearch {
    /// The Schema in the earliest revision in which it was found.
    current: PlacedSchema,
    depth: HistoryDepth,
    position: SearchPosition,
    /// How many commits it has passed, so that a later question continues there.
    passed_commits: usize,
    /// The versions found so far, newest first. Unless the search has ended, the last one has no commit and no label yet.
    pub versions: Vec<Version>,
}

#[derive(PartialEq, Eq)]
enum SearchPosition {
    /// `current` is the last of `versions`. Only a change to these files changes it.
    Valid(Vec<PathBuf>),
    /// No registry would accept the text of `current`, so it is not a version.
    Invalid,
    /// The commit does not have the Schema, but an earlier one may.
    Absent,
    Finished,
}

impl HistorySearch {
    /// Starts a search. `found` is the Schema in the commit where the search starts.
    pub fn new(wanted: &PlacedSchema, found: Option<&PlacedSchema>, depth: HistoryDepth) -> HistorySearch {
        let mut search = HistorySearch {
            current: wanted.clone(),
            depth,
            position: SearchPosition::Absent,
            passed_commits: 0,
            versions: Vec::new(),
        };
        if let Some(placed) = found {
            search.visit_commit(placed);
        }
        search
    }

    /// Records the Schema as the next older commit has it.
    fn visit_commit(&mut self, placed: &PlacedSchema) {
        // The label stays empty until `attribute_to_commit` sets it.
        self.position = match Version::declared_by(placed, &self.current, "") {
            Some(version) => {
                match self.versions.last_mut() {
                    // The same version already existed in this older commit.
                    Some(newer) if !is_new_version(&version.snapshot, &newer.snapshot) => {
                        let later = std::mem::replace(&mut newer.as_first_committed, version.placed);
                        if level_and_override(&later) != level_and_override(placed) {
                            newer.after_settings_edits.push((newer.commit.clone(), later));
                        }
                    }
                    _ => self.versions.push(version),
                }
                SearchPosition::Valid(input_files(placed))
            }
            None => SearchPosition::Invalid,
        };
        self.current = placed.clone();
    }

    /// Attributes the oldest known version to this commit, until an earlier commit shows the same text.
    fn attribute_to_commit(&mut self, entry: &LogEntry) {
        if let (SearchPosition::Valid(_), Some(version)) = (&self.position, self.versions.last_mut()) {
            version.label = format!("commit {:.8}", entry.commit);
            version.commit.clone_from(&entry.commit);
            version.description = entry.description.clone();
        }
    }

    /// Continues with the predecessor `old`, unless its removal in `later` deleted the subject and so its history.
    fn step_back(&mut self, old: &PlacedSchema, later: &Revision) {
        // A Schema in an unreadable file only seems to be absent.
        let was_removed = self.position == SearchPosition::Absent && !later.inventory.has_failed(old.path());
        if was_removed
            && let Some(schema) = old.resource.schema()
            && schema.spec.deletion_policy.unwrap_or_default() != DeletionPolicy::Retain
        {
            self.position = SearchPosition::Finished;
        } else {
            self.visit_commit(&old.detached());
        }
    }

    /// Whether to continue under the former subject of a schema file that was moved or renamed.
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
    /// The searches at [`SearchPosition::Invalid`].
    invalid: Vec<usize>,
    /// The searches at [`SearchPosition::Valid`].
    valid: Vec<usize>,
    /// The searches whose Schema is absent, by resource name, subject, file name and last part of the subject.
    absent_by_word: HashMap<String, Vec<usize>>,
}

/// Lists the words by which a file that once declared this Schema can be recognised.
fn identifying_words(placed: &PlacedSchema) -> impl Iterator<Item = &str> {
    let subject = placed.subject.as_str();
    let unqualified_subject = subject.rsplit(['/', ':']).next().unwrap_or(subject);
    let without_suffix = subject.trim_end_matches("-value").trim_end_matches("-key");
    let last_word = without_suffix.rsplit(['.', '/', ':']).next().unwrap_or(without_suffix);
    let topic = placed.resource.document.text("/spec/subjectNaming/topic");
    let words = [&placed.resource.key.name, unqualified_subject, paths::file_name(placed.path()), last_word, topic];
    words.into_iter().filter(|word| !word.is_empty())
}

impl SearchIndex {
    fn of_searches(searches: &[HistorySearch], open: &BTreeSet<usize>) -> SearchIndex {
        let mut index = SearchIndex::default();
        for &search_id in open {
            let HistorySearch { current, position, .. } = &searches[search_id];
            match position {
                SearchPosition::Valid(inputs) => {
                    index.watch(inputs, search_id);
                    index.valid.push(search_id);
                }
                SearchPosition::Invalid => {
                    index.watch(&input_files(current), search_id);
                    index.invalid.push(search_id);
                }
                SearchPosition::Absent => {
                    // Watch its last path too, because the file may only have been invalid for a few commits.
                    index.by_path.entry(current.path().to_owned()).or_default().push(search_id);
                    for word in identifying_words(current) {
                        index.absent_by_word.entry(word.to_owned()).or_default().push(search_id);
                    }
                }
                SearchPosition::Finished => {}
            }
        }
        index
    }

    fn watch(&mut self, inputs: &[PathBuf], search_id: usize) {
        let watched: HashSet<_> = inputs.iter().flat_map(|input| input.ancestors()).collect();
        for path in watched {
            self.by_path.entry(path.to_owned()).or_default().push(search_id);
        }
    }

    /// The searches that a change may affect. `parent` already has the files as they were before the change.
    fn affected_searches(&self, change: &ChangedPath, parent: &Commit, loader: &Loader) -> Vec<usize> {
        let path = &change.path;
        let name = paths::file_name(path);
        // registrar.yaml and buf's configuration may change the subject or the imports of any Schema.
        let is_configuration = name == FILE_NAME || name.starts_with("buf.");
        let may_have_had_schema = change.before.is_some() && is_candidate(path);
        let may_be_referenced = may_have_had_schema && loader.loads_everything_at(path);

        let mut affected = self.by_path.get(path).cloned().unwrap_or_default();
        if is_configuration {
            affected.extend(&self.valid);
        }
        // An invalid Schema may have been valid before a file that it references changed.
        if is_configuration || may_be_referenced {
            affected.extend(&self.invalid);
        }
        if may_be_referenced || (may_have_had_schema && change.is_deleted) {
            affected.extend(self.absent_searches_mentioned(change, parent));
        }
        // The log does not list the files of a submodule.
        if parent.submodules.contains_key(path) && !self.absent_by_word.is_empty() {
            let files = parent.walk_files(path).into_iter().filter(|file| is_candidate(file));
            let names: HashSet<_> = files.map(|file| paths::file_name(&file).to_owned()).collect();
            let may_have_lost = |word: &str| names.contains(word) || (change.is_deleted && !names.is_empty());
            affected
                .extend(self.absent_by_word.iter().filter(|(word, _)| may_have_lost(word)).flat_map(|(_, ids)| ids));
        }
        affected
    }

    /// Finds the searches for absent Schemas that a file mentioned before it changed.
    fn absent_searches_mentioned(&self, change: &ChangedPath, parent: &Commit) -> Vec<usize> {
        if self.absent_by_word.is_empty() {
            return Vec::new();
        }
        let name = paths::file_name(&change.path);
        // An unreadable file can only match by its name.
        let text = parent.text(&change.path, MAX_MIB).and_then(Result::ok).unwrap_or_default();
        let is_manifest = text.contains(API_GROUP_PREFIX);
        // Meant for `.yaml` and `.yml`. No other extension that `is_candidate` accepts ends like this.
        let is_yaml = name.ends_with("ml");

        let mut matches = Vec::new();
        // A manifest mentions its Schema's name or subject, and a deleted schema file its record name.
        if is_manifest || (change.is_deleted && !is_yaml) {
            let words = text.split(|c: char| !c.is_alphanumeric() && !"_-.".contains(c));
            matches.extend(words.filter_map(|word| self.absent_by_word.get(word)));
        }
        // A schema file's subject may also come from its file name.
        if change.is_deleted && !is_manifest {
            let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
            matches.extend(self.absent_by_word.get(name));
            matches.extend(self.absent_by_word.get(stem));
        }
        matches.into_iter().flatten().copied().collect()
    }
}

/// A commit and its first parents.
pub struct GitHistory<'a> {
    pub hash: &'a str,
    /// The files of that commit.
    pub commit: &'a Commit,
    /// The resources that `loader` has read from those files.
    pub tip: &'a Revision,
    pub loader: &'a Loader,
}

impl GitHistory<'_> {
    /// Adds older versions to each search, until it has no more or `is_enough` holds for its position and its versions.
    pub fn extend(
        &self,
        searches: &mut [HistorySearch],
        is_enough: impl Fn(usize, &[Version]) -> bool,
    ) -> Result<(), CommandError> {
        self.extend_within(ReadLimit::NONE, searches, is_enough)
    }

    /// Like [`extend`](Self::extend). The searches that reach the limit cannot be continued.
    pub fn extend_within(
        &self,
        mut limit: ReadLimit,
        searches: &mut [HistorySearch],
        is_enough: impl Fn(usize, &[Version]) -> bool,
    ) -> Result<(), CommandError> {
        let is_open = |search_id: usize, search: &HistorySearch| {
            search.position != SearchPosition::Finished && !is_enough(search_id, &search.versions)
        };
        let mut open: BTreeSet<_> = (0..searches.len()).filter(|id| is_open(*id, &searches[*id])).collect();
        let Some(passed_by_all) = open.iter().map(|id| searches[*id].passed_commits).min() else { return Ok(()) };

        let mut index = SearchIndex::of_searches(searches, &open);
        let plain_files = PlainFiles::new(self.tip);
        self.walk(|step| {
            if step.number < passed_by_all {
                return Ok(ControlFlow::Continue(()));
            }
            let changes = step.entry.changes.iter();
            let mut affected: BTreeSet<_> =
                changes.flat_map(|change| index.affected_searches(change, step.parent, self.loader)).collect();
            affected.retain(|id| searches[*id].passed_commits <= step.number);
            if !affected.is_empty() {
                step.advance(searches, &affected, &plain_files)?;
                open.retain(|id| !affected.contains(id) || is_open(*id, &searches[*id]));
                index = SearchIndex::of_searches(searches, &open);
                limit.revisions -= 1;
            }
            let is_done = open.is_empty() || limit.revisions == 0 || step.number >= limit.commits;
            Ok(if is_done { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;

        // These have reached the first commit, or the limit.
        for search_id in open {
            searches[search_id].position = SearchPosition::Finished;
        }
        Ok(())
    }

    /// Visits the commits, newest first, until `visit` returns false or the limit is reached. It gets each hash, and the
    /// state before that commit if the commit may have changed the settings of one of the Schemas.
    ///
    /// A search misses such a commit unless it touches the Schema's own files.
    pub fn visit_settings(
        &self,
        mut limit: ReadLimit,
        schemas: &[&PlacedSchema],
        mut visit: impl FnMut(&str, &[Revision]) -> bool,
    ) -> Result<(), CommandError> {
        let names: HashSet<_> = schemas.iter().flat_map(|placed| identifying_words(placed)).collect();
        self.walk(|step| {
            let mut states = Vec::new();
            if step.entry.changes.iter().any(|change| step.may_edit_settings(&change.path, &names)) {
                states.push(self.loader.load(step.parent)?);
                // A SubjectConfig may lie outside the checked paths.
                if !self.loader.loads_everything_at(&step.parent.top) {
                    states.push(self.loader.load_all(step.parent, &step.parent.top)?);
                }
                limit.revisions -= 1;
            }
            let goes_on = visit(&step.entry.commit, &states) && limit.revisions > 0 && step.number < limit.commits;
            Ok(if goes_on { ControlFlow::Continue(()) } else { ControlFlow::Break(()) })
        })
    }

    /// Whether each Schema may have had one of its recent texts before. This reads only its files, and loads no revision.
    pub fn may_have_returned(&self, mut returns: ReturnSearches<'_>) -> Result<Vec<bool>, CommandError> {
        returns.start_at(self.commit);
        if !returns.are_decided() {
            self.walk(|step| {
                returns.visit(step.entry, step.commit, step.parent);
                Ok(if returns.are_decided() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
            })?;
        }
        Ok(returns.into_answers())
    }

    /// Visits the commits, newest first.
    fn walk(
        &self,
        mut visit: impl FnMut(&Step<'_>) -> Result<ControlFlow<()>, CommandError>,
    ) -> Result<(), CommandError> {
        let mut log = Log::open(&self.commit.top, self.hash)?;
        // `commit` and `parent` move back together, by undoing the changes of each log entry.
        let mut commit = self.commit.clone();
        let mut parent = self.commit.clone();
        let mut number = 0;
        while let Some(entry) = log.next_commit()? {
            parent.revert_to_parent(&entry.changes);
            let revision = (number == 0).then_some(self.tip);
            let step = Step { number, entry: &entry, commit: &commit, revision, parent: &parent, loader: self.loader };
            if visit(&step)?.is_break() {
                break;
            }
            commit.revert_to_parent(&entry.changes);
            number += 1;
        }
        Ok(())
    }
}

/// The step from a commit to its first parent.
struct Step<'a> {
    /// The number of newer commits.
    number: usize,
    entry: &'a LogEntry,
    commit: &'a Commit,
    /// The resources of `commit`, if they are already loaded. They are only needed to find a Schema that has moved.
    revision: Option<&'a Revision>,
    parent: &'a Commit,
    loader: &'a Loader,
}

impl Step<'_> {
    /// `names` has the words by which a manifest could name the Schemas.
    fn may_edit_settings(&self, file: &Path, names: &HashSet<&str>) -> bool {
        let is_kustomization = kustomization::FILE_NAMES.contains(&paths::file_name(file));
        if !is_kustomization && !matches!(&*extension(file), "yaml" | "yml" | "json") {
            return false;
        }
        let [new, old] =
            [self.commit, self.parent].map(|tree| tree.text(file, MAX_MIB).and_then(Result::ok).unwrap_or_default());
        let mentions = |word: &str| has_word(&new, word) || has_word(&old, word);
        if is_kustomization {
            let is_about_an_image = |line: &&str| line.contains("newTag") || line.contains("digest");
            let [new, old] = [&new, &old].map(|text| text.lines().filter(|line| !is_about_an_image(line)));
            return !new.eq(old);
        }
        let is_named = names.iter().any(|name| mentions(name));
        let has_own_subject =
            ["kind: Schema\n", "kind: SubjectConfig\n"].iter().any(|kind| new.contains(kind) || old.contains(kind));
        // A template may name any subject, and a registry resource has settings for all.
        let is_for_other_subjects = has_own_subject && !is_named && !mentions("urls") && !new.contains("{{");
        (is_named && mentions("SubjectConfig"))
            || (!is_for_other_subjects && !lines_with_settings(&new).eq(lines_with_settings(&old)))
    }

    /// Moves the affected searches to the parent commit.
    fn advance(
        &self,
        searches: &mut [HistorySearch],
        affected: &BTreeSet<usize>,
        plain_files: &PlainFiles<'_>,
    ) -> Result<(), CommandError> {
        let mut continuing = Vec::new();
        for &search_id in affected {
            let search = &mut searches[search_id];
            search.passed_commits = self.number + 1;
            search.attribute_to_commit(self.entry);
            if search.depth == HistoryDepth::Latest && !search.versions.is_empty() {
                search.position = SearchPosition::Finished;
            } else {
                continuing.push(search_id);
            }
        }
        if continuing.is_empty() {
            return Ok(());
        }

        let followed: Vec<_> = continuing.iter().map(|search_id| &searches[*search_id].current).collect();
        let is_any_absent = continuing.iter().any(|search_id| searches[*search_id].position == SearchPosition::Absent);
        let narrow = if is_any_absent { None } else { plain_files.load_for(&followed, self.parent, self.loader)? };
        let earlier = match narrow {
            Some(revision) => revision,
            None => self.loader.load(self.parent)?,
        };
        let mut pending = Vec::new();
        for search_id in continuing {
            let search = &mut searches[search_id];
            if search.position != SearchPosition::Absent
                && let Some(placed) = earlier.counterpart_in_same_file(&search.current)
            {
                search.visit_commit(&placed.detached());
            } else {
                pending.push(search_id);
            }
        }
        if pending.is_empty() {
            return Ok(());
        }
        self.search_other_files(searches, pending, &earlier)
    }

    /// Looks for Schemas that were moved or removed: first in the checked paths, and then in the whole repository.
    fn search_other_files(
        &self,
        searches: &mut [HistorySearch],
        pending: Vec<usize>,
        earlier: &Revision,
    ) -> Result<(), CommandError> {
        let later = match self.revision {
            Some(revision) => revision,
            None => &self.loader.load(self.commit)?,
        };
        let mut pending =
            step_to_predecessors(searches, pending, &RevisionPair { earlier, later, later_tree: None }, self.loader);
        if pending.is_empty() {
            return Ok(());
        }

        let is_outside = |path: &Path| !self.loader.loads_everything_at(path);
        let may_be_outside =
            self.entry.changes.iter().any(|change| change.before.is_some() && is_outside(&change.path))
                || pending.iter().any(|search_id| is_outside(searches[*search_id].current.path()));
        if may_be_outside {
            let whole_repository = self.loader.load_all(self.parent, &self.parent.top)?;
            let pair = RevisionPair { earlier: &whole_repository, later, later_tree: Some(self.commit) };
            pending = step_to_predecessors(searches, pending, &pair, self.loader);
        }

        for search_id in pending {
            searches[search_id].position = SearchPosition::Absent;
        }
        Ok(())
    }
}

/// Moves each pending search to its predecessor in `pair.earlier`. Returns those without one.
fn step_to_predecessors(
    searches: &mut [HistorySearch],
    pending: Vec<usize>,
    pair: &RevisionPair<'_>,
    loader: &Loader,
) -> Vec<usize> {
    let mut wanted = Vec::new();
    let mut movable = HashSet::new();
    for search in pending.iter().map(|search_id| &searches[*search_id]) {
        let placed = pair.later.counterpart_in_same_file(&search.current).unwrap_or(&search.current);
        wanted.push(placed);
        if search.follows_moves() {
            movable.insert(placed.resource.id);
        }
    }
    let found = pair.relatives(&wanted, |placed| movable.contains(&placed.resource.id));

    let has_deployer = loader.reading.environment().is_some_and(|environment| environment.deployer.is_some());
    let mut unmatched = Vec::new();
    for (search_id, relatives) in pending.into_iter().zip(found) {
        let search = &mut searches[search_id];
        // A deployer that was renamed may have given the same file another namespace.
        let may_have_moved = has_deployer && search.position != SearchPosition::Absent;
        let in_same_file = relatives.others.iter().find(|old| may_have_moved && old.path() == search.current.path());
        match relatives.predecessors.first().or(in_same_file) {
            Some(old) => search.step_back(old, pair.later),
            None => unmatched.push(search_id),
        }
    }
    unmatched
}

/// The level that a Schema declares itself, and its override.
fn level_and_override(placed: &PlacedSchema) -> Option<(Option<Level>, Option<&Override>)> {
    placed.resource.schema().map(|schema| (schema.spec.compatibility, schema.spec.breaking_change.as_ref()))
}
