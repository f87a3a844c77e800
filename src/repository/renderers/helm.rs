//! Charts, rendered with the user's Helm.

use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::cached_tree::CachedTree;
use super::chart;
use super::definition::Environment;
use super::dependencies::{ChartCopy, chart_files};
use super::inputs::RenderInputs;
use super::renderer::{
    DeploymentLikelihood, DiscoveredEnvironment, DiscoveryInput, Job, ProgramJob, Renderer, Request,
};
use super::scratch::ScratchDirectory;
use crate::repository::formats::document::{API_VERSION_PREFIX, KINDS};
use crate::repository::formats::embedded;
use crate::repository::formats::validate::{API_VERSION, is_object_name};
use crate::repository::paths;
use crate::repository::tree::Tree;
use crate::repository::tree::disk::Disk;

/// Helm's limit on the name of a release.
const MAX_RELEASE_NAME: usize = 53;

pub struct Helm;

impl Renderer for Helm {
    fn discover(&self, files: &CachedTree<'_>, survey: &DiscoveryInput<'_>) -> Vec<DiscoveredEnvironment> {
        let own_files = survey.files.iter().filter(|file| file.ends_with(chart::FILE_NAME));
        let charts: Vec<_> = own_files.map(|file| paths::parent(file)).collect();
        let dependencies = charts.iter().flat_map(|chart| chart::dependencies(files.tree, chart));
        let local: HashSet<_> = dependencies.filter_map(|dependency| dependency.directory).collect();
        let is_only_a_part = |chart: &Path| {
            let is_subchart_of = |folder: &Path| {
                paths::file_name(folder) == "charts" && files.has_file(&folder.with_file_name(chart::FILE_NAME))
            };
            chart.ancestors().skip(1).any(is_subchart_of)
                || chart::read_metadata(files.tree, chart)["type"] == "library"
        };
        let discovered = |chart: &Path| DiscoveredEnvironment {
            environment: Environment { chart: Some(chart.to_owned()), ..Environment::default() },
            standing: if local.contains(chart) { DeploymentLikelihood::Part } else { DeploymentLikelihood::Outermost },
        };
        charts.into_iter().filter(|chart| !is_only_a_part(chart)).map(discovered).collect()
    }

    fn inputs(&self, environment: &Environment, files: &CachedTree<'_>) -> RenderInputs {
        let mut inputs =
            RenderInputs { main_file: environment.root().join(chart::FILE_NAME), ..RenderInputs::default() };
        let mut pending = vec![environment.root().to_owned()];
        while let Some(chart) = pending.pop() {
            if !inputs.watched.contains(&chart) {
                inputs.files.extend(chart_files(&chart, files));
                pending.extend(chart::dependencies(files.tree, &chart).into_iter().filter_map(|found| found.directory));
                inputs.watched.push(chart);
            }
        }
        for file in value_files(environment) {
            inputs.files.extend(files.has_file(file).then(|| file.clone()));
            inputs.watched.push(file.clone());
        }
        let ours = inputs.files.iter().filter(|file| files.is_chart_file_with_our_resources(file));
        inputs.with_our_resources = ours.cloned().collect();
        let is_static =
            |file: &Path| chart::chart_of_template(files.tree, file).is_some() && !files.text(file).contains("{{");
        inputs.transforming = inputs.with_our_resources.iter().filter(|file| !is_static(file)).cloned().collect();
        // Many charts print the objects that they are given as values.
        if environment.settings.values.iter().any(|values| values.contains(API_VERSION_PREFIX)) {
            inputs.with_our_resources.extend(environment.deployer.iter().map(|deployer| deployer.file.clone()));
        }
        inputs
    }

    /// Always renders a copy, because the archives in the working tree may be older than their sources.
    fn prepare(&self, request: &Request<'_>, _: &RenderInputs) -> Result<Job, String> {
        let Request { environment, files, is_earlier } = *request;
        let (scratch, chart) = (ScratchDirectory::new()?, environment.root());
        let mut copy = ChartCopy::new(files, &scratch, is_earlier);
        copy.copy_chart(chart, chart)?;
        let gaps = copy.gaps;
        let mut helm = template_command(environment, &chart::read_metadata(files.tree, chart), &scratch);
        // The values files get a place of their own, because the chart's values.yaml may be replaced.
        let values = |name: String| Path::new("/values").join(name);
        for (number, file) in environment.values.iter().enumerate() {
            let copy = values(format!("{number}-{}", paths::file_name(file)));
            scratch.copy(tree_with_values(file, request)?, file, &copy)?;
            helm.arg(values_flag(&scratch.path_of(&copy)));
        }
        for (number, text) in environment.settings.values.iter().enumerate() {
            let file = values(format!("inline-{number}.yaml"));
            scratch.write(&file, text.as_bytes())?;
            helm.arg(values_flag(&scratch.path_of(&file)));
        }
        for (number, (key, file)) in environment.settings.file_parameters.iter().enumerate() {
            let copy = values(format!("file-{number}"));
            scratch.copy(tree_with_values(file, request)?, file, &copy)?;
            helm.arg(format!("--set-file={key}={}", scratch.path_of(&copy).display()));
        }
        helm.args(&environment.settings.parameters);
        if environment.settings.replaces_default_values {
            scratch.write(&chart.join("values.yaml"), b"")?;
        }
        Ok(Job::Program(ProgramJob { alternatives: vec![helm], scratch, gaps }))
    }
}

fn value_files(environment: &Environment) -> impl Iterator<Item = &PathBuf> {
    environment.values.iter().chain(environment.settings.file_parameters.iter().map(|(_, file)| file))
}

/// The tree that a values file is read from. An earlier revision borrows one that git ignores, such as decrypted
/// secrets, unless it has a schema: that would only be compared with itself.
fn tree_with_values<'a>(file: &Path, request: &Request<'a>) -> Result<&'a dyn Tree, String> {
    let (name, tree) = (paths::display(file), request.files.tree);
    if request.files.has_file(file) {
        let may_be_read = request.is_earlier
            || request.environment.deployer.is_none()
            || tree.is_in_repository_of(file, request.environment.root());
        return may_be_read
            .then_some(tree)
            .ok_or(format!("its values file {name} leads outside the repository; commit the file itself"));
    }
    let on_disk = if request.is_earlier { Disk::WHOLE.text(file, 1).and_then(Result::ok) } else { None };
    match on_disk {
        Some(text) if embedded::find_texts(file, &text).is_empty() => Ok(Disk::WHOLE),
        Some(_) => Err(format!("{name} has a schema, but is not in git; commit it")),
        None => Err(format!("its values file {name} does not exist; correct the path")),
    }
}

fn template_command(environment: &Environment, metadata: &serde_json::Value, scratch: &ScratchDirectory) -> Command {
    let names = [environment.release.as_deref(), metadata["name"].as_str()];
    let release = names.into_iter().flatten().find(|name| is_object_name(name) && name.len() <= MAX_RELEASE_NAME);
    let mut helm = Command::new("helm");
    helm.env("HELM_PLUGINS", scratch.path_of(Path::new("no-plugins")));
    helm.args(["template", release.unwrap_or("release")]).arg(scratch.path_of(environment.root()));
    helm.args(["--skip-tests", &format!("--namespace={}", environment.namespace.as_deref().unwrap_or("default"))]);
    helm.args(environment.kube_version.iter().map(|version| format!("--kube-version={version}")));
    // A chart may render our resources only if the cluster has their CRDs.
    let ours = KINDS.iter().map(|kind| format!("{API_VERSION}/{kind}")).chain([API_VERSION.to_owned()]);
    helm.args(ours.chain(environment.api_versions.clone()).map(|version| format!("--api-versions={version}")));
    helm
}

/// Helm reads this flag as a line of CSV.
fn values_flag(file: &Path) -> String {
    format!("--values=\"{}\"", file.to_string_lossy().replace('"', "\"\""))
}
