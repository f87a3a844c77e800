//! Selects the resources outside the checked input that its verdicts depend on. No IO.
//!
//! For example, `clusters/prod/orders` has a Schema, and `clusters/prod/billing` has its consumer.
//!
//! A resource that may belong to another cluster is marked `may_not_apply`, and can only make the check stricter. Its
//! level is added to the default, and does not replace it.

use std::cmp::Reverse;
use std::collections::HashSet;
use std::path::PathBuf;
use std::rc::Rc;

use super::catalog::Catalog;
use super::kind::Kind;
use super::place::{EnvironmentMatch, Place, ResourceSite, belonging};
use super::resource::{Resource, ResourceSource, Role};
use crate::reconcile::ObjectKey;
use crate::reconcile::bindings::entries::MatchedEntry;
use crate::repository::paths;

/// The resources of one environment, or those outside all of them.
pub struct Group {
    catalog: Catalog,
    /// The words of the environment's paths, such as `prod`. None outside the environments, where each resource's own
    /// path is used.
    place: Option<Place>,
    /// The directory of the outermost deployer that leads to it, such as `clusters/prod`. It identifies the cluster.
    cluster: Option<PathBuf>,
}

/// A resource of another group.
#[derive(Clone, Copy)]
struct OutsideResource<'a> {
    resource: &'a Rc<Resource>,
    group: &'a Group,
}

/// A resource to add to the input, and the resource of the input that needs it.
struct NeededResource<'a> {
    foreign: OutsideResource<'a>,
    user: &'a Resource,
    may_not_apply: bool,
}

impl Group {
    pub fn new(resources: &[Rc<Resource>], place: Option<Place>) -> Group {
        Group { catalog: Catalog::new(resources.to_vec()), place, cluster: None }
    }

    pub fn in_cluster(self, cluster: Option<PathBuf>) -> Group {
        Group { cluster, ..self }
    }

    fn site_of<'a>(&self, resource: &'a Resource) -> ResourceSite<'a> {
        let place = self.place.clone().unwrap_or_else(|| Place::of_paths([&*resource.source.path]));
        ResourceSite { place, namespace: resource.document.text("/metadata/namespace") }
    }

    /// The group's own resources for a subject, without schema files that no registrar.yaml includes.
    fn of_subject<'a>(&'a self, kind: Kind, subject: &str) -> impl Iterator<Item = OutsideResource<'a>> + use<'a> {
        let all = self
            .catalog
            .of_subject(kind, subject)
            .filter(|resource| resource.is_reported() && !resource.is_outside_project());
        all.map(|resource| OutsideResource { resource, group: self })
    }
}

/// The consumers and settings of the input's subjects, the Schemas that its consumers read, and the resources that it
/// names but lacks.
pub fn related_resources(input: &Group, neighbours: &[&Group]) -> Vec<Rc<Resource>> {
    let mut neighbours: Vec<_> =
        neighbours.iter().copied().filter(|group| !group.catalog.resources.is_empty()).collect();
    // If several neighbours have a resource of one name, the first wins. So put the most similar paths first.
    if let Some(ours) = &input.place {
        neighbours.sort_by_key(|group| Reverse(group.place.as_ref().map(|theirs| theirs.shared_words(ours))));
    }
    if neighbours.is_empty() {
        return Vec::new();
    }
    let search = RelatedResourceSearch { input, neighbours };
    let mut needed = Vec::new();
    for schema in input.catalog.of_kind(Kind::Schema) {
        needed.extend(search.settings_and_consumers_of(schema));
    }
    for user in &input.catalog.resources {
        needed.extend(search.named_by(user));
        needed.extend(search.configs_that_outrank(user));
    }
    copy_with_dependencies(&needed, input)
}

/// Copies the needed resources and their dependencies, without duplicates. Those that certainly apply come first.
fn copy_with_dependencies(needed: &[NeededResource<'_>], input: &Group) -> Vec<Rc<Resource>> {
    let mut context = Vec::new();
    let mut names = HashSet::new();
    let mut variants = HashSet::new();
    for NeededResource { foreign, user, may_not_apply } in needed {
        let resource = as_context(foreign.resource, user, *may_not_apply);
        let is_new_name = names.insert((resource.kind.clone(), resource.key.clone()));
        // Environments may have several variants of one consumer or one setting, and each of them counts.
        let keeps_variants =
            user.kind == Kind::Schema && resource.kind != Kind::Schema && resource.kind != Kind::ConfigMap;
        let is_new = if keeps_variants {
            let spec = resource.document.value["spec"].to_string();
            variants.insert((resource.kind.clone(), resource.key.clone(), spec, *may_not_apply))
        } else {
            is_new_name
        };
        if is_new {
            context.push(resource);
        }
    }

    for NeededResource { foreign: OutsideResource { resource, group }, user, .. } in needed {
        // The first entry is the resource itself.
        for dependency in group.catalog.dependency_closure(resource).iter().skip(1) {
            let may_not_apply = true;
            let copy = as_context(dependency, user, may_not_apply);
            if !input_already_has(dependency, &input.catalog, &group.catalog)
                && names.insert((copy.kind.clone(), copy.key.clone()))
            {
                context.push(copy);
            }
        }
    }
    context.sort_by_key(|resource| resource.source.may_not_apply);
    context
}

struct RelatedResourceSearch<'a> {
    input: &'a Group,
    neighbours: Vec<&'a Group>,
}

impl<'a> RelatedResourceSearch<'a> {
    /// The SubjectConfigs, consumers and registry resources that a Schema of the input has to satisfy.
    fn settings_and_consumers_of(&self, schema: &'a Rc<Resource>) -> Vec<NeededResource<'a>> {
        let Some(Ok(subject)) = self.input.catalog.subject_of(schema) else { return Vec::new() };
        let mut candidates = self.candidates_for(schema, &subject);
        if candidates.is_empty() {
            return Vec::new();
        }
        let copies = self.other_copies(schema, &subject);
        candidates.retain(|candidate| !copies.iter().any(|copy| is_deployed_with(candidate, copy)));
        candidates.retain(|candidate| !self.is_in_cluster_of_a_copy(candidate.group, &copies));

        let here = self.input.site_of(schema);
        let sites: Vec<_> = copies.iter().map(|copy| copy.group.site_of(copy.resource)).collect();
        let mut assigned = Vec::new();
        for candidate in candidates {
            let belongs = if sites.is_empty() {
                EnvironmentMatch::Here
            } else {
                belonging(&candidate.group.site_of(candidate.resource), &here, &sites)
            };
            assigned.push((belongs, candidate));
        }
        // Paths are only a hint. A candidate that seems to belong to another copy is dropped only if this copy has a
        // registry resource or a candidate of its own.
        let has_own_match = self.input.catalog.registry_of(schema).is_some()
            || assigned.iter().any(|(belongs, _)| *belongs == EnvironmentMatch::Here);

        let mut needed = Vec::new();
        for (belongs, foreign) in assigned {
            if belongs == EnvironmentMatch::Elsewhere && has_own_match {
                continue;
            }
            // The input is in an environment or a cluster, but nothing shows that the candidate is in any.
            let may_be_undeployed = (self.input.place.is_some() && foreign.group.place.is_none())
                || (self.input.cluster.is_some() && foreign.group.cluster.is_none());
            let may_not_apply = belongs != EnvironmentMatch::Here || may_be_undeployed;
            needed.push(NeededResource { foreign, user: schema, may_not_apply });
            if let Some(foreign) = self.namespace_beside(foreign, schema) {
                needed.push(NeededResource { foreign, user: schema, may_not_apply });
            }
        }
        needed
    }

    /// The SubjectConfigs that take precedence over the `spec.levels` of a registry resource, one for each subject.
    fn configs_that_outrank(&self, user: &'a Rc<Resource>) -> Vec<NeededResource<'a>> {
        let Some(registry) = user.registry().filter(|registry| !registry.spec.levels.is_empty()) else {
            return Vec::new();
        };
        let mut subjects = HashSet::new();
        let mut needed = Vec::new();
        for group in &self.neighbours {
            for resource in group.catalog.of_kind(Kind::SubjectConfig) {
                let Some(Ok(subject)) = self.input.catalog.subject_of(resource) else { continue };
                let Some(entry) = MatchedEntry::find(registry, &subject) else { continue };
                // Another environment may have another registry, so its SubjectConfig only prevents a looser level.
                let applies = entry.may_loosen || group.place.is_none();
                // A Schema's SubjectConfigs are found with that Schema.
                let is_covered = self.input.catalog.of_subject(Kind::Schema, &subject).next().is_some()
                    || input_already_has(resource, &self.input.catalog, &group.catalog);
                if applies && !is_covered && subjects.insert(subject) {
                    needed.push(NeededResource {
                        foreign: OutsideResource { resource, group },
                        user,
                        may_not_apply: true,
                    });
                }
            }
        }
        needed
    }

    /// The Schema's Namespace, if it is deployed with a registry resource whose rules may select its labels.
    fn namespace_beside(
        &self,
        OutsideResource { resource, group }: OutsideResource<'a>,
        schema: &Resource,
    ) -> Option<OutsideResource<'a>> {
        resource.registry()?;
        let key = ObjectKey { namespace: String::new(), name: schema.document.text("/metadata/namespace").to_owned() };
        let namespace = group.catalog.resources_named(Kind::Namespace, key).next()?;
        if input_already_has(namespace, &self.input.catalog, &group.catalog) {
            return None;
        }
        Some(OutsideResource { resource: namespace, group })
    }

    /// Whether deployers send `group` to another cluster than the input's, which has its own copy of the Schema.
    fn is_in_cluster_of_a_copy(&self, group: &Group, copies: &[OutsideResource<'_>]) -> bool {
        let (Some(theirs), Some(ours)) = (&group.cluster, &self.input.cluster) else { return false };
        theirs != ours && copies.iter().any(|copy| copy.group.cluster == group.cluster)
    }

    /// Collects from the neighbours the subject's SubjectConfigs and consumers, the Schema's registry resource, and the
    /// other registry resources whose rules apply to it.
    fn candidates_for(&self, schema: &Resource, subject: &str) -> Vec<OutsideResource<'a>> {
        let mut candidates = Vec::new();
        for group in &self.neighbours {
            candidates.extend(
                [Kind::SubjectConfig, Kind::SchemaConsumer]
                    .into_iter()
                    .flat_map(|kind| group.of_subject(kind, subject)),
            );
            candidates.extend(self.registry_in(group, schema));
        }
        let named_elsewhere =
            candidates.iter().map(|candidate| candidate.resource).filter(|resource| resource.registry().is_some());
        let own_registries: Vec<_> = self.input.catalog.registries_of(schema).chain(named_elsewhere).collect();
        for group in &self.neighbours {
            let binding = own_registries.iter().flat_map(|registry| group.catalog.registries_binding(registry));
            candidates.extend(binding.map(|resource| OutsideResource { resource, group }));
        }
        candidates.retain(|OutsideResource { resource, group }| {
            !input_already_has(resource, &self.input.catalog, &group.catalog)
        });
        candidates
    }

    /// The Schemas elsewhere with the same subject. A plain file and the manifest that is generated from it are one copy.
    fn other_copies(&self, schema: &Resource, subject: &str) -> Vec<OutsideResource<'a>> {
        let all = self.neighbours.iter().flat_map(|group| group.of_subject(Kind::Schema, subject));
        all.filter(|copy| !are_source_and_output(&schema.source, &copy.resource.source)).collect()
    }

    /// Finds the registry resource of `user` in `group`, unless the input has it.
    fn registry_in(&self, group: &'a Group, user: &Resource) -> Option<OutsideResource<'a>> {
        if self.input.catalog.registries_of(user).next().is_some() {
            return None;
        }
        let key = user.registry_key()?;
        let kind = Kind::of_registry(&key);
        // Outside environments, manifests may have one registry resource for each stage, and the user picks one by
        // passing its path. So none is added, unless it is the only ClusterSchemaRegistry of that name.
        let is_only_shared_one = key.is_cluster_scoped() && group.catalog.registries_of(user).count() == 1;
        if self.input.place.is_none() && group.place.is_none() && !is_only_shared_one {
            return None;
        }
        Some(OutsideResource { resource: find_by_name(&group.catalog, kind, key)?, group })
    }

    /// The resources that one of the input names or reads, and that the input lacks.
    fn named_by(&self, user: &'a Rc<Resource>) -> Vec<NeededResource<'a>> {
        let mut names = Vec::new();
        if let Some(body) = user.text_and_references() {
            for target in body.spec.references.iter().filter_map(|reference| reference.schema_ref.as_ref()) {
                names.push((Kind::Schema, user.key.sibling(&target.name)));
            }
            if let Some(source) = &body.spec.schema_from {
                names.push((Kind::ConfigMap, user.key.sibling(&source.config_map_key_ref.name)));
            }
        }
        // Another environment's Schema of that name may have another subject, but the input's own one is meant.
        names.retain(|(kind, key)| {
            *kind != Kind::Schema || self.input.catalog.resources_named(Kind::Schema, key.clone()).next().is_none()
        });
        let read_subject =
            if user.consumer().is_some() { self.input.catalog.subject_of(user).and_then(Result::ok) } else { None };

        let mut found = Vec::new();
        for group in &self.neighbours {
            let named = names.iter().filter_map(|(kind, key)| find_by_name(&group.catalog, kind.clone(), key.clone()));
            found.extend(named.map(|resource| OutsideResource { resource, group }));
            found.extend(read_subject.iter().flat_map(|subject| group.of_subject(Kind::Schema, subject)));
            if user.kind != Kind::Schema {
                found.extend(self.registry_in(group, user));
            }
        }
        found.retain(|OutsideResource { resource, group }| {
            !input_already_has(resource, &self.input.catalog, &group.catalog)
        });
        found.into_iter().map(|foreign| NeededResource { foreign, user, may_not_apply: true }).collect()
    }
}

/// Whether two Schemas of one subject are a project's plain file and a generated manifest, in either order.
fn are_source_and_output(one: &ResourceSource, other: &ResourceSource) -> bool {
    let only_one_is_manifest = (one.role == Role::Manifest) != (other.role == Role::Manifest);
    only_one_is_manifest && one.project.is_some() && other.project.is_some()
}

/// Whether a SubjectConfig or a consumer is in one environment, or one folder, with a copy of its Schema.
fn is_deployed_with(candidate: &OutsideResource<'_>, copy: &OutsideResource<'_>) -> bool {
    let [one, other] = [candidate, copy].map(|side| paths::parent(&side.resource.source.path));
    candidate.resource.registry().is_none()
        && std::ptr::eq(candidate.group, copy.group)
        && (candidate.group.place.is_some() || one == other)
}

/// The resource with this name. One that names no namespace may be in any.
fn find_by_name(catalog: &Catalog, kind: Kind, key: ObjectKey) -> Option<&Rc<Resource>> {
    // The catalog files a resource without a namespace under `default`.
    let default_key = ObjectKey { namespace: "default".to_owned(), name: key.name.clone() };
    let mut without_namespace = catalog
        .resources_named(kind.clone(), default_key)
        .filter(|resource| resource.document.text("/metadata/namespace").is_empty() && !resource.is_outside_project());
    catalog
        .resources_named(kind, key)
        .find(|resource| !resource.is_outside_project())
        .or_else(|| without_namespace.next())
}

/// Whether the input has a resource of this name, or one that owns its subject.
fn input_already_has(resource: &Resource, ours: &Catalog, theirs: &Catalog) -> bool {
    if ours.resources_named(resource.kind.clone(), resource.key.clone()).next().is_some() {
        return true;
    }
    // A consumer does not own its subject.
    if resource.consumer().is_some() {
        return false;
    }
    let Some(Ok(subject)) = theirs.subject_of(resource) else { return false };
    ours.of_subject(resource.kind.clone(), &subject).next().is_some()
}

/// Copies a resource so that it affects the check without being checked itself. One without a namespace gets that of
/// `user`, the strictest assumption: there, a consumer may always block.
fn as_context(resource: &Resource, user: &Resource, may_not_apply: bool) -> Rc<Resource> {
    let namespace = user.document.text("/metadata/namespace");
    let has_unknown_level = resource.source.has_unknown_level;
    let may_not_apply = may_not_apply || resource.source.may_not_apply;
    let source = ResourceSource {
        may_not_apply,
        has_unknown_level,
        ..ResourceSource::new(&resource.source.path, Role::Context)
    };
    Resource::new(resource.document.in_namespace(namespace), source)
}
