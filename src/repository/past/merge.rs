//! Computes the resources as they will be after a branch is merged into a base that has newer commits.
//!
//! As in git, *ours* is the branch (`head`), *theirs* is the base's latest commit (`tip`), and the *original* is their
//! merge base (`fork`).

use std::collections::{BTreeSet, HashMap};
use std::rc::Rc;

use serde_json::Value;

use crate::reconcile::common::object::ObjectKey;
use crate::repository::paths;
use crate::repository::resources::resource::{Resource, Role};
use crate::repository::tree::git;

/// Finds the same resource in another revision.
pub struct ResourceMatcher<'a>(HashMap<(&'a str, &'a ObjectKey), Vec<&'a Rc<Resource>>>);

impl<'a> ResourceMatcher<'a> {
    pub fn new(resources: &'a [Rc<Resource>]) -> ResourceMatcher<'a> {
        let mut all: HashMap<_, Vec<_>> = HashMap::new();
        for resource in resources {
            all.entry((&*resource.kind, &resource.key)).or_default().push(resource);
        }
        ResourceMatcher(all)
    }

    /// Finds the resource with the same kind and name. Of several, it takes the one with the closest path.
    pub fn counterpart_of(&self, resource: &'a Resource) -> Option<&'a Rc<Resource>> {
        let same_name = self.0.get(&(&*resource.kind, &resource.key))?;
        let candidates = same_name.iter().copied().filter(|other| may_be_same_resource(other, resource)).collect();
        let best = paths::highest_scoring(candidates, |other| {
            let common_prefix = paths::common_prefix_length(&other.source.path, &resource.source.path);
            let same_group = other.deployment_group() == resource.deployment_group();
            (common_prefix, same_group)
        });
        best.first().copied()
    }
}

/// Whether two resources of the same kind and name may be two revisions of one resource.
fn may_be_same_resource(one: &Resource, other: &Resource) -> bool {
    if one.source.path == other.source.path || one.deployment_group() == other.deployment_group() {
        return true;
    }
    // A hand-written resource may have become a plain file, or the reverse.
    let has_manifest = one.source.role == Role::Manifest || other.source.role == Role::Manifest;
    has_manifest && !one.is_outside_project() && !other.is_outside_project()
}

/// Takes from `tip` what `head` has not changed since `fork`, field by field and line by line. In a conflict `head` wins.
pub fn merge_three_way(head: &[Rc<Resource>], fork: &[Rc<Resource>], tip: &[Rc<Resource>]) -> Vec<Rc<Resource>> {
    let in_head = ResourceMatcher::new(head);
    let in_fork = ResourceMatcher::new(fork);
    let in_tip = ResourceMatcher::new(tip);

    let mut merged = Vec::new();
    for ours in head {
        match in_fork.counterpart_of(ours) {
            Some(original) => merged.extend(merge_resource(ours, original, in_tip.counterpart_of(original))),
            None => merged.push(ours.clone()),
        }
    }
    for theirs in tip {
        let is_added = in_fork.counterpart_of(theirs).is_none() && in_head.counterpart_of(theirs).is_none();
        if is_added {
            merged.push(theirs.clone());
        }
    }
    merged
}

/// Merges one resource. None if they deleted it and we did not edit it.
fn merge_resource(ours: &Rc<Resource>, original: &Resource, theirs: Option<&Rc<Resource>>) -> Option<Rc<Resource>> {
    let is_edited = |resource: &Resource| resource.document.value != original.document.value;
    match theirs {
        None if is_edited(ours) => Some(ours.clone()),
        None => None,
        Some(theirs) if !is_edited(theirs) => Some(ours.clone()),
        Some(theirs) if !is_edited(ours) => Some(theirs.clone()),
        Some(theirs) => Some(merge_fields(ours, original, theirs)),
    }
}

fn merge_fields(ours: &Resource, original: &Resource, theirs: &Resource) -> Rc<Resource> {
    let mut value = ours.document.value.clone();
    // A ConfigMap has `data` where the other kinds have `spec`.
    for section in ["spec", "data"] {
        let Some(our_fields) = value.get_mut(section).filter(|section| section.is_object()) else { continue };
        let original_fields = &original.document.value[section];
        let their_fields = &theirs.document.value[section];

        let objects = [original_fields, their_fields].into_iter().filter_map(Value::as_object);
        let keys: BTreeSet<_> = objects.flat_map(|fields| fields.keys()).collect();
        for key in keys {
            if original_fields[key] != their_fields[key] {
                our_fields[key] = merge_field(key, &our_fields[key], &original_fields[key], &their_fields[key]);
            }
        }
    }
    Resource::new(ours.document.with_value(value), ours.source.clone())
}

/// Merges a field that they changed. In a conflict our value wins.
fn merge_field(key: &str, ours: &Value, original: &Value, theirs: &Value) -> Value {
    if ours == original {
        return theirs.clone();
    }
    match (ours, original, theirs) {
        (Value::String(ours), Value::String(original), Value::String(theirs)) => {
            git::merge_text(ours, original, theirs).unwrap_or_else(|_| ours.clone()).into()
        }
        (Value::Array(ours), _, Value::Array(theirs)) if key == "references" => {
            let added = theirs.iter().filter(|reference| ours.iter().all(|known| known["name"] != reference["name"]));
            ours.iter().chain(added).cloned().collect()
        }
        _ => ours.clone(),
    }
}
