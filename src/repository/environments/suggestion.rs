//! The environments that `init` writes into a new registrar.yaml.

use std::path::{Path, PathBuf};

use super::discovery::DiscoveryOptions;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::values_files::{named_variants, stage_of};
use crate::repository::tree::Tree;

pub struct Suggestion {
    /// The kustomizations and charts that no deployer (a Flux or Argo CD object) applies.
    pub environments: Vec<Environment>,
    /// The directory of each chart that has our resources.
    pub charts: Vec<PathBuf>,
    /// Whether there is any environment.
    pub needs_rendering: bool,
}

pub fn suggest_environments(tree: &dyn Tree, directory: &Path) -> Suggestion {
    let files = CachedTree::new(tree);
    // Search the working tree without project files, and without running kustomize or Helm.
    let search = DiscoveryOptions::new(tree, &[directory.to_owned()], Vec::new(), Vec::new());
    let is_earlier = false;
    let found = search.find(&files, None, is_earlier);

    // Only rendering shows what the deployers in a chart apply, so `check` has to find those environments itself.
    let has_templated_deployers = found.deployed.parent_environments.iter().any(|parent| parent.chart.is_some());
    let mut environments = Vec::new();
    if !has_templated_deployers {
        for environment in &found.selected {
            if environment.deployer.is_none() && environment.root().starts_with(directory) {
                environments.extend(with_values_files(environment, &files));
            }
        }
    }

    let all = found.selected.iter().chain(&found.possible);
    let charts = all.filter_map(|environment| environment.chart.clone()).collect();
    Suggestion { environments, charts, needs_rendering: !found.selected.is_empty() }
}

/// A chart gets an environment for each of its further values files, and one for its default values unless production
/// has a file of its own.
fn with_values_files(environment: &Environment, files: &CachedTree<'_>) -> Vec<Environment> {
    let mut variants = named_variants(environment, files);
    let mut values_files = variants.iter().flat_map(|variant| &variant.values);
    if !values_files.any(|file| is_production(&stage_of(file, environment.root()))) {
        variants.insert(0, environment.clone());
    }
    variants
}

fn is_production(stage: &str) -> bool {
    stage.split('-').any(|word| ["prod", "prd", "live"].iter().any(|prefix| word.starts_with(prefix)))
}
