//! What to check, and what to compare it with.

use std::path::PathBuf;

use crate::api::Level;
use crate::compat::model::profile::Profile;
use crate::repository::cluster::ClusterReader;

pub struct Options {
    pub paths: Vec<PathBuf>,
    /// The project file, instead of the nearest one of each file.
    pub config: Option<PathBuf>,
    /// The base, as a directory or as a git revision.
    pub against: Option<PathBuf>,
    pub against_git: Option<String>,
    pub allow_empty_base: bool,
    pub render: bool,
    /// In seconds.
    pub render_timeout: u32,
    /// These two select a part of the input.
    pub environment: Option<String>,
    pub registry_name: Option<String>,
    /// These two are assumed if no registry is asked.
    pub level: Option<Level>,
    pub profile: &'static Profile,
    pub has_registry: bool,
    pub cluster: Option<ClusterReader>,
    pub fail_on: Vec<String>,
    pub verbose: bool,
}

impl Options {
    pub fn asks_a_registry(&self, is_plan: bool) -> bool {
        self.has_registry || (is_plan && self.cluster.is_none())
    }

    /// Whether the input is compared with one registry or one cluster.
    pub fn has_one_target(&self) -> bool {
        self.has_registry || self.cluster.is_some()
    }
}
