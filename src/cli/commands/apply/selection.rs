//! Selects the resources that `apply` writes, and those that it needs to judge them. No IO.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde_json::json;

use crate::cli::repository::formats::document::Document;
use crate::cli::repository::formats::validate::API_VERSION;
use crate::cli::repository::inventory::FileState;
use crate::cli::repository::past::revision::{PlacedSchema, Revision};
use crate::cli::repository::paths;
use crate::cli::repository::resources::catalog::Catalog;
use crate::cli::repository::resources::resource::{Resource, ResourceId, Role, Source};
use crate::reconcile::is_paused;

pub struct Selection {
    /// The resources to write, with their references, levels, consumers and registries.
    pub catalog: Catalog,
    written: HashSet<ResourceId>,
    /// The files with a Schema or SubjectConfig that is not written, each with the reason.
    pub skipped: HashMap<PathBuf, String>,
}

impl Selection {
    /// `named` has the paths of the command. It is None for a rendered environment, which is applied as a whole.
    pub fn of(head: &Revision, named: Option<&[PathBuf]>) -> Selection {
        let is_named = |path: &Path| named.is_none_or(|named| named.iter().any(|one| path.starts_with(one)));
        let named_files = head.inventory.files.iter().filter(|(path, _)| is_named(path));
        let covered: HashSet<_> = (named_files.map(|(_, file)| &file.state))
            .filter_map(|state| if let FileState::Covered(source) = state { Some(source) } else { None })
            .collect();
        let why_skipped = |resource: &Resource| {
            let source = &resource.source;
            let project_file = source.project.as_ref().map(|project| &project.file);
            let is_wanted = is_named(&source.path)
                || covered.contains(&source.path)
                || project_file.is_some_and(|file| is_named(file));
            match source.role {
                Role::Incidental => Some("no resource or registrar.yaml declares it"),
                _ if !is_wanted => Some("it is outside the named paths"),
                _ if is_paused_resource(resource) => Some("it is paused"),
                _ => None,
            }
        };
        let (mut written, mut skipped) = (HashSet::new(), HashMap::new());
        for resource in head.inventory.resources.iter().filter(|resource| resource.is_reported()) {
            match why_skipped(resource) {
                Some(why) => _ = skipped.insert(resource.source.path.clone(), why.to_owned()),
                None => _ = written.insert(resource.id),
            }
        }
        let needed = needed_for(head, &written);
        let is_kept = |resource: &&Rc<Resource>| resource.managed_kind().is_none() || needed.contains(&resource.id);
        let mut resources: Vec<_> = head.inventory.resources.iter().filter(is_kept).cloned().collect();
        let of_projects = registries_with_global_levels(head, &written);
        written.extend(of_projects.iter().map(|registry| registry.id));
        resources.extend(of_projects);
        let catalog = Catalog::new(resources);
        Selection { catalog, written, skipped }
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

/// Turns the `globalCompatibility` of registrar.yaml into a registry resource, where the input has none.
fn registries_with_global_levels(head: &Revision, written: &HashSet<ResourceId>) -> Vec<Rc<Resource>> {
    let mut registries = BTreeMap::new();
    for PlacedSchema { resource, catalog, .. } in head.schemas.iter().filter(|it| written.contains(&it.resource.id)) {
        let nearest = || head.inventory.projects.nearest_project(&resource.source.path);
        let project = resource.source.project.as_ref().unwrap_or_else(nearest);
        let key = resource.registry_key().filter(|_| catalog.registries_of(resource).next().is_none());
        let Some((key, level)) = key.zip(project.global_compatibility) else { continue };
        // The flags replace the URL.
        let mut spec = json!({"urls": ["http://registry"], "global": {"compatibility": level}});
        let kind = if key.is_cluster_scoped() { "ClusterSchemaRegistry" } else { "SchemaRegistry" };
        if key.is_cluster_scoped() {
            spec["access"] = json!([{"namespaceSelector": {}}]);
        }
        let metadata = json!({"name": key.name, "namespace": Some(&key.namespace).filter(|name| !name.is_empty())});
        let value = json!({"apiVersion": API_VERSION, "kind": kind, "metadata": metadata, "spec": spec});
        registries.entry(key).or_insert_with(|| {
            let document = Document::without_file(value, paths::display(&project.file));
            Resource::new(document, Source::new(&project.file, Role::Manifest))
        });
    }
    registries.into_values().collect()
}

fn is_paused_resource(resource: &Resource) -> bool {
    resource.schema().is_some_and(is_paused) || resource.config().is_some_and(is_paused)
}

/// The written resources, the levels and consumers of their subjects, and everything that these refer to.
fn needed_for(head: &Revision, written: &HashSet<ResourceId>) -> HashSet<ResourceId> {
    let mut needed = HashSet::new();
    for set in &head.sets {
        for resource in set.own.iter().filter(|resource| written.contains(&resource.id)) {
            let subject = resource.schema().and_then(|_| set.catalog.subject_of(resource)?.ok()).unwrap_or_default();
            let related = ["SubjectConfig", "SchemaConsumer"].map(|kind| set.catalog.of_subject(kind, &subject));
            for one in related.into_iter().flatten().chain([resource]) {
                needed.extend(set.catalog.dependency_closure(one).iter().map(|needed| needed.id));
            }
        }
    }
    needed
}
