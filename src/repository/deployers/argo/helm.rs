//! The values that an Argo CD Application gives a chart.

use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use regex::{Captures, Regex};
use serde_json::Value;

use super::partial_values::{
    keeps_default, note_unknown, parse, path_of_section, top_level_sections, with_marks_for_secrets,
    with_words_for_marks,
};
use super::path_pattern::{Asterisk, PathPattern, is_glob};
use super::sources::sources_of;
use super::unknown;
use crate::repository::deployers::context::{AppliedFiles, DeployerContext, items, name_in, scalar_text};
use crate::repository::renderers::definition::Environment;

pub struct HelmSource<'a> {
    pub application: &'a Value,
    pub source: &'a Value,
    pub chart: &'a Path,
    pub context: &'a DeployerContext<'a>,
}

impl HelmSource<'_> {
    pub fn applied(&self) -> AppliedFiles {
        let helm = &self.source["helm"];
        let release =
            helm.get("releaseName").filter(|name| *name != "").unwrap_or(&self.application["metadata"]["name"]);
        let namespace = helm.get("namespace").unwrap_or(&self.application["spec"]["destination"]["namespace"]);
        let mut applied = AppliedFiles::new(Environment {
            chart: Some(self.chart.to_owned()),
            release: name_in(release),
            kube_version: name_in(&helm["kubeVersion"]),
            api_versions: items(&helm["apiVersions"]).filter_map(name_in).collect(),
            ..Environment::default()
        });
        for (name, value) in [(".Release.Name", release), (".Release.Namespace", namespace)] {
            if unknown::is_in(&scalar_text(value)) {
                applied.unknown_values.push(name.to_owned());
            }
        }

        self.add_values_files(&mut applied);
        self.add_inline_values(&mut applied);
        self.add_parameters(&mut applied);
        let flags = &mut applied.environment.settings.parameters;
        flags.extend(name_in(&helm["namespace"]).map(|namespace| format!("--namespace={namespace}")));
        flags.extend((helm["skipSchemaValidation"] == true).then(|| "--skip-schema-validation".to_owned()));
        applied
    }

    /// Resolves a path relative to the chart, or `$NAME/PATH` in the source with that `ref`. None if it is in another
    /// repository.
    pub fn path_of(&self, name: &str) -> Option<PathBuf> {
        let context = self.context;
        let name = self.with_build_variables(without_secrets_scheme(name));
        let known_part = unknown::replace(&name, |_| String::new());
        if !known_part.contains('$') && !name.contains("://") {
            return context.path_in_repository(self.chart, &name);
        }
        let (reference, path) = name.strip_prefix('$')?.split_once('/')?;
        let url = sources_of(self.application).iter().find(|source| source["ref"] == reference)?["repoURL"].as_str()?;
        if !context.is_this_repository(url) {
            return None;
        }
        context.path_in_repository(&context.repository.top, path)
    }

    fn known_path_of(&self, name: &str) -> Option<PathBuf> {
        self.path_of(name).filter(|path| !unknown::is_in(&path.to_string_lossy()))
    }

    fn add_values_files(&self, applied: &mut AppliedFiles) {
        let files = self.context.files;
        let names: Vec<_> = items(&self.source["helm"]["valueFiles"]).filter_map(Value::as_str).collect();
        let listed: Vec<_> = names.iter().map(|name| self.known_path_of(name)).collect();
        let ignores_missing = self.source["helm"]["ignoreMissingValueFiles"] == true;

        for (name, path) in names.iter().zip(&listed) {
            let Some(path) = path else {
                applied.missing_values.push(format!("values file {:?}", unknown::replace(name, |_| "*".to_owned())));
                continue;
            };
            if is_glob(without_secrets_scheme(name)) {
                let matches = PathPattern::new(path, Asterisk::OneName, self.context).map(|glob| glob.files());
                // A file that is also listed keeps that position.
                let is_listed = |file: &PathBuf| listed.iter().flatten().any(|other| other == file);
                for file in matches.unwrap_or_default().into_keys().filter(|file| !is_listed(file)) {
                    self.add_values_file(file, applied);
                }
            } else if files.has_file(path) {
                self.add_values_file(path.clone(), applied);
            } else if name.contains("://") && !ignores_missing {
                applied.missing_values.push(format!("values file {name:?}"));
            } else if !ignores_missing {
                // Rendering reports it.
                applied.environment.values.push(path.clone());
            }
        }
    }

    /// SOPS encrypts the values of a file, and leaves its keys readable.
    fn add_values_file(&self, file: PathBuf, applied: &mut AppliedFiles) {
        let text = self.context.files.text(&file);
        if text.contains("ENC[")
            && let Some(Value::Object(mut values)) = parse(&text)
            && values.remove("sops").is_some()
        {
            self.add_values(with_marks_for_secrets(values.into()), applied);
            applied.read_files.push(file);
        } else if !applied.environment.values.contains(&file) {
            applied.environment.values.push(file);
        }
    }

    fn add_inline_values(&self, applied: &mut AppliedFiles) {
        let helm = &self.source["helm"];
        // `valuesObject` replaces `values`.
        let Some(inline) = [&helm["valuesObject"], &helm["values"]].into_iter().find(|values| !values.is_null()) else {
            return;
        };
        let text = scalar_text(inline);
        if !unknown::is_in(&text) {
            applied.environment.settings.values.push(text);
            return;
        }
        let parse_certain = |text: &str| if text.contains(unknown::LINE) { None } else { parse(text) };
        if let Some(values) = parse_certain(&text) {
            return self.add_values(values, applied);
        }
        for section in top_level_sections(&text) {
            match parse_certain(&section) {
                Some(values) => self.add_values(values, applied),
                None => applied.unknown_values.push(path_of_section(&section)),
            }
        }
    }

    fn add_values(&self, mut values: Value, applied: &mut AppliedFiles) {
        note_unknown(&mut values, ".Values", &self.default_values(), &mut applied.unknown_values);
        applied.environment.settings.values.push(with_words_for_marks(&values.to_string()));
    }

    fn add_parameters(&self, applied: &mut AppliedFiles) {
        let helm = &self.source["helm"];
        for parameter in items(&helm["parameters"]) {
            let key = scalar_text(&parameter["name"]);
            let value = if parameter["value"].is_null() { String::new() } else { scalar_text(&parameter["value"]) };
            let value = self.with_build_variables(&value);
            if unknown::is_in(&value) {
                applied.unknown_values.push(format!(".Values.{key}"));
                let defaults = self.default_values();
                if keeps_default(&value, key.split('.').fold(&defaults, |parent, key| &parent[key])) {
                    continue;
                }
            }
            let flag = set_flag(&key, &with_words_for_marks(&value), parameter["forceString"] == true);
            applied.environment.settings.parameters.push(flag);
        }

        for parameter in items(&helm["fileParameters"]) {
            let key = scalar_text(&parameter["name"]);
            // Helm would take what follows one of these characters for another path.
            let is_plain_key = !key.contains([',', '=']);
            match self.known_path_of(&scalar_text(&parameter["path"])) {
                Some(file) if is_plain_key => applied.environment.settings.file_parameters.push((key, file)),
                _ => applied.unknown_values.push(format!(".Values.{key}")),
            }
        }
    }

    fn default_values(&self) -> Value {
        parse(&self.context.files.text(&self.chart.join("values.yaml"))).unwrap_or_default()
    }

    /// Fills in variables such as `$ARGOCD_APP_NAME`. One that the manifest does not determine is unknown.
    fn with_build_variables(&self, text: &str) -> String {
        static VARIABLE: LazyLock<Option<Regex>> =
            LazyLock::new(|| Regex::new(r"\$\$|\$ARGOCD_(\w+)|\$\{ARGOCD_(\w+)\}").ok());
        let value_of = |found: &Captures<'_>| {
            let Some(name) = found.get(1).or(found.get(2)) else { return "$".to_owned() };
            let value = match name.as_str() {
                "APP_NAME" => &self.application["metadata"]["name"],
                "APP_NAMESPACE" => &self.application["spec"]["destination"]["namespace"],
                "APP_PROJECT_NAME" => &self.application["spec"]["project"],
                "APP_SOURCE_PATH" => &self.source["path"],
                "APP_SOURCE_REPO_URL" => &self.source["repoURL"],
                "APP_SOURCE_TARGET_REVISION" => &self.source["targetRevision"],
                _ => &Value::Null,
            };
            value.as_str().map_or_else(|| unknown::mark(name.as_str()), str::to_owned)
        };
        VARIABLE.as_ref().map_or_else(|| text.to_owned(), |pattern| pattern.replace_all(text, value_of).into_owned())
    }
}

/// The plugin helm-secrets names a file as `secrets://PATH`, or as `secrets+age-import://KEY?PATH`.
fn without_secrets_scheme(name: &str) -> &str {
    match name.split_once("://") {
        Some((scheme, rest)) if scheme.starts_with("secrets") => rest.rsplit('?').next().unwrap_or(rest),
        _ => name,
    }
}

/// Argo CD escapes the commas of a value, unless it is a list in braces.
fn set_flag(key: &str, value: &str, is_string: bool) -> String {
    let is_list = value.starts_with('{') && value.ends_with('}');
    let value = if is_list { value.to_owned() } else { value.replace("\\,", ",").replace(',', "\\,") };
    let flag = if is_string { "--set-string" } else { "--set" };
    format!("{flag}={key}={value}")
}
