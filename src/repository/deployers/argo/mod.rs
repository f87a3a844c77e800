//! What an Argo CD Application applies.

pub mod application_set;
mod generators;
mod helm;
mod partial_values;
mod path_guesses;
mod path_pattern;
mod placeholders;
mod sources;
mod unknown;

use std::path::{Path, PathBuf};

use serde_json::{Map, Value};

use self::helm::HelmSource;
use self::sources::sources_of;
use super::context::{AppliedFiles, DeployerContext, items, name_in};
use super::options::{self, is_set, unknown_options};
use crate::repository::formats::document::parse_values_leniently;
use crate::repository::paths;
use crate::repository::renderers::chart;
use crate::repository::renderers::definition::{Environment, FileSelection, Settings};
use crate::repository::renderers::kustomization::may_patch_our_resources;

pub fn application(object: &Value, context: &DeployerContext<'_>) -> Vec<AppliedFiles> {
    sources_of(object).iter().filter_map(|source| applied_source(object, source.clone(), context)).collect()
}

fn applied_source(application: &Value, mut source: Value, context: &DeployerContext<'_>) -> Option<AppliedFiles> {
    if !source["plugin"].is_null() || is_set(&source["chart"]) {
        return None;
    }
    let path = source["path"].as_str()?;
    let url = source["repoURL"].as_str();
    let directory = context.directory(url, path)?;
    let may_be_elsewhere = url.is_some_and(|url| context.repository.has_another_name_than(url));

    let override_files = override_files(application, &directory, context);
    let mut unapplied = Vec::new();
    for file in &override_files {
        match parse_values_leniently(&context.files.text(file)) {
            Ok(patches) => {
                patches.iter().filter(|patch| patch.is_object()).for_each(|patch| json_patch::merge(&mut source, patch))
            }
            Err(_) => unapplied.push(format!("the invalid file {}", paths::display(file))),
        }
    }

    let mut applied = by_type(application, &source, directory, context);
    applied.environment.namespace = name_in(&application["spec"]["destination"]["namespace"]);
    applied.unknown_options.extend(unapplied);
    applied.unknown_options.extend(unknown_options(application, options::APPLICATION));
    applied.unknown_options.extend(unknown_options(&source, options::APPLICATION_SOURCE));
    applied.read_files.extend(override_files);
    Some(AppliedFiles { may_be_elsewhere, ..applied })
}

/// The files that Argo CD merges over a source, in that order.
fn override_files(application: &Value, directory: &Path, context: &DeployerContext<'_>) -> Vec<PathBuf> {
    let name = name_in(&application["metadata"]["name"]).unwrap_or_default();
    let namespace = name_in(&application["metadata"]["namespace"]).unwrap_or_default();
    // An Application outside Argo CD's own namespace has that as a prefix.
    let suffixes = [String::new(), format!("-{name}"), format!("-{namespace}_{name}")];
    let files = suffixes.iter().map(|suffix| directory.join(format!(".argocd-source{suffix}.yaml")));
    files.filter(|file| paths::parent(file) == directory && context.files.has_file(file)).collect()
}

/// A source has the type whose options it sets. Without any, a kustomization outranks a chart.
fn by_type(application: &Value, source: &Value, directory: PathBuf, context: &DeployerContext<'_>) -> AppliedFiles {
    let is_chart = context.files.has_file(&directory.join(chart::FILE_NAME));
    let is_kustomization = context.files.kustomization(&directory).is_some();
    if is_set(&source["directory"]) || (!is_chart && !is_kustomization) {
        AppliedFiles::new(directory_environment(&source["directory"], directory))
    } else if is_chart && (is_set(&source["helm"]) || !is_kustomization) {
        HelmSource { application, source, chart: &directory, context }.applied()
    } else {
        AppliedFiles::new(kustomize_environment(&source["kustomize"], directory, context))
    }
}

fn kustomize_environment(options: &Value, directory: PathBuf, context: &DeployerContext<'_>) -> Environment {
    let mut fields = Map::new();
    for key in ["namePrefix", "nameSuffix", "namespace"].into_iter().filter(|key| is_set(&options[key])) {
        fields.insert(key.to_owned(), options[key].clone());
    }
    // An unknown value may make a patch invalid.
    let is_needed =
        |patch: &str| !unknown::is_in(patch) || may_patch_our_resources(patch) || patch.contains("Application");
    let patches = items(&options["patches"]).filter(|patch| is_needed(&patch.to_string())).cloned().collect();
    for (key, list) in [("components", context.components(options, &directory)), ("patches", patches)] {
        fields.extend((!list.is_empty()).then(|| (key.to_owned(), list.into())));
    }
    let settings = Settings { kustomization: fields, ..Settings::default() };
    Environment { kustomize: Some(directory), settings, ..Environment::default() }
}

fn directory_environment(options: &Value, directory: PathBuf) -> Environment {
    let glob = |key: &str| options[key].as_str().filter(|glob| !glob.is_empty()).map(str::to_owned);
    let selection = FileSelection {
        skips_subdirectories: options["recurse"] != true,
        include: glob("include"),
        exclude: glob("exclude"),
    };
    Environment {
        directory: Some(directory),
        settings: Settings { selection, ..Settings::default() },
        ..Environment::default()
    }
}
