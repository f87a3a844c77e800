//! Finds the changes whose effect on an environment stays unknown because it is not rendered.
//!
//! Without `--render`, manifests are checked as they are written. That misses the effect of a Helm template, a
//! kustomize patch, or the settings of a deployer.

use std::path::PathBuf;

use super::relevance::ChangedRevisions;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::source::extension;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::{Environment, Settings};
use crate::repository::renderers::inputs::RenderInputs;
use crate::repository::renderers::kustomization::may_patch_our_resources;
use crate::repository::renderers::selection::inputs_of;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct UncheckedChange {
    pub changed: PathBuf,
    /// The template, patch or deployer that has to be rendered.
    pub transformation: PathBuf,
}

/// Finds a changed file whose effect on an environment only rendering would show.
///
/// `foreign_level` is a file outside the environment that sets a compatibility level, such as another overlay's
/// SubjectConfig. Without rendering, that level would be applied to this environment's Schemas too.
pub fn find_unchecked_change(
    environment: &Environment,
    change: &ChangedRevisions<'_>,
    foreign_level: Option<&PathBuf>,
) -> Option<UncheckedChange> {
    let inputs = inputs_of(environment, change.head);
    let transformations = transforming_files(environment, &inputs, change.head);
    let is_changed = |path: &&PathBuf| change.changes.has(path);

    // A template, patch or deployer changed.
    if let Some(changed) = transformations.iter().find(is_changed) {
        return Some(UncheckedChange { changed: changed.clone(), transformation: changed.clone() });
    }

    // A kustomization no longer uses a patch or a manifest.
    if let Some(changed) = inputs.kustomizations.iter().map(|read| &read.kustomization.file).find(is_changed)
        && has_dropped_a_source(&inputs, &inputs_of(environment, change.before), change.head)
    {
        return Some(UncheckedChange { changed: changed.clone(), transformation: changed.clone() });
    }

    // A schema changed, and goes through an unchanged transformation.
    let transformation = transformations.first().or(foreign_level)?.clone();
    if let Some(changed) = schema_sources(environment, &inputs, change.head).iter().find(is_changed) {
        return Some(UncheckedChange { changed: changed.clone(), transformation });
    }

    // The values of a transforming deployer changed.
    let deployer = environment.deployer.as_ref().filter(|deployer| transformations.contains(&deployer.file))?;
    let changed = deployer.sources.iter().filter(is_changed).find(|file| may_have_values(&change.head.text(file)))?;
    Some(UncheckedChange { changed: changed.clone(), transformation })
}

/// Whether a text is a ConfigMap, a Secret, or no manifest at all, like a Helm values file.
fn may_have_values(text: &str) -> bool {
    text.contains("kind: ConfigMap") || text.contains("kind: Secret") || !text.contains("apiVersion")
}

/// The templates, patches and deployers whose effect on our resources only rendering shows.
pub fn transforming_files(environment: &Environment, inputs: &RenderInputs, files: &CachedTree<'_>) -> Vec<PathBuf> {
    inputs.transforming.iter().cloned().chain(transforming_deployer(environment, inputs, files)).collect()
}

/// Whether a text may have `spec.global` or `spec.levels`. An access rule has `levels` too, but no `compatibility`.
pub fn mentions_registry_settings(text: &str) -> bool {
    text.contains("global:") || (text.contains("levels:") && text.contains("compatibility:"))
}

/// The files of an environment that set a level for resources in other files.
pub fn files_with_levels(inputs: &RenderInputs, files: &CachedTree<'_>) -> Vec<PathBuf> {
    let has_level = |file: &&PathBuf| {
        let text = files.text(file);
        text.contains("compatibility") && (text.contains("SubjectConfig") || mentions_registry_settings(&text))
    };
    inputs.with_our_resources.iter().filter(has_level).cloned().collect()
}

/// The file of a deployer that may give one of our resources another subject, text or level.
fn transforming_deployer(environment: &Environment, inputs: &RenderInputs, files: &CachedTree<'_>) -> Option<PathBuf> {
    let deployer = environment.deployer.as_ref()?;
    let Settings { kustomization, variables, values, parameters, .. } = &environment.settings;
    let has_variables =
        variables.is_some() && inputs.with_our_resources.iter().any(|file| files.text(file).contains("${"));
    let transforms = has_variables
        || !values.is_empty()
        || !parameters.is_empty()
        || ["namePrefix", "nameSuffix"].iter().any(|key| kustomization.contains_key(*key))
        || kustomization.get("patches").is_some_and(|patches| may_patch_our_resources(&patches.to_string()));
    if transforms { Some(deployer.file.clone()) } else { None }
}

/// Whether an overlay has lost a patch, or has switched from one manifest to another, as a promotion does.
fn has_dropped_a_source(now: &RenderInputs, earlier: &RenderInputs, head: &CachedTree<'_>) -> bool {
    earlier.transforming.iter().any(|path| !now.transforming.contains(path))
        || earlier.with_our_resources.iter().any(|path| !now.files.contains(path) && head.has_file(path))
}

/// The files that may hold our resources or their texts.
fn schema_sources(environment: &Environment, inputs: &RenderInputs, files: &CachedTree<'_>) -> Vec<PathBuf> {
    if environment.chart.is_some() {
        // A template can read any file of its chart. Packaged dependencies are rarely in git.
        return inputs.files.iter().filter(|path| !matches!(&*extension(path), "tgz" | "md")).cloned().collect();
    }
    let mut sources = inputs.with_our_resources.clone();
    if sources.iter().any(|path| files.text(path).contains("schemaFrom")) {
        let keys = inputs.kustomizations.iter().flat_map(|read| read.kustomization.generated_keys());
        sources.extend(keys.map(|key| key.path).filter(|path| is_candidate(path)));
        sources.extend(inputs.files.iter().filter(|path| files.text(path).contains("kind: ConfigMap")).cloned());
    }
    sources
}
