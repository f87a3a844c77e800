//! Finds the project files that apply to some paths.

use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::formats::source::{extension, is_standard_input, read_text};
use super::paths;
use super::project::{FILE_NAME, Project, is_generated};
use super::tree::disk::is_hidden;
use super::tree::{Listing, Tree};
use crate::repository::error::CommandError;

const MISNAMED_FILE: &str = "registrar.yml";

/// What a command was asked to read. The paths are absolute.
#[derive(Clone, Default)]
pub struct Scope {
    pub paths: Vec<PathBuf>,
    /// `--config`, which replaces the project files at and above the paths.
    pub config: Option<Rc<Project>>,
    /// The projects of the working tree. They apply to a base that has none of its own.
    pub later: Option<Rc<Projects>>,
    /// The files that environments are rendered from.
    pub rendered: Rc<HashSet<PathBuf>>,
}

impl Scope {
    pub fn new(named: &[PathBuf], config: Option<&Path>) -> Result<Scope, CommandError> {
        let paths = named
            .iter()
            .map(|path| if is_standard_input(path) { path.clone() } else { paths::absolute(path) })
            .collect();
        let parse = |file| Project::parse(&paths::absolute(file), &read_text(file, 1)?).map(Rc::new);
        Ok(Scope { paths, config: config.map(parse).transpose()?, ..Scope::default() })
    }

    /// The project of `generate`: the nearest one above the first path or the current directory.
    pub fn single_project(&self, tree: &dyn Tree) -> Result<Rc<Project>, CommandError> {
        self.refuse_misnamed_file(tree, &Listing::new())?;
        let mut starts = self.paths.first().map(|first| &**first).into_iter().chain([paths::current_directory()]);
        let nearest = || starts.find_map(|start| file_above(tree, start)).map(|file| load_project(tree, &file));
        self.config.clone().map(Ok).or_else(nearest).unwrap_or_else(|| Ok(Rc::default()))
    }

    /// Fails if a project file has the other usual extension, so that its settings are not ignored.
    pub fn refuse_misnamed_file(&self, tree: &dyn Tree, listing: &Listing) -> Result<(), CommandError> {
        if self.config.is_some() || self.later.is_some() {
            return Ok(());
        }
        let mut candidates: Vec<_> =
            listing.keys().filter(|file| paths::file_name(file) == MISNAMED_FILE).cloned().collect();
        for start in self
            .paths
            .iter()
            .map(PathBuf::as_path)
            .filter(|path| path.is_absolute())
            .chain([paths::current_directory()])
        {
            for directory in start.ancestors() {
                candidates.push(directory.join(MISNAMED_FILE));
                if tree.is_top(directory) {
                    break;
                }
            }
        }
        let is_project = |file: &PathBuf| {
            let text = tree.text(file, 1).and_then(Result::ok).unwrap_or_default();
            let has_key = |key| text.lines().any(|line| line.starts_with(key));
            ["include:", "output:", "compatibility:", "rules:", "exclude:", "environments:", "consumers:", "policies:"]
                .into_iter()
                .any(has_key)
        };
        let why = format!("the project file must be named {FILE_NAME}; rename it, or name it with --config");
        candidates
            .into_iter()
            .find(is_project)
            .map_or(Ok(()), |file| Err(CommandError::for_file(tree.name(&file), why)))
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
}

fn file_above(tree: &dyn Tree, path: &Path) -> Option<PathBuf> {
    let has_file = |directory: &Path| tree.file(&directory.join(FILE_NAME)).is_some();
    let directory = path
        .ancestors()
        .filter(|directory| directory.is_absolute())
        .find(|directory| has_file(directory) || tree.is_top(directory))?;
    has_file(directory).then(|| directory.join(FILE_NAME))
}

fn load_project(tree: &dyn Tree, file: &Path) -> Result<Rc<Project>, CommandError> {
    let text = tree.text(file, 1).ok_or_else(|| CommandError::for_file(tree.name(file), "no such file"))??;
    Project::parse(file, &text).map(Rc::new)
}

impl Projects {
    /// Finds the projects for a scope. `listing` has the files below the scope's paths.
    pub fn find(tree: &dyn Tree, scope: &Scope, listing: &Listing) -> Result<Projects, CommandError> {
        scope.refuse_misnamed_file(tree, listing)?;
        let is_nested = |file: &Path| {
            let is_below = |path: &PathBuf| {
                file.starts_with(path)
                    && !is_hidden(file, path)
                    && (scope.config.is_none() || paths::parent(file) != path)
            };
            let is_replaced = scope.config.as_ref().is_some_and(|config| config.directory() == paths::parent(file));
            paths::file_name(file) == FILE_NAME && scope.paths.iter().any(is_below) && !is_replaced
        };
        let mut files: Vec<_> = listing
            .iter()
            .filter(|(path, entry)| entry.omission.is_none() && is_nested(path))
            .map(|(path, _)| path.clone())
            .collect();
        let fallback = match &scope.config {
            Some(config) => Some(config.file.clone()),
            None => {
                files.extend(scope.paths.iter().filter_map(|path| file_above(tree, path)));
                let is_needed = scope.paths.iter().any(|path| file_above(tree, path).is_none());
                file_above(tree, paths::current_directory()).filter(|_| is_needed)
            }
        };
        files.extend(fallback.clone());
        files.sort_by_key(|file| (file.components().count(), file.clone()));
        files.dedup();

        let mut all: Vec<Rc<Project>> = Vec::new();
        for file in &files {
            let given = scope.config.clone().filter(|config| config.file == *file && scope.later.is_none());
            let is_excluded = all.iter().any(|outer| {
                file.starts_with(outer.directory())
                    && outer.excludes(file, outer.include_directory_of(file).unwrap_or(outer.directory()))
            });
            match (given.map_or_else(|| load_project(tree, file), Ok), &scope.later) {
                _ if is_excluded && !scope.paths.iter().any(|path| path.starts_with(paths::parent(file))) => {}
                (Ok(project), _) => all.push(project),
                (Err(error), None) => return Err(error),
                (Err(_), Some(later)) => all.extend(later.all.iter().find(|project| project.file == *file).cloned()),
            }
        }
        let later_projects = scope.later.iter().flat_map(|later| &later.all);
        let borrowed_from_later: Vec<_> = later_projects
            .filter(|later| {
                !all.iter().any(|project| paths::one_contains_the_other(project.directory(), later.directory()))
            })
            .cloned()
            .collect();
        all.extend(borrowed_from_later);
        all.sort_by_key(|project| std::cmp::Reverse(project.file.components().count()));

        let fallback = all
            .iter()
            .find(|project| Some(&project.file) == fallback.as_ref())
            .or(scope.later.as_ref().map(|later| &later.fallback));
        let is_active = |project: &&Rc<Project>| {
            let selects = |path: &PathBuf| {
                is_selected_by(project, path)
                    || has_consumer_in(project, path)
                    || has_output(project, path, tree, listing)
            };
            scope.paths.iter().any(selects)
                || scope.later.iter().flat_map(|later| &later.active).any(|later| later.file == project.file)
        };
        let has_sources = |project: &&Rc<Project>| !project.include.is_empty() || !project.consumers.is_empty();
        let active = all.iter().filter(has_sources).filter(is_active).cloned().collect();
        Ok(Projects { fallback: fallback.cloned().unwrap_or_default(), active, all })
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
    let mut files = project.consumers.iter().flat_map(|consumer| consumer.import_paths.iter().chain([&consumer.file]));
    files.any(|file| {
        paths::one_contains_the_other(file, path) || paths::one_contains_the_other(project.directory(), path)
    })
}

/// Whether a named path has resources that the project generated.
fn has_output(project: &Project, path: &Path, tree: &dyn Tree, listing: &Listing) -> bool {
    if let Some(output) = &project.output {
        return paths::one_contains_the_other(output, path);
    }
    let is_output = |file: &PathBuf| tree.text(file, 8).and_then(Result::ok).is_some_and(|text| is_generated(&text));
    let mut manifests = listing.keys().filter(|file| file.starts_with(path) && extension(file) == "yaml");
    path.starts_with(project.directory()) && manifests.any(is_output)
}
