//! The resources of one revision, with its Schemas indexed by subject.
//!
//! A revision is the working tree, a commit, a directory to compare with, or the cluster.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use crate::api::{Follow, Level, Override, SchemaPolicy, SchemaSpec};
use crate::reconcile::schema::contract::has_same_entries;
use crate::reconcile::schema::references::pinned_version;
use crate::repository::error::CommandError;
use crate::repository::formats::plain::PlainFile;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::resources::catalog::{Catalog, Snapshot};
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, ResourceId, Role};
use crate::repository::resources::sets::{self, DeploymentSet};
use crate::repository::tree::Tree;

pub struct Revision {
    pub inventory: Inventory,
    /// The resources, split so that copies of one Schema in two overlays do not conflict. The first is the main set.
    pub sets: Vec<DeploymentSet>,
    /// The Schemas that are checked, without those that were only loaded because others need them.
    pub schemas: Vec<PlacedSchema>,
    /// Indexes into `schemas`.
    by_subject: HashMap<String, Vec<usize>>,
}

/// A Schema together with its place in a revision: its resolved subject, and the resources that it can refer to.
#[derive(Clone)]
pub struct PlacedSchema {
    pub resource: Rc<Resource>,
    pub subject: String,
    pub catalog: Rc<Catalog>,
    /// The default compatibility level, usually from registrar.yaml.
    pub project_level: Option<Level>,
    pub project_policies: Arc<[SchemaPolicy]>,
}

impl PlacedSchema {
    pub fn path(&self) -> &Path {
        &self.resource.source.path
    }

    /// Returns its text with the texts that it references. None if the resource is invalid or these do not resolve.
    pub fn snapshot(&self) -> Option<Snapshot> {
        self.catalog.snapshot(&self.resource, self.resource.schema()?).ok()
    }

    /// A copy that does not keep the rest of its revision in memory.
    pub(super) fn detached(&self) -> PlacedSchema {
        PlacedSchema { catalog: Rc::new(self.catalog.part_for(&self.resource)), ..self.clone() }
    }

    pub fn declared_override(&self) -> Option<&Override> {
        self.resource.schema()?.spec.breaking_change.as_ref()
    }

    /// The subjects of the Schemas that it references, directly or not.
    pub fn referenced_subjects(&self) -> Vec<String> {
        let mut inputs = self.catalog.dependency_closure(&self.resource);
        inputs.retain(|input| input.id != self.resource.id && input.schema().is_some());
        inputs.iter().filter_map(|input| self.catalog.subject_of(input)?.ok()).collect()
    }

    /// Whether an earlier version belongs to this subject.
    pub fn has_subject_of(&self, old: &Snapshot) -> bool {
        if old.stored.subject == self.subject {
            return true;
        }
        // Outside a project, a file's subject is its path below the directory that was read. So one file is `a.avsc`
        // for `check schemas/`, but `schemas/a.avsc` in a revision that was read from the repository root.
        let old_path = &old.resource.source.path;
        self.resource.is_outside_project()
            && old.resource.is_outside_project()
            && old.stored.subject.ends_with(&self.subject)
            && (old_path == self.path() || old_path.ends_with(&self.subject))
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
    let old_spec = old.resource.schema().map(|schema| &schema.spec);
    let new_spec = new.resource.schema().map(|schema| &schema.spec);
    let has_same_settings = match (old_spec, new_spec) {
        (Some(old), Some(new)) => {
            old.references == new.references && old.metadata == new.metadata && old.rule_set == new.rule_set
        }
        (None, None) => true,
        _ => false,
    };
    if !has_same_settings || !old.has_same_text(new) {
        return true;
    }

    // With `follow: Always`, a change to a referenced schema also registers a new version of this one.
    let follows_references =
        new_spec.is_some_and(|spec| spec.references.iter().any(|reference| reference.follow == Follow::Always));
    follows_references && !old.has_same_references(new)
}

/// Whether two revisions of a Schema have the same text, references and metadata.
pub fn is_same_version(old: &Snapshot, new: &Snapshot) -> bool {
    !is_new_version(old, new) && old.has_same_references(new)
}

/// Whether two Schemas declare the same text, pinned references and data contract. Unlike [`is_same_version`], this
/// ignores the texts of the referenced schemas.
pub fn has_same_declaration(one: &Snapshot, other: &Snapshot) -> bool {
    let declares_the_same = match (one.resource.schema(), other.resource.schema()) {
        (Some(one), Some(other)) => pins(&one.spec) == pins(&other.spec) && has_same_entries(&one.spec, &other.spec),
        (None, None) => true,
        _ => false,
    };
    declares_the_same && one.has_same_text(other)
}

/// Returns the name and version of each reference that is pinned to a version number.
fn pins(spec: &SchemaSpec) -> Vec<(&String, i64)> {
    spec.references.iter().filter_map(|reference| Some((&reference.name, pinned_version(reference)?))).collect()
}

impl Revision {
    /// Builds a revision. If `registry` is set, keeps only the resources whose registryRef has that name.
    pub fn new(mut inventory: Inventory, registry: Option<&str>) -> Revision {
        if let Some(name) = registry {
            select_registry(&mut inventory.resources, name);
        }
        let sets = sets::split_into_sets(&inventory.resources);
        let main_set = &sets[0];

        let mut schemas = Vec::new();
        let mut by_subject: HashMap<_, Vec<_>> = HashMap::new();
        for DeploymentSet { catalog, own } in &sets {
            for resource in own.iter().filter(|resource| resource.kind == Kind::Schema && resource.is_reported()) {
                let subject = subject_or_fallback(resource, catalog);
                let project_level = project_level(resource, &subject, &main_set.catalog, &inventory);
                let project = inventory.project_of(resource);
                by_subject.entry(subject.clone()).or_default().push(schemas.len());
                schemas.push(PlacedSchema {
                    resource: resource.clone(),
                    subject,
                    catalog: catalog.clone(),
                    project_level,
                    project_policies: project.policies.clone(),
                });
            }
        }
        Revision { inventory, sets, schemas, by_subject }
    }

    pub fn schemas_of_subject(&self, subject: &str) -> impl Iterator<Item = &PlacedSchema> + use<'_> {
        self.by_subject.get(subject).into_iter().flatten().map(|at| &self.schemas[*at])
    }

    /// The manifest that the project's output directory has for this plain file.
    pub fn generated_file(&self, resource: &Resource) -> Option<PathBuf> {
        let file = resource.source.project.as_ref()?.output.as_ref()?.join(resource.generated_file_name());
        self.inventory.state_of_file(&file).map(|_| file)
    }

    /// Whether it has manifests from `generate`, which shows that the operator deploys its schemas.
    pub fn has_generated_files(&self) -> bool {
        let inventory = &self.inventory;
        let outputs: Vec<_> = inventory.projects.active.iter().filter_map(|project| project.output.as_ref()).collect();
        let mut in_outputs =
            inventory.files.iter().filter(|(path, _)| outputs.iter().any(|output| path.starts_with(output)));
        in_outputs.any(|(_, file)| matches!(file.state, FileState::Covered(_)))
            || inventory.resources.iter().any(|resource| resource.source.role == Role::Generated)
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

/// Resolves a Schema's subject. If that fails, as for an invalid Schema, returns `spec.subject` or the resource's name.
fn subject_or_fallback(resource: &Resource, catalog: &Catalog) -> String {
    if let Some(Ok(subject)) = catalog.subject_of(resource) {
        return subject;
    }
    match resource.document.text("/spec/subject") {
        "" => resource.key.name.clone(),
        declared => declared.to_owned(),
    }
}

fn project_level(resource: &Resource, subject: &str, catalog: &Catalog, inventory: &Inventory) -> Option<Level> {
    // If a manifest declares the same subject as a plain file, the manifest's level applies to the file too.
    if resource.is_outside_project()
        && let Some(level) =
            catalog.of_subject(Kind::Schema, subject).find_map(|other| other.schema()?.spec.compatibility)
    {
        return Some(level);
    }
    let project = inventory.project_of(resource);
    project.compatibility.or(project.global_compatibility)
}

/// Fails if `--registry-name` selects no resource.
pub fn require_registry(resources: &[Rc<Resource>], name: Option<&str>) -> Result<(), CommandError> {
    let Some(name) = name else { return Ok(()) };
    if resources.iter().any(|resource| resource.registry_key().is_some_and(|key| key.name == name)) {
        return Ok(());
    }
    Err(CommandError::Usage(format!("no resource has the registryRef {name:?}; correct --registry-name")))
}

/// Keeps the resources whose registryRef has this name, and the consumers that reach their registries under another one.
pub fn select_registry(resources: &mut Vec<Rc<Resource>>, name: &str) {
    // Kinds without a registryRef, such as ConfigMaps, are always kept.
    let is_selected = |resource: &Resource| resource.registry_key().is_none_or(|key| key.name == name);
    let catalog = Catalog::new(resources.clone());
    resources.retain(|resource| {
        if is_selected(resource) {
            return true;
        }
        let subject = consumed_subject(resource, &catalog).unwrap_or_default();
        let mut schemas = catalog.of_subject(Kind::Schema, &subject);
        schemas.any(|schema| is_selected(schema) && catalog.reach_same_registry(resource, schema) == Some(true))
    });
}

/// None if the resource is not a consumer, or if its subject cannot be resolved.
fn consumed_subject(resource: &Resource, catalog: &Catalog) -> Option<String> {
    resource.consumer()?;
    catalog.subject_of(resource)?.ok()
}

/// Two consecutive revisions.
pub struct RevisionPair<'a> {
    pub earlier: &'a Revision,
    pub later: &'a Revision,
    /// The later revision's files. Set if `earlier` covers more files than `later`, so that the rest can be looked up.
    pub later_tree: Option<&'a dyn Tree>,
}
