//! Finds out cheaply whether a plain file's Schema may have had one of its recent texts before, or what a change adds.
//!
//! Most changes are no revert and follow none, but only the whole history proves that. So this compares the Schema's
//! files alone. A change of layout that it recognises counts as a possible return, and is left to a full search.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::revision::PlacedSchema;
use crate::api::SchemaType;
use crate::compat::advice::Additions;
use crate::repository::formats::document::{API_GROUP_PREFIX, parse_values};
use crate::repository::formats::file_names::{PROJECT_FILE, is_candidate};
use crate::repository::paths::file_name;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::parsed;
use crate::repository::tree::commit::Commit;
use crate::repository::tree::git::{ChangedPath, LogEntry};
use crate::repository::tree::{MAX_MIB, Tree};
use crate::schema::CanonicalForm;

/// The keys of registrar.yaml that decide which files a subject's text is made of.
const LAYOUT_KEYS: [&str; 5] = ["include", "exclude", "subject", "rules", "avroTypes"];

/// Stands for the name of any Protobuf file.
const ANY_PROTOBUF_FILE: &str = "*.proto";

/// None if the file is absent, or does not parse.
type Text = Option<Rc<CanonicalForm>>;

/// The question about one Schema.
pub struct ReturnSearch {
    schema_type: SchemaType,
    subject: String,
    project_file: Option<PathBuf>,
    /// The Schema's own file, and then those of its shared types.
    files: Vec<FollowedFile>,
    /// The commit that has introduced the oldest recent text, until the search has reached it.
    recent_since: Option<String>,
    /// With these, it asks whether one of them returns, and not a whole text.
    additions: Option<Additions>,
    /// None while it is undecided.
    may_have_returned: Option<bool>,
}

struct FollowedFile {
    /// Its path in the commit that the search has reached.
    path: PathBuf,
    is_followed: bool,
    /// Its text in that commit. Read at the file's first change, like `recent`.
    text: Text,
    recent: Vec<Text>,
    /// How many of its older texts may still matter.
    remaining_texts: usize,
}

impl ReturnSearch {
    /// `recent` has the Schema in the working tree, and then in the commits back to `recent_since`. Without that commit,
    /// only the one at which the search starts is recent. At most `limit` older texts of each file are compared.
    pub fn new(recent: &[&PlacedSchema], recent_since: Option<&str>, limit: usize) -> ReturnSearch {
        let paths = schema_files(recent);
        let followed =
            |path| FollowedFile { path, is_followed: true, text: None, recent: Vec::new(), remaining_texts: limit };
        let schema = recent.first().and_then(|placed| placed.resource.schema());
        let project = recent.first().and_then(|placed| placed.resource.source.project.as_ref());
        ReturnSearch {
            subject: recent.first().map(|placed| placed.subject.clone()).unwrap_or_default(),
            project_file: project.map(|project| project.file.clone()),
            schema_type: schema.map(|schema| schema.spec.schema_type).unwrap_or_default(),
            may_have_returned: paths.is_none().then_some(true),
            files: paths.into_iter().flatten().map(followed).collect(),
            recent_since: recent_since.map(str::to_owned),
            additions: None,
        }
    }

    /// `recent` has the Schema in the working tree and in the commit at which the search starts.
    pub fn of_additions(recent: &[&PlacedSchema], additions: Additions) -> ReturnSearch {
        let mut search = ReturnSearch::new(recent, None, usize::MAX);
        // An import has a subject of its own, but an Avro type may be written into this one.
        if search.schema_type == SchemaType::Protobuf {
            search.files.truncate(1);
        }
        ReturnSearch { additions: Some(additions), ..search }
    }

    /// Whether any of its files differs between two trees.
    pub fn has_edited_file(&self, one: &dyn Tree, other: &dyn Tree) -> bool {
        let text_in = |tree: &dyn Tree, path| tree.text(path, MAX_MIB).and_then(Result::ok);
        self.files.iter().any(|file| text_in(one, &file.path) != text_in(other, &file.path))
    }

    /// Whether the commit that changes the own file may have taken its text from a manifest or a submodule, or moved a
    /// type into or out of it.
    fn may_have_had_other_source(&self, own: &ChangedPath, trees: &Trees<'_>) -> bool {
        if own.before.is_none() {
            let is_submodule = |change: &ChangedPath| trees.parent.submodules.contains_key(&change.path);
            return trees
                .changes
                .iter()
                .any(|change| is_submodule(change) || former_manifest(change, trees.parent).is_some());
        }
        // An inlined type gives the same version as one that the own file defines.
        let is_added = |file: &FollowedFile| trees.commit.has_file(&file.path) && !trees.parent.has_file(&file.path);
        let is_deleted_type =
            |change: &ChangedPath| change.is_deleted && change.path.extension() == own.path.extension();
        self.schema_type == SchemaType::Avro
            && (self.files[1..].iter().any(is_added) || trees.changes.iter().any(is_deleted_type))
    }

    /// Moves the file at `position` to the parent of a commit that changes it.
    fn step_back(&mut self, position: usize, change: &ChangedPath, trees: &Trees<'_>) {
        let schema_type = self.schema_type;
        let text_in = |tree: &dyn Tree, path: &Path| -> Text {
            parsed::canonical_form(schema_type, &tree.text(path, MAX_MIB)?.ok()?.into())
        };
        let is_own = position == 0;
        if is_own && self.may_have_had_other_source(change, trees) {
            self.may_have_returned = Some(true);
            return;
        }
        let file = &mut self.files[position];
        let sources = if change.before.is_some() { vec![change] } else { possible_sources(change, trees.changes) };
        let source = match sources[..] {
            [] => {
                file.is_followed = false;
                return;
            }
            [source] if !is_reached_by_link(&source.path, trees.parent) => source,
            _ => {
                self.may_have_returned = Some(true);
                return;
            }
        };

        if file.recent.is_empty() {
            file.text = text_in(trees.commit, &file.path);
            file.recent = vec![text_in(trees.working_tree, &file.path), file.text.clone()];
            // Its texts need a conversion, as in Avro IDL.
            if file.text.is_none() && !change.is_deleted {
                self.may_have_returned = Some(true);
                return;
            }
        }
        let older = text_in(trees.parent, &source.path);
        // It replaces a file of another format, such as a manifest.
        if older.is_none() && source.path != file.path {
            self.may_have_returned = Some(true);
            return;
        }
        file.path.clone_from(&source.path);
        if let Some(additions) = &self.additions {
            let text = trees.parent.text(&source.path, MAX_MIB).and_then(Result::ok);
            self.may_have_returned = text.is_none_or(|text| additions.may_be_in(&text)).then_some(true);
            return;
        }
        if older == file.text {
            return;
        }
        file.text = older.clone();
        if self.recent_since.is_some() {
            file.recent.push(older);
        } else if older.is_some() && file.recent.contains(&older) {
            self.may_have_returned = Some(true);
        } else {
            file.remaining_texts -= 1;
            file.is_followed = file.remaining_texts > 0;
            if is_own {
                self.may_have_returned = (!file.is_followed).then_some(false);
                // From here on, a version can equal a recent one only if the own file does.
                self.files[1..].iter_mut().for_each(|shared| shared.is_followed = false);
            }
        }
    }
}

/// The files around one commit.
struct Trees<'a> {
    working_tree: &'a dyn Tree,
    commit: &'a Commit,
    parent: &'a Commit,
    changes: &'a [ChangedPath],
}

/// The searches that share one pass over the commits.
pub struct ReturnSearches<'a> {
    searches: Vec<ReturnSearch>,
    working_tree: &'a dyn Tree,
    /// The searches that follow or have followed each path.
    by_path: HashMap<PathBuf, Vec<usize>>,
    /// The searches that have passed the commit which added their own file, by that file's name.
    by_added_name: HashMap<String, Vec<usize>>,
    by_recent_since: HashMap<String, Vec<usize>>,
    undecided: HashSet<usize>,
}

impl<'a> ReturnSearches<'a> {
    pub fn new(searches: Vec<ReturnSearch>, working_tree: &'a dyn Tree) -> ReturnSearches<'a> {
        let (by_path, by_added_name, by_recent_since, undecided) = Default::default();
        ReturnSearches { searches, working_tree, by_path, by_added_name, by_recent_since, undecided }
    }

    pub(super) fn start_at(&mut self, commit: &Commit) {
        for (search_id, search) in self.searches.iter_mut().enumerate() {
            // The log does not list the changes behind a link or in a submodule.
            let is_hidden = |file: &FollowedFile| {
                !file.path.starts_with(&commit.top)
                    || is_reached_by_link(&file.path, commit)
                    || file.path.ancestors().any(|folder| commit.submodules.contains_key(folder))
            };
            if search.may_have_returned.is_some() || search.files.iter().any(is_hidden) {
                search.may_have_returned = Some(true);
                continue;
            }
            self.undecided.insert(search_id);
            for file in &search.files {
                self.by_path.entry(file.path.clone()).or_default().push(search_id);
            }
            if let Some(hash) = &search.recent_since {
                self.by_recent_since.entry(hash.clone()).or_default().push(search_id);
            }
        }
    }

    pub(super) fn visit(&mut self, entry: &LogEntry, commit: &Commit, parent: &Commit) {
        for search_id in self.by_recent_since.remove(&entry.commit).unwrap_or_default() {
            self.searches[search_id].recent_since = None;
        }
        // One commit may have deleted a file, and a later one added it again, even in another directory.
        for change in entry.changes.iter().filter(|change| change.is_deleted) {
            let name = file_name(&change.path);
            let names = [name].into_iter().chain(name.ends_with(".proto").then_some(ANY_PROTOBUF_FILE));
            for search_id in names.filter_map(|name| self.by_added_name.remove(name)).flatten() {
                self.searches[search_id].may_have_returned = Some(true);
                self.undecided.remove(&search_id);
            }
        }

        for change in &entry.changes {
            if changes_layout(change, commit, parent) {
                self.leave_to_full_search(|search| search.project_file.as_ref() == Some(&change.path));
            } else if change.is_deleted
                && let Some(manifest) = former_manifest(change, parent)
            {
                // Another commit may have added the file that replaces it.
                self.leave_to_full_search(|search| manifest.contains(&search.subject));
            }
        }

        // A file that this commit has moved gets its earlier path only after all changes have been matched.
        let mut changed = Vec::new();
        for change in &entry.changes {
            for &search_id in self.by_path.get(&change.path).into_iter().flatten() {
                let files = self.searches[search_id].files.iter().enumerate();
                let own = files.filter(|(_, file)| file.is_followed && file.path == change.path);
                changed.extend(own.map(|(position, _)| (search_id, position, change)));
            }
        }
        // The own file comes first, because its change ends the search of the shared types.
        changed.sort_by_key(|(search_id, position, _)| (*search_id, *position));
        changed.dedup_by_key(|(search_id, position, _)| (*search_id, *position));

        let trees = Trees { working_tree: self.working_tree, commit, parent, changes: &entry.changes };
        for (search_id, position, change) in changed {
            let search = &mut self.searches[search_id];
            if search.may_have_returned.is_some() || !search.files[position].is_followed {
                continue;
            }
            search.step_back(position, change, &trees);
            let file = &search.files[position];
            if search.may_have_returned.is_some() {
                self.undecided.remove(&search_id);
            } else if file.path != change.path {
                self.by_path.entry(file.path.clone()).or_default().push(search_id);
            } else if position == 0 && !file.is_followed {
                // To miss a number would pass a loss, so the file may even have had another name.
                let has_numbers = matches!(search.additions, Some(Additions::ProtobufNumbers(_)));
                let name = if has_numbers { ANY_PROTOBUF_FILE } else { file_name(&file.path) };
                self.by_added_name.entry(name.to_owned()).or_default().push(search_id);
                search.files.iter_mut().for_each(|shared| shared.is_followed = false);
            }
        }
    }

    fn leave_to_full_search(&mut self, is_affected: impl Fn(&ReturnSearch) -> bool) {
        for (search_id, search) in self.searches.iter_mut().enumerate() {
            if is_affected(search) && self.undecided.remove(&search_id) {
                search.may_have_returned = Some(true);
            }
        }
    }

    pub(super) fn are_decided(&self) -> bool {
        self.undecided.is_empty()
    }

    pub(super) fn into_answers(self) -> Vec<bool> {
        self.searches.iter().map(|search| search.may_have_returned == Some(true)).collect()
    }
}

/// The plain files that these revisions of a Schema are made of, starting with its own. None if one comes from a
/// manifest, which holds more than a text, or if its own file has moved.
fn schema_files(revisions: &[&PlacedSchema]) -> Option<Vec<PathBuf>> {
    let own = revisions.first()?.path();
    let mut files = Vec::new();
    let mut seen = HashSet::new();
    for placed in revisions {
        if placed.path() != own {
            return None;
        }
        for resource in
            placed.catalog.dependency_closure(&placed.resource).iter().filter(|input| input.kind == Kind::Schema)
        {
            let source = &resource.source;
            let project = source.plain.as_ref().and(source.project.as_ref())?;
            let paths = [&source.path].into_iter().chain(&source.inputs).filter(|path| **path != project.file);
            files.extend(paths.filter(|path| seen.insert((*path).clone())).cloned());
        }
    }
    Some(files)
}

/// Whether this is an edit of registrar.yaml after which other files may make up a subject.
fn changes_layout(change: &ChangedPath, commit: &Commit, parent: &Commit) -> bool {
    if file_name(&change.path) != PROJECT_FILE || change.before.is_none() {
        return false;
    }
    let layout_in = |tree: &Commit| {
        let project = parse_values(&tree.text(&change.path, MAX_MIB)?.ok()?).ok()?.into_iter().next()?;
        Some(LAYOUT_KEYS.map(|key| project.get(key).cloned()))
    };
    layout_in(commit) != layout_in(parent)
}

/// The text that a changed file had before, if it declared our resources.
fn former_manifest(change: &ChangedPath, parent: &Commit) -> Option<String> {
    change.path.extension().filter(|extension| *extension == "yaml" || *extension == "yml")?;
    let text = parent.text(&change.path, MAX_MIB)?.ok()?;
    text.contains(API_GROUP_PREFIX).then(|| text.to_string())
}

fn is_reached_by_link(path: &Path, commit: &Commit) -> bool {
    commit.file(path).is_some_and(|entry| entry.real != path)
}

/// The deleted files that an `added` one may continue.
fn possible_sources<'a>(added: &ChangedPath, changes: &'a [ChangedPath]) -> Vec<&'a ChangedPath> {
    let deleted = changes.iter().filter(|other| other.is_deleted && is_candidate(&other.path));
    let namesakes: Vec<_> = deleted.clone().filter(|other| other.path.file_name() == added.path.file_name()).collect();
    if namesakes.is_empty() { deleted.collect() } else { namesakes }
}
