//! What to check, and what to compare it with.

use std::path::{Path, PathBuf};

use crate::api::Level;
use crate::compat::model::profile::Profile;
use crate::repository::cluster::ClusterReader;
use crate::repository::scope::Projects;

/// Whose rules give the verdicts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Command {
    Check,
    /// The operator's dry run.
    Plan,
    /// Also its dry run, `plan --applied-ref`.
    Apply,
}

#[derive(Clone)]
pub struct Options {
    pub command: Command,
    pub paths: Vec<PathBuf>,
    /// The project file, instead of the nearest one of each file.
    pub config: Option<PathBuf>,
    /// The base, as a directory.
    pub against: Option<PathBuf>,
    /// The base, as a git revision.
    pub against_git: Option<String>,
    pub allow_empty_base: bool,
    pub render: bool,
    /// In seconds.
    pub render_timeout: u32,
    /// Checks only this environment.
    pub environment: Option<String>,
    /// Checks only the resources whose `registryRef` has this name.
    pub registry_name: Option<String>,
    /// Without a registry: the level of subjects that declare none.
    pub level: Option<Level>,
    /// Without a registry: the rules to apply.
    pub profile: &'static Profile,
    pub has_registry: bool,
    pub cluster: Option<ClusterReader>,
    /// The values of `--fail-on`.
    pub fail_on: Vec<String>,
    /// Whether `failOn` of registrar.yaml applies too.
    pub uses_fail_on_of_projects: bool,
    pub verbose: bool,
}

impl Options {
    /// Whether the verdicts come from a registry. `plan` needs one unless it reads a cluster.
    pub fn asks_a_registry(&self) -> bool {
        match self.command {
            Command::Check => self.has_registry,
            Command::Plan => self.has_registry || self.cluster.is_none(),
            Command::Apply => true,
        }
    }

    /// What fails the command in a file. One outside every project, such as a manifest, gets the lists of all projects.
    pub fn fail_on_for(&self, file: &Path, projects: &Projects) -> Vec<String> {
        if !self.uses_fail_on_of_projects {
            return self.fail_on.clone();
        }
        let own = projects.all().iter().find(|project| file.starts_with(project.directory()));
        let of_projects = own.map_or(projects.all(), std::slice::from_ref).iter().flat_map(|project| &project.fail_on);
        self.fail_on.iter().chain(of_projects).cloned().collect()
    }

    /// Whether the input is compared with one registry or one cluster.
    pub fn has_one_target(&self) -> bool {
        self.has_registry || self.cluster.is_some()
    }
}
