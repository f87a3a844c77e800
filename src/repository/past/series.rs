//! Reads the Schemas of many commits, each as its difference from the one before.
//!
//! Loading 500 files for each of 100 tags would take longer than the rest of a run. So where the changed files are plain
//! schemas, only they and their users are loaded.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::ancestry::Ancestry;
use super::lineage::input_files;
use super::loader::Loader;
use super::revision::{PlacedSchema, Revision, RevisionPair};
use crate::repository::error::CommandError;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::paths;
use crate::repository::project::FILE_NAME;
use crate::repository::tree::commit::Commit;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::git::{ChangedPath, Log};
use crate::repository::tree::unread::Unread;
use crate::repository::tree::{Omission, Tree};

/// Visits the given commits in their order.
pub struct CommitSeries<'a> {
    loader: &'a Loader,
    log: Log,
    commit: Commit,
    /// The files that differ from the commit before.
    changes: Vec<ChangedPath>,
    /// None if the next commit has to be loaded whole.
    layout: Option<Layout>,
}

/// Which files make which Schemas.
struct Layout {
    /// The files that may affect any Schema: project files, buf's configuration and manifests.
    settings: HashSet<PathBuf>,
    /// By subject.
    inputs: HashMap<String, Vec<PathBuf>>,
}

/// The Schemas that may differ from the commit before.
pub struct Difference {
    /// It has these Schemas, and what they reference.
    pub revision: Revision,
    /// Each of them has changed, come or gone.
    pub subjects: HashSet<String>,
}

impl<'a> CommitSeries<'a> {
    /// Starts at the first of `hashes`.
    pub fn open(ancestry: &'a Ancestry, hashes: &[&str]) -> Result<CommitSeries<'a>, CommandError> {
        Ok(CommitSeries {
            loader: &ancestry.loader,
            log: Log::of_chain(&ancestry.top, hashes)?,
            commit: Commit::open(&ancestry.top, hashes.first().copied(), ancestry.unread())?,
            changes: Vec::new(),
            layout: None,
        })
    }

    pub fn advance(&mut self) -> Result<(), CommandError> {
        let Some(entry) = self.log.next_commit()? else {
            return Err(CommandError::Git("cannot compare the tags; run git fsck".into()));
        };
        self.commit.revert_to_parent(&entry.changes);
        self.changes = entry.changes;
        Ok(())
    }

    pub fn load_whole(&mut self) -> Result<Revision, CommandError> {
        let revision = self.loader.load(&self.commit)?;
        let is_simple = self.loader.reading.environment().is_none() && unreadable_parts(&revision).is_empty();
        self.layout = is_simple.then(|| Layout::of(&revision, &self.commit)).flatten();
        Ok(revision)
    }

    /// `revision` is the whole current commit.
    pub fn unread_submodules(&self, revision: &Revision) -> Vec<Unread> {
        missing_submodules(revision).filter_map(|path| self.commit.unread_submodule(path)).collect()
    }

    /// Finds the subjects of `wanted` outside the paths of the command, from where their files have moved since.
    pub fn load_moved(
        &mut self,
        wanted: &[&PlacedSchema],
        working_tree: &Revision,
    ) -> Result<Vec<PlacedSchema>, CommandError> {
        let top = &self.commit.top;
        if wanted.is_empty() || self.loader.loads_everything_at(top) {
            return Ok(Vec::new());
        }
        let earlier = &self.loader.load_all(&self.commit, top)?;
        let pair = RevisionPair { earlier, later: working_tree, later_tree: Some(Disk::WHOLE) };
        let found = wanted.iter().zip(pair.relatives(wanted, |_| false));
        let moved: Vec<_> = found
            .filter_map(|(today, found)| found.predecessors.into_iter().find(|old| old.subject == today.subject))
            .collect();
        self.layout.take_if(|_| !moved.is_empty());
        Ok(moved)
    }

    /// None if only the whole commit shows the difference. A Schema that is invalid here may merely lack a file.
    pub fn load_difference(&mut self) -> Result<Option<Difference>, CommandError> {
        let Some(layout) = &mut self.layout else { return Ok(None) };
        let changed: HashSet<_> = self.changes.iter().map(|change| &change.path).collect();
        let is_link = |change: &ChangedPath| change.before.as_ref().is_some_and(|(mode, _)| !mode.starts_with("100"));
        if changed.iter().any(|path| is_configuration(path) || layout.settings.contains(*path))
            || self.changes.iter().any(is_link)
        {
            return Ok(None);
        }

        let is_affected = |inputs: &[PathBuf]| inputs.iter().any(|input| changed.contains(input));
        let affected: HashMap<_, _> = layout.inputs.extract_if(|_, inputs| is_affected(inputs)).collect();
        let files = affected.values().flatten().chain(&layout.settings).chain(changed.iter().copied());
        let revision = self.loader.load(&self.commit.copy_of(files))?;
        let has_new_manifest = manifests_of(&revision).any(|path| changed.contains(path));
        if has_new_manifest || !unreadable_parts(&revision).is_empty() {
            return Ok(None);
        }

        let mut subjects: HashSet<_> = affected.into_keys().collect();
        for placed in &revision.schemas {
            let inputs = input_files(placed);
            if is_affected(&inputs) || subjects.contains(&placed.subject) {
                subjects.insert(placed.subject.clone());
                layout.inputs.insert(placed.subject.clone(), inputs);
            }
        }
        Ok(Some(Difference { revision, subjects }))
    }
}

impl Layout {
    /// None if a Schema is read through a link, whose target git names by another path.
    fn of(revision: &Revision, commit: &Commit) -> Option<Layout> {
        let mut settings: HashSet<_> = manifests_of(revision).cloned().collect();
        settings.extend(commit.walk_files(&commit.top).into_iter().filter(|path| is_configuration(path)));
        let of_subject = |placed: &PlacedSchema| (placed.subject.clone(), input_files(placed));
        let inputs: HashMap<_, _> = revision.schemas.iter().map(of_subject).collect();
        let is_linked = |path: &PathBuf| commit.file(path).is_some_and(|entry| entry.real != *path);
        (!inputs.values().flatten().chain(&settings).any(is_linked)).then_some(Layout { settings, inputs })
    }
}

fn is_configuration(path: &Path) -> bool {
    let name = paths::file_name(path);
    name == FILE_NAME || name.starts_with("buf.")
}

fn manifests_of(revision: &Revision) -> impl Iterator<Item = &PathBuf> {
    let declared = revision.inventory.resources.iter().filter(|resource| resource.source.plain.is_none());
    declared.map(|resource| &resource.source.path)
}

/// The submodules that overlap `include`, and whose commit is not available.
fn missing_submodules(revision: &Revision) -> impl Iterator<Item = &PathBuf> {
    let Inventory { files, projects, .. } = &revision.inventory;
    let is_included = |path: &&PathBuf| {
        let mut includes = projects.active.iter().flat_map(|project| &project.include);
        includes.any(|root| path.starts_with(root) && !projects.nearest_project(path).excludes_directory(path, root))
    };
    let missing = files.iter().filter(|(_, file)| file.state == FileState::Omitted(Omission::Submodule));
    missing.map(|(path, _)| path).filter(is_included)
}

/// Names the parts of a revision that may hold a Schema, and cannot be read. An environment has no path.
pub fn unreadable_parts(revision: &Revision) -> Vec<(Option<PathBuf>, String)> {
    let inventory = &revision.inventory;
    let is_invalid = |state: &FileState| matches!(state, FileState::Invalid { is_declared: true, .. });
    let files = inventory.files.iter().filter(|(path, file)| inventory.has_failed(path) || is_invalid(&file.state));
    let paths =
        files.map(|(path, _)| path).chain(inventory.projects.unreadable.keys()).chain(missing_submodules(revision));
    let gaps = inventory.gaps.iter().map(|why| (None, why.clone()));
    paths.map(|path| (Some(path.clone()), paths::display(path))).chain(gaps).collect()
}
