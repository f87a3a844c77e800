//! Decides whether `apply` writes `spec.levels`. Like `spec.global`, it affects subjects that are not in the input.

use std::rc::Rc;

use crate::api::SchemaRegistry;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::selection::Selection;
use crate::gate::gather::level_entries::LevelEntries;
use crate::gate::gather::manifests::add_registry;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::{ExpectedAction, LevelChange, Manifests, RegistryResource};
use crate::reconcile::{RegistryFailure, key_of, registry_name};
use crate::repository::error::CommandError;
use crate::repository::past::revision::Revision;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::{Resource, ResourceId};

/// What `apply` does about `spec.levels`.
pub struct PlannedLevels {
    /// All resources that were read. A SubjectConfig takes precedence even if this run does not write it.
    catalog: Catalog,
    registries: Vec<SchemaRegistry>,
    /// The registry resources whose levels are written, each with the digests of the inherited settings before the run.
    written: Vec<(Rc<Resource>, Vec<String>)>,
    pub notes: Vec<String>,
}

/// Adds the input's only registry resource if it has levels, because those need no Schema. Of several resources that
/// nothing uses, it is unknown which one the flags connect to.
pub fn add_unused_registry(resources: &[ResourceFacts<'_>], manifests: &mut Manifests, remote: &RegistryConnection) {
    let reported = resources.iter().map(|facts| &facts.resource).filter(|resource| resource.is_reported());
    let all: Vec<_> = reported.filter_map(|resource| Some((&resource.key, resource.registry()?))).collect();
    if let [(key, registry)] = all[..]
        && manifests.registries.is_empty()
        && !registry.spec.levels.is_empty()
        && RegistryResource::unprobed(registry).writes()
    {
        add_registry(&mut manifests.registries, key, &registry.spec, remote);
    }
}

/// Plans the levels that are to be written. The others stay in `manifests` only as levels that a change must pass.
pub async fn plan(
    has_global_flag: bool,
    head: &Revision,
    selection: &Selection,
    resources: &mut [ResourceFacts<'_>],
    manifests: &mut Manifests,
    remote: &RegistryConnection,
) -> Result<PlannedLevels, CommandError> {
    let registries = manifests.registries.clone();
    let catalog = Catalog::new(head.inventory.resources.clone());
    let entries = LevelEntries { catalog: &catalog, registries: &registries, remote };
    let mut written = Vec::new();
    let mut notes = Vec::new();
    for facts in resources {
        let resource = &facts.resource;
        let is_denied = facts.settings.expected_of_global() == Some(ExpectedAction::Blocked);
        let has_levels = resource.registry().is_some_and(|registry| !registry.spec.levels.is_empty());
        if !has_levels || !selection.writes(resource) || !facts.is_valid() || is_denied {
            continue;
        }
        let name = registry_name(&resource.key);
        if !has_global_flag {
            notes.push(format!("only --global writes spec.levels of {name}"));
        } else if registries.iter().any(|registry| key_of(registry) == resource.key) {
            let plan = entries.plan(resource).await?;
            written.push((resource.clone(), plan.as_ref().map(|plan| plan.inherited.clone()).unwrap_or_default()));
            facts.settings.levels = Some(plan);
        } else {
            notes.push(format!(
                "spec.levels of {name} is not written; apply it by itself or with a resource that uses it, and with \
                 management: Full"
            ));
        }
    }

    let is_written = |registry: &SchemaRegistry| written.iter().any(|(resource, _)| resource.key == key_of(registry));
    let withheld = manifests.registries.iter_mut().filter(|registry| !is_written(registry));
    for entry in withheld.flat_map(|registry| &mut registry.spec.levels) {
        entry.loosen = None;
    }
    Ok(PlannedLevels { catalog, registries, written, notes })
}

impl PlannedLevels {
    /// Adds each write to `all`, with its registry resource and its subject.
    pub async fn write(
        &self,
        remote: &RegistryConnection,
        all: &mut Vec<(ResourceId, String, LevelChange)>,
    ) -> Result<(), RegistryFailure> {
        let entries = LevelEntries { catalog: &self.catalog, registries: &self.registries, remote };
        for (resource, inherited) in &self.written {
            let mut written = Vec::new();
            let result = entries.write(resource, inherited.clone(), &mut written).await;
            all.extend(written.into_iter().map(|(subject, change)| (resource.id, subject, change)));
            result?;
        }
        Ok(())
    }
}
