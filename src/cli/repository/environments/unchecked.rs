//! Finds the changes whose effect on an environment stays unknown because it is not rendered.

use std::path::{Path, PathBuf};

use crate::cli::repository::formats::file_names::is_candidate;
use crate::cli::repository::formats::source::extension;
use crate::cli::repository::renderers::definition::Environment;
use crate::cli::repository::renderers::inputs::Inputs;
use crate::cli::repository::renderers::kustomization::Kustomization;
use crate::cli::repository::tree::{MAX_MIB, Tree};

pub struct UncheckedChange {
    pub changed: PathBuf,
    /// The template or patch that has to be rendered.
    pub transformation: PathBuf,
}

pub fn find_unchecked_change(environment: &Environment, head: &dyn Tree, before: &dyn Tree) -> Option<UncheckedChange> {
    let inputs = Inputs::of_environment(environment, head);
    let content = |tree: &dyn Tree, path: &Path| {
        let bytes = tree.read(&tree.file(path)?, MAX_MIB << 20).ok()?;
        Some(bytes.into_iter().filter(|byte| *byte != b'\r').collect::<Vec<_>>())
    };
    let is_changed = |path: &&PathBuf| content(head, path) != content(before, path);
    let itself = |changed: &PathBuf| UncheckedChange { changed: changed.clone(), transformation: changed.clone() };
    let transformations = inputs.transforming_files();
    if let Some(changed) = transformations.iter().find(is_changed) {
        return Some(itself(changed));
    }
    let edited = inputs.kustomizations.iter().map(|kustomization| &kustomization.file).find(is_changed);
    if let Some(edited) =
        edited.filter(|_| has_dropped_a_source(&inputs, &Inputs::of_environment(environment, before), head))
    {
        return Some(itself(edited));
    }
    let transformation = transformations.into_iter().next()?;
    let changed = schema_sources(environment, &inputs).iter().find(is_changed)?.clone();
    Some(UncheckedChange { changed, transformation })
}

/// Whether an overlay has lost a patch, or has switched from one manifest to another, as a promotion does.
fn has_dropped_a_source(now: &Inputs<'_>, earlier: &Inputs<'_>, head: &dyn Tree) -> bool {
    let transformations = now.transforming_files();
    earlier.transforming_files().iter().any(|path| !transformations.contains(path))
        || earlier.files_with_our_resources().any(|path| !now.files.contains_key(path) && head.file(path).is_some())
}

/// The files that may hold our resources or their texts.
fn schema_sources(environment: &Environment, inputs: &Inputs<'_>) -> Vec<PathBuf> {
    if environment.chart.is_some() {
        // A template can read any file of its chart. Packaged dependencies are rarely in git.
        return inputs.files.keys().filter(|path| extension(path) != "tgz").cloned().collect();
    }
    let mut sources: Vec<_> = inputs.files_with_our_resources().cloned().collect();
    if sources.iter().any(|path| inputs.file_text(path).contains("schemaFrom")) {
        let keys = inputs.kustomizations.iter().flat_map(Kustomization::generated_keys);
        sources.extend(keys.map(|key| key.path).filter(|path| is_candidate(path)));
        sources.extend(inputs.files.keys().filter(|path| inputs.file_text(path).contains("kind: ConfigMap")).cloned());
    }
    sources
}
