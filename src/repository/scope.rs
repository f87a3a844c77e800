//! Finds the projects that apply to the paths on the command line.

use std::collections::{BTreeMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::avro_forms::AvroForms;
use super::formats::source::{extension, is_standard_input, read_text};
use super::paths;
use super::project::{FILE_NAME, MAX_GENERATED_FILE_MIB, MAX_PROJECT_FILE_MIB, Project, is_generated};
use super::tree::disk::is_hidden;
use super::tree::{Tree, TreeListing};
use crate::repository::error::CommandError;

const MISNAMED_FILE: &str = "registrar.yml";

/// The top-level keys that tell a misnamed project file from another tool's file.
const PROJECT_KEYS: [&str; 9] = [
    "include:",
    "output:",
    "compatibility:",
    "rules:",
    "exclude:",
    "environments:",
    "consumers:",
    "policies:",
    "failOn:",
];

/// What a command was asked to read. The paths are absolute, except `-` for standard input.
#[derive(Clone, Default)]
pub struct InputScope {
    pub paths: Vec<PathBuf>,
    /// `--config`, which replaces the project files at and above the paths.
    pub config: Option<Rc<Project>>,
    /// The projects of the working tree, if this scope reads a base. They apply where the base has none of its own.
    pub working_tree_projects: Option<Rc<Projects>>,
    /// The files that are checked through the output of kustomize or Helm, and not as they are written.
    pub rendered: Rc<HashSet<PathBuf>>,
    pub avro_forms: Rc<AvroForms>,
}

impl InputScope {
    pub fn new(named: &[PathBuf], config: Option<&Path>) -> Result<InputScope, CommandError> {
        let paths = named
            .iter()
            .map(|path| if is_standard_input(path) { path.clone() } else { paths::absolute(path) })
            .collect();
        let config = match config {
            Some(file) => {
                Some(Rc::new(Project::parse(&paths::absolute(file), &read_text(file, MAX_PROJECT_FILE_MIB)?)?))
            }
            None => None,
        };
        Ok(InputScope { paths, config, ..InputScope::default() })
    }

    /// This scope, with references between the Avro files of a project that does not ask for inlining.
    pub fn with_written_forms(self) -> InputScope {
        InputScope { avro_forms: Rc::new(AvroForms::as_written()), ..self }
    }

    fn reads_base(&self) -> bool {
        self.working_tree_projects.is_some()
    }

    /// The project of `generate`: the nearest one above the first path or the current directory.
    pub fn single_project(&self, tree: &dyn Tree) -> Result<Rc<Project>, CommandError> {
        self.refuse_misnamed_file(tree, &TreeListing::new())?;
        if let Some(config) = &self.config {
            return Ok(config.clone());
        }
        let above_first_path = self.paths.first().and_then(|path| project_file_above(tree, path));
        match above_first_path.or_else(|| project_file_above(tree, paths::current_directory())) {
            Some(file) => load_project(tree, &file),
            None => Ok(Rc::default()),
        }
    }

    /// Fails if a project file is named registrar.yml, whose settings would otherwise be silently ignored.
    pub fn refuse_misnamed_file(&self, tree: &dyn Tree, listing: &TreeListing) -> Result<(), CommandError> {
        if self.config.is_some() || self.reads_base() {
            return Ok(());
        }

        let mut candidates: Vec<_> =
            listing.keys().filter(|file| paths::file_name(file) == MISNAMED_FILE).cloned().collect();
        let named = self.paths.iter().map(PathBuf::as_path).filter(|path| path.is_absolute());
        for start in named.chain([paths::current_directory()]) {
            for directory in start.ancestors() {
                candidates.push(directory.join(MISNAMED_FILE));
                if tree.is_top(directory) {
                    break;
                }
            }
        }

        if let Some(file) = candidates.iter().find(|file| looks_like_project_file(tree, file)) {
            let why = format!("the project file must be named {FILE_NAME}; rename it, or name it with --config");
            return Err(CommandError::for_file(tree.name(file), why));
        }
        Ok(())
    }

    /// Lists the project files below and above the paths.
    fn project_files(&self, tree: &dyn Tree, listing: &TreeListing) -> Vec<PathBuf> {
        let mut files = Vec::new();
        for (path, entry) in listing {
            if entry.omission.is_none() && self.is_nested_project_file(path) {
                files.push(path.clone());
            }
        }
        if self.config.is_none() {
            files.extend(self.paths.iter().filter_map(|path| project_file_above(tree, path)));
        }
        files
    }

    /// Whether a file is a project file below one of the paths, and `--config` does not replace it.
    fn is_nested_project_file(&self, file: &Path) -> bool {
        if paths::file_name(file) != FILE_NAME {
            return false;
        }
        let directory = paths::parent(file);
        let mut paths_above = self.paths.iter().filter(|path| file.starts_with(path) && !is_hidden(file, path));
        match &self.config {
            // `--config` replaces the project file beside it, and one directly in a named directory.
            Some(config) => config.directory() != directory && paths_above.any(|path| path != directory),
            None => paths_above.next().is_some(),
        }
    }

    /// Finds the project file for the paths that have none above them: `--config`, or that of the current directory.
    fn fallback_project_file(&self, tree: &dyn Tree) -> Option<PathBuf> {
        if let Some(config) = &self.config {
            return Some(config.file.clone());
        }
        if self.paths.iter().all(|path| project_file_above(tree, path).is_some()) {
            return None;
        }
        project_file_above(tree, paths::current_directory())
    }

    /// Loads project files, outermost first. Skips one that an outer project excludes, unless a path lies inside it.
    fn load_projects(
        &self,
        tree: &dyn Tree,
        mut files: Vec<PathBuf>,
        unreadable: &mut BTreeMap<PathBuf, String>,
    ) -> Result<Vec<Rc<Project>>, CommandError> {
        files.sort_by_key(|file| (file.components().count(), file.clone()));
        files.dedup();

        let mut projects: Vec<Rc<Project>> = Vec::new();
        for file in &files {
            let is_named = self.paths.iter().any(|path| path.starts_with(paths::parent(file)));
            if !is_named && projects.iter().any(|outer| excludes_nested_file(outer, file)) {
                continue;
            }
            let loaded = match &self.config {
                Some(config) if config.file == *file && !self.reads_base() => Ok(config.clone()),
                _ => load_project(tree, file),
            };
            match (loaded, &self.working_tree_projects) {
                (Ok(project), _) => projects.push(project),
                (Err(error), None) => return Err(error),
                // A change must be able to fix a project file that is invalid in the base.
                (Err(error), Some(working_tree_projects)) => {
                    unreadable.insert(file.clone(), error.to_string());
                    projects.extend(working_tree_projects.all.iter().find(|project| project.file == *file).cloned())
                }
            }
        }
        Ok(projects)
    }

    /// Whether a project has to be read in full: a named path overlaps it, or the working tree reads it in full.
    fn activates(&self, project: &Project, tree: &dyn Tree, listing: &TreeListing) -> bool {
        if project.include.is_empty() && project.consumers.is_empty() {
            return false;
        }
        let is_named = self.paths.iter().any(|path| {
            is_selected_by(project, path) || has_consumer_in(project, path) || has_output(project, path, tree, listing)
        });
        let mut active_in_working_tree = self.working_tree_projects.iter().flat_map(|projects| &projects.active);
        is_named || active_in_working_tree.any(|active| active.file == project.file)
    }
}

#[derive(Default)]
pub struct Projects {
    /// All projects, deepest directory first.
    all: Vec<Rc<Project>>,
    /// The settings for files that belong to no project.
    fallback: Rc<Project>,
    /// The projects that are read in full, because a named path overlaps their sources or their output.
    pub active: Vec<Rc<Project>>,
    /// The project files that were left out, each with its error.
    pub unreadable: BTreeMap<PathBuf, String>,
}

/// Finds the nearest project file at or above a path, without leaving its repository.
fn project_file_above(tree: &dyn Tree, path: &Path) -> Option<PathBuf> {
    for directory in path.ancestors().filter(|directory| directory.is_absolute()) {
        let file = directory.join(FILE_NAME);
        if tree.file(&file).is_some() {
            return Some(file);
        }
        if tree.is_top(directory) {
            break;
        }
    }
    None
}

fn looks_like_project_file(tree: &dyn Tree, file: &Path) -> bool {
    let Some(Ok(text)) = tree.text(file, MAX_PROJECT_FILE_MIB) else { return false };
    text.lines().any(|line| PROJECT_KEYS.iter().any(|key| line.starts_with(key)))
}

fn excludes_nested_file(project: &Project, file: &Path) -> bool {
    file.starts_with(project.directory())
        && project.excludes(file, project.include_directory_of(file).unwrap_or(project.directory()))
}

fn overlap(one: &Project, other: &Project) -> bool {
    paths::one_contains_the_other(one.directory(), other.directory())
}

fn load_project(tree: &dyn Tree, file: &Path) -> Result<Rc<Project>, CommandError> {
    let Some(text) = tree.text(file, MAX_PROJECT_FILE_MIB) else {
        return Err(CommandError::for_file(tree.name(file), "no such file"));
    };
    Project::parse(file, &text?).map(Rc::new)
}

impl Projects {
    /// Finds the projects for a scope. `listing` has the files below the scope's paths.
    pub fn find(tree: &dyn Tree, scope: &InputScope, listing: &TreeListing) -> Result<Projects, CommandError> {
        scope.refuse_misnamed_file(tree, listing)?;

        let mut files = scope.project_files(tree, listing);
        let fallback_file = scope.fallback_project_file(tree);
        files.extend(fallback_file.clone());
        let mut unreadable = BTreeMap::new();
        let mut all = scope.load_projects(tree, files, &mut unreadable)?;

        // If the change adds a project, read the base's files with the same settings.
        if let Some(working_tree_projects) = &scope.working_tree_projects {
            let mut added = working_tree_projects.all.clone();
            added.retain(|project| !all.iter().any(|existing| overlap(existing, project)));
            all.extend(added);
        }
        all.sort_by_key(|project| std::cmp::Reverse(project.file.components().count()));

        let own_fallback = all.iter().find(|project| Some(&project.file) == fallback_file.as_ref());
        let working_tree_fallback = scope.working_tree_projects.as_ref().map(|projects| &projects.fallback);
        let fallback = own_fallback.or(working_tree_fallback).cloned().unwrap_or_default();
        let active = all.iter().filter(|project| scope.activates(project, tree, listing)).cloned().collect();
        Ok(Projects { all, fallback, active, unreadable })
    }

    pub fn nearest_project(&self, path: &Path) -> &Rc<Project> {
        self.all.iter().find(|project| path.starts_with(project.directory())).unwrap_or(&self.fallback)
    }

    pub fn all(&self) -> &[Rc<Project>] {
        &self.all
    }
}

/// Whether naming a path selects the project's sources.
pub fn is_selected_by(project: &Project, path: &Path) -> bool {
    !project.include.is_empty()
        && (project.file.starts_with(path)
            || project.include.iter().any(|root| paths::one_contains_the_other(root, path)))
}

/// Whether a named path may have a file of the project's consumers. Their imports may be anywhere in its directory.
fn has_consumer_in(project: &Project, path: &Path) -> bool {
    // A project without consumers has no such files, so the result is false.
    let mut files = project.consumers.iter().flat_map(|consumer| consumer.import_paths.iter().chain([&consumer.file]));
    files.any(|file| {
        paths::one_contains_the_other(file, path) || paths::one_contains_the_other(project.directory(), path)
    })
}

/// Whether a named path has resources that the project generated.
fn has_output(project: &Project, path: &Path, tree: &dyn Tree, listing: &TreeListing) -> bool {
    if let Some(output) = &project.output {
        return paths::one_contains_the_other(output, path);
    }
    // Without a configured output directory, generated files are recognised by their content.
    let is_output = |file: &PathBuf| {
        tree.text(file, MAX_GENERATED_FILE_MIB).and_then(Result::ok).is_some_and(|text| is_generated(&text))
    };
    let mut manifests = listing.keys().filter(|file| file.starts_with(path) && extension(file) == "yaml");
    path.starts_with(project.directory()) && manifests.any(is_output)
}
