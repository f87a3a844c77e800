//! A directory of manifests that are applied as they are.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use globset::Glob;

use super::cached_tree::CachedTree;
use super::chart;
use super::definition::{Environment, FileSelection};
use super::inputs::RenderInputs;
use super::renderer::{DeploymentLikelihood, DiscoveredEnvironment, DiscoveryInput, Job, Renderer, Request};
use crate::repository::formats::file_names::PROJECT_FILE;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::tree::disk::is_hidden;

pub struct Directory;

impl Renderer for Directory {
    /// Folders side by side that declare the same resource cannot be applied to one cluster.
    fn discover(&self, files: &CachedTree<'_>, survey: &DiscoveryInput<'_>) -> Vec<DiscoveredEnvironment> {
        let mut copies: BTreeMap<&str, Vec<&Path>> = BTreeMap::new();
        for resource in survey.plain_resources {
            copies.entry(&resource.identity).or_default().push(paths::parent(&resource.file));
        }
        let mut folders = BTreeSet::new();
        for all in copies.values().filter(|all| all.len() > 1) {
            folders.extend(all.iter().filter_map(|folder| distinguishing_folder(folder, all)));
        }
        folders.retain(|folder| files.kustomization(folder).is_none());
        let is_innermost =
            |folder: &&PathBuf| !folders.iter().any(|other| other != *folder && other.starts_with(folder));
        let discovered = |folder: &PathBuf| DiscoveredEnvironment {
            environment: Environment { directory: Some(folder.clone()), ..Environment::default() },
            standing: DeploymentLikelihood::Outermost,
        };
        folders.iter().filter(is_innermost).map(discovered).collect()
    }

    fn inputs(&self, environment: &Environment, files: &CachedTree<'_>) -> RenderInputs {
        let root = environment.root();
        let is_rendered_by_a_program = |file: &Path| {
            let mut folders = file.ancestors().skip(1).take_while(|folder| *folder != root);
            folders
                .any(|folder| files.kustomization(folder).is_some() || files.has_file(&folder.join(chart::FILE_NAME)))
        };
        let is_selected = selector(&environment.settings.selection, root);
        let mut manifests = files.files_below(root);
        manifests.retain(|file| {
            is_selected(file) && !is_rendered_by_a_program(file) && files.text(file).contains("apiVersion")
        });
        RenderInputs {
            main_file: root.to_owned(),
            files: manifests.iter().cloned().collect(),
            watched: vec![root.to_owned()],
            with_our_resources: manifests.iter().filter(|file| files.mentions_our_group(file)).cloned().collect(),
            manifests,
            ..RenderInputs::default()
        }
    }

    fn prepare(&self, request: &Request<'_>, inputs: &RenderInputs) -> Result<Job, String> {
        if inputs.manifests.is_empty() && request.files.list(&inputs.main_file).is_empty() {
            return Err(format!("{} has no files; correct its path", paths::display(&inputs.main_file)));
        }
        Ok(Job::Output(inputs.manifests.iter().map(|file| format!("\n---\n{}", request.files.text(file))).collect()))
    }
}

/// The outermost directory that has this folder and none of the others. None if another lies in or above it.
fn distinguishing_folder(folder: &Path, all: &[&Path]) -> Option<PathBuf> {
    let others = || all.iter().filter(|other| **other != folder);
    let shared = others().map(|other| paths::common_prefix_length(folder, other)).max()?;
    let is_nested = others().any(|other| paths::one_contains_the_other(folder, other));
    (!is_nested).then(|| folder.components().take(shared + 1).collect())
}

/// Returns the test for the files that are applied.
fn selector(selection: &FileSelection, root: &Path) -> impl Fn(&Path) -> bool {
    // As in Argo CD, an invalid pattern matches nothing.
    let compile = |glob: &Option<String>| Some(Glob::new(glob.as_ref()?).ok()?.compile_matcher());
    let include = compile(&selection.include);
    let exclude = compile(&selection.exclude);
    move |file| {
        let name = file.strip_prefix(root).unwrap_or(file);
        matches!(&*extension(file), "yaml" | "yml" | "json")
            && paths::file_name(file) != PROJECT_FILE
            && !is_hidden(file, root)
            && (!selection.skips_subdirectories || paths::parent(file) == root)
            && (selection.include.is_none() || include.as_ref().is_some_and(|glob| glob.is_match(name)))
            && !exclude.as_ref().is_some_and(|glob| glob.is_match(name))
    }
}
