//! Selects the resources outside the checked input that its verdicts depend on. No IO.

use std::collections::HashSet;
use std::rc::Rc;

use super::catalog::Catalog;
use super::resource::{Resource, Role, Source};
use crate::cli::repository::paths;
use crate::reconcile::ObjectKey;

/// Resources that are deployed together.
#[derive(Clone, Copy)]
pub struct Group<'a> {
    pub resources: &'a [Rc<Resource>],
    /// The last word of an environment's path, such as `production`. None for the files outside all environments.
    pub stage: Option<&'a str>,
}

/// The consumers and settings of the input's subjects, the Schemas that its consumers read, and the resources that it
/// names but lacks.
pub fn related_resources(input: Group<'_>, neighbours: &[Group<'_>]) -> Vec<Rc<Resource>> {
    if neighbours.iter().all(|neighbour| neighbour.resources.is_empty()) {
        return Vec::new();
    }
    let catalog = |group: &Group<'_>| {
        Catalog::new(group.resources.iter().filter(|resource| !resource.is_outside_project()).cloned().collect())
    };
    let neighbours: Vec<_> =
        neighbours.iter().map(|group| Neighbour { catalog: catalog(group), stage: group.stage }).collect();
    let search = RelatedResourceSearch {
        ours: Catalog::new(input.resources.to_vec()),
        stage: input.stage,
        neighbours: &neighbours,
    };
    // A neighbour of the same stage has the better claim to a name.
    let mut ordered: Vec<_> = neighbours.iter().collect();
    ordered.sort_by_key(|neighbour| neighbour.stage != input.stage);
    let mut context: Vec<_> = ordered.into_iter().flat_map(|neighbour| search.needed_from(neighbour)).collect();
    // Environments may have several forms of one consumer or one setting, and each of them counts.
    let mut seen = HashSet::new();
    context.retain(|resource| {
        let has_forms = resource.consumer().is_some() || resource.config().is_some();
        seen.insert((
            resource.kind.clone(),
            resource.key.clone(),
            has_forms.then(|| resource.document.value["spec"].to_string()),
        ))
    });
    context
}

struct Neighbour<'a> {
    catalog: Catalog,
    stage: Option<&'a str>,
}

struct RelatedResourceSearch<'a> {
    ours: Catalog,
    stage: Option<&'a str>,
    neighbours: &'a [Neighbour<'a>],
}

impl RelatedResourceSearch<'_> {
    fn needed_from(&self, neighbour: &Neighbour<'_>) -> Vec<Rc<Resource>> {
        let theirs = &neighbour.catalog;
        let by_subject = theirs.resources.iter().filter(|resource| resource.is_reported());
        let by_subject = by_subject.filter_map(|resource| Some((resource, self.affected_by(resource, neighbour)?)));
        let by_name = self.ours.resources.iter().flat_map(|user| {
            self.missing_names(user, neighbour)
                .into_iter()
                .filter_map(move |(kind, key)| Some((find_by_name(theirs, kind, key)?, user)))
        });
        let mut context = Vec::new();
        for (resource, user) in
            by_subject.chain(by_name).filter(|(resource, _)| !is_declared(resource, &self.ours, theirs))
        {
            let needed = theirs.dependency_closure(resource);
            let needed = needed.iter().filter(|needed| !is_declared(needed, &self.ours, theirs));
            context.extend(needed.map(|needed| as_context(needed, user)));
        }
        context
    }

    /// The resource of the input whose subject a neighbour's Schema, consumer or SubjectConfig has.
    fn affected_by(&self, resource: &Resource, neighbour: &Neighbour<'_>) -> Option<&Rc<Resource>> {
        let subject = neighbour.catalog.subject_of(resource)?.ok()?;
        if resource.kind == "Schema" {
            return self.ours.of_subject("SchemaConsumer", &subject).next();
        }
        let producer = self.ours.of_subject("Schema", &subject).next()?;
        let namespace = |resource: &Resource| resource.document.text("/metadata/namespace").to_owned();
        // How well a Schema of this subject fits the resource. Only the files of one folder tree can be near each other.
        let fit = |schema: &Resource, stage: Option<&str>| {
            let is_same_namespace = !namespace(resource).is_empty() && namespace(schema) == namespace(resource);
            let nearness = neighbour
                .stage
                .is_none()
                .then(|| paths::common_prefix_length(&schema.source.path, &resource.source.path));
            (is_same_namespace, stage.is_some() && stage == neighbour.stage, nearness)
        };
        let has_own_producer =
            neighbour.stage.is_some() && neighbour.catalog.of_subject("Schema", &subject).next().is_some();
        let own_fit = fit(producer, self.stage);
        let has_better_producer = self
            .neighbours
            .iter()
            .any(|other| other.catalog.of_subject("Schema", &subject).any(|schema| fit(schema, other.stage) > own_fit));
        (!has_own_producer && !has_better_producer).then_some(producer)
    }

    /// The Schemas, the ConfigMap and the registry resource that a resource names, and that the input lacks.
    fn missing_names(&self, user: &Resource, neighbour: &Neighbour<'_>) -> Vec<(&'static str, ObjectKey)> {
        let spec = user.text_and_references().map(|body| &body.spec);
        let targets =
            spec.into_iter().flat_map(|spec| &spec.references).filter_map(|reference| reference.schema_ref.as_ref());
        let mut names: Vec<_> = targets.map(|target| ("Schema", user.key.sibling(&target.name))).collect();
        let source = spec.and_then(|spec| spec.schema_from.as_ref());
        names.extend(source.map(|source| ("ConfigMap", user.key.sibling(&source.config_map_key_ref.name))));
        // Naming a path is how a user selects a registry among plain manifests.
        let registry = user.registry_key().filter(|_| self.stage.is_some() || neighbour.stage.is_some());
        names.extend(
            registry.map(|key| (if key.is_cluster_scoped() { "ClusterSchemaRegistry" } else { "SchemaRegistry" }, key)),
        );
        names.retain(|(kind, key)| self.ours.resources_named(kind, key.clone()).next().is_none());
        names
    }
}

/// The resource with this name. One that names no namespace may be in any.
fn find_by_name<'a>(catalog: &'a Catalog, kind: &str, key: ObjectKey) -> Option<&'a Rc<Resource>> {
    let unplaced = ObjectKey { namespace: "default".to_owned(), name: key.name.clone() };
    let mut unplaced = catalog
        .resources_named(kind, unplaced)
        .filter(|resource| resource.document.text("/metadata/namespace").is_empty());
    catalog.resources_named(kind, key).next().or_else(|| unplaced.next())
}

/// Whether the input has a resource of this name, or one that owns its subject.
fn is_declared(resource: &Resource, ours: &Catalog, theirs: &Catalog) -> bool {
    let owned_subject = theirs.subject_of(resource).and_then(Result::ok).filter(|_| resource.consumer().is_none());
    ours.resources_named(&resource.kind, resource.key.clone()).next().is_some()
        || owned_subject.is_some_and(|subject| ours.of_subject(&resource.kind, &subject).next().is_some())
}

/// A resource without a namespace is taken to be in that of its user, where it has the most effect.
fn as_context(resource: &Resource, user: &Resource) -> Rc<Resource> {
    let namespace = user.document.text("/metadata/namespace");
    Resource::new(resource.document.in_namespace(namespace), Source::new(&resource.source.path, Role::Context))
}
