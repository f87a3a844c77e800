//! Finds the ClusterSchemaRegistries that the change does not touch, such as one from the platform team's repository.
//!
//! The platform may run a newer release, so a field there that this one does not know must not fail a team's check.

use std::path::Path;
use std::rc::Rc;

use crate::repository::past::origin::BaseOrigin;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, ResourceSource, Role};
use crate::repository::tree::Tree;
use crate::repository::tree::changes::Changes;

pub struct PlatformManifests<'a> {
    pub disk: &'a dyn Tree,
    /// The root of the repository that is checked, which is that of the first path.
    pub top: Option<&'a Path>,
    pub origin: Option<&'a BaseOrigin>,
    pub changes: Option<&'a Changes>,
}

impl PlatformManifests<'_> {
    /// Whether a resource is a ClusterSchemaRegistry from outside the repository. The base cannot have that file.
    pub fn is_foreign(&self, resource: &Resource) -> bool {
        let path = &resource.source.path;
        let has_no_history = || match self.origin {
            // A submodule is in the base.
            Some(BaseOrigin::Git(branch)) => !path.starts_with(&branch.tip.top) || !branch.tip.has_file(path),
            Some(_) => false,
            None => true,
        };
        is_shared_registry(resource)
            && self.top.is_some_and(|top| self.disk.top_of(path) != Some(top))
            && has_no_history()
    }

    fn is_unchanged(&self, resource: &Resource) -> bool {
        let mut files = resource.source.inputs.iter().chain([&resource.source.path]);
        is_shared_registry(resource) && self.changes.is_some_and(|changes| !files.any(|file| changes.has(file)))
    }

    /// Sets `may_be_newer` on those resources. A foreign one was passed on purpose, so it certainly applies, unless
    /// another has its name.
    pub fn mark(&self, resources: &mut [Rc<Resource>]) {
        let shared: Vec<_> = resources.iter().filter(|resource| is_shared_registry(resource)).cloned().collect();
        for resource in resources {
            let is_foreign = self.is_foreign(resource);
            if is_foreign || self.is_unchanged(resource) {
                let has_namesake = shared.iter().any(|other| other.id != resource.id && other.key == resource.key);
                let may_not_apply = resource.source.may_not_apply && (!is_foreign || has_namesake);
                let source = ResourceSource { may_be_newer: true, may_not_apply, ..resource.source.clone() };
                *resource = Resource::new(resource.document.clone(), source);
            }
        }
    }
}

fn is_shared_registry(resource: &Resource) -> bool {
    resource.kind == Kind::ClusterSchemaRegistry && resource.source.role != Role::Cluster
}
