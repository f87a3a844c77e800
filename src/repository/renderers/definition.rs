//! What an environment is rendered from.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde::Deserialize;
use serde_json::{Map, Value};

use crate::repository::formats::validate::is_object_name;
use crate::repository::formats::variables::Variables;
use crate::repository::formats::yaml;
use crate::repository::paths;

/// A kustomize overlay, a Helm chart with its values, or a directory of manifests.
#[derive(Clone, Default, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Environment {
    /// Its name in findings and for `--environment`.
    pub name: String,
    /// The directory of its kustomization.
    pub kustomize: Option<PathBuf>,
    /// The directory of its chart.
    pub chart: Option<PathBuf>,
    /// A directory whose manifests are applied as they are.
    pub directory: Option<PathBuf>,
    /// The chart's values files. Later ones win.
    #[serde(default, deserialize_with = "yaml::list")]
    pub values: Vec<PathBuf>,
    /// The name of the Helm release. Default: the chart's name.
    pub release: Option<String>,
    /// The namespace of the resources that name none, and of the Helm release.
    pub namespace: Option<String>,
    /// The Kubernetes version that the chart is rendered for, such as "1.31". Default: Helm's.
    pub kube_version: Option<String>,
    /// Further API versions that the chart finds in the cluster, such as kafka.strimzi.io/v1beta2.
    #[serde(default, deserialize_with = "yaml::list")]
    pub api_versions: Vec<String>,
    #[serde(skip)]
    pub settings: Settings,
    /// The registrar.yaml that lists it.
    #[serde(skip)]
    pub project_file: Option<PathBuf>,
    /// The object that applies it.
    #[serde(skip)]
    pub deployer: Option<Rc<Deployer>>,
}

/// What a deployer adds to the files.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Settings {
    /// Fields for the kustomization. Lists are appended to its own.
    pub kustomization: Map<String, Value>,
    /// Whether the directory has no kustomization, so that all its manifests are applied.
    pub generates_kustomization: bool,
    /// The files that the generated kustomization leaves out, in sorted order.
    pub ignored_files: Vec<PathBuf>,
    pub variables: Option<Variables>,
    /// Helm values in YAML or JSON, which come after the values files.
    pub values: Vec<String>,
    /// Arguments for Helm, such as `--set=a=b`.
    pub parameters: Vec<String>,
    /// The values that Helm reads from a file, by their key.
    pub file_parameters: Vec<(String, PathBuf)>,
    /// Whether the values files replace the chart's values.yaml.
    pub replaces_default_values: bool,
    pub selection: FileSelection,
}

/// The files of a directory that are applied.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FileSelection {
    pub skips_subdirectories: bool,
    /// A glob. Without one, every file is included.
    pub include: Option<String>,
    pub exclude: Option<String>,
}

/// A Flux Kustomization, a HelmRelease or an Argo CD Application.
pub struct Deployer {
    /// The same in every revision: a step for each thing that leads to it, and one for itself.
    pub id: Vec<String>,
    pub kind: String,
    /// Whether it comes from an ApplicationSet.
    pub is_generated: bool,
    pub name: String,
    pub file: PathBuf,
    /// The further files that its settings come from, such as those of a git generator.
    pub read_files: Vec<PathBuf>,
    /// The name of its Flux source.
    pub source: Option<String>,
    /// The paths that lead to it, outermost first. They tell one cluster from another.
    pub route: Vec<PathBuf>,
    /// The files that the object and its values are made from.
    pub sources: Vec<PathBuf>,
    /// The ConfigMaps and Secrets that it reads, and that the repository does not have.
    pub missing_values: Vec<String>,
    /// Whether it has patches for our kinds that are not applied.
    pub has_unapplied_patches: bool,
    /// Its options that `check` cannot apply.
    pub unknown_options: Vec<String>,
    /// What only the cluster can tell its chart, such as `.Values.region` or `.Release.Name`.
    pub unknown_values: Vec<String>,
    /// Whether it may apply a directory of the same name in another repository.
    pub may_be_elsewhere: bool,
}

impl Environment {
    /// The directory that is rendered.
    pub fn root(&self) -> &Path {
        [&self.kustomize, &self.chart, &self.directory].into_iter().find_map(Option::as_deref).unwrap_or(Path::new(""))
    }

    /// The paths that say where it is deployed, such as `clusters/production`.
    pub fn places(&self) -> impl Iterator<Item = &Path> {
        let route = self.deployer.iter().flat_map(|deployer| &deployer.route);
        [self.root()].into_iter().chain(self.values.iter().chain(route).map(PathBuf::as_path))
    }

    pub fn has_same_sources(&self, other: &Environment) -> bool {
        (&self.kustomize, &self.chart, &self.directory, &self.values)
            == (&other.kustomize, &other.chart, &other.directory, &other.values)
    }

    /// Everything besides the content of files that decides what it renders.
    pub fn description(&self) -> String {
        let Environment { kustomize, chart, directory, values, release, namespace, settings, .. } = self;
        let capabilities = (&self.kube_version, &self.api_versions);
        format!("{:?}", (kustomize, chart, directory, values, release, namespace, capabilities, settings))
    }

    pub fn make_paths_absolute(&mut self, project_file: &Path) {
        for path in self.kustomize.iter_mut().chain(&mut self.chart).chain(&mut self.directory).chain(&mut self.values)
        {
            *path = paths::normalize(&project_file.with_file_name(&*path));
        }
        self.project_file = Some(project_file.to_owned());
    }

    /// What is wrong with an entry of registrar.yaml.
    pub fn validation_error(&self) -> Option<String> {
        let roots = [&self.kustomize, &self.chart, &self.directory].into_iter().flatten().count();
        let why = if self.name.trim().is_empty() {
            "needs a name"
        } else if roots != 1 {
            "needs either kustomize or chart or directory; set one of them"
        } else if self.chart.is_none() && (self.release.is_some() || !self.values.is_empty()) {
            "is not a chart; remove its values and release"
        } else if self.chart.is_none() && (self.kube_version.is_some() || !self.api_versions.is_empty()) {
            "is not a chart; remove its kubeVersion and apiVersions"
        } else if !self.namespace.iter().chain(&self.release).all(|name| is_object_name(name)) {
            "has an invalid namespace or release; use lower-case letters, digits and hyphens"
        } else {
            return None;
        };
        Some(format!("environment {:?} {why}", self.name))
    }
}
