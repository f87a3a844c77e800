//! The resources of one revision, with its Schemas indexed by subject.

use std::collections::HashMap;
use std::path::Path;
use std::rc::Rc;

use crate::api::{Follow, Level};
use crate::repository::error::CommandError;
use crate::repository::formats::plain::PlainFile;
use crate::repository::inventory::Inventory;
use crate::repository::resources::catalog::{Catalog, Snapshot};
use crate::repository::resources::resource::{Resource, ResourceId};
use crate::repository::resources::sets::{self, DeploymentSet};
use crate::repository::tree::Tree;

pub struct Revision {
    pub inventory: Inventory,
    pub sets: Vec<DeploymentSet>,
    /// The Schemas that are reported.
    pub schemas: Vec<PlacedSchema>,
    by_subject: HashMap<String, Vec<usize>>,
}

/// A Schema with its catalog and resolved subject.
#[derive(Clone)]
pub struct PlacedSchema {
    pub resource: Rc<Resource>,
    pub subject: String,
    pub catalog: Rc<Catalog>,
    /// The level of its project.
    pub project_level: Option<Level>,
}

impl PlacedSchema {
    pub fn path(&self) -> &Path {
        &self.resource.source.path
    }

    pub fn snapshot(&self) -> Option<Snapshot> {
        self.catalog.snapshot(&self.resource, self.resource.schema()?).ok()
    }

    /// Whether an earlier version belongs to this subject. The subject of a file outside a project depends on the named
    /// path.
    pub fn has_subject_of(&self, old: &Snapshot) -> bool {
        let is_same_file =
            || old.resource.source.path == self.path() || old.resource.source.path.ends_with(&self.subject);
        old.stored.subject == self.subject
            || (self.resource.is_outside_project()
                && old.resource.is_outside_project()
                && old.stored.subject.ends_with(&self.subject)
                && is_same_file())
    }

    pub(super) fn plain_file(&self) -> Option<&PlainFile> {
        self.resource.source.plain.as_deref()
    }

    pub fn has_same_registry(&self, other: &PlacedSchema) -> bool {
        self.resource.registry_key() == other.resource.registry_key()
    }
}

/// Whether the operator would register `new` after `old`.
pub fn is_new_version(old: &Snapshot, new: &Snapshot) -> bool {
    let [before, after] = [old, new].map(|snapshot| {
        snapshot.resource.schema().map(|schema| (&schema.spec.references, &schema.spec.metadata, &schema.spec.rule_set))
    });
    let follows =
        after.is_some_and(|(references, _, _)| references.iter().any(|reference| reference.follow == Follow::Always));
    before != after || !old.has_same_text(new) || follows && !old.has_same_references(new)
}

impl Revision {
    /// Builds a revision. If `registry` is set, keeps only the resources whose registryRef has that name.
    pub fn new(mut inventory: Inventory, registry: Option<&str>) -> Revision {
        if let Some(name) = registry {
            select_registry(&mut inventory.resources, name);
        }
        let (sets, mut schemas) = (sets::split_into_sets(&inventory.resources), Vec::new());
        let mut by_subject: HashMap<_, Vec<_>> = HashMap::new();
        for DeploymentSet { catalog, own } in &sets {
            for resource in own.iter().filter(|resource| resource.kind == "Schema" && resource.is_reported()) {
                let declared = Some(resource.document.text("/spec/subject")).filter(|subject| !subject.is_empty());
                let subject = catalog
                    .subject_of(resource)
                    .and_then(Result::ok)
                    .unwrap_or_else(|| declared.unwrap_or(&resource.key.name).to_owned());
                by_subject.entry(subject.clone()).or_default().push(schemas.len());
                let project = resource
                    .source
                    .project
                    .as_ref()
                    .unwrap_or_else(|| inventory.projects.nearest_project(&resource.source.path));
                // A plain file beside its resource is judged at that resource's level.
                let twin = sets[0]
                    .catalog
                    .of_subject("Schema", &subject)
                    .filter(|_| resource.is_outside_project())
                    .find_map(|twin| twin.schema()?.spec.compatibility);
                schemas.push(PlacedSchema {
                    resource: resource.clone(),
                    subject,
                    catalog: catalog.clone(),
                    project_level: twin.or(project.compatibility).or(project.global_compatibility),
                });
            }
        }
        Revision { inventory, sets, schemas, by_subject }
    }

    pub fn schemas_of_subject(&self, subject: &str) -> impl Iterator<Item = &PlacedSchema> + use<'_> {
        self.by_subject.get(subject).into_iter().flatten().map(|at| &self.schemas[*at])
    }

    /// The catalog in which each resource is checked.
    pub fn catalogs_by_resource(&self) -> HashMap<ResourceId, &Catalog> {
        self.sets.iter().flat_map(|set| set.own.iter().map(|resource| (resource.id, &*set.catalog))).collect()
    }

    /// The Schema with the same subject and registry in the same file.
    pub fn counterpart_in_same_file(&self, wanted: &PlacedSchema) -> Option<&PlacedSchema> {
        self.schemas_of_subject(&wanted.subject)
            .find(|placed| placed.path() == wanted.path() && placed.has_same_registry(wanted))
    }
}

/// Fails if `--registry-name` selects no resource.
pub fn require_registry(resources: &[Rc<Resource>], name: Option<&str>) -> Result<(), CommandError> {
    match name
        .filter(|name| !resources.iter().any(|resource| resource.registry_key().is_some_and(|key| key.name == *name)))
    {
        Some(name) => {
            Err(CommandError::Usage(format!("no resource has the registryRef {name:?}; correct --registry-name")))
        }
        None => Ok(()),
    }
}

/// Keeps the resources whose registryRef has this name, and the consumers that reach their registries under another one.
pub fn select_registry(resources: &mut Vec<Rc<Resource>>, name: &str) {
    let is_named = |resource: &Resource| resource.registry_key().is_none_or(|key| key.name == name);
    let catalog = Catalog::new(resources.clone());
    let is_reader = |resource: &Resource| {
        let subject = resource.consumer().and_then(|_| catalog.subject_of(resource)?.ok()).unwrap_or_default();
        catalog
            .of_subject("Schema", &subject)
            .any(|schema| is_named(schema) && catalog.reach_same_registry(resource, schema) == Some(true))
    };
    resources.retain(|resource| is_named(resource) || is_reader(resource));
}

/// Two consecutive revisions.
pub struct RevisionPair<'a> {
    pub earlier: &'a Revision,
    pub later: &'a Revision,
    /// The later revision's files. Set if `earlier` covers more files than `later`, so that the rest can be looked up.
    pub later_tree: Option<&'a dyn Tree>,
}
