//! Recognises deployers.

use std::collections::HashSet;
use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value;

use super::context::{AppliedFiles, DeployerContext};
use super::{argo, flux};

const HELM_GROUP: &str = "helm.toolkit.fluxcd.io";

/// Whether a manifest or a template may have a deployer that applies files of this repository.
pub fn may_have_deployer(text: &str) -> bool {
    deployer_groups(text).next().is_some()
}

/// Like [`may_have_deployer`], without HelmReleases.
pub fn may_deploy_a_directory(text: &str) -> bool {
    deployer_groups(text).any(|group| group != HELM_GROUP)
}

fn deployer_groups(text: &str) -> impl Iterator<Item = &str> {
    static VERSION: LazyLock<Option<Regex>> = LazyLock::new(|| {
        Regex::new(r#"apiVersion"?:\s*["']?(kustomize\.toolkit\.fluxcd\.io|helm\.toolkit\.fluxcd\.io|argoproj\.io)/"#)
            .ok()
    });
    first_groups(&VERSION, text).filter(|group| match *group {
        HELM_GROUP => text.contains("GitRepository") || text.contains("Bucket"),
        "argoproj.io" => text.contains("Application"),
        _ => true,
    })
}

/// Whether a manifest, a template or a patch may give a HelmRelease a chart for which `is_local` is true.
pub fn may_name_local_chart(text: &str, is_local: impl Fn(&str) -> bool) -> bool {
    // Matches the value of `chart`, unless that is a mapping in braces.
    static CHART: LazyLock<Option<Regex>> =
        LazyLock::new(|| Regex::new(r#"\bchart\\?"?:\s*[\\"']*((?:\{\{|[^\s{])[^\s"',}\\]*)"#).ok());
    let is_computed = |value: &str| value.contains(['$', '{', '*', '&', '|', '>']);
    ["chart/spec/chart", "chart.spec.chart"].iter().any(|patched| text.contains(patched))
        || first_groups(&CHART, text).any(|value| is_computed(value) || is_local(value))
}

fn first_groups<'a>(pattern: &'static Option<Regex>, text: &'a str) -> impl Iterator<Item = &'a str> {
    let matches = pattern.iter().flat_map(|pattern| pattern.captures_iter(text));
    matches.filter_map(|found| Some(found.get(1)?.as_str()))
}

/// What an object applies from this repository. Empty for any other kind of object.
pub fn applied_by(object: &Value, context: &DeployerContext<'_>) -> Vec<AppliedFiles> {
    let group = object["apiVersion"].as_str().and_then(|version| version.split('/').next());
    match group.zip(object["kind"].as_str()) {
        Some(("kustomize.toolkit.fluxcd.io", "Kustomization")) => Vec::from_iter(flux::kustomization(object, context)),
        Some(("helm.toolkit.fluxcd.io", "HelmRelease")) => Vec::from_iter(flux::helm_release(object, context)),
        Some(("argoproj.io", "Application")) => argo::application(object, context),
        Some(("argoproj.io", "ApplicationSet")) => argo::application_set::applied_by_set(object, context),
        _ => Vec::new(),
    }
}

/// Whether a document is a deployer whose environments were not found. `followed` has the names of the others.
pub fn is_unfollowed_deployer(document: &str, followed: &HashSet<String>) -> bool {
    match kind_of(document) {
        "ApplicationSet" => !followed.contains(value_after(document, "name:")),
        "Application" | "HelmRelease" | "Kustomization" => {
            // A template was either rendered, or its chart is not deployed.
            let is_template = document.contains("{{");
            let is_kustomize_file = document.contains("kustomize.config");
            !is_template && !is_kustomize_file && !followed.contains(value_after(document, "name:"))
        }
        _ => false,
    }
}

pub fn kind_of(document: &str) -> &str {
    let key = if document.starts_with("kind:") { "kind:" } else { "\nkind:" };
    value_after(document, key)
}

/// Returns the word after the first `key`, or an empty string. The document need not be valid YAML.
fn value_after<'a>(document: &'a str, key: &str) -> &'a str {
    let Some((_, rest)) = document.split_once(key) else { return "" };
    let value = rest.trim_start_matches([' ', '"', '\'']);
    value.split([' ', '"', '\'', ',', '}', '\n']).next().unwrap_or_default()
}
