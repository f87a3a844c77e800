//! Selects the resources that `apply` writes, and those that it needs to judge them. No IO.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde_json::{Value, json};

use crate::api::SchemaRegistry;
use crate::reconcile::{ObjectKey, is_paused};
use crate::repository::formats::document::Document;
use crate::repository::formats::validate::API_VERSION;
use crate::repository::inventory::FileState;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::paths;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::{Resource, ResourceId, Role, Source};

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
        written.extend(of_projects.values().map(|registry| registry.id));
        resources.retain(|resource| resource.registry().is_none() || !of_projects.contains_key(&resource.key));
        resources.extend(of_projects.into_values());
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

/// Puts the `globalCompatibility` of registrar.yaml into the registry resources that declare no global level.
fn registries_with_global_levels(head: &Revision, written: &HashSet<ResourceId>) -> BTreeMap<ObjectKey, Rc<Resource>> {
    let mut registries = BTreeMap::new();
    for PlacedSchema { resource, catalog, .. } in head.schemas.iter().filter(|it| written.contains(&it.resource.id)) {
        let nearest = || head.inventory.projects.nearest_project(&resource.source.path);
        let project = resource.source.project.as_ref().unwrap_or_else(nearest);
        let Some((key, level)) = resource.registry_key().zip(project.global_compatibility) else { continue };
        let declared = catalog.registries_of(resource).next();
        let has_level =
            |registry: &SchemaRegistry| registry.spec.global.as_ref().is_some_and(|it| it.compatibility.is_some());
        // An invalid resource is reported as it is.
        if declared.is_some_and(|declared| declared.registry().is_none_or(has_level)) {
            continue;
        }
        registries.entry(key.clone()).or_insert_with(|| {
            let mut value = declared.map_or_else(|| placeholder_registry(&key), |it| it.document.value.clone());
            value["spec"]["global"]["compatibility"] = json!(level);
            let source = declared.map_or_else(|| Source::new(&project.file, Role::Manifest), |it| it.source.clone());
            Resource::new(Document::without_file(value, paths::display(&source.path)), source)
        });
    }
    registries
}

/// The manifest of a registry resource that the input does not have. The flags replace its URL.
fn placeholder_registry(key: &ObjectKey) -> Value {
    let mut spec = json!({"urls": ["http://registry"]});
    let kind = if key.is_cluster_scoped() { "ClusterSchemaRegistry" } else { "SchemaRegistry" };
    if key.is_cluster_scoped() {
        spec["access"] = json!([{"namespaceSelector": {}}]);
    }
    let metadata = json!({"name": key.name, "namespace": Some(&key.namespace).filter(|name| !name.is_empty())});
    json!({"apiVersion": API_VERSION, "kind": kind, "metadata": metadata, "spec": spec})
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
