//! Splits resources into sets within which names and subjects are unique. No IO.
//!
//! One repository may hold a subject several times without a conflict: in two projects, as a plain file beside its
//! resource, as a source and its outdated output, or in two overlays.

use std::collections::{BTreeMap, HashSet};
use std::path::Path;
use std::rc::Rc;

use super::catalog::Catalog;
use super::kind::Kind;
use super::resource::{Resource, Role};

pub struct DeploymentSet {
    /// The set's own resources, and those from other sets that they may need.
    pub catalog: Rc<Catalog>,
    /// The resources that are checked in this set.
    pub own: Vec<Rc<Resource>>,
}

/// Resources by their [`Resource::deployment_group`]. A *group* is deployed together: the manifests of one overlay, the
/// plain files of one project, or the outdated files of one output directory.
type Groups<'a> = BTreeMap<(Role, &'a Path), Vec<Rc<Resource>>>;

/// A name or a subject that a resource of some kind uses.
#[derive(PartialEq, Eq, Hash)]
struct Claim<'a> {
    kind: &'a Kind,
    identifier: Identifier<'a>,
}

#[derive(PartialEq, Eq, Hash)]
enum Identifier<'a> {
    Name(&'a str),
    Subject(&'a str),
}

fn claims_of(resource: &Resource) -> [Claim<'_>; 2] {
    let name = resource.key.name.as_str();
    let subject = match resource.document.text("/spec/subject") {
        "" => name,
        declared => declared,
    };
    [Identifier::Name(name), Identifier::Subject(subject)].map(|identifier| Claim { kind: &resource.kind, identifier })
}

fn claims_of_all<'a>(resources: impl IntoIterator<Item = &'a Rc<Resource>>) -> HashSet<Claim<'a>> {
    resources.into_iter().flat_map(|resource| claims_of(resource)).collect()
}

fn collides(resource: &Resource, taken: &HashSet<Claim<'_>>) -> bool {
    claims_of(resource).iter().any(|claim| taken.contains(claim))
}

/// Returns the main set, and then one set for each group of resources that cannot join it.
pub fn split_into_sets(resources: &[Rc<Resource>]) -> Vec<DeploymentSet> {
    let mut groups = Groups::new();
    for resource in resources {
        groups.entry(resource.deployment_group()).or_default().push(resource.clone());
    }

    let mut main = Vec::new();
    let mut others = Vec::new();
    let mut claimed_by_manifests = HashSet::new();
    let mut claimed_by_projects = HashSet::new();
    // Groups come in the order of `Role`: manifests, then included files, then generated ones.
    for ((role, _), members) in &groups {
        let own = claims_of_all(members);
        // A manifest for the subject of an included file is a conflict. Both must be in one set to detect it.
        let joins_main = match role {
            // Two overlays may each have a copy of a Schema.
            Role::Manifest => {
                own.iter().all(|claim| *claim.kind != Kind::Schema || !claimed_by_manifests.contains(claim))
            }
            Role::Included => {
                own.iter().all(|claim| *claim.kind != Kind::Schema || !claimed_by_projects.contains(claim))
            }
            Role::Generated => own.is_disjoint(&claimed_by_projects) && own.is_disjoint(&claimed_by_manifests),
            // Nothing shows that the plain files outside a project are deployed with the rest.
            Role::Loose => false,
            // No group has one of these roles.
            Role::Shadowed | Role::Cluster | Role::Context | Role::Incidental => false,
        };
        if joins_main {
            main.extend(members.iter().cloned());
            if *role == Role::Manifest {
                claimed_by_manifests.extend(own);
            } else {
                claimed_by_projects.extend(own);
            }
        } else {
            // A project's consumers count for every Schema, also where its own Schemas are kept apart.
            let is_shared = |member: &Rc<Resource>| *role == Role::Included && member.consumer().is_some();
            let (shared, apart): (Vec<_>, Vec<_>) = members.iter().cloned().partition(is_shared);
            main.extend(shared);
            others.push(apart);
        }
    }

    let mut sets: Vec<_> = others.into_iter().map(|members| separate_set(members, &main, &groups)).collect();
    sets.insert(0, DeploymentSet { catalog: Catalog::new(main.clone()).into(), own: main });
    sets
}

/// Builds the set of a group outside the main set, with the resources that its members may need.
fn separate_set(members: Vec<Rc<Resource>>, main: &[Rc<Resource>], groups: &Groups<'_>) -> DeploymentSet {
    // Any member can stand for the group. There is one, because a project is kept apart only for a Schema.
    let source = &members[0].source;
    let mut referable: Vec<&[Rc<Resource>]> = Vec::new();
    if let Some(project) = &source.project
        && let Some(included) = groups.get(&(Role::Included, &*project.file))
    {
        referable.push(included);
    }
    // A plain file cannot refer to a Schema outside its group.
    if matches!(source.role, Role::Generated | Role::Manifest) {
        referable.push(main);
    }

    let mut all = members.clone();
    let mut taken = claims_of_all(&members);
    for group in referable {
        all.extend(group.iter().filter(|other| other.kind == Kind::Schema && !collides(other, &taken)).cloned());
        taken.extend(claims_of_all(group));
    }

    // The other kinds come from the main set, unless an overlay has its own.
    let claimed_by_overlay = claims_of_all(members.iter().filter(|member| member.source.overlay.is_some()));
    all.extend(
        main.iter().filter(|other| other.kind != Kind::Schema && !collides(other, &claimed_by_overlay)).cloned(),
    );
    DeploymentSet { catalog: Catalog::new(all).into(), own: members }
}
