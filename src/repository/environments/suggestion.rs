//! The environments that `init` writes into a new registrar.yaml.

use std::path::{Path, PathBuf};

use super::discovery::Search;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::values_files::{named_variants, stage_of};
use crate::repository::tree::Tree;

pub struct Suggestion {
    /// Those that no deployer applies.
    pub environments: Vec<Environment>,
    /// The directory of each chart that has our resources.
    pub charts: Vec<PathBuf>,
    /// Whether there is any environment.
    pub needs_rendering: bool,
}

pub fn suggest_environments(tree: &dyn Tree, directory: &Path) -> Suggestion {
    let files = CachedTree::new(tree);
    let found = Search::new(tree, &[directory.to_owned()], Vec::new(), Vec::new()).find(&files, None, false);
    // Only rendering shows what the deployers in a chart apply, so `check` has to find those environments itself.
    let has_printed_deployers = found.deployed.holders.iter().any(|holder| holder.chart.is_some());
    let is_listed = |found: &&Environment| {
        found.deployer.is_none() && found.root().starts_with(directory) && !has_printed_deployers
    };
    Suggestion {
        environments: found
            .selected
            .iter()
            .filter(is_listed)
            .flat_map(|found| with_values_files(found, &files))
            .collect(),
        charts: found.selected.iter().chain(&found.possible).filter_map(|found| found.chart.clone()).collect(),
        needs_rendering: !found.selected.is_empty(),
    }
}

/// A chart gets an environment for each of its further values files, and one for its default values unless production
/// has a file of its own.
fn with_values_files(environment: &Environment, files: &CachedTree<'_>) -> Vec<Environment> {
    let variants = named_variants(environment, files);
    let is_production = |file: &PathBuf| {
        let stage = stage_of(file, environment.root());
        stage.split('-').any(|word| ["prod", "prd", "live"].iter().any(|start| word.starts_with(start)))
    };
    let has_production = variants.iter().flat_map(|variant| &variant.values).any(is_production);
    (!has_production).then(|| environment.clone()).into_iter().chain(variants).collect()
}
