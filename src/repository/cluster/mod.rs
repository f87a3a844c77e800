//! `--cluster`: reads the cluster's resources that are related to the input, as context for checking it.

pub mod api;
pub mod client;

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::path::Path;
use std::rc::Rc;

use serde_json::Value;

use self::api::{ApiServer, Forbidden, ResourceKind};
use super::formats::document::Document;
use super::formats::validate::is_object_name;
use super::resources::catalog::Catalog;
use super::resources::deployed::{CLUSTER_PATH, blocks_in_cluster, is_from_cluster};
use super::resources::resource::{Resource, ResourceSource, Role, TypedResource};
use crate::reconcile::ObjectKey;
use crate::repository::error::CommandError;
use crate::repository::resources::kind::Kind;

/// The kinds that name a subject.
const KINDS_WITH_SUBJECT: [ResourceKind; 3] =
    [("Schema", "schemas"), ("SubjectConfig", "subjectconfigs"), ("SchemaConsumer", "schemaconsumers")];
const REGISTRIES: [ResourceKind; 2] =
    [("SchemaRegistry", "schemaregistries"), ("ClusterSchemaRegistry", "clusterschemaregistries")];

/// Reads the cluster of the current kubeconfig context.
#[derive(Clone)]
pub struct ClusterReader {
    /// The namespace of resources that name none, if the user gave one.
    pub namespace: Option<String>,
}

pub struct Cluster {
    /// The namespace of the resources that name none.
    namespace: String,
    /// The cluster's resources that are related to the input.
    resources: Vec<Rc<Resource>>,
    pub notes: Vec<String>,
}

type Identity = (Kind, ObjectKey);

fn identity_of(resource: &Resource) -> Identity {
    (resource.kind.clone(), resource.key.clone())
}

fn resource_from_object(value: Value) -> Rc<Resource> {
    let text = |pointer| value.pointer(pointer).and_then(Value::as_str).unwrap_or_default();
    let name = [text("/metadata/namespace"), text("/metadata/name")].join("/");
    let name = format!("{} {} in the cluster", text("/kind"), name.trim_start_matches('/'));
    Resource::new(Document::without_file(value, name), ResourceSource::new(Path::new(CLUSTER_PATH), Role::Cluster))
}

impl ClusterReader {
    /// Reads the cluster's resources that are related to `input`, or to the subject `also` in any registry.
    pub async fn read(&self, input: &[Rc<Resource>], also: Option<&str>) -> Result<Cluster, CommandError> {
        let (server, mut all, mut notes) = (ApiServer::connect().await?, Vec::new(), Vec::new());
        for kind in KINDS_WITH_SUBJECT.into_iter().chain(REGISTRIES) {
            match server.list_objects(kind).await? {
                Some(listed) => all.extend(listed.into_iter().map(resource_from_object)),
                None if kind.0 == "Schema" => {
                    return Err(CommandError::Cluster(format!(
                        "Schema Registrar is not installed in the cluster at {}; check the current kubeconfig context",
                        server.url
                    )));
                }
                None => {
                    return Err(CommandError::Cluster(format!(
                        "the cluster at {} has no CRD for the kind {}; apply this release's CRDs",
                        server.url, kind.0
                    )));
                }
            }
        }
        if let Some(unknown) =
            all.iter().find(|resource| resource.kind == Kind::SchemaConsumer && resource.consumer().is_none())
        {
            return Err(CommandError::Cluster(format!(
                "cannot decode {}; use the release of schema-registrar that the cluster runs",
                unknown.document.file_name()
            )));
        }
        if all.iter().chain(input).any(
            |resource| matches!(&resource.object, TypedResource::Registry(registry) if registry.spec.selects_namespaces()),
        ) {
            all.extend(
                server.list_objects(("Namespace", "namespaces")).await?.into_iter().flatten().map(resource_from_object),
            );
        }
        let namespace = match &self.namespace {
            Some(namespace) => namespace.clone(),
            None => deployed_namespace(input, &all, &server.namespace)?,
        };
        if self.namespace.is_none() && input.iter().any(|resource| resource.is_reported() && lacks_namespace(resource))
        {
            notes.push(format!(
                "resources without a namespace are taken to be in {namespace:?}; --namespace sets another"
            ));
        }
        let mut cluster = Cluster { namespace, resources: all, notes };
        let placed = cluster.apply_cluster_state(input);
        cluster.resources = cluster.related_resources(&placed, also);
        cluster.add_config_maps(&placed, &server).await?;
        Ok(cluster)
    }
}

/// The ConfigMap that holds a resource's text. The names are validated, because they become part of a URL.
fn config_map_of(resource: &Resource) -> Option<ObjectKey> {
    let key = resource.key.sibling(&resource.text_and_references()?.spec.schema_from.as_ref()?.config_map_key_ref.name);
    (is_object_name(&key.namespace) && is_object_name(&key.name)).then_some(key)
}

fn lacks_namespace(resource: &Resource) -> bool {
    !resource.key.is_cluster_scoped() && resource.document.text("/metadata/namespace").is_empty()
}

/// GitOps tools set the namespace outside the manifests, so it is taken from the resources that are already deployed.
fn deployed_namespace(input: &[Rc<Resource>], all: &[Rc<Resource>], of_context: &str) -> Result<String, CommandError> {
    let names = |resource: &Resource| (resource.kind.clone(), resource.key.name.clone());
    let wanted: HashSet<_> = input
        .iter()
        .filter(|resource| resource.registry_key().is_some() && lacks_namespace(resource))
        .map(|resource| names(resource))
        .collect();
    let mut found: BTreeSet<_> = all
        .iter()
        .filter(|resource| wanted.contains(&names(resource)))
        .map(|resource| resource.key.namespace.as_str())
        .collect();
    // Another team may have a resource of the same name.
    let named = input
        .iter()
        .filter(|resource| resource.registry_key().is_some() && !lacks_namespace(resource))
        .map(|resource| resource.key.namespace.as_str());
    if !found.is_empty() {
        found.extend(named);
    }
    match found.first() {
        Some(only) if found.len() == 1 => Ok((*only).to_owned()),
        Some(_) if !found.contains(of_context) => Err(CommandError::Cluster(format!(
            "some resources name no namespace, and could belong to {}; select one with --namespace, or render the manifests first",
            found.into_iter().take(5).collect::<Vec<_>>().join(" or ")
        ))),
        _ => Ok(of_context.to_owned()),
    }
}

impl Cluster {
    /// Reads the ConfigMaps that hold schema texts. A denied read for a non-blocking consumer is only a note, so that
    /// it does not fail another team's check.
    async fn add_config_maps(&mut self, input: &[Rc<Resource>], server: &ApiServer) -> Result<(), CommandError> {
        let given: HashSet<_> = input
            .iter()
            .filter(|resource| resource.kind == Kind::ConfigMap)
            .map(|config_map| &config_map.key)
            .collect();
        let replaced: HashSet<_> = input.iter().map(|resource| identity_of(resource)).collect();
        let mut needed = BTreeMap::<_, bool>::new();
        for user in input.iter().chain(&self.resources) {
            let Some(key) = config_map_of(user).filter(|key| is_from_cluster(user) || !given.contains(key)) else {
                continue;
            };
            let is_optional = is_from_cluster(user)
                && user.consumer().is_some()
                && (replaced.contains(&identity_of(user)) || !blocks_in_cluster(user));
            *needed.entry(key).or_default() |= !is_optional;
        }
        for (key, is_required) in needed {
            let missing = || format!("this account may not get configmap {:?}", key.qualified());
            match server.config_map(&key).await? {
                Ok(found) => self.resources.extend(found.map(resource_from_object)),
                Err(Forbidden) if is_required => {
                    return Err(CommandError::Cluster(format!(
                        "{}, which holds a schema that the check needs; grant it that right",
                        missing()
                    )));
                }
                Err(Forbidden) => {
                    self.notes.push(format!("{}, so the consumer that uses it counts as ConfigMapNotFound", missing()))
                }
            }
        }
        Ok(())
    }

    /// Gives resources the namespace, the status and the namespace labels that they have in the cluster, and notes which
    /// registry resource they name there.
    pub fn apply_cluster_state(&self, input: &[Rc<Resource>]) -> Vec<Rc<Resource>> {
        let live: HashMap<_, _> = self.resources.iter().map(|resource| (identity_of(resource), resource)).collect();
        let place = |resource: &Rc<Resource>| {
            let (mut value, mut key) = (resource.document.value.clone(), resource.key.clone());
            if lacks_namespace(resource) && value["metadata"].is_object() {
                (value["metadata"]["namespace"], key.namespace) =
                    (self.namespace.clone().into(), self.namespace.clone());
            }
            let deployed = live.get(&(resource.kind.clone(), key));
            let live = deployed.map(|deployed| &deployed.document.value);
            if let Some(status) = live.and_then(|value| value.get("status")) {
                value["status"] = status.clone();
            }
            // An apply keeps the labels that others have set.
            if let Some(labels) = live
                .filter(|_| resource.kind == Kind::Namespace)
                .and_then(|value| value["metadata"]["labels"].as_object())
            {
                let own = value["metadata"]["labels"].as_object().cloned().unwrap_or_default();
                value["metadata"]["labels"] = labels.clone().into_iter().chain(own).collect();
            }
            let deployed_registry = deployed.and_then(|deployed| deployed.registry_key());
            let source = ResourceSource { deployed_registry, ..resource.source.clone() };
            Resource::new(resource.document.with_value(value), source)
        };
        input.iter().map(place).collect()
    }

    /// The resources of the input's subjects, those that they reference, and the registries and namespaces of all these.
    fn related_resources(&self, input: &[Rc<Resource>], also: Option<&str>) -> Vec<Rc<Resource>> {
        let catalog = Catalog::new(input.iter().chain(&self.resources).cloned().collect());
        let of_subject = |subject: &str| {
            KINDS_WITH_SUBJECT
                .map(|(kind, _)| catalog.of_subject(Kind::named(kind), subject).cloned().collect::<Vec<_>>())
                .concat()
        };
        let mut wanted: Vec<_> = also.map(of_subject).unwrap_or_default();
        for own in input {
            wanted.extend(catalog.resources_named(own.kind.clone(), own.key.clone()).cloned());
            let mut all =
                catalog.subject_of(own).and_then(Result::ok).map(|subject| of_subject(&subject)).unwrap_or_default();
            all.retain(|other| own.is_outside_project() || catalog.reach_same_registry(own, other) != Some(false));
            wanted.extend(all);
        }
        let mut seen = HashSet::new();
        wanted.retain(|resource| seen.insert(resource.id));
        let wanted: Vec<_> = wanted.iter().flat_map(|resource| catalog.dependency_closure(resource)).collect();
        let names: HashSet<_> = wanted.iter().map(|resource| identity_of(resource)).collect();
        let registries: HashSet<_> = wanted.iter().filter_map(|resource| resource.registry_key()).collect();
        let is_related = |resource: &&Rc<Resource>| match resource.kind {
            Kind::Namespace | Kind::ClusterSchemaRegistry => true,
            Kind::SchemaRegistry => registries.contains(&resource.key) || names.contains(&identity_of(resource)),
            _ => names.contains(&identity_of(resource)),
        };
        self.resources.iter().filter(is_related).cloned().collect()
    }

    /// Adds the cluster's resources to `resources`, except those that the input replaces and those in `removed`.
    pub fn add_cluster_resources(&self, resources: &mut Vec<Rc<Resource>>, removed: &[Rc<Resource>]) {
        resources.retain(|resource| resource.source.role != Role::Cluster);
        let is_deployed = |resource: &&Rc<Resource>| {
            !resource.is_outside_project() && resource.source.role != Role::Cluster && !is_from_cluster(resource)
        };
        let replaced: HashSet<_> =
            resources.iter().chain(removed).filter(is_deployed).map(|resource| identity_of(resource)).collect();
        let live: HashSet<_> = self.resources.iter().map(|resource| identity_of(resource)).collect();
        let mut others: Vec<_> =
            self.resources.iter().filter(|resource| !replaced.contains(&identity_of(resource))).cloned().collect();
        // A new resource for the same subject is a rename in the same namespace, but a conflict in another one.
        let catalog = Catalog::new(resources.iter().chain(&others).cloned().collect());
        let takes_over = |new: &Rc<Resource>, old: &Resource| {
            is_deployed(&new) && (new.key.namespace == old.key.namespace || live.contains(&identity_of(new)))
        };
        others.retain(|old| {
            let subject = catalog.subject_of(old).and_then(Result::ok).filter(|_| old.consumer().is_none());
            subject
                .is_none_or(|subject| !catalog.of_subject(old.kind.clone(), &subject).any(|new| takes_over(new, old)))
        });
        resources.extend(others);
    }

    /// The cluster's resources as the base for `head`. Counterparts of `head` are compared; the rest is only context.
    pub fn as_base(&self, head: &[Rc<Resource>]) -> Vec<Rc<Resource>> {
        let catalog = Catalog::new(head.iter().chain(&self.resources).cloned().collect());
        let names: HashSet<_> = head
            .iter()
            .filter(|resource| !resource.is_outside_project())
            .map(|resource| identity_of(resource))
            .collect();
        let is_continued = |old: &Resource| {
            let subject = catalog.subject_of(old).and_then(Result::ok).filter(|_| old.kind == Kind::Schema);
            let is_new = |new: &Rc<Resource>| {
                new.is_reported()
                    && !catalog.is_consumers_schema_file(new)
                    && (new.is_outside_project() || catalog.reach_same_registry(new, old) != Some(false))
            };
            names.contains(&identity_of(old))
                || subject.is_some_and(|subject| catalog.of_subject(Kind::Schema, &subject).any(is_new))
        };
        let convert = |old: &Rc<Resource>| match is_continued(old) {
            true => Resource::new(old.document.clone(), ResourceSource::new(Path::new(CLUSTER_PATH), Role::Manifest)),
            false => old.clone(),
        };
        self.resources.iter().map(convert).collect()
    }
}
