//! Applies the operator's registry rules to a [`Catalog`], a set of resources that were read from manifests.
//!
//! [`Bindings`] are the access rules, policies and global settings that apply to the users of a registry resource.

use std::rc::Rc;

use super::catalog::Catalog;
use super::kind::Kind;
use super::resource::Resource;
use crate::api::Level;
use crate::matching::{Labels, NAME_LABEL, Namespace};
use crate::reconcile::bindings::floors::Floors;
use crate::reconcile::bindings::none_access::NoneAccess;
use crate::reconcile::bindings::registries::{Access, Bindings, RegistryResource};
use crate::reconcile::bindings::request::Request;
use crate::reconcile::connection::registry_id::RegistryId;
use crate::reconcile::{Managed, ObjectKey};
use crate::registry::settings::LENIENT;
use crate::schema::Subject;

impl Catalog {
    /// The rules that this catalog has for the users of a registry resource. None for a resource of another kind.
    pub fn bindings<'a>(&'a self, registry: &'a Resource) -> Option<Bindings<'a>> {
        let others = self.binding_registries.iter().filter_map(|other| other.as_registry_resource());
        Some(Bindings::new(registry.as_registry_resource()?, others))
    }

    /// The rules for a Schema, a SubjectConfig or a consumer. None if its registry resource is not in the catalog.
    pub fn bindings_of(&self, user: &Resource) -> Option<Bindings<'_>> {
        let is_uncertain = |registry: &&Rc<Resource>| registry.may_not_be_deployed_with(user);
        // Of several with the same name, prefer one that is certainly deployed (false sorts first).
        let own = self.registries_of(user).min_by_key(is_uncertain)?;
        if self.binding_registries.iter().any(|other| is_uncertain(&other)) {
            // A ClusterSchemaRegistry that may not be deployed must not grant what a deployed one denies. So the
            // uncertain ones count only if no deployed one governs the registry.
            let deployed = self.binding_registries.iter().filter(|other| !is_uncertain(other));
            let bindings =
                Bindings::new(own.as_registry_resource()?, deployed.filter_map(|other| other.as_registry_resource()));
            if bindings.id.is_governed() {
                return Some(bindings);
            }
        }
        self.bindings(own)
    }

    pub fn registry_id(&self, user: &Resource) -> Option<RegistryId> {
        Some(self.bindings_of(user)?.id)
    }

    /// Maps a registry resource that [`Bindings`] returned back to its entry in this catalog.
    pub fn origin_of(&self, registry: &RegistryResource<'_>) -> Option<&Rc<Resource>> {
        self.binding_registries.iter().find(|resource| resource.is_origin_of(registry))
    }

    /// The other registry resources of this catalog whose rules or global settings bind the users of `registry`.
    pub fn registries_binding(&self, registry: &Resource) -> Vec<&Rc<Resource>> {
        let Some(bindings) = self.bindings(registry) else { return Vec::new() };
        let all = bindings.governing().chain(bindings.global_managers()).chain(bindings.global_sources());
        let all: Vec<_> = all.chain(bindings.level_sources(|other| other.writes())).collect();
        let others = self.binding_registries.iter().filter(|other| other.id != registry.id);
        others.filter(|other| all.iter().any(|binding| other.is_origin_of(binding))).collect()
    }

    /// Whether two resources compete for the subjects of one registry. None if the catalog lacks a registry resource.
    pub fn reach_same_registry(&self, one: &Resource, other: &Resource) -> Option<bool> {
        self.compare_registries(one, other, RegistryId::is_same)
    }

    /// Whether what one resource writes applies to the other. None if the catalog lacks a registry resource.
    pub fn share_settings(&self, one: &Resource, other: &Resource) -> Option<bool> {
        self.compare_registries(one, other, RegistryId::shares_settings)
    }

    /// Whether the settings that a registry resource writes reach a Schema or a SubjectConfig. None if the catalog lacks
    /// the registry resource of `user`, and that has another name.
    pub fn is_reached_by(&self, user: &Resource, registry: &Resource) -> Option<bool> {
        match self.registry_id(user) {
            Some(id) => Some(id.shares_settings(&self.bindings(registry)?.id)),
            None => (user.registry_key()?.name == registry.key.name).then_some(true),
        }
    }

    fn compare_registries(
        &self,
        one: &Resource,
        other: &Resource,
        compare: fn(&RegistryId, &RegistryId) -> bool,
    ) -> Option<bool> {
        if one.registry_key() == other.registry_key() {
            return Some(true);
        }
        Some(compare(&self.registry_id(one)?, &self.registry_id(other)?))
    }

    /// What the access rules say about a resource. None if its registry resource is not in the catalog.
    pub fn access_of(&self, user: &Resource, subject: &Subject) -> Option<Access> {
        let bindings = self.bindings_of(user)?;
        Some(bindings.access(Some(&self.namespace_of(user)), &request_of(user, subject)))
    }

    /// The levels below which a resource may not loosen its subject.
    pub fn floors_of(&self, user: &Resource, subject: &Subject) -> Option<Floors> {
        let namespace = self.namespace_of(user);
        let mut floors = self.bindings_of(user)?.floors(Some(&namespace), request_of(user, subject))?;
        for schema in self.of_subject(Kind::Schema, subject.as_str()) {
            // A namespace that the files do not show may be the same one.
            let is_elsewhere =
                namespace.name.as_ref().zip(self.namespace_of(schema).name).is_some_and(|(own, other)| *own != other);
            if is_elsewhere && self.reach_same_registry(user, schema) == Some(true) {
                floors.schemas.push((schema.key.clone(), schema.level()));
            }
        }
        Some(floors)
    }

    /// What the access rules would say if a resource set NONE.
    pub fn none_access(&self, user: &Resource, subject: &Subject) -> NoneAccess {
        let Some(bindings) = self.bindings_of(user) else { return NoneAccess::default() };
        let request = Request { level: Some(Level::None), ..request_of(user, subject) };
        NoneAccess::new(&bindings.access(Some(&self.namespace_of(user)), &request), self.floors_of(user, subject))
    }

    /// Whether the access rules would deny a Schema if it had `spec.override`.
    pub fn denies_override(&self, user: &Resource, subject: &str) -> bool {
        self.denies(user, subject, |request| request.overrides = true)
    }

    /// The same for `compatibilityPolicy: LENIENT`.
    pub fn denies_lenient(&self, user: &Resource, subject: &str) -> bool {
        self.denies(user, subject, |request| request.lenient_policy = Some(LENIENT))
    }

    fn denies(&self, user: &Resource, subject: &str, ask_for: impl Fn(&mut Request)) -> bool {
        let Some(bindings) = self.bindings_of(user) else { return false };
        let Some(schema) = user.schema() else { return false };
        let Ok(subject) = Subject::parse(subject) else { return false };
        let mut request = schema.request(&subject);
        ask_for(&mut request);
        bindings.access(Some(&self.namespace_of(user)), &request).is_denied()
    }

    /// Returns the name and labels of a resource's namespace. Both are unknown if the manifest names none, because Flux
    /// or Argo CD may then set it.
    pub fn namespace_of(&self, resource: &Resource) -> Namespace {
        match resource.document.text("/metadata/namespace") {
            "" => Namespace::default(),
            name => Namespace { name: Some(name.to_owned()), labels: self.namespace_labels(name) },
        }
    }

    /// None if the Namespace is not in the catalog, or if its labels are invalid.
    fn namespace_labels(&self, name: &str) -> Option<Labels> {
        let key = ObjectKey { namespace: String::new(), name: name.to_owned() };
        let namespace = self.resources_named(Kind::Namespace, key).next()?;
        let declared: Option<Labels> =
            serde_json::from_value(namespace.document.value["metadata"]["labels"].clone()).ok()?;
        let mut labels = declared.unwrap_or_default();
        // The API server adds this label to every Namespace.
        labels.insert(NAME_LABEL.to_owned(), name.to_owned());
        Some(labels)
    }
}

fn request_of(user: &Resource, subject: &Subject) -> Request {
    match (user.schema(), user.config()) {
        (Some(schema), _) => schema.request(subject),
        (_, Some(config)) => config.request(subject),
        // A consumer only needs its namespace to be admitted.
        _ => Request::default(),
    }
}
