//! What to check, and what to compare it with.

use std::path::PathBuf;

use crate::api::Level;
use crate::compat::model::profile::Profile;
use crate::gate::facts::fail_on::FailOn;
use crate::gate::facts::fail_on::Selector;
use crate::gate::facts::unit::Command;
use crate::repository::cluster::ClusterReader;
use crate::repository::formats::source::is_standard_input;
use crate::repository::paths;
use crate::repository::scope::Projects;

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
    pub fail_on: Vec<Selector>,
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

    /// The first path, which locates the repository. Empty for standard input.
    pub fn first_file(&self) -> PathBuf {
        self.paths.first().filter(|path| !is_standard_input(path)).map(|path| paths::absolute(path)).unwrap_or_default()
    }

    pub fn fail_on<'a>(&'a self, projects: &'a Projects) -> FailOn<'a> {
        FailOn { flags: &self.fail_on, projects: self.uses_fail_on_of_projects.then_some(projects) }
    }

    /// Whether the input is compared with one registry or one cluster.
    pub fn has_one_target(&self) -> bool {
        self.has_registry || self.cluster.is_some()
    }
}
