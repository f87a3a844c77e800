//! Selects and renders the environments of a command.

use std::path::{Path, PathBuf};

use super::flags::CheckArguments;
use crate::cli::codes;
use crate::cli::error::CliError;
use crate::cli::output::report::Diagnostic;
use crate::cli::repository::environments::discovery::{self, FoundEnvironments};
use crate::cli::repository::environments::render::{RenderRequest, Renderer, Rendering};
use crate::cli::repository::environments::unchecked::{self, UncheckedChange};
use crate::cli::repository::formats::pinpoint::Location;
use crate::cli::repository::inventory::Inventory;
use crate::cli::repository::past::origin::Origin;
use crate::cli::repository::paths;
use crate::cli::repository::renderers::definition::Environment;
use crate::cli::repository::scope::Projects;
use crate::cli::repository::tree::Tree;

/// The environments that the checked paths concern.
pub struct Environments<'a> {
    arguments: &'a CheckArguments,
    disk: &'a dyn Tree,
    origin: Option<&'a Origin>,
    projects: &'a Projects,
    /// The checked paths, and the directories that their projects generate into.
    paths: Vec<PathBuf>,
    found: FoundEnvironments,
}

pub struct RenderedEnvironment {
    pub environment: Environment,
    pub head: Inventory,
    /// None unless the base is a copy of the repository.
    pub base: Option<Rendering>,
}

impl<'a> Environments<'a> {
    pub fn find(
        arguments: &'a CheckArguments,
        disk: &'a dyn Tree,
        origin: Option<&'a Origin>,
        projects: &'a Projects,
        checked: &[PathBuf],
    ) -> Environments<'a> {
        let outputs = projects.active.iter().filter_map(|project| project.output.clone());
        let paths = checked.iter().cloned().chain(outputs).collect();
        let mut all = Environments { arguments, disk, origin, projects, paths, found: FoundEnvironments::default() };
        if arguments.render || origin.is_some_and(|origin| origin.tree_and_root().is_some()) {
            all.found = all.find_in_tree(disk);
        }
        all
    }

    fn find_in_tree(&self, tree: &dyn Tree) -> FoundEnvironments {
        let project_files: Vec<_> = self.projects.all().iter().map(|project| project.file.clone()).collect();
        discovery::find_environments(tree, &self.paths, &project_files)
    }

    fn base_files(&self) -> Option<&'a dyn Tree> {
        self.origin?.tree_and_root().map(|(tree, _)| tree)
    }

    /// Those that the flags select.
    fn selected_by_flags(&self) -> Result<Vec<&Environment>, CliError> {
        let all: Vec<_> = self.found.selected.iter().filter(|_| self.arguments.render).collect();
        let names = all.iter().map(|environment| format!("{:?}", environment.name)).collect::<Vec<_>>().join(", ");
        let Some(name) = &self.arguments.environment else {
            let needs_one = self.arguments.connection.registry.is_some() || self.arguments.cluster.cluster;
            let why =
                format!("a registry or cluster belongs to one environment; add --environment with one of {names}");
            return if needs_one && all.len() > 1 { Err(CliError::Usage(why)) } else { Ok(all) };
        };
        let directory = paths::absolute(Path::new(name));
        let is_named = |environment: &&Environment| environment.name == *name;
        let mut matching: Vec<_> = all.iter().copied().filter(is_named).collect();
        if matching.is_empty() {
            matching.extend(all.iter().filter(|environment| environment.directory() == directory));
        }
        Err(CliError::Usage(match matching.len() {
            1 => return Ok(matching),
            0 if all.is_empty() => {
                format!("found no environment at these paths; list {name:?} under environments in registrar.yaml")
            }
            0 => format!("there is no environment {name:?} at these paths; use one of {names}"),
            _ => format!("several environments match {name:?}; name the path of its project, or use one of {names}"),
        }))
    }

    /// Renders the change and the base. Fails if the change cannot be rendered.
    pub fn render_change_and_base(&self, renderer: &Renderer) -> Result<Vec<RenderedEnvironment>, CliError> {
        let selected = self.selected_by_flags()?;
        let trees = [(Some(self.disk), false), (self.base_files(), true)];
        let requests = trees.into_iter().filter_map(|(tree, is_earlier)| Some((tree?, is_earlier))).flat_map(
            |(tree, is_earlier)| {
                selected.iter().map(move |environment| RenderRequest { environment, tree, is_earlier })
            },
        );
        let mut heads = renderer.render_all(&requests.collect::<Vec<_>>());
        let mut bases = heads.split_off(selected.len()).into_iter();
        let (mut inventories, mut errors) = (Vec::new(), Vec::new());
        for head in heads {
            match head {
                Rendering::Complete(inventory) => inventories.push(inventory),
                Rendering::DidNotExist => inventories.push(Inventory::default()),
                Rendering::Failed(error) => errors.push(error),
            }
        }
        if !errors.is_empty() {
            return Err(CliError::Several(errors));
        }
        let rendered = |(environment, head): (&Environment, _)| RenderedEnvironment {
            environment: environment.clone(),
            head,
            base: bases.next(),
        };
        Ok(selected.into_iter().zip(inventories).map(rendered).collect())
    }

    /// Renders the environments that the change removes or renames. Warns of those that the base has gained since.
    pub fn render_removed_environments(&self, renderer: &Renderer) -> (Vec<Rendering>, Vec<Diagnostic>) {
        let Some(tree) = self.base_files().filter(|_| self.arguments.render) else { return Default::default() };
        let current = self.found.selected.iter().chain(&self.found.unlisted);
        let continued: Vec<_> =
            current.filter_map(|environment| discovery::environment_in_revision(environment, tree)).collect();
        let mut others = self.find_in_tree(tree).selected;
        others.retain(|environment| !continued.iter().any(|other| other.has_same_sources(environment)));
        let before = self.origin.and_then(Origin::files_before).unwrap_or(tree);
        let (former, added): (Vec<_>, Vec<_>) =
            others.iter().partition(|environment| discovery::environment_in_revision(environment, before).is_some());
        let requests: Vec<_> =
            former.into_iter().map(|environment| RenderRequest { environment, tree, is_earlier: true }).collect();
        let warning = |environment: &Environment| {
            let message = format!(
                "environment {:?} is not checked, because only the base has it; merge the base into this branch",
                environment.name
            );
            Diagnostic::warning(
                codes::FILE_SKIPPED,
                message,
                Location::start_of(&paths::display(&discovery::kustomization_or_chart_file(tree, environment))),
            )
        };
        (renderer.render_all(&requests), added.into_iter().map(warning).collect())
    }

    /// A warning for each environment that the change may affect, but that is not rendered.
    pub fn unchecked_changes(&self) -> Vec<Diagnostic> {
        let Some(before) = self.origin.and_then(Origin::files_before) else { return Vec::new() };
        let unrendered = self.found.selected.iter().filter(|_| !self.arguments.render);
        let unlisted = self.found.unlisted.iter().filter(|_| self.arguments.environment.is_none());
        let unrendered = unrendered.map(|environment| (environment, "add --render"));
        let unlisted =
            unlisted.map(|environment| (environment, "list it under environments in registrar.yaml, and use --render"));
        let warning = |(environment, remedy): (&Environment, &str)| {
            let UncheckedChange { changed, transformation } =
                unchecked::find_unchecked_change(environment, self.disk, before)?;
            let cause = match changed == transformation {
                true => "this file changed".to_owned(),
                false => format!("{} changed, and this file affects what is deployed", paths::display(&changed)),
            };
            let message = format!("{cause}, but environment {:?} is not checked; {remedy}", environment.name);
            Some(Diagnostic::warning(
                codes::FILE_SKIPPED,
                message,
                Location::start_of(&paths::display(&transformation)),
            ))
        };
        unrendered.chain(unlisted).filter_map(warning).collect()
    }
}
