//! Overlays, rendered with the user's kustomize or kubectl.

use std::collections::{BTreeSet, HashSet};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::rc::Rc;

use super::cached_tree::{CachedTree, ReadKustomization};
use super::chart;
use super::definition::Environment;
use super::folder_names::{is_preview, is_shared_layer};
use super::inputs::RenderInputs;
use super::kustomization::{FILE_NAMES, Kustomization, may_patch_our_resources};
use super::renderer::{
    DeploymentLikelihood, DiscoveredEnvironment, DiscoveryInput, Job, ProgramJob, Renderer, Request,
};
use super::scratch::ScratchDirectory;
use crate::repository::formats::file_names::is_yaml;
use crate::repository::paths;
use crate::repository::tree::Tree;
use crate::repository::tree::disk::is_hidden;

/// A link may lead back to a directory under a longer path, without end.
const MAX_PATH_DEPTH: usize = 60;

pub struct Kustomize;

impl Renderer for Kustomize {
    fn discover(&self, files: &CachedTree<'_>, survey: &DiscoveryInput<'_>) -> Vec<DiscoveredEnvironment> {
        let own_files = survey.files.iter().filter(|file| FILE_NAMES.contains(&paths::file_name(file)));
        let directories: BTreeSet<_> = own_files.map(|file| paths::parent(file)).collect();
        let mut all: Vec<_> = directories.iter().filter_map(|directory| files.kustomization(directory)).collect();
        let mut included = HashSet::new();
        let mut included_by_a_sibling = HashSet::new();
        let mut included_beyond_previews = HashSet::new();
        for read in &all {
            for part in read.directories.iter().filter(|part| *part != read.kustomization.directory()) {
                let is_sibling = part.parent() == read.kustomization.directory().parent();
                if is_sibling { &mut included_by_a_sibling } else { &mut included }.insert(part.clone());
                if !is_preview(read.kustomization.directory()) {
                    included_beyond_previews.insert(part.clone());
                }
            }
        }
        all.retain(|read| !read.kustomization.is_component());
        let discovered = |read: &Rc<ReadKustomization>| {
            let directory = read.kustomization.directory();
            let has_base = read.directories.iter().any(|path| directories.contains(&**path));
            let standing = match (included.contains(directory), included_by_a_sibling.contains(directory)) {
                (false, false) => DeploymentLikelihood::Outermost,
                // A preview is a copy of something that is deployed.
                _ if !included_beyond_previews.contains(directory) => DeploymentLikelihood::Stage,
                _ if !has_base => DeploymentLikelihood::Base,
                _ if sets_a_level(read, files) => DeploymentLikelihood::Stage,
                // A preview may build on the staging overlay beside it.
                (false, true) if changes_its_base(&read.kustomization) && !is_shared_layer(directory) => {
                    DeploymentLikelihood::Stage
                }
                _ => DeploymentLikelihood::Part,
            };
            let environment = Environment { kustomize: Some(directory.to_owned()), ..Environment::default() };
            DiscoveredEnvironment { environment, standing }
        };
        all.iter().map(discovered).collect()
    }

    fn inputs(&self, environment: &Environment, files: &CachedTree<'_>) -> RenderInputs {
        let root = environment.root();
        let own = own_kustomization(environment, files);
        let main_file = own.as_ref().map_or_else(|| root.join(FILE_NAMES[0]), |own| own.kustomization.file.clone());
        let mut inputs = RenderInputs { main_file, ..RenderInputs::default() };
        if files.kustomization(root).is_none() {
            inputs.watched.push(root.to_owned());
        }
        let mut pending = Vec::from_iter(own);
        let mut seen = HashSet::from([root.as_os_str().to_owned()]);
        while let Some(read) = pending.pop() {
            inputs.files.extend(read.files.iter().cloned());
            inputs.manifests.extend(read.manifests.iter().cloned());
            for directory in read.directories.iter().filter(|directory| seen.insert(directory.into())) {
                match files.kustomization(directory).filter(|_| directory.iter().count() < MAX_PATH_DEPTH) {
                    Some(part) => pending.push(part),
                    None => inputs.watched.push(directory.clone()),
                }
            }
            inputs.kustomizations.push(read);
        }
        inputs.with_our_resources =
            inputs.files.iter().filter(|file| files.mentions_our_group(file)).cloned().collect();
        if inputs.has_our_resources() {
            inputs.transforming = transforming_files(&inputs, files);
        }
        inputs
    }

    fn prepare(&self, request: &Request<'_>, inputs: &RenderInputs) -> Result<Job, String> {
        let Request { environment, files, is_earlier } = *request;
        let scratch = ScratchDirectory::new()?;
        let may_leave_roots = is_earlier || stays_in_repository(inputs, files.tree);
        let is_edited = !environment.settings.kustomization.is_empty() || !files.has_file(&inputs.main_file);
        let edited = inputs.kustomizations.first().filter(|_| is_edited);
        if inputs.files.is_empty() && edited.is_some() {
            return Ok(Job::Output(String::new()));
        }
        let directory = match files.tree.on_disk(environment.root()).filter(|_| edited.is_none()) {
            Some(directory) => directory,
            None => {
                // A copy of a link would get around kustomize's own restriction.
                let may_be_read =
                    |file: &&PathBuf| may_leave_roots || files.tree.is_in_repository_of(file, &inputs.main_file);
                inputs.files.iter().filter(may_be_read).try_for_each(|file| scratch.copy(files.tree, file, file))?;
                if let Some(own) = edited {
                    scratch.write(&inputs.main_file, own.kustomization.to_json().as_bytes())?;
                }
                scratch.path_of(environment.root())
            }
        };
        let leaves_roots = may_leave_roots && names_files_outside_its_root(inputs, files.tree);
        Ok(Job::Program(ProgramJob { alternatives: commands(&directory, leaves_roots), scratch, gaps: Vec::new() }))
    }
}

fn sets_a_level(read: &ReadKustomization, files: &CachedTree<'_>) -> bool {
    let patches = read.kustomization.patch_paths();
    let has_config = |file: &PathBuf| files.mentions_our_group(file) && files.text(file).contains("SubjectConfig");
    read.kustomization.has_inline_level()
        || patches.iter().any(|file| files.text(file).contains("compatibility"))
        || read.manifests.iter().any(has_config)
}

fn changes_its_base(kustomization: &Kustomization) -> bool {
    kustomization.sets_namespace()
        || kustomization.may_change_our_resources()
        || !kustomization.patch_paths().is_empty()
}

/// The kustomization at an environment's root, as its deployer changes or generates it.
fn own_kustomization(environment: &Environment, files: &CachedTree<'_>) -> Option<Rc<ReadKustomization>> {
    let fields = &environment.settings.kustomization;
    let kustomization = match files.kustomization(environment.root()) {
        Some(written) if fields.is_empty() => return Some(written),
        Some(written) => written.kustomization.clone(),
        None if environment.settings.generates_kustomization => generated_kustomization(environment, files),
        None => return None,
    };
    Some(Rc::new(files.find_named_paths(kustomization.with_fields(fields))))
}

/// As Flux does it: every manifest below the directory, where a kustomization stands for its whole folder.
fn generated_kustomization(environment: &Environment, files: &CachedTree<'_>) -> Kustomization {
    let root = environment.root();
    let is_ignored = |file: &PathBuf| environment.settings.ignored_files.binary_search(file).is_ok();
    let resource = |file: PathBuf| {
        let folders = || file.ancestors().skip(1).take_while(|folder| *folder != root);
        if let Some(folder) = folders().filter(|folder| files.kustomization(folder).is_some()).last() {
            return Some(folder.to_owned());
        }
        let has_key =
            |key| files.text(&file).lines().any(|line| line.starts_with(key) || line.starts_with("{apiVersion"));
        let is_manifest = is_yaml(&file) && has_key("apiVersion:") && has_key("kind:");
        let is_in_chart = || folders().any(|folder| files.has_file(&folder.join(chart::FILE_NAME)));
        (is_manifest && !is_in_chart()).then(|| file.clone())
    };
    let visible = files.files_below(root).into_iter().filter(|file| !is_hidden(file, root) && !is_ignored(file));
    let resources: BTreeSet<_> = visible.filter_map(resource).collect();
    Kustomization::of_resources(root, &Vec::from_iter(resources))
}

fn transforming_files(inputs: &RenderInputs, files: &CachedTree<'_>) -> Vec<PathBuf> {
    let all = || inputs.kustomizations.iter().map(|read| &read.kustomization);
    let patches = all().flat_map(Kustomization::patch_paths).filter(|path| may_patch_our_resources(&files.text(path)));
    let inline = all().filter(|kustomization| kustomization.may_change_our_resources());
    patches.chain(inline.map(|kustomization| kustomization.file.clone())).filter(|file| files.has_file(file)).collect()
}

fn commands(directory: &Path, leaves_roots: bool) -> Vec<Command> {
    let command = |(program, verb)| {
        let mut command = Command::new(program);
        command.arg(verb).arg(directory).env("GIT_TERMINAL_PROMPT", "0");
        command.args(leaves_roots.then_some("--load-restrictor=LoadRestrictionsNone"));
        command
    };
    [("kustomize", "build"), ("kubectl", "kustomize")].map(command).into()
}

/// Flux allows that, and kustomize only on request.
fn names_files_outside_its_root(inputs: &RenderInputs, tree: &dyn Tree) -> bool {
    inputs.kustomizations.iter().any(|read| {
        let mut entries = read.files.iter().filter_map(|file| tree.file(file));
        entries.any(|entry| !entry.real.starts_with(read.kustomization.directory()))
    })
}

fn stays_in_repository(inputs: &RenderInputs, tree: &dyn Tree) -> bool {
    inputs.files.iter().all(|file| tree.is_in_repository_of(file, &inputs.main_file))
}
