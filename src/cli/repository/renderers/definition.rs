//! What an environment is rendered from.

use std::path::{Path, PathBuf};

use serde::Deserialize;

use crate::cli::repository::formats::validate::is_object_name;
use crate::cli::repository::paths;

/// A kustomize overlay, or a Helm chart with its values.
#[derive(Clone, Default, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Environment {
    /// Its name in findings and for `--environment`.
    pub name: String,
    /// The directory of its kustomization.
    pub kustomize: Option<PathBuf>,
    /// The directory of its chart.
    pub chart: Option<PathBuf>,
    /// The chart's values files. Later ones win.
    #[serde(default)]
    pub values: Vec<PathBuf>,
    /// The name of the Helm release. Default: the chart's name.
    pub release: Option<String>,
    /// The namespace of the resources that name none, and of the Helm release.
    pub namespace: Option<String>,
    /// The registrar.yaml that lists it. None if it was discovered.
    #[serde(skip)]
    pub project_file: Option<PathBuf>,
}

impl Environment {
    pub fn directory(&self) -> &Path {
        self.kustomize.as_deref().or(self.chart.as_deref()).unwrap_or(Path::new(""))
    }

    /// The word that usually tells staging from production: the end of its last values file's name, or its folder's.
    pub fn stage_name(&self) -> String {
        let stem = self.values.last().and_then(|file| file.file_stem()).map(|stem| stem.to_string_lossy());
        let of_values =
            stem.as_deref().and_then(|stem| stem.rsplit(['-', '.', '_']).next()).filter(|word| *word != "values");
        let folder = self.values.last().map_or(self.directory(), |file| paths::parent(file));
        of_values.unwrap_or(paths::file_name(folder)).to_owned()
    }

    pub fn has_same_sources(&self, other: &Environment) -> bool {
        (&self.kustomize, &self.chart, &self.values) == (&other.kustomize, &other.chart, &other.values)
    }

    /// Makes its paths absolute.
    pub fn make_paths_absolute(&mut self, project_file: &Path) {
        for path in self.kustomize.iter_mut().chain(&mut self.chart).chain(&mut self.values) {
            *path = paths::normalize(&project_file.with_file_name(&*path));
        }
        self.project_file = Some(project_file.to_owned());
    }

    /// What is wrong with an entry of registrar.yaml.
    pub fn validation_error(&self) -> Option<String> {
        let why = if self.name.trim().is_empty() {
            "needs a name"
        } else if self.kustomize.is_some() == self.chart.is_some() {
            "needs either kustomize or chart; set one of them"
        } else if self.chart.is_none() && (self.release.is_some() || !self.values.is_empty()) {
            "is not a chart; remove its values and release"
        } else if !self.namespace.iter().chain(&self.release).all(|name| is_object_name(name)) {
            "has an invalid namespace or release; use lower-case letters, digits and hyphens"
        } else {
            return None;
        };
        Some(format!("environment {:?} {why}", self.name))
    }
}
