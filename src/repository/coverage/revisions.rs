//! Finds the changed chart versions and git revisions in Flux and Argo CD objects.
//!
//! A HelmRelease that goes from version 1.2 to 1.3 may deploy other schemas, which are not in the working tree.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::repository::deployers::argo::application_set::expand;
use crate::repository::deployers::context::{DeployerContext, Repository};
use crate::repository::environments::discovery::FoundEnvironments;
use crate::repository::environments::relevance::ChangedRevisions;
use crate::repository::formats::document::{self, API_VERSION_PREFIX, Document};
use crate::repository::formats::embedded::find_texts;
use crate::repository::formats::file_names::is_yaml;
use crate::repository::formats::pinpoint::Location;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;

/// Where Flux and Argo CD name what they fetch.
const POINTERS: [&str; 4] = ["/spec/chart/spec/version", "/spec/ref", "/spec/source/targetRevision", "/spec/sources"];

/// The API groups of Flux and Argo CD.
const GITOPS_GROUPS: [&str; 2] = ["toolkit.fluxcd.io", "argoproj.io"];

/// Locates each changed version or revision that may affect our resources. `environments` are those that have some.
pub fn changed_revisions(
    files: &[&PathBuf],
    change: &ChangedRevisions<'_>,
    environments: &[&Environment],
) -> Vec<Location> {
    let names = names_in_use(environments);
    let mut found = Vec::new();
    for file in files.iter().filter(|file| is_yaml(file)) {
        let text = change.head.text(file);
        if !GITOPS_GROUPS.iter().any(|group| text.contains(group)) {
            continue;
        }

        let earlier = parse_gitops_objects("", &change.before.text(file));
        for current in parse_gitops_objects(&change.head.tree.name(file), &text) {
            let Some(old) = earlier.iter().find(|old| is_same_object(old, &current)) else { continue };
            let changed =
                POINTERS.into_iter().find(|pointer| revisions_at(old, pointer) != revisions_at(&current, pointer));
            if let Some(pointer) = changed
                && may_deploy_our_resources(&current, file, &names)
            {
                found.push(current.locate_field(pointer));
            }
        }
    }
    found
}

/// Like [`changed_revisions`], for the Applications of ApplicationSets. A generator may read a revision from a file.
pub fn changed_generated_revisions(
    changed: &[&PathBuf],
    change: &ChangedRevisions<'_>,
    found: &FoundEnvironments,
) -> Vec<Location> {
    let names = names_in_use(&found.selected.iter().collect::<Vec<_>>());
    let repository = Repository::new(&found.top, &[], std::iter::empty());
    let expand_in = |set: &Document, files: &CachedTree<'_>| {
        expand(&set.value, &DeployerContext { files, repository: &repository, find_object: &|_, _| None })
    };
    let has_set = |file: &&PathBuf| {
        is_yaml(file)
            && change.head.count_if_only_ours(file).is_none()
            && change.head.text(file).contains("ApplicationSet")
    };

    let mut locations = Vec::new();
    for file in found.listing.iter().filter(has_set) {
        let earlier_sets = parse_gitops_objects("", &change.before.text(file));
        for set in parse_gitops_objects(&change.head.tree.name(file), &change.head.text(file)) {
            let Some(old_set) = earlier_sets.iter().find(|old| is_same_object(old, &set)) else { continue };
            let earlier = expand_in(old_set, change.before);
            for generated in expand_in(&set, change.head) {
                let namesakes: Vec<_> = earlier.iter().filter(|old| old.name == generated.name).collect();
                if namesakes.is_empty() || namesakes.iter().any(|old| old.revisions == generated.revisions) {
                    continue;
                }
                let application = set.with_value(generated.application);
                if !names.contains(&*generated.name) && !may_deploy_our_resources(&application, file, &names) {
                    continue;
                }
                match generated.files.iter().find(|source| changed.contains(source)) {
                    Some(source) => locations.push(Location::start_of(&paths::display(source))),
                    None if changed.contains(&file) => locations.push(set.locate_field("/spec/template")),
                    None => {}
                }
            }
        }
    }
    locations.dedup();
    locations
}

/// Collects the names of the environments' deployers, Flux sources and charts.
fn names_in_use<'a>(environments: &[&'a Environment]) -> HashSet<&'a str> {
    let mut names = HashSet::new();
    for environment in environments {
        if let Some(deployer) = &environment.deployer {
            names.insert(deployer.name.as_str());
            names.extend(deployer.source.as_deref());
        }
        // A chart of this repository may also be published, and deployed from there.
        if let Some(chart) = &environment.chart {
            names.insert(paths::file_name(chart));
        }
    }
    names
}

/// Parses the Flux and Argo CD objects of a file. One that is not valid YAML, such as a template, yields none.
fn parse_gitops_objects(file_name: &str, text: &str) -> Vec<Document> {
    document::parse_selected(file_name, text, &GITOPS_GROUPS).unwrap_or_default()
}

fn is_same_object(one: &Document, other: &Document) -> bool {
    one.text("/kind") == other.text("/kind") && one.text("/metadata/name") == other.text("/metadata/name")
}

fn may_deploy_our_resources(object: &Document, file: &Path, names_in_use: &HashSet<&str>) -> bool {
    let yaml = object.source_yaml();
    fetched_names(object).any(|name| names_in_use.contains(name))
        || yaml.contains(API_VERSION_PREFIX)
        || !find_texts(file, yaml).is_empty()
}

fn revisions_at<'a>(document: &'a Document, pointer: &str) -> Vec<&'a Value> {
    match document.value.pointer(pointer) {
        Some(Value::Array(sources)) => sources.iter().map(|source| &source["targetRevision"]).collect(),
        other => Vec::from_iter(other),
    }
}

/// The object's own name, and those of its charts.
fn fetched_names(document: &Document) -> impl Iterator<Item = &str> {
    let sources = document.value["spec"]["sources"].as_array().into_iter().flatten();
    let own = ["/metadata/name", "/spec/chart/spec/chart", "/spec/source/chart"].map(|pointer| document.text(pointer));
    own.into_iter().chain(sources.filter_map(|source| source["chart"].as_str()))
}
