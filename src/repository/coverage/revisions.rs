//! Finds the changed chart versions and revisions that may bring other schemas, which are not in the working tree.

use std::collections::HashSet;
use std::path::PathBuf;

use serde_json::Value;

use crate::repository::environments::relevance::Change;
use crate::repository::formats::document::{self, API_VERSION_PREFIX, Document};
use crate::repository::formats::embedded::find_texts;
use crate::repository::formats::file_names::is_yaml;
use crate::repository::formats::pinpoint::Location;
use crate::repository::paths;
use crate::repository::renderers::definition::Environment;

/// Where Flux and Argo CD name what they fetch.
const POINTERS: [&str; 4] = ["/spec/chart/spec/version", "/spec/ref", "/spec/source/targetRevision", "/spec/sources"];

/// The location of each such change. `environments` are those with our resources.
pub fn changed_revisions(files: &[&PathBuf], change: &Change<'_>, environments: &[&Environment]) -> Vec<Location> {
    let deployers = environments.iter().filter_map(|environment| environment.deployer.as_ref());
    let mut names: HashSet<&str> =
        deployers.flat_map(|deployer| deployer.source.iter().chain([&deployer.name])).map(String::as_str).collect();
    // A chart of this repository may also be published, and deployed from there.
    names.extend(environments.iter().filter_map(|environment| environment.chart.as_deref()).map(paths::file_name));
    let parse = |name: &str, text: &str| {
        document::parse_selected(name, text, &["toolkit.fluxcd.io", "argoproj.io"]).unwrap_or_default()
    };
    let mut found = Vec::new();
    for file in files.iter().filter(|file| is_yaml(file)) {
        let text = change.head.text(file);
        if !text.contains("toolkit.fluxcd.io") && !text.contains("argoproj.io") {
            continue;
        }
        let earlier = parse("", &change.before.text(file));
        for current in parse(&change.head.tree.name(file), &text) {
            let is_same =
                |old: &&Document| ["/kind", "/metadata/name"].iter().all(|key| old.text(key) == current.text(key));
            let Some(old) = earlier.iter().find(is_same) else { continue };
            let changed =
                POINTERS.into_iter().find(|pointer| revisions_at(old, pointer) != revisions_at(&current, pointer));
            let feeds_our_kinds = || {
                let yaml = current.source_yaml();
                fetched_names(&current).any(|name| names.contains(name))
                    || yaml.contains(API_VERSION_PREFIX)
                    || !find_texts(file, yaml).is_empty()
            };
            found.extend(changed.filter(|_| feeds_our_kinds()).map(|pointer| current.locate_field(pointer)));
        }
    }
    found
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
