//! Keeps `apply` from writing a text that is not committed, or a commit that is not deployed.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::gate::facts::selection::Selection;
use crate::gate::history::deployed::{DeployedRefs, NotDeployed};
use crate::gate::history::job::Job;
use crate::gate::input::options::Options;
use crate::gate::input::units::ReviewUnit;
use crate::repository::environments::discovery::read_project;
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::{PROJECT_FILE, is_candidate};
use crate::repository::formats::source::is_standard_input;
use crate::repository::inventory::FileState;
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::selection::inputs_of;
use crate::repository::tree::Tree;
use crate::repository::tree::commit::Commit;
use crate::repository::tree::git;
use crate::repository::tree::git::uncommitted::Uncommitted;
use crate::repository::tree::unread::UnreadLog;

/// The files that say where Protobuf imports are found.
const BUF_FILES: [&str; 2] = ["buf.yaml", "buf.work.yaml"];

/// Why a run must not write.
#[derive(Debug, thiserror::Error)]
pub enum Draft {
    #[error(
        "{0} has an uncommitted edit, and apply writes only a deployed commit; undo the edit, or commit and push it to \
         the default branch, or to one that --branch names"
    )]
    Edited(String),
    #[error(
        "{0} is not committed, and apply writes only a deployed commit; commit and push it to the default branch, or to \
         one that --branch names; if the job generates it, write it to a folder that .gitignore lists, and name that \
         folder in the command or under include"
    )]
    Untracked(String),
    #[error(
        "{input} may come from the uncommitted {file}, and apply writes only a deployed commit; commit and push that to \
         the default branch, or to one that --branch names; if the job generates it, list it in .gitignore"
    )]
    MayBeDerived { input: String, file: String },
    #[error(transparent)]
    NotDeployed(NotDeployed),
    #[error(
        "this job is for a pull request, and git does not show that it is merged; run check or plan here, and apply after the merge"
    )]
    PullRequest,
}

/// What one run of `apply` reads.
pub struct Input<'a> {
    pub options: &'a Options,
    pub unit: &'a ReviewUnit,
    pub selection: &'a Selection,
    pub named_paths: Option<&'a [PathBuf]>,
    pub disk: &'a dyn Tree,
}

/// The repositories that hold the paths, or the files that links from outside git lead to. Standard input belongs to that
/// of the current directory.
pub fn repositories(options: &Options, selection: &Selection) -> Result<BTreeSet<PathBuf>, CommandError> {
    let place = |path: &PathBuf| {
        if is_standard_input(path) { paths::current_directory().to_owned() } else { paths::real(path) }
    };
    let mut places: BTreeSet<_> = options.paths.iter().map(place).collect();
    if !places.iter().all(|path| git::is_in_repository(path)) {
        let files = selection.catalog.resources.iter().map(|resource| &resource.source.path);
        places.extend(files.filter(|file| file.is_absolute()).map(|file| paths::parent(&paths::real(file)).to_owned()));
    }
    places.iter().filter(|path| git::is_in_repository(path)).map(|path| git::repository_root(path)).collect()
}

/// Returns the first reason not to write.
pub fn find(input: &Input<'_>, repositories: &[DeployedRefs<'_>], job: &Job) -> Result<Option<Draft>, CommandError> {
    if repositories.is_empty() && job.is_pull_request() {
        return Ok(Some(Draft::PullRequest));
    }
    for deployed in repositories {
        let head = git::resolve_revision(&deployed.top, "HEAD")?;
        if let Some(draft) = input.uncommitted(&deployed.top, head.as_deref())? {
            return Ok(Some(draft));
        }
        let Some(head) = head else { continue };
        if let Some(doubt) = deployed.doubt_about(&head, |commit| input.releases_at(&deployed.top, commit))? {
            return Ok(Some(Draft::NotDeployed(doubt)));
        }
        if job.is_pull_request() && !deployed.has_remote() && !deployed.is_merged_locally(&head)? {
            return Ok(Some(Draft::PullRequest));
        }
    }
    Ok(None)
}

impl Input<'_> {
    /// The patterns of `releases` in a commit's versions of the project files that have the key now.
    fn releases_at(&self, top: &Path, hash: &str) -> Result<Vec<String>, CommandError> {
        let commit = Commit::open(top, Some(hash), &self.unit.loader.unread)?;
        let projects = self.unit.head.inventory.projects.all().iter().filter(|project| project.releases.is_some());
        Ok(projects.filter_map(|project| read_project(&commit, &project.file)?.releases).collect())
    }

    fn uncommitted(&self, top: &Path, head: Option<&str>) -> Result<Option<Draft>, CommandError> {
        let uncommitted = Uncommitted::read(top)?;
        if uncommitted.is_empty() {
            return Ok(None);
        }
        let Uncommitted { edited, untracked } = &uncommitted;
        let read = self.files_behind(&self.unit.head, self.selection, self.disk);
        if let Some(file) = first_among(edited, &read) {
            return Ok(Some(Draft::Edited(file)));
        }
        if let Some(file) = first_among(untracked, &read) {
            return Ok(Some(Draft::Untracked(file)));
        }

        if let Some(input) = self.input_without_history(top, &read)? {
            let may_be_input = |file: &&PathBuf| is_candidate(file) || paths::file_name(file) == PROJECT_FILE;
            if let Some(file) = edited.first().or(untracked.iter().find(may_be_input)) {
                return Ok(Some(Draft::MayBeDerived { input, file: paths::display(file) }));
            }
        }
        if edited.is_empty() {
            return Ok(None);
        }
        // An edit may also keep a file from being read, as the deletion of a consumer does.
        let commit = Commit::open(top, head, &UnreadLog::default())?;
        let committed = self.unit.loader.load(&commit)?;
        let selection = Selection::of(&committed, self.named_paths);
        Ok(first_among(edited, &self.files_behind(&committed, &selection, &commit)).map(Draft::Edited))
    }

    /// The files that decide what is written from a revision, also under the paths that their links lead to.
    fn files_behind(&self, revision: &Revision, selection: &Selection, tree: &dyn Tree) -> BTreeSet<PathBuf> {
        let inventory = &revision.inventory;
        let mut files: BTreeSet<_> = inventory.projects.all().iter().map(|project| project.file.clone()).collect();
        for resource in &selection.catalog.resources {
            files.extend(resource.source.inputs.iter().chain([&resource.source.path]).cloned());
        }
        let is_link = |state: &FileState| matches!(state, FileState::Covered(original) if files.contains(original));
        let links: Vec<_> = inventory.files.iter().filter(|(_, file)| is_link(&file.state)).collect();
        files.extend(links.into_iter().map(|(path, _)| path.clone()));
        let protobuf = files.iter().filter(|file| file.extension().is_some_and(|extension| extension == "proto"));
        let folders: BTreeSet<_> = protobuf.flat_map(|file| file.ancestors().skip(1)).map(Path::to_owned).collect();
        files.extend(folders.iter().flat_map(|folder| BUF_FILES.map(|name| folder.join(name))));

        if let Some(environment) = self.unit.loader.reading.environment() {
            files.extend(inputs_of(environment, &CachedTree::new(tree)).files);
            files.extend(environment.values.iter().cloned());
            for deployer in environment.deployer.iter() {
                files.extend(deployer.sources.iter().chain([&deployer.file]).cloned());
            }
        }
        let real: Vec<_> = files.iter().filter_map(|file| Some(tree.file(file)?.real)).collect();
        files.extend(real);
        files
    }

    /// Names standard input, or else a file among those `read` that git ignores or that lies elsewhere.
    fn input_without_history(&self, top: &Path, read: &BTreeSet<PathBuf>) -> Result<Option<String>, CommandError> {
        if self.options.paths.iter().any(|path| is_standard_input(path)) {
            return Ok(Some("standard input".to_owned()));
        }
        let index = git::Index::read(top)?;
        let is_unknown = |file: &&PathBuf| file.is_file() && !index.tracks(file) && !index.tracks(&paths::real(file));
        Ok(read.iter().find(is_unknown).map(|file| paths::display(file)))
    }
}

/// The name of the first of the `changed` paths that is one of `files`, or a submodule above one.
fn first_among(changed: &[PathBuf], files: &BTreeSet<PathBuf>) -> Option<String> {
    let is_among = |path: &&PathBuf| files.range((*path).clone()..).next().is_some_and(|file| file.starts_with(path));
    changed.iter().find(is_among).map(|path| paths::display(path))
}
