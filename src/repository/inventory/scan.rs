//! Lists the candidate files of a revision, and decides which of them hold schemas or resources.

use std::collections::{BTreeMap, HashMap};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::classify::{FileContent, Hint};
use super::misnamed::{MISNAMED, is_misnamed_schema};
use super::overlays::Overlays;
use super::reader::{ClassifiedFile, FileClassifier};
use super::{File, FileState, Inventory};
use crate::api::SchemaType;
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::{is_candidate, is_schema_name};
use crate::repository::formats::source;
use crate::repository::paths;
use crate::repository::project::{FILE_NAME, Project};
use crate::repository::references::json_refs;
use crate::repository::scope::InputScope;
use crate::repository::tree::disk::is_hidden;
use crate::repository::tree::{Omission, Tree, TreeEntry, TreeListing};

/// A file that was read, and the named path or include directory that it was found in.
pub struct FoundFile {
    pub entry: TreeEntry,
    pub root: PathBuf,
    pub read: Rc<ClassifiedFile>,
}

/// The state that the steps of [`Inventory::load`] share.
pub struct InventoryBuilder<'a> {
    pub tree: &'a dyn Tree,
    pub reader: &'a mut FileClassifier,
    pub scope: &'a InputScope,
    /// For `generate`: this project owns every plain file, and manifests are not read.
    pub only_project: Option<Rc<Project>>,
    /// Which files kustomizations use as manifests or as patches.
    pub overlays: Overlays,
    /// The files that later steps may still turn into resources.
    pub found: BTreeMap<PathBuf, FoundFile>,
    pub result: Inventory,
}

/// Whether `listing` has the file at `path`, or a candidate file below it.
pub fn is_listed(path: &Path, listing: &TreeListing) -> bool {
    let mut below = listing.range(path.to_owned()..).take_while(|(file, _)| file.starts_with(path));
    below.any(|(file, entry)| entry.omission.is_none() && (file == path || is_candidate(file)))
}

impl InventoryBuilder<'_> {
    /// Adds the files below `roots` to `listing`, which is empty or has those of the scope's paths.
    pub fn list_files(&mut self, roots: &[PathBuf], listing: &mut TreeListing) -> Result<(), CommandError> {
        let mut walked: Vec<&PathBuf> = if listing.is_empty() { Vec::new() } else { self.scope.paths.iter().collect() };
        // Sorting puts a directory before those inside it, which then need no walk of their own.
        let mut roots = Vec::from_iter(roots);
        roots.sort();
        for root in roots {
            if walked.iter().any(|earlier| root.starts_with(earlier)) && is_listed(root, listing) {
                continue;
            }
            let found = self.tree.list(root)?;
            // An earlier revision may lack a path that the change adds.
            let reads_working_tree = self.scope.working_tree_projects.is_none();
            if found.is_empty() && reads_working_tree && !root.exists() {
                self.result.errors.push(CommandError::Missing(root.clone()));
            }
            // An earlier walk may have recorded this root as omitted, for example because git ignores it.
            listing.remove(root);
            listing.extend(found);
            walked.push(root);
        }
        Ok(())
    }

    pub fn set_state(&mut self, path: &Path, state: FileState) {
        let digest = self.found.get(path).map_or(0, |found| found.read.digest);
        self.result.files.insert(path.to_owned(), File { name: self.tree.name(path), digest, state });
    }

    /// Records the final state of a file, which no later step uses.
    pub fn set_final_state(&mut self, path: &Path, state: FileState) {
        self.set_state(path, state);
        self.found.remove(path);
    }

    pub fn project_of(&self, path: &Path) -> &Rc<Project> {
        self.only_project.as_ref().unwrap_or_else(|| self.result.projects.nearest_project(path))
    }

    /// Reads and classifies the listed files. `roots` are the named paths and the directories under `include`, and
    /// `outputs` those that `generate` writes to. Below `outputs` and outside `roots`, only generated files are kept.
    ///
    /// `check` warns of a changed file that is `Skipped` or `Incomplete`. It is silent on one that is `Unrelated`,
    /// `Omitted` or `Excluded`, unless the base has read a schema from it.
    pub fn read_listed_files(&mut self, listing: &TreeListing, roots: &[PathBuf], outputs: &[PathBuf]) {
        self.overlays = Overlays::read(self.tree, listing, roots);
        self.reader.read_ahead(self.tree, listing);
        for (path, entry) in listing.iter().filter(|(path, _)| paths::file_name(path) != FILE_NAME) {
            self.read_listed_file(path, entry, roots, outputs);
        }
    }

    fn read_listed_file(&mut self, path: &Path, entry: &TreeEntry, roots: &[PathBuf], outputs: &[PathBuf]) {
        let input_root = deepest_root(roots, path);
        let Some(root) = input_root.or_else(|| deepest_root(outputs, path)) else { return };
        let project = self.project_of(path).clone();
        // The project's patterns may be relative to this directory.
        let pattern_root = project.include_directory_of(path).unwrap_or(root);
        let hint = Hint { is_named: path == root, schema_type: project.schema_type(path, pattern_root) };

        let is_wanted = hint.is_named || hint.schema_type.is_some() || is_candidate(path);
        if let Some(why) = entry.omission {
            // Record a path that the walk left out only if it may hide schemas. One without an extension may be a
            // directory.
            if is_wanted || path.extension().is_none() || matches!(why, Omission::Outside | Omission::Submodule) {
                self.set_state(path, FileState::Omitted(why));
            }
            return;
        }
        if !is_wanted {
            let is_left_out = || input_root.is_none() || is_hidden(path, root) || project.excludes(path, pattern_root);
            if is_misnamed_schema(self.tree, path, entry) && !is_left_out() {
                self.set_state(path, FileState::Skipped(MISNAMED.into()));
            }
            return;
        }

        let is_included = project.include_directory_of(path).is_some() && !project.excludes(path, pattern_root);
        let read = self.reader.read_and_classify(self.tree, path, entry, hint, is_included);
        let content = &read.content;
        if input_root.is_none() && !matches!(content, FileContent::Resources { is_generated: true, .. }) {
            return;
        }
        self.found
            .insert(path.to_owned(), FoundFile { entry: entry.clone(), root: root.to_owned(), read: read.clone() });

        // Naming a manifest on the command line overrides `exclude`.
        let is_named_manifest =
            hint.is_named && matches!(content, FileContent::Resources { .. } | FileContent::Invalid(_));
        let why_incomplete = self.overlays.why_incomplete(self.tree, path, content);
        let state = if !is_named_manifest && project.excludes(path, pattern_root) {
            FileState::Excluded(FILE_NAME)
        } else if self.is_rendered(path, content, why_incomplete.is_some()) {
            FileState::Rendered
        } else if is_hidden(path, root) && deepest_root(outputs, path).is_none_or(|output| is_hidden(path, output)) {
            state_of_hidden_file(content)
        } else {
            self.state_of_visible_file(path, content, hint, why_incomplete)
        };
        match state {
            FileState::Used => self.set_state(path, state),
            _ => self.set_final_state(path, state),
        }
    }

    fn state_of_visible_file(
        &self,
        path: &Path,
        content: &FileContent,
        hint: Hint,
        why_incomplete: Option<&'static str>,
    ) -> FileState {
        let reads_manifests = self.only_project.is_none();
        let not_plain = || FileState::Unrelated("not a plain schema".into());
        if let Some(why) = why_incomplete {
            return if reads_manifests { FileState::Incomplete(why) } else { not_plain() };
        }
        match content {
            FileContent::Unsupported(why) => FileState::Skipped((*why).to_owned()),
            FileContent::Invalid(why) => {
                let may_be_plain = hint.is_named || is_schema_name(path) || source::extension(path) == "json";
                if reads_manifests || may_be_plain { FileState::Failed(why.clone()) } else { not_plain() }
            }
            _ => FileState::Used,
        }
    }

    /// Whether the file is checked through the output of kustomize or Helm instead. A project still checks its own
    /// plain files and the manifests generated from them.
    fn is_rendered(&self, path: &Path, content: &FileContent, is_incomplete: bool) -> bool {
        if !self.scope.rendered.contains(path) {
            return false;
        }
        if is_incomplete {
            return true;
        }
        match content {
            FileContent::Resources { is_generated, .. } => !is_generated || self.result.projects.active.is_empty(),
            FileContent::Schema(_) => self.project_of(path).include_directory_of(path).is_none(),
            _ => false,
        }
    }

    /// Skips data files, except those that a `$ref` shows to be schemas.
    pub fn skip_data(&mut self) {
        self.read_referenced_data();

        let mut unrelated = Vec::new();
        for (path, found) in &self.found {
            if let FileContent::Other(why) = &found.read.content {
                unrelated.push((path.clone(), why.clone()));
            }
        }
        for (path, why) in unrelated {
            self.set_final_state(&path, FileState::Unrelated(why));
        }
    }

    /// Reads each data file that a `$ref` points into as a JSON Schema. It may be only a map of definitions.
    fn read_referenced_data(&mut self) {
        let mut pending: Vec<_> = self.found.keys().cloned().collect();
        while let Some(path) = pending.pop() {
            let read = self.found[&path].read.clone();
            let FileContent::Schema(body) = &read.content else { continue };
            for target in body.links.all.iter().filter_map(|link| json_refs::as_path(&link.document)) {
                let target = paths::normalize(&path.with_file_name(target));
                let Some(found) = self.found.get_mut(&target) else { continue };
                if matches!(found.read.content, FileContent::Other(_)) {
                    let hint = Hint { is_named: false, schema_type: Some(SchemaType::Json) };
                    found.read = self.reader.read_and_classify(
                        self.tree,
                        &target,
                        &found.entry,
                        hint,
                        /* is_included */ true,
                    );
                    if matches!(found.read.content, FileContent::Schema(_)) {
                        pending.push(target.clone());
                    }
                    self.set_state(&target, FileState::Used);
                }
            }
        }
    }

    /// Keeps one of the paths that lead to the same file. A link to a plain file stays, because it names another subject.
    pub fn skip_links(&mut self) {
        let mut by_real_path: HashMap<&Path, Vec<&PathBuf>> = HashMap::new();
        for (path, found) in &self.found {
            let is_manifest = matches!(found.read.content, FileContent::Resources { .. });
            if is_manifest || (!found.entry.is_link && !self.owning_projects(path, &found.root).is_empty()) {
                by_real_path.entry(&found.entry.real).or_default().push(path);
            }
        }

        let mut links = Vec::new();
        for (real, all) in by_real_path.into_iter().filter(|(_, all)| all.len() > 1) {
            // Keep the path that is most like the real one.
            let kept = paths::highest_scoring(all.clone(), |path| common_suffix_length(path, real))[0];
            links.extend(all.into_iter().filter(|path| *path != kept).map(|path| (path.clone(), kept.clone())));
        }
        for (path, kept) in links {
            self.set_final_state(&path, FileState::Covered(kept));
        }
    }
}

/// Returns the innermost of the `roots` that contain `path`.
fn deepest_root<'a>(roots: &'a [PathBuf], path: &Path) -> Option<&'a Path> {
    roots.iter().map(PathBuf::as_path).filter(|root| path.starts_with(root)).max_by_key(|root| root.as_os_str().len())
}

fn state_of_hidden_file(content: &FileContent) -> FileState {
    match content {
        FileContent::Other(why) => FileState::Unrelated(why.clone()),
        FileContent::Resources { all, .. } if !all.iter().any(|resource| resource.document.is_ours()) => {
            FileState::Unrelated("hidden".into())
        }
        _ => FileState::Skipped("its path is hidden; name it to check it".into()),
    }
}

/// Counts the components that two paths share at their ends.
fn common_suffix_length(one: &Path, other: &Path) -> usize {
    one.iter().rev().zip(other.iter().rev()).take_while(|(left, right)| left == right).count()
}
