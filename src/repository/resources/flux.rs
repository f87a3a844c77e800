//! Recognises Flux's patches and its `force` settings. With those settings, Flux deletes an object whenever the API server finds its edit invalid.

use serde_json::Value;

use crate::repository::formats::document::Document;
use crate::repository::renderers::kustomization::may_patch_our_resources;

pub const GROUP: &str = "kustomize.toolkit.fluxcd.io";

/// Counts as a label and as an annotation.
const FORCE_KEY: &str = "kustomize.toolkit.fluxcd.io/force";

/// Whether an object's metadata enables force for it.
pub fn is_forced(metadata: &Value) -> bool {
    let mut values = ["labels", "annotations"].into_iter().filter_map(|section| metadata[section][FORCE_KEY].as_str());
    values.any(|value| value.eq_ignore_ascii_case("enabled"))
}

/// Whether it is a Flux Kustomization that enables force for everything that it applies.
pub fn forces_all(document: &Document) -> bool {
    let spec = &document.value["spec"];
    is_kustomization(document) && (spec["force"] == true || is_forced(&spec["commonMetadata"]))
}

/// Whether it is a Flux Kustomization with patches that may apply to our resources.
pub fn patches_our_resources(document: &Document) -> bool {
    is_kustomization(document) && may_patch_our_resources(&document.value["spec"]["patches"].to_string())
}

fn is_kustomization(document: &Document) -> bool {
    document.text("/kind") == "Kustomization" && document.text("/apiVersion").split('/').next() == Some(GROUP)
}
