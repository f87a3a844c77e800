//! Finds the same resource in another revision.

use std::collections::HashMap;
use std::rc::Rc;

use crate::reconcile::common::object::ObjectKey;
use crate::repository::paths;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Role};

pub struct ResourceMatcher<'a>(HashMap<(&'a Kind, &'a ObjectKey), Vec<&'a Rc<Resource>>>);

impl<'a> ResourceMatcher<'a> {
    pub fn new(resources: &'a [Rc<Resource>]) -> ResourceMatcher<'a> {
        let mut all: HashMap<_, Vec<_>> = HashMap::new();
        for resource in resources {
            all.entry((&resource.kind, &resource.key)).or_default().push(resource);
        }
        ResourceMatcher(all)
    }

    /// Finds the resource with the same kind and name. Of several, it takes the one with the closest path.
    pub fn counterpart_of(&self, resource: &'a Resource) -> Option<&'a Rc<Resource>> {
        let same_name = self.0.get(&(&resource.kind, &resource.key))?;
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
