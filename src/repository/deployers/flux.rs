//! What Flux's Kustomization and HelmRelease apply.

use std::path::PathBuf;

use serde_json::{Map, Value};

use super::context::{AppliedFiles, DeployerContext, items, name_in, scalar_text};
use super::flux_values::add_values;
use super::options::{self, unknown_options};
use super::source_ignore::ignored_files;
use crate::repository::formats::variables::Variables;
use crate::repository::renderers::chart;
use crate::repository::renderers::definition::{Environment, Settings};
use crate::repository::renderers::kustomization::may_patch_our_resources;

pub fn kustomization(object: &Value, context: &DeployerContext<'_>) -> Option<AppliedFiles> {
    let spec = &object["spec"];
    let directory = source_directory(&spec["sourceRef"], spec["path"].as_str().unwrap_or_default(), context)?;
    let mut fields = Map::new();
    for (field, key) in [("targetNamespace", "namespace"), ("namePrefix", "namePrefix"), ("nameSuffix", "nameSuffix")] {
        fields.extend(name_in(&spec[field]).map(|name| (key.to_owned(), name.into())));
    }
    let components = context.components(spec, &directory);
    for (key, list) in [("components", components), ("patches", items(&spec["patches"]).cloned().collect())] {
        fields.extend((!list.is_empty()).then(|| (key.to_owned(), list.into())));
    }
    let variables = variables_of(&spec["postBuild"], context);
    let generates_kustomization = context.files.kustomization(&directory).is_none();
    let mut settings = Settings { kustomization: fields, generates_kustomization, variables, ..Settings::default() };
    if generates_kustomization {
        let spec_ignore = source_field(&spec["sourceRef"], "ignore", context).unwrap_or_default();
        settings.ignored_files = ignored_files(&directory, &spec_ignore, context);
    }
    let has_old_patches =
        ["patchesStrategicMerge", "patchesJson6902"].iter().any(|key| may_patch_our_resources(&spec[key].to_string()));
    Some(AppliedFiles {
        source: name_in(&spec["sourceRef"]["name"]),
        has_unapplied_patches: has_old_patches,
        unknown_options: unknown_options(object, options::KUSTOMIZATION),
        may_be_elsewhere: may_be_elsewhere(&spec["sourceRef"], context),
        ..AppliedFiles::new(Environment { kustomize: Some(directory), settings, ..Environment::default() })
    })
}

/// Later sources win, and `substitute` wins over all of them. None if Flux substitutes nothing.
fn variables_of(post_build: &Value, context: &DeployerContext<'_>) -> Option<Variables> {
    let mut variables = Variables { is_complete: true, ..Variables::default() };
    for reference in items(&post_build["substituteFrom"]) {
        let data = context.data_of(reference);
        variables.is_complete &= data.is_some();
        // Flux removes the line breaks from a value.
        variables.values.extend(data.into_iter().flatten().map(|(name, value)| (name, value.replace('\n', ""))));
    }
    let inline = post_build["substitute"].as_object().into_iter().flatten();
    variables.values.extend(inline.map(|(name, value)| (name.clone(), scalar_text(value).replace('\n', ""))));
    let may_have_any = !variables.values.is_empty() || !variables.is_complete;
    (may_have_any || post_build["substituteStrategy"] == "Always").then_some(variables)
}

pub fn helm_release(object: &Value, context: &DeployerContext<'_>) -> Option<AppliedFiles> {
    let (spec, template) = (&object["spec"], &object["spec"]["chart"]["spec"]);
    let chart = source_directory(&template["sourceRef"], template["chart"].as_str()?, context)
        .filter(|chart| context.files.has_file(&chart.join(chart::FILE_NAME)))?;
    let named = items(&template["valuesFiles"]).chain([&template["valuesFile"]]).filter_map(Value::as_str);
    let mut values: Vec<_> =
        named.filter_map(|file| context.path_in_repository(&context.repository.top, file)).collect();
    values.retain(|file| template["ignoreMissingValuesFiles"] != true || context.files.has_file(file));

    let mut settings = Settings { replaces_default_values: !values.is_empty(), ..Settings::default() };
    let missing_values = add_values(spec, context, &mut settings);
    if spec["install"]["disableSchemaValidation"] == true || spec["upgrade"]["disableSchemaValidation"] == true {
        settings.parameters.push("--skip-schema-validation".to_owned());
    }

    let name = name_in(&object["metadata"]["name"])?;
    let target = name_in(&spec["targetNamespace"]);
    let default_release = target.as_ref().map_or(name.clone(), |target| format!("{target}-{name}"));
    let environment = Environment {
        chart: Some(chart),
        values,
        release: name_in(&spec["releaseName"]).or(Some(default_release)),
        namespace: target.or_else(|| name_in(&object["metadata"]["namespace"])),
        settings,
        ..Environment::default()
    };
    Some(AppliedFiles {
        source: name_in(&template["sourceRef"]["name"]),
        missing_values,
        may_be_elsewhere: may_be_elsewhere(&template["sourceRef"], context),
        has_unapplied_patches: may_patch_our_resources(&spec["postRenderers"].to_string()),
        unknown_options: unknown_options(object, options::HELM_RELEASE),
        ..AppliedFiles::new(environment)
    })
}

fn source_directory(reference: &Value, path: &str, context: &DeployerContext<'_>) -> Option<PathBuf> {
    let name = reference["name"].as_str().filter(|_| reference["kind"] != "HelmRepository")?;
    // `flux bootstrap` gives that name to the repository that holds the cluster's own files.
    if name == "flux-system" && context.path_in_repository(&context.repository.top, path)? == context.repository.top {
        return Some(context.repository.top.clone());
    }
    context.directory(source_field(reference, "url", context).as_deref(), path)
}

/// A field of the GitRepository. None for an artifact, which may be built from this repository under any name.
fn source_field(reference: &Value, field: &str, context: &DeployerContext<'_>) -> Option<String> {
    let kind = reference["kind"].as_str().filter(|kind| *kind == "GitRepository")?;
    (context.find_object)(kind, reference["name"].as_str()?)?["spec"][field].as_str().map(str::to_owned)
}

fn may_be_elsewhere(reference: &Value, context: &DeployerContext<'_>) -> bool {
    source_field(reference, "url", context).is_some_and(|url| context.repository.has_another_name_than(&url))
}
