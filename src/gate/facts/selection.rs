//! Selects the resources that `apply` writes, and those that it needs to judge them.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde_json::json;

use crate::api::SchemaRegistry;
use crate::reconcile::{ObjectKey, is_paused};
use crate::repository::formats::document::Document;
use crate::repository::inventory::FileState;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::paths;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, ResourceId, Role};

pub struct Selection {
    /// The resources to write, with their references, levels, consumers and registries.
    pub catalog: Rc<Catalog>,
    written: HashSet<ResourceId>,
    /// The files with a Schema or SubjectConfig that is not written, each with the reason.
    pub skipped: HashMap<PathBuf, String>,
}

impl Selection {
    /// Selects the resources below the `named` paths. None stands for a rendered environment, which is applied whole.
    pub fn of(head: &Revision, named: Option<&[PathBuf]>) -> Selection {
        let originals = originals_of_named_files(head, named);
        let mut written = HashSet::new();
        let mut skipped = HashMap::new();
        for resource in head.inventory.resources.iter().filter(|resource| resource.is_reported()) {
            if let Some(why) = why_skipped(resource, named, &originals) {
                skipped.insert(resource.source.path.clone(), why.to_owned());
            } else {
                written.insert(resource.id);
            }
        }

        let needed = needed_for(head, &written);
        // Kinds without a subject, such as registries and ConfigMaps, are always kept.
        let is_kept = |resource: &&Rc<Resource>| resource.managed_kind().is_none() || needed.contains(&resource.id);
        let mut resources: Vec<_> = head.inventory.resources.iter().filter(is_kept).cloned().collect();

        // These replace the declared registry resources of the same name.
        let registries = registries_with_global_levels(head, &written);
        written.extend(registries.values().map(|registry| registry.id));
        resources.retain(|resource| resource.registry().is_none() || !registries.contains_key(&resource.key));
        resources.extend(registries.into_values());
        Selection { catalog: Rc::new(Catalog::new(resources)), written, skipped }
    }

    pub fn writes(&self, resource: &Resource) -> bool {
        self.written.contains(&resource.id)
    }

    pub fn written(&self) -> impl Iterator<Item = &Rc<Resource>> {
        self.catalog.resources.iter().filter(|resource| self.writes(resource))
    }

    pub fn schemas<'a>(&self, head: &'a Revision) -> Vec<&'a PlacedSchema> {
        head.schemas.iter().filter(|placed| self.writes(&placed.resource)).collect()
    }
}

fn is_named(path: &Path, named: Option<&[PathBuf]>) -> bool {
    named.is_none_or(|named| named.iter().any(|root| path.starts_with(root)))
}

/// Returns the files that the named files link to, or were generated from.
fn originals_of_named_files<'a>(head: &'a Revision, named: Option<&[PathBuf]>) -> HashSet<&'a PathBuf> {
    let mut originals = HashSet::new();
    for (path, file) in &head.inventory.files {
        if let FileState::Covered(original) = &file.state
            && is_named(path, named)
        {
            originals.insert(original);
        }
    }
    originals
}

fn why_skipped(resource: &Resource, named: Option<&[PathBuf]>, originals: &HashSet<&PathBuf>) -> Option<&'static str> {
    let source = &resource.source;
    let is_wanted = is_named(&source.path, named)
        || originals.contains(&source.path)
        || source.project.as_ref().is_some_and(|project| is_named(&project.file, named));
    if source.role == Role::Incidental {
        Some("no resource or registrar.yaml declares it; list its directory under include in registrar.yaml")
    } else if !is_wanted {
        Some("it is outside the named paths")
    } else if is_paused_resource(resource) {
        Some("it is paused")
    } else {
        None
    }
}

/// Puts the `globalCompatibility` of registrar.yaml into the registry resources that declare no global level.
fn registries_with_global_levels(head: &Revision, written: &HashSet<ResourceId>) -> BTreeMap<ObjectKey, Rc<Resource>> {
    let mut registries = BTreeMap::new();
    for PlacedSchema { resource, catalog, .. } in &head.schemas {
        if !written.contains(&resource.id) {
            continue;
        }
        let project = head.inventory.project_of(resource);
        let Some(level) = project.global_compatibility else { continue };
        let Some(key) = resource.registry_key() else { continue };

        let declared = catalog.registries_of(resource).next();
        // Leave a resource alone if it has its own level, or is invalid and has to be reported as it was written.
        if declared.is_some_and(|declared| declared.registry().is_none_or(has_global_level)) {
            continue;
        }
        registries.entry(key.clone()).or_insert_with(|| {
            let registry = declared.cloned().unwrap_or_else(|| Resource::placeholder_registry(&key, project));
            let mut value = registry.document.value.clone();
            value["spec"]["global"]["compatibility"] = json!(level);
            Resource::new(Document::without_file(value, paths::display(&registry.source.path)), registry.source.clone())
        });
    }
    registries
}

fn has_global_level(registry: &SchemaRegistry) -> bool {
    registry.spec.global.as_ref().is_some_and(|global| global.compatibility.is_some())
}

fn is_paused_resource(resource: &Resource) -> bool {
    resource.schema().is_some_and(is_paused) || resource.config().is_some_and(is_paused)
}

/// The written resources, the levels and consumers of their subjects, and everything that these refer to.
fn needed_for(head: &Revision, written: &HashSet<ResourceId>) -> HashSet<ResourceId> {
    let mut needed = HashSet::new();
    for set in &head.sets {
        for resource in set.own.iter().filter(|resource| written.contains(&resource.id)) {
            let subject = schema_subject(&set.catalog, resource).unwrap_or_default();
            let configs = set.catalog.of_subject(Kind::SubjectConfig, &subject);
            let consumers = set.catalog.of_subject(Kind::SchemaConsumer, &subject);
            for related in configs.chain(consumers).chain([resource]) {
                needed.extend(set.catalog.dependency_closure(related).iter().map(|dependency| dependency.id));
            }
        }
    }
    needed
}

/// Returns the subject of a Schema. None for other kinds, and if the subject cannot be derived.
fn schema_subject(catalog: &Catalog, resource: &Resource) -> Option<String> {
    resource.schema()?;
    catalog.subject_of(resource)?.ok()
}
