//! Fills in the unknown values in an Application's paths with the names that the repository has.
//!
//! With `envs/{{name}}/values.yaml` and a cluster generator, each folder in `envs` stands for one cluster.

use std::collections::BTreeSet;
use std::path::PathBuf;

use serde_json::Value;

use super::helm::HelmSource;
use super::path_pattern::{Asterisk, MatchedNames, PathPattern};
use super::placeholders::with_names;
use super::sources::sources_of;
use super::unknown;
use crate::repository::deployers::context::{DeployerContext, items};
use crate::repository::renderers::chart;

/// Independent unknown values multiply, and each combination is rendered.
const MAX_COMBINATIONS: usize = 64;

/// A path that an Application names.
struct NamedPath {
    /// None if it is in another repository, or if nothing of it is known.
    pattern: Option<PathBuf>,
    kind: PathKind,
    is_optional: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum PathKind {
    Source,
    Component,
    File,
}

pub struct Guesses {
    pub all: BTreeSet<MatchedNames>,
    /// False if each match occurs, but not with each match of the other paths.
    pub is_complete: bool,
}

/// The ways of filling in the paths. A value that matches nothing stays unknown.
pub fn guesses(application: &Value, context: &DeployerContext<'_>) -> Guesses {
    let mut guesses = Guesses { all: BTreeSet::from([MatchedNames::new()]), is_complete: true };
    for (position, written) in named_paths(application, context).iter().enumerate() {
        if !written.is_unknown() {
            continue;
        }
        let mut refined = BTreeSet::new();
        let mut seen = BTreeSet::new();
        for known in &guesses.all {
            let paths = named_paths(&with_names(application, known), context);
            let matches = paths.get(position).map(|path| path.matches(&paths, context)).unwrap_or_default();
            for (number, mut names) in matches.into_iter().enumerate() {
                let is_needed = seen.insert(names.clone()) || number == 0;
                if is_needed || refined.len() < MAX_COMBINATIONS {
                    names.extend(known.clone());
                    refined.insert(names);
                } else {
                    guesses.is_complete = false;
                }
            }
        }
        if !refined.is_empty() {
            guesses.all = refined;
        }
    }
    guesses
}

/// Removes the optional values files that are still unknown: this Application stands for the clusters that lack them.
pub fn remove_absent_files(application: &mut Value) {
    let has_several = application["spec"]["sources"].is_array();
    let sources = match application.pointer_mut(if has_several { "/spec/sources" } else { "/spec/source" }) {
        Some(Value::Array(sources)) => sources.as_mut_slice(),
        Some(source) => std::slice::from_mut(source),
        None => return,
    };
    for source in sources.iter_mut().filter(|source| source["helm"]["ignoreMissingValueFiles"] == true) {
        if let Some(Value::Array(files)) = source.pointer_mut("/helm/valueFiles") {
            files.retain(|file| file.as_str().is_some_and(|name| !unknown::is_in(name) || unknown::is_all_of(name)));
        }
    }
}

/// Lists the paths in a fixed order, each source's directory first.
fn named_paths(application: &Value, context: &DeployerContext<'_>) -> Vec<NamedPath> {
    let mut all = Vec::new();
    for source in sources_of(application) {
        let directory =
            pattern_in(&source["path"]).and_then(|path| context.path_in_repository(&context.repository.top, path));
        let Some(directory) = directory else { continue };
        let mut add = |pattern, kind, is_optional| all.push(NamedPath { pattern, kind, is_optional });
        add(Some(directory.clone()), PathKind::Source, false);

        let helm = HelmSource { application, source, chart: &directory, context };
        let file = |name| helm.path_of(pattern_in(name)?);
        for name in items(&source["helm"]["valueFiles"]) {
            add(file(name), PathKind::File, source["helm"]["ignoreMissingValueFiles"] == true);
        }
        for parameter in items(&source["helm"]["fileParameters"]) {
            add(file(&parameter["path"]), PathKind::File, false);
        }
        let inside = |name| context.path_in_repository(&directory, pattern_in(name)?);
        for name in items(&source["kustomize"]["components"]) {
            add(inside(name), PathKind::Component, source["kustomize"]["ignoreMissingComponents"] == true);
        }
        add(inside(&source["directory"]["include"]), PathKind::File, false);
        let name = application["metadata"]["name"].as_str().unwrap_or_default();
        add(Some(directory.join(format!(".argocd-source-{name}.yaml"))), PathKind::File, true);
    }
    all
}

/// A path that is wholly unknown would match everything.
fn pattern_in(path: &Value) -> Option<&str> {
    path.as_str().filter(|path| !unknown::is_all_of(path))
}

impl NamedPath {
    fn is_unknown(&self) -> bool {
        self.pattern.as_ref().is_some_and(|pattern| unknown::is_in(&pattern.to_string_lossy()))
    }

    /// `all` are the paths of its Application.
    fn matches(&self, all: &[NamedPath], context: &DeployerContext<'_>) -> BTreeSet<MatchedNames> {
        let pattern = self.pattern.as_ref().and_then(|glob| PathPattern::new(glob, Asterisk::OneName, context));
        let Some(pattern) = pattern else { return BTreeSet::new() };
        let mut found = if self.kind == PathKind::File { pattern.files() } else { pattern.directories() };
        found.retain(|path, _| {
            let is_component = context.files.kustomization(path).is_some_and(|read| read.kustomization.is_component());
            // A file that every cluster gets, such as values-common.yaml, is not that of a cluster "common".
            let is_shared = self.is_unknown() && all.iter().any(|other| other.pattern.as_ref() == Some(path));
            is_component == (self.kind == PathKind::Component) && !is_shared && !path.ends_with(chart::FILE_NAME)
        });
        // A cluster need not have an optional file.
        found.into_values().chain(self.is_optional.then(MatchedNames::new)).collect()
    }
}
