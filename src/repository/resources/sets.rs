//! Splits resources into sets within which names and subjects are unique. No IO.
//!
//! One repository may hold a subject several times without a conflict: in two projects, as a plain file beside its
//! resource, as a source and its outdated output, or in two overlays.

use std::collections::{BTreeMap, HashSet};
use std::rc::Rc;

use super::catalog::Catalog;
use super::resource::{Resource, Role};

pub struct DeploymentSet {
    /// The set's own resources, and those from other sets that they may need.
    pub catalog: Rc<Catalog>,
    pub own: Vec<Rc<Resource>>,
}

/// A resource's kind with its name, and with its declared subject.
fn names_and_subjects(resource: &Resource) -> [(&str, bool, &str); 2] {
    let subject = Some(resource.document.text("/spec/subject")).filter(|subject| !subject.is_empty());
    [(&resource.kind, false, &resource.key.name), (&resource.kind, true, subject.unwrap_or(&resource.key.name))]
}

fn claimed_names_and_subjects<'a>(
    resources: impl IntoIterator<Item = &'a Rc<Resource>>,
) -> HashSet<(&'a str, bool, &'a str)> {
    resources.into_iter().flat_map(|resource| names_and_subjects(resource)).collect()
}

pub fn split_into_sets(resources: &[Rc<Resource>]) -> Vec<DeploymentSet> {
    let mut groups: BTreeMap<_, Vec<Rc<Resource>>> = BTreeMap::new();
    resources.iter().for_each(|resource| groups.entry(resource.deployment_group()).or_default().push(resource.clone()));
    let (mut main, mut others) = (Vec::new(), Vec::new());
    let (mut of_manifests, mut of_files) = (HashSet::new(), HashSet::new());
    for ((role, _), members) in &groups {
        let own = claimed_names_and_subjects(members);
        // A manifest for the subject of an included file is a conflict. Both must be in one set to detect it.
        let joins = match role {
            // Two overlays may each have a copy of a Schema.
            Role::Manifest => own.iter().all(|claim| claim.0 != "Schema" || !of_manifests.contains(claim)),
            Role::Included => own.iter().all(|claim| claim.0 != "Schema" || !of_files.contains(claim)),
            Role::Generated => own.is_disjoint(&of_files) && own.is_disjoint(&of_manifests),
            _ => false,
        };
        if joins {
            main.extend(members.iter().cloned());
            if *role == Role::Manifest { &mut of_manifests } else { &mut of_files }.extend(own);
        } else {
            // A project's consumers count for every Schema, also where its own Schemas are kept apart.
            let is_shared = |member: &Rc<Resource>| *role == Role::Included && member.consumer().is_some();
            let (shared, apart): (Vec<_>, Vec<_>) = members.iter().cloned().partition(is_shared);
            main.extend(shared);
            others.push(apart);
        }
    }
    let with_context = |members: &Vec<Rc<Resource>>| {
        let project =
            members[0].source.project.as_ref().and_then(|project| groups.get(&(Role::Included, &*project.file)));
        let (mut all, mut taken) = (members.clone(), claimed_names_and_subjects(members));
        // A plain file cannot refer to a Schema outside its group.
        let may_refer = matches!(members[0].source.role, Role::Generated | Role::Manifest);
        for context in [project, Some(&main).filter(|_| may_refer)].into_iter().flatten() {
            all.extend(
                context
                    .iter()
                    .filter(|other| {
                        other.kind == "Schema" && names_and_subjects(other).iter().all(|claim| !taken.contains(claim))
                    })
                    .cloned(),
            );
            taken.extend(claimed_names_and_subjects(context));
        }
        let own = claimed_names_and_subjects(members.iter().filter(|member| member.source.overlay.is_some()));
        let is_replaced = |other: &Resource| names_and_subjects(other).iter().any(|claim| own.contains(claim));
        all.extend(main.iter().filter(|other| other.kind != "Schema" && !is_replaced(other)).cloned());
        DeploymentSet { catalog: Catalog::new(all).into(), own: members.clone() }
    };
    let others: Vec<_> = others.iter().map(with_context).collect();
    [DeploymentSet { catalog: Catalog::new(main.clone()).into(), own: main }].into_iter().chain(others).collect()
}
