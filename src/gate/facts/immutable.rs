//! Predicts whether the API server and the operator accept an edit of a resource's subject or `registryRef`.

use serde_json::Value;

use crate::api::{Reason, RegistryRef};
use crate::reconcile::{ObjectKey, has_reason};
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::Resource;

/// A revision of a resource, with the resources around it.
type Side<'a> = (&'a Catalog, &'a Resource);

pub enum Edit {
    Accepted,
    Rejected(String),
    /// It looks like the correction of a `registryRef`, but only the resource's status could show that.
    Uncertain(String),
}

pub fn judge(new: Side<'_>, old: Side<'_>) -> Edit {
    let subject = |(catalog, resource): Side<'_>| catalog.subject_of(resource)?.ok();
    let (Some(from), Some(to), None) = (subject(old), subject(new), new.1.consumer()) else { return Edit::Accepted };
    let rejection = format!(
        "the subject ({from:?}) and registryRef are immutable; restore them, or create a resource with another name"
    );
    if old.1.registry_key() == new.1.registry_key() {
        let has_naming = |side: Side<'_>| spec(side)["subjectNaming"].is_object();
        return if from == to && has_naming(old) == has_naming(new) {
            Edit::Accepted
        } else {
            Edit::Rejected(rejection)
        };
    }
    // The whole subjects may differ, because the other registry resource may have a context.
    if declared_subject(old) != declared_subject(new) {
        return Edit::Rejected(rejection);
    }
    // This is the revert of an edit that the API server has refused, or the commit of one that was made by hand.
    if new.1.source.deployed_registry == new.1.registry_key() {
        return Edit::Accepted;
    }
    let how_to_move = how_to_move(new.1);
    match may_correct_registry_ref(new.1) {
        Some(true) => Edit::Accepted,
        None if !has_registry(old) && looks_like_a_correction(new, old) => Edit::Uncertain(format!(
            "registryRef changes, which the API server refuses unless this resource reports RegistryNotFound and has never \
             used a registry; check that with kubectl get, or add --cluster; to move a resource that is in use, \
             {how_to_move}"
        )),
        None if !has_registry(old) => Edit::Rejected(format!(
            "registryRef is immutable unless this resource reports RegistryNotFound, which only --cluster can show; \
             restore it, or {how_to_move}"
        )),
        _ => Edit::Rejected(format!("registryRef is immutable; restore it, or {how_to_move}")),
    }
}

/// The two commits that give a resource another registry.
fn how_to_move(resource: &Resource) -> &'static str {
    if resource.source.project.is_some() {
        "take two commits, each after generate: first list its file under exclude in registrar.yaml, and once the resource \
         is gone, remove that entry and change registryRef"
    } else {
        "take two commits: first remove it with deletionPolicy: Retain, and once it is gone, add it with the new registryRef"
    }
}

fn spec<'a>((_, resource): Side<'a>) -> &'a Value {
    &resource.document.value["spec"]
}

fn declared_subject<'a>(side: Side<'a>) -> (&'a str, &'a Value) {
    (spec(side)["subject"].as_str().unwrap_or(&side.1.key.name), &spec(side)["subjectNaming"])
}

/// What the status from the cluster says. None without one, or before the first verdict.
fn may_correct_registry_ref(resource: &Resource) -> Option<bool> {
    let (conditions, has_used_registry) = match resource.schema() {
        Some(schema) => schema.status.as_ref().map(|status| (&status.conditions, status.has_used_registry()))?,
        None => resource.config()?.status.as_ref().map(|status| (&status.conditions, status.has_used_registry()))?,
    };
    (!conditions.is_empty()).then(|| has_reason(conditions, Reason::RegistryNotFound) && !has_used_registry)
}

fn has_registry((catalog, resource): Side<'_>) -> bool {
    catalog.registries_of(resource).next().is_some()
}

/// Whether the old reference was forgotten, lacked its kind, or was misspelt. A correction may have been refused after
/// its merge, so its revert counts too.
fn looks_like_a_correction(new: Side<'_>, old: Side<'_>) -> bool {
    let (Some(from), Some(to)) = (old.1.registry_key(), new.1.registry_key()) else { return false };
    let is_incomplete = |key: &ObjectKey, other: &ObjectKey| {
        !key.is_cluster_scoped() && (key.name == RegistryRef::default().name || key.name == other.name)
    };
    let is_misspelt = from.namespace == to.namespace && strsim::damerau_levenshtein(&from.name, &to.name) == 1;
    is_incomplete(&from, &to)
        || is_misspelt
        || if has_registry(new) { from.namespace == to.namespace } else { is_incomplete(&to, &from) }
}
