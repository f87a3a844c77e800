//! Finds the environments of a revision: those that registrar.yaml lists, or else its overlays and charts.

use std::collections::{BTreeSet, HashSet};
use std::path::{Path, PathBuf};

use crate::cli::repository::paths;
use crate::cli::repository::project::Project;
use crate::cli::repository::renderers::chart;
use crate::cli::repository::renderers::definition::Environment;
use crate::cli::repository::renderers::inputs::Inputs;
use crate::cli::repository::renderers::kustomization::{self, Kustomization};
use crate::cli::repository::tree::Tree;
use crate::cli::repository::tree::disk::is_hidden;

/// The environments that read a file below some paths.
#[derive(Default)]
pub struct FoundEnvironments {
    /// Those that `--render` renders.
    pub selected: Vec<Environment>,
    /// Those in a project that lists others, and charts with the values files that no environment has.
    pub unlisted: Vec<Environment>,
}

pub fn find_environments(tree: &dyn Tree, named: &[PathBuf], project_files: &[PathBuf]) -> FoundEnvironments {
    let projects: Vec<_> = project_files.iter().filter_map(|file| read_project(tree, file)).collect();
    let listed = projects.iter().flat_map(|project| &project.environments);
    let is_named = |environment: &&Environment| {
        let is_below = |file: &Path| named.iter().any(|path| file.starts_with(path));
        environment.project_file.as_deref().is_some_and(is_below)
            || is_below(environment.directory())
            || Inputs::of_environment(environment, tree).files.keys().any(|file| is_below(file))
    };
    let mut found =
        FoundEnvironments { selected: listed.clone().filter(is_named).cloned().collect(), unlisted: Vec::new() };
    for environment in discover_environments(tree, named) {
        let directory = environment.directory();
        let around = || projects.iter().filter(|project| directory.starts_with(project.directory()));
        let is_excluded = |file: &Path| around().any(|project| project.excludes(file, project.directory()));
        if is_excluded(&kustomization_or_chart_file(tree, &environment)) {
            continue;
        }
        let is_unused = |variant: &Environment| {
            variant
                .values
                .iter()
                .all(|file| !is_excluded(file) && listed.clone().all(|other| !other.values.contains(file)))
        };
        found.unlisted.extend(values_variants(tree, &environment).into_iter().filter(is_unused));
        if listed.clone().all(|other| other.directory() != directory) {
            let is_unlisted = around().any(|project| !project.environments.is_empty());
            if is_unlisted { &mut found.unlisted } else { &mut found.selected }.push(environment);
        }
    }
    found
}

/// The environments for a new registrar.yaml. A chart gets one for each of its further values files, and one for its
/// default values unless production has a file of its own.
pub fn suggest_environments(tree: &dyn Tree, directory: &Path) -> Vec<Environment> {
    let mut all = Vec::new();
    let discovered = discover_environments(tree, &[directory.to_owned()]);
    for environment in discovered.into_iter().filter(|environment| environment.directory().starts_with(directory)) {
        let variants = values_variants(tree, &environment);
        let has_production = variants
            .iter()
            .any(|variant| ["prod", "prd", "live"].iter().any(|word| variant.stage_name().starts_with(word)));
        all.extend(Some(environment).filter(|_| !has_production).into_iter().chain(variants));
    }
    all
}

/// An environment for each file such as values-production.yaml or values/production.yaml in a chart.
fn values_variants(tree: &dyn Tree, environment: &Environment) -> Vec<Environment> {
    let Some(chart) = &environment.chart else { return Vec::new() };
    let variant = |file: PathBuf| {
        let name = file.strip_prefix(chart).ok()?.to_str()?;
        let stem = name.strip_suffix(".yaml").or(name.strip_suffix(".yml"))?;
        let suffix = stem.strip_prefix("values")?.strip_prefix(['-', '.', '_', '/'])?;
        (!suffix.contains('/') && !suffix.contains("secret")).then(|| Environment {
            name: format!("{}-{suffix}", environment.name),
            values: vec![file.clone()],
            ..environment.clone()
        })
    };
    Inputs::of_environment(environment, tree).files.into_keys().filter_map(variant).collect()
}

/// An environment as an earlier revision defines it. None if it did not exist yet.
pub fn environment_in_revision(environment: &Environment, tree: &dyn Tree) -> Option<Environment> {
    let project = environment.project_file.as_ref().and_then(|file| read_project(tree, file));
    let listed = project.into_iter().flat_map(|project| project.environments).find(|old| old.name == environment.name);
    let mut earlier = listed.unwrap_or_else(|| environment.clone());
    let has_values = !earlier.values.is_empty();
    earlier.values.retain(|file| tree.file(file).is_some());
    let exists =
        tree.file(&kustomization_or_chart_file(tree, &earlier)).is_some() && has_values != earlier.values.is_empty();
    exists.then_some(earlier)
}

/// Its kustomization file or its Chart.yaml.
pub fn kustomization_or_chart_file(tree: &dyn Tree, environment: &Environment) -> PathBuf {
    let directory = environment.directory();
    match environment.chart {
        Some(_) => directory.join(chart::FILE_NAME),
        None => Kustomization::file_in(tree, directory).unwrap_or_else(|| directory.join(kustomization::FILE_NAMES[0])),
    }
}

fn read_project(tree: &dyn Tree, file: &Path) -> Option<Project> {
    Project::parse(file, &tree.text(file, 1)?.ok()?).ok()
}

/// The outermost kustomizations and charts that have one of our kinds, and read a file below the named paths. An
/// overlay may lie anywhere in the repository.
fn discover_environments(tree: &dyn Tree, named: &[PathBuf]) -> Vec<Environment> {
    let named: Vec<_> = named.iter().filter(|path| path.is_absolute()).collect();
    let names = [&kustomization::FILE_NAMES[..], &[chart::FILE_NAME]].concat();
    let tops: BTreeSet<_> = named.iter().map(|path| tree.top_of(path).unwrap_or(path)).collect();
    let mut files = BTreeSet::new();
    for top in tops {
        let is_named = |file: &Path| named.iter().any(|path| file.starts_with(path) && !is_hidden(file, path));
        files.extend(tree.find(top, &names).into_iter().filter(|file| !is_hidden(file, top) || is_named(file)));
    }
    let (charts, kustomizations): (Vec<_>, Vec<_>) = files.iter().partition(|file| file.ends_with(chart::FILE_NAME));
    let mut all = outermost_kustomizations(tree, &kustomizations);
    all.extend(outermost_charts(tree, &charts));
    all.retain(|environment| {
        let inputs = Inputs::of_environment(environment, tree);
        inputs.files.keys().any(|file| named.iter().any(|path| file.starts_with(path)))
            && inputs.files_with_our_resources().next().is_some()
    });
    assign_unique_names(&mut all);
    all
}

fn outermost_kustomizations(tree: &dyn Tree, files: &[&PathBuf]) -> Vec<Environment> {
    let directories: BTreeSet<_> = files.iter().map(|file| paths::parent(file)).collect();
    let all: Vec<_> = directories.iter().filter_map(|directory| Kustomization::read(tree, directory).ok()?).collect();
    let is_overlay = |kustomization: &&Kustomization| {
        let has_base = kustomization.resource_paths().iter().any(|path| directories.contains(&**path));
        has_base
            && (kustomization.sets_namespace()
                || kustomization.may_change_our_resources()
                || !kustomization.patch_paths().is_empty())
    };
    let overlays: HashSet<_> = all.iter().filter(is_overlay).map(Kustomization::directory).collect();
    let mut included = HashSet::new();
    for kustomization in &all {
        // An overlay stays an environment if the one beside it builds on it, as a preview does on staging.
        let is_peer = |path: &PathBuf| {
            overlays.contains(&**path) && path.parent() == kustomization.directory().parent() && !is_shared_layer(path)
        };
        let parts = kustomization.resource_paths().into_iter().filter(|path| !is_peer(path));
        included.extend(parts.chain(kustomization.plugin_configurations()));
        included.extend(kustomization.is_component().then(|| kustomization.directory().to_owned()));
    }
    let outermost = directories.into_iter().filter(|directory| !included.contains(*directory));
    outermost.map(|directory| Environment { kustomize: Some(directory.to_owned()), ..Environment::default() }).collect()
}

fn is_shared_layer(directory: &Path) -> bool {
    ["base", "common", "shared", "default", "template"].iter().any(|word| paths::file_name(directory).contains(word))
}

fn outermost_charts(tree: &dyn Tree, files: &[&PathBuf]) -> Vec<Environment> {
    let charts: Vec<_> = files.iter().map(|file| paths::parent(file)).collect();
    let dependencies = charts.iter().flat_map(|chart| chart::dependencies(tree, chart));
    let local: HashSet<_> = dependencies.filter_map(|dependency| dependency.directory).collect();
    let is_part = |chart: &Path| {
        local.contains(chart)
            || charts.iter().any(|outer| chart.starts_with(outer.join("charts")))
            || chart::read_metadata(tree, chart)["type"] == "library"
    };
    let outermost = charts.iter().filter(|chart| !is_part(chart));
    outermost.map(|chart| Environment { chart: Some(chart.to_path_buf()), ..Environment::default() }).collect()
}

/// Names each environment after its directory, with as many parents as make the name unique.
fn assign_unique_names(all: &mut [Environment]) {
    let directories: Vec<_> = all.iter().map(|environment| environment.directory().to_owned()).collect();
    for (environment, directory) in all.iter_mut().zip(&directories) {
        let mut endings = directory.ancestors().skip(1).filter_map(|parent| directory.strip_prefix(parent).ok());
        let is_unique = |ending: &&Path| directories.iter().all(|other| other == directory || !other.ends_with(ending));
        let is_shared =
            environment.chart.is_some() && directories.iter().filter(|other| *other == directory).count() > 1;
        let suffix = if is_shared { "-chart" } else { "" };
        environment.name = format!("{}{suffix}", endings.find(is_unique).unwrap_or(directory).display());
    }
}
