//! Computes the resources as they will be after a branch is merged into a base that has newer commits.

use std::collections::{BTreeSet, HashMap};
use std::rc::Rc;

use serde_json::Value;

use crate::reconcile::common::object::ObjectKey;
use crate::repository::paths;
use crate::repository::resources::resource::{Resource, Role};
use crate::repository::tree::git;

/// Finds the same resource in another revision.
pub struct Counterparts<'a>(HashMap<(&'a str, &'a ObjectKey), Vec<&'a Rc<Resource>>>);

impl<'a> Counterparts<'a> {
    pub fn new(resources: &'a [Rc<Resource>]) -> Counterparts<'a> {
        let mut all: HashMap<_, Vec<_>> = HashMap::new();
        resources.iter().for_each(|resource| all.entry((&*resource.kind, &resource.key)).or_default().push(resource));
        Counterparts(all)
    }

    /// A hand-written resource may have become a plain file, or the reverse.
    pub fn counterpart_of(&self, resource: &'a Resource) -> Option<&'a Rc<Resource>> {
        let is_replaced = |other: &Resource| {
            let roles = [other, resource].map(|side| side.source.role);
            roles.contains(&Role::Manifest) && !other.is_outside_project() && !resource.is_outside_project()
        };
        let all = self.0.get(&(&*resource.kind, &resource.key))?.iter().copied();
        let all = all.filter(|other| {
            other.source.path == resource.source.path
                || other.deployment_group() == resource.deployment_group()
                || is_replaced(other)
        });
        paths::highest_scoring(all.collect(), |other| {
            (
                paths::common_prefix_length(&other.source.path, &resource.source.path),
                other.deployment_group() == resource.deployment_group(),
            )
        })
        .first()
        .copied()
    }
}

/// Takes from `tip` what `head` has not changed since `fork`, field by field and line by line. In a conflict `head` wins.
pub fn merge_three_way(head: &[Rc<Resource>], fork: &[Rc<Resource>], tip: &[Rc<Resource>]) -> Vec<Rc<Resource>> {
    let [in_head, in_fork, in_tip] = [head, fork, tip].map(Counterparts::new);
    let merged = |ours: &Rc<Resource>| {
        let Some(original) = in_fork.counterpart_of(ours) else { return Some(ours.clone()) };
        let is_edited = ours.document.value != original.document.value;
        match in_tip.counterpart_of(original) {
            None => is_edited.then(|| ours.clone()),
            Some(theirs) if theirs.document.value == original.document.value => Some(ours.clone()),
            Some(theirs) if !is_edited => Some(theirs.clone()),
            Some(theirs) => Some(merge_fields(ours, original, theirs)),
        }
    };
    let added = tip
        .iter()
        .filter(|added| in_fork.counterpart_of(added).is_none() && in_head.counterpart_of(added).is_none())
        .cloned();
    head.iter().filter_map(merged).chain(added).collect()
}

fn merge_fields(ours: &Resource, original: &Resource, theirs: &Resource) -> Rc<Resource> {
    let mut value = ours.document.value.clone();
    for section in ["spec", "data"] {
        let [before, after] = [original, theirs].map(|side| &side.document.value[section]);
        let keys: BTreeSet<_> = [before, after]
            .into_iter()
            .filter_map(|object| object.as_object())
            .flat_map(|fields| fields.keys())
            .collect();
        let Some(fields) = value.get_mut(section).filter(|section| section.is_object()) else { continue };
        for key in keys.into_iter().filter(|key| before[key] != after[key]) {
            fields[key] = match (&fields[key], &before[key], &after[key]) {
                (own, old, new) if own == old => new.clone(),
                (Value::String(own), Value::String(old), Value::String(new)) => {
                    git::merge_text([own, old, new]).unwrap_or_else(|| own.clone()).into()
                }
                (Value::Array(own), _, Value::Array(new)) if key == "references" => own
                    .iter()
                    .chain(new.iter().filter(|added| own.iter().all(|known| known["name"] != added["name"])))
                    .cloned()
                    .collect(),
                (own, ..) => own.clone(),
            };
        }
    }
    Resource::new(ours.document.with_value(value), ours.source.clone())
}
