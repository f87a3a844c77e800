//! What an Argo CD Application applies.

use std::path::{Path, PathBuf};

use serde_json::Value;

use super::surroundings::{Applied, Surroundings, items, name_in, scalar_text};
use crate::repository::renderers::chart;
use crate::repository::renderers::definition::{Environment, FileSelection, Settings};

/// The fields of `source.kustomize` that mean the same in a kustomization.
const KUSTOMIZE_FIELDS: [&str; 5] = ["namePrefix", "nameSuffix", "namespace", "patches", "components"];

pub fn application(object: &Value, surroundings: &Surroundings<'_>) -> Vec<Applied> {
    let spec = &object["spec"];
    let sources: Vec<_> =
        if spec["sources"].is_array() { items(&spec["sources"]).collect() } else { vec![&spec["source"]] };
    let applied = |source: &&Value| {
        let path = source["path"].as_str().filter(|_| source["plugin"].is_null() && source["chart"].is_null())?;
        let directory = surroundings.directory(source["repoURL"].as_str(), path)?;
        let is_explicit_directory = source["directory"].is_object();
        let mut environment =
            if !is_explicit_directory && surroundings.files.has_file(&directory.join(chart::FILE_NAME)) {
                let release = name_in(&source["helm"]["releaseName"]).or_else(|| name_in(&object["metadata"]["name"]));
                Environment { release, ..chart_environment(&source["helm"], directory, &sources, surroundings) }
            } else if surroundings.files.kustomization(&directory).is_some() {
                kustomize_environment(&source["kustomize"], directory)
            } else {
                directory_environment(&source["directory"], directory)
            };
        environment.namespace = name_in(&spec["destination"]["namespace"]);
        let files = items(&source["helm"]["valueFiles"]).filter_map(Value::as_str);
        let is_elsewhere = |name: &&str| values_file(name, environment.root(), &sources, surroundings).is_none();
        let missing_values = files.filter(is_elsewhere).map(|name| format!("values file {name:?}")).collect();
        let may_be_elsewhere =
            source["repoURL"].as_str().is_some_and(|url| surroundings.repository.has_another_name_than(url));
        Some(Applied { missing_values, may_be_elsewhere, ..Applied::new(environment) })
    };
    sources.iter().filter_map(applied).collect()
}

fn chart_environment(helm: &Value, chart: PathBuf, sources: &[&Value], surroundings: &Surroundings<'_>) -> Environment {
    let find = |name: &Value| values_file(name.as_str()?, &chart, sources, surroundings);
    let mut values: Vec<_> = items(&helm["valueFiles"]).filter_map(find).collect();
    values.retain(|file| helm["ignoreMissingValueFiles"] != true || surroundings.files.has_file(file));
    // `valuesObject` replaces `values`.
    let inline = [&helm["valuesObject"], &helm["values"]].into_iter().find(|values| !values.is_null());
    let file_parameter = |parameter: &Value| {
        // Helm would take what follows one of these characters for another path.
        let key = parameter["name"].as_str().filter(|key| !key.contains([',', '=']))?;
        Some((key.to_owned(), find(&parameter["path"])?))
    };
    let settings = Settings {
        values: inline.map(scalar_text).into_iter().collect(),
        parameters: items(&helm["parameters"]).map(set_flag).collect(),
        file_parameters: items(&helm["fileParameters"]).filter_map(file_parameter).collect(),
        ..Settings::default()
    };
    Environment {
        values,
        kube_version: name_in(&helm["kubeVersion"]),
        api_versions: items(&helm["apiVersions"]).filter_map(name_in).collect(),
        settings,
        chart: Some(chart),
        ..Environment::default()
    }
}

/// A path relative to the chart, or `$NAME/PATH` in the source with that `ref`. None if it is in another repository.
fn values_file(name: &str, chart: &Path, sources: &[&Value], surroundings: &Surroundings<'_>) -> Option<PathBuf> {
    let Some((reference, path)) = name.strip_prefix('$').and_then(|rest| rest.split_once('/')) else {
        return surroundings.path_in_repository(chart, name).filter(|_| !name.contains("://") && !name.contains('$'));
    };
    let url = sources.iter().find(|source| source["ref"] == reference)?["repoURL"].as_str()?;
    surroundings.path_in_repository(&surroundings.repository.top, path).filter(|_| surroundings.is_this_repository(url))
}

/// Argo CD escapes the commas of a value, unless it is a list in braces.
fn set_flag(parameter: &Value) -> String {
    let value = if parameter["value"].is_null() { String::new() } else { scalar_text(&parameter["value"]) };
    let is_list = value.starts_with('{') && value.ends_with('}');
    let value = if is_list { value } else { value.replace("\\,", ",").replace(',', "\\,") };
    let flag = if parameter["forceString"] == true { "--set-string" } else { "--set" };
    format!("{flag}={}={value}", scalar_text(&parameter["name"]))
}

fn kustomize_environment(options: &Value, directory: PathBuf) -> Environment {
    let fields = KUSTOMIZE_FIELDS.into_iter().filter_map(|key| Some((key.to_owned(), options.get(key)?.clone())));
    let settings = Settings { kustomization: fields.collect(), ..Settings::default() };
    Environment { kustomize: Some(directory), settings, ..Environment::default() }
}

fn directory_environment(options: &Value, directory: PathBuf) -> Environment {
    let globs = |key: &str| {
        let list = options[key].as_str().unwrap_or_default().trim_matches(['{', '}']);
        list.split(',').map(str::trim).filter(|glob| !glob.is_empty()).map(str::to_owned).collect()
    };
    let selection = FileSelection {
        skips_subdirectories: options["recurse"] != true,
        include: globs("include"),
        exclude: globs("exclude"),
    };
    Environment {
        directory: Some(directory),
        settings: Settings { selection, ..Settings::default() },
        ..Environment::default()
    }
}
