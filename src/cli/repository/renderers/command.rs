//! Builds the command that renders an environment, and copies the files of a commit to disk for it.

use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

use super::chart;
use super::definition::Environment;
use super::inputs::Inputs;
use crate::cli::repository::formats::document::KINDS;
use crate::cli::repository::formats::source::extension;
use crate::cli::repository::formats::validate::{API_VERSION, is_object_name};
use crate::cli::repository::paths;
use crate::cli::repository::tree::disk::Disk;
use crate::cli::repository::tree::{Entry, MAX_MIB, Tree};

/// Helm's limit on the name of a release.
const MAX_RELEASE_NAME: usize = 53;

pub struct RenderJob {
    /// Commands with the same output. The first one that is installed is used.
    pub alternatives: Vec<Command>,
    scratch: ScratchDirectory,
}

/// A temporary directory, below which a file has its absolute path.
struct ScratchDirectory {
    root: PathBuf,
    _guard: TempDir,
}

impl RenderJob {
    /// `is_trusted` is false for the change under review.
    pub fn new(
        environment: &Environment,
        inputs: &Inputs<'_>,
        tree: &dyn Tree,
        is_trusted: bool,
    ) -> io::Result<RenderJob> {
        let guard = tempfile::tempdir()?;
        let scratch = ScratchDirectory { root: guard.path().canonicalize()?, _guard: guard };
        if tree.on_disk(environment.directory()).is_none() {
            inputs.files.iter().try_for_each(|(path, entry)| scratch.copy_files(tree, entry, path))?;
            environment.chart.iter().try_for_each(|chart| scratch.add_dependencies(chart, inputs, tree))?;
        }
        let place = |path: &Path| tree.on_disk(path).unwrap_or_else(|| scratch.scratch_path_of(path));
        let alternatives = match &environment.chart {
            Some(chart) => {
                let mut helm = helm_command(environment, &chart::read_metadata(tree, chart), place);
                helm.env("HELM_PLUGINS", scratch.root.join("no-plugins"));
                vec![helm]
            }
            None => {
                let leaves_roots =
                    names_files_outside_its_root(inputs) && (is_trusted || stays_in_repository(inputs, tree));
                kustomize_commands(&place(environment.directory()), leaves_roots)
            }
        };
        Ok(RenderJob { alternatives, scratch })
    }

    /// A program's message, with the paths that the user knows.
    pub fn restore_repository_paths(&self, message: &str) -> String {
        let message = message.replace(&*self.scratch.root.to_string_lossy(), "");
        let has_name = paths::current_directory().file_name().is_some();
        if has_name { message.replace(&format!("{}/", paths::current_directory().display()), "") } else { message }
    }
}

fn helm_command(environment: &Environment, metadata: &serde_json::Value, place: impl Fn(&Path) -> PathBuf) -> Command {
    let own_name = metadata["name"].as_str().filter(|name| is_object_name(name) && name.len() <= MAX_RELEASE_NAME);
    let mut helm = Command::new("helm");
    helm.args(["template", environment.release.as_deref().or(own_name).unwrap_or("release")]);
    helm.arg(place(environment.directory()));
    helm.args(["--skip-tests", "--namespace", environment.namespace.as_deref().unwrap_or("default")]);
    // A chart may render our resources only if the cluster has their CRDs.
    let versions = KINDS.iter().map(|kind| format!("{API_VERSION}/{kind}")).chain([API_VERSION.to_owned()]);
    helm.args(versions.map(|version| format!("--api-versions={version}")));
    for file in &environment.values {
        // Helm reads this flag as a line of CSV.
        helm.arg(format!("--values=\"{}\"", place(file).to_string_lossy().replace('"', "\"\"")));
    }
    helm
}

fn kustomize_commands(directory: &Path, leaves_roots: bool) -> Vec<Command> {
    let command = |(program, verb)| {
        let mut command = Command::new(program);
        command.arg(verb).arg(directory).env("GIT_TERMINAL_PROMPT", "0");
        command.args(leaves_roots.then_some("--load-restrictor=LoadRestrictionsNone"));
        command
    };
    [("kustomize", "build"), ("kubectl", "kustomize")].map(command).into()
}

/// Flux allows that, and kustomize only on request.
fn names_files_outside_its_root(inputs: &Inputs<'_>) -> bool {
    inputs.kustomizations.iter().any(|kustomization| {
        let is_outside = |entry: &Entry| !entry.real.starts_with(kustomization.directory());
        kustomization.possible_paths().iter().any(|path| inputs.files.get(path).is_some_and(is_outside))
    })
}

fn stays_in_repository(inputs: &Inputs<'_>, tree: &dyn Tree) -> bool {
    let own = inputs.kustomizations.first().and_then(|kustomization| tree.top_of(kustomization.directory()));
    let top = own.unwrap_or(paths::current_directory()).canonicalize();
    top.is_ok_and(|top| inputs.files.values().all(|entry| entry.real.starts_with(&top)))
}

impl ScratchDirectory {
    fn scratch_path_of(&self, path: &Path) -> PathBuf {
        self.root
            .join(path.components().filter(|part| matches!(part, std::path::Component::Normal(_))).collect::<PathBuf>())
    }

    fn write_file(&self, path: &Path, bytes: &[u8]) -> io::Result<()> {
        let target = self.scratch_path_of(path);
        std::fs::create_dir_all(paths::parent(&target))?;
        std::fs::write(target, bytes)
    }

    fn copy_files(&self, tree: &dyn Tree, entry: &Entry, path: &Path) -> io::Result<()> {
        self.write_file(path, &tree.read(entry, MAX_MIB << 20)?)
    }

    /// Stands in for `helm dependency build`, whose archives are rarely committed. A dependency that has our resources
    /// is never replaced by another version, so Helm then reports it as missing.
    fn add_dependencies(&self, chart: &Path, inputs: &Inputs<'_>, tree: &dyn Tree) -> io::Result<()> {
        let (disk, folder) = (Disk::default(), chart.join("charts"));
        let current = chart::dependencies(&disk, chart);
        let lock = |tree: &dyn Tree| tree.text(&chart.join("Chart.lock"), 1).and_then(Result::ok);
        let archives = disk.list(&folder).unwrap_or_default();
        for dependency in chart::dependencies(tree, chart) {
            let target = folder.join(&dependency.name);
            let is_archive = |path: &Path| {
                let version = paths::file_name(path).strip_prefix(&format!("{}-", dependency.name));
                let is_version =
                    |rest: &str| rest.trim_start_matches('v').starts_with(|first: char| first.is_ascii_digit());
                extension(path) == "tgz" && paths::parent(path) == folder && version.is_some_and(is_version)
            };
            if inputs.files.keys().any(|path| path.starts_with(&target) || is_archive(path)) {
                continue;
            } else if let Some(directory) = &dependency.directory {
                for (path, entry) in &inputs.files {
                    path.strip_prefix(directory)
                        .map_or(Ok(()), |rest| self.copy_files(tree, entry, &target.join(rest)))?;
                }
            } else if let Some((path, entry)) = archives.iter().find(|(path, _)| is_archive(path)) {
                let is_same = current.contains(&dependency) && lock(tree) == lock(&disk);
                if is_same || !chart::has_our_resources(&disk, entry) {
                    self.copy_files(&disk, entry, path)?;
                }
            } else if current.iter().all(|kept| kept.name != dependency.name) {
                let empty = serde_json::json!({"apiVersion": "v2", "name": dependency.name, "version": "0.0.0"});
                self.write_file(&target.join(chart::FILE_NAME), empty.to_string().as_bytes())?;
            }
        }
        Ok(())
    }
}
