//! Recognises deployers.

use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value;

use super::surroundings::{Applied, Surroundings};
use super::{argo, flux};

/// Whether a manifest or a template may have a deployer that applies files of this repository.
pub fn may_have_deployer(text: &str) -> bool {
    static VERSION: LazyLock<Option<Regex>> = LazyLock::new(|| {
        Regex::new(r#"apiVersion"?:\s*["']?(kustomize\.toolkit\.fluxcd\.io|helm\.toolkit\.fluxcd\.io|argoproj\.io)/"#)
            .ok()
    });
    let is_local = |group: &str| match group {
        "helm.toolkit.fluxcd.io" => text.contains("GitRepository") || text.contains("Bucket"),
        "argoproj.io" => {
            text.match_indices("Application").any(|(at, word)| !text[at + word.len()..].starts_with("Set"))
        }
        _ => true,
    };
    VERSION.iter().flat_map(|pattern| pattern.captures_iter(text)).any(|found| is_local(&found[1]))
}

/// What an object applies from this repository. Empty for any other kind of object.
pub fn applied_by(object: &Value, surroundings: &Surroundings<'_>) -> Vec<Applied> {
    let group = object["apiVersion"].as_str().and_then(|version| version.split('/').next());
    match group.zip(object["kind"].as_str()) {
        Some(("kustomize.toolkit.fluxcd.io", "Kustomization")) => {
            Vec::from_iter(flux::kustomization(object, surroundings))
        }
        Some(("helm.toolkit.fluxcd.io", "HelmRelease")) => Vec::from_iter(flux::helm_release(object, surroundings)),
        Some(("argoproj.io", "Application")) => argo::application(object, surroundings),
        _ => Vec::new(),
    }
}
