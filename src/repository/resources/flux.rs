//! Recognises Flux's patches and its `force` settings. With those settings, Flux deletes an object whenever the API server finds its edit invalid.

use crate::reconcile::common::force::ForceMark;
use crate::repository::formats::document::Document;
use crate::repository::renderers::kustomization::may_patch_our_resources;

pub const GROUP: &str = "kustomize.toolkit.fluxcd.io";

/// Whether it is a Flux Kustomization that enables force for everything that it applies.
pub fn forces_all(document: &Document) -> bool {
    let common_mark = ForceMark::find(&document.value["spec"]["commonMetadata"]);
    forces_without_a_mark(document) || (is_kustomization(document) && common_mark == Some(ForceMark::Flux))
}

/// Whether it is a Flux Kustomization with `spec.force`, which the operator cannot see on the applied objects.
pub fn forces_without_a_mark(document: &Document) -> bool {
    is_kustomization(document) && document.value["spec"]["force"] == true
}

/// Whether it is a Flux Kustomization with patches that may apply to our resources.
pub fn patches_our_resources(document: &Document) -> bool {
    is_kustomization(document) && may_patch_our_resources(&document.value["spec"]["patches"].to_string())
}

fn is_kustomization(document: &Document) -> bool {
    document.text("/kind") == "Kustomization" && document.text("/apiVersion").split('/').next() == Some(GROUP)
}
