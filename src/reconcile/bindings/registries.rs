//! Finds the registry resources whose rules apply to a Schema, and what they allow.
//!
//! A Schema names one registry resource, but others may point to the same registry. For example, a tenant's
//! SchemaRegistry may have the URL of a ClusterSchemaRegistry.

use std::borrow::Cow;

use super::access::{self, Denied, SharedWithProduction};
use super::floors::Floors;
use super::request::Request;
use crate::api::{AccessRule, Management, Role, SchemaRegistry};
use crate::matching::{Namespace, relative_to};
use crate::policy::{PolicyOrigin, PolicySet};
use crate::reconcile::connection::registry_id::{Address, RegistryId};
use crate::reconcile::{ObjectKey, context_of, key_of, registry_name};
use crate::registry::Implementation;
use crate::registry::products::Dialect;
use crate::registry::settings::LENIENT;

/// A SchemaRegistry or a ClusterSchemaRegistry.
pub struct RegistryResource<'a> {
    pub key: ObjectKey,
    pub object: &'a SchemaRegistry,
    pub address: Cow<'a, Address>,
    /// False if `object` has only those fields that could be decoded. Its rules are then unknown.
    pub is_complete: bool,
}

/// The rules for the users of one registry resource.
pub struct Bindings<'a> {
    /// The registry resource that the Schema names in `registryRef`.
    own: RegistryResource<'a>,
    /// The other registry resources, whichever registry they point to.
    others: Vec<RegistryResource<'a>>,
    /// Identifies the registry that `own` points to.
    pub id: RegistryId,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Access {
    Granted,
    Denied { by: ObjectKey, why: Denied },
    Unknown(UnknownRules),
}

/// A registry resource that binds a Schema, and cannot be decoded.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("{} cannot be decoded, so its rules for this registry are unknown; ask its owner to correct it", registry_name(.0))]
pub struct UnknownRules(pub ObjectKey);

impl Access {
    pub fn is_denied(&self) -> bool {
        matches!(self, Access::Denied { .. })
    }
}

impl RegistryResource<'_> {
    /// Describes a resource from its spec and status alone, without asking its registry.
    pub fn unprobed(object: &SchemaRegistry) -> RegistryResource<'_> {
        RegistryResource {
            key: key_of(object),
            object,
            address: Cow::Owned(Address::recorded(object)),
            is_complete: true,
        }
    }

    /// Whether the operator writes through this resource.
    pub fn writes(&self) -> bool {
        self.object.spec.management == Management::Full && self.object.spec.role != Some(Role::Replica)
    }

    fn context(&self) -> Option<&str> {
        context_of(&self.object.spec)
    }

    fn access_rules(&self) -> &[AccessRule] {
        self.object.spec.access.as_deref().unwrap_or_default()
    }

    /// Only Confluent answers a lookup from other contexts. Without a status, only Apicurio's URL shows the product.
    fn may_search_contexts(&self) -> bool {
        let detected = self.object.status.as_ref().and_then(|status| status.implementation.as_ref()?.name.parse().ok());
        matches!(detected, None | Some(Implementation::Confluent | Implementation::Unknown))
            && !self.address.is_apicurio()
    }

    /// Whether its status shows a release on which LOGICAL does not include LENIENT.
    fn has_strict_logical(&self) -> bool {
        let Some(found) = self.object.status.as_ref().and_then(|status| status.implementation.as_ref()) else {
            return false;
        };
        Dialect::of(found.name.parse().unwrap_or_default(), found.version.as_deref()).quirks.has_strict_logical
    }

    fn is_disposable(&self) -> bool {
        self.object.spec.disposable == Some(true)
    }

    fn access(&self, namespace: Option<&Namespace>, request: &Request) -> Access {
        if !self.is_complete {
            return Access::Unknown(UnknownRules(self.key.clone()));
        }
        // Without rules, a SchemaRegistry admits its namespace, and a ClusterSchemaRegistry admits nobody.
        if self.object.spec.access.is_none() && !self.key.is_cluster_scoped() {
            return Access::Granted;
        }
        let mut request = Cow::Borrowed(request);
        if request.lenient_policy.is_some_and(|policy| policy != LENIENT) && self.has_strict_logical() {
            request.to_mut().lenient_policy = None;
        }
        let result = match namespace {
            Some(namespace) => access::check(self.access_rules(), self.context(), namespace, &request),
            None => Err(Denied::Namespace),
        };
        match result {
            Ok(()) => Access::Granted,
            Err(why) => Access::Denied { by: self.key.clone(), why },
        }
    }

    pub fn policy_set(&self, origin: PolicyOrigin) -> PolicySet {
        let policies = self.object.spec.policies.as_slice().into();
        PolicySet { policies, context: self.context().map(str::to_owned), origin }
    }

    fn id_among(&self, others: &[RegistryResource<'_>]) -> RegistryId {
        let may_govern = others.iter().filter(|other| other.key.is_cluster_scoped() && !self.key.is_cluster_scoped());
        let addresses = may_govern.map(|other| (other.key.clone(), other.address.clone().into_owned()));
        RegistryId::new(self.address.clone().into_owned(), self.object.spec.role, addresses)
    }
}

impl<'a> Bindings<'a> {
    /// `around` has every ClusterSchemaRegistry. Only the sources of settings and levels also need the others.
    pub fn new(own: RegistryResource<'a>, around: impl Iterator<Item = RegistryResource<'a>>) -> Bindings<'a> {
        let others: Vec<_> = around.filter(|other| other.key != own.key).collect();
        Bindings { id: own.id_among(&others), own, others }
    }

    fn cluster_registries(&self) -> impl Iterator<Item = &RegistryResource<'a>> {
        self.others.iter().filter(|other| other.key.is_cluster_scoped())
    }

    fn has_same_registry(&self, other: &RegistryResource<'_>) -> bool {
        other.id_among(&self.others).is_same(&self.id)
    }

    /// The ClusterSchemaRegistries that govern the own resource.
    pub fn governing(&self) -> impl Iterator<Item = &RegistryResource<'a>> {
        self.cluster_registries().filter(|shared| self.id.is_governed_by(&shared.address))
    }

    /// The resources whose access rules and policies apply: the own one, and those that govern it.
    pub fn sources(&self) -> impl Iterator<Item = (&RegistryResource<'a>, PolicyOrigin)> {
        let governing = self.governing().map(|shared| (shared, PolicyOrigin::Shared));
        [(&self.own, PolicyOrigin::Own)].into_iter().chain(governing)
    }

    /// Fails if one of the [`sources`](Self::sources) cannot be decoded.
    pub fn require_known(&self) -> Result<(), UnknownRules> {
        match self.sources().find(|(source, _)| !source.is_complete) {
            Some((source, _)) => Err(UnknownRules(source.key.clone())),
            None => Ok(()),
        }
    }

    /// Whether the own and the governing rules permit a request. `namespace` is None if it does not exist.
    pub fn access(&self, namespace: Option<&Namespace>, request: &Request) -> Access {
        let own = self.own.access(namespace, request);
        if own != Access::Granted {
            return own;
        }
        if request.subjects.iter().any(|subject| is_in_context(subject))
            && let Some(shared) = self.shared_with_production()
        {
            return Access::Denied { by: self.own.key.clone(), why: Denied::Production(shared) };
        }
        // Several ClusterSchemaRegistries may govern one registry. `denied_by` finds a denial that no other one
        // overrules.
        let may_permit = |key: &ObjectKey| {
            self.governing().any(|shared| shared.key == *key && !shared.access(namespace, request).is_denied())
        };
        let denying_key = self.id.denied_by(may_permit);
        if let Some(denying) = self.governing().find(|shared| Some(&shared.key) == denying_key) {
            return denying.access(namespace, request);
        }
        match self.require_known() {
            Ok(()) => Access::Granted,
            Err(unknown) => Access::Unknown(unknown),
        }
    }

    /// The floors for a resource with this request, without those of Schemas. None if it may set any level that it declares.
    pub fn floors(&self, namespace: Option<&Namespace>, request: Request) -> Option<Floors> {
        let Access::Denied { by, .. } = self.access(namespace, &Request { undercuts: true, ..request }) else {
            return None;
        };
        let global = self.sources().find_map(|(source, _)| source.object.spec.global.as_ref()?.compatibility);
        Some(Floors { by, global, schemas: Vec::new() })
    }

    /// The ClusterSchemaRegistries whose clients would find the own one's drafts if they shared a server. None unless the
    /// own one is for previews: disposable, with rules for contexts.
    pub fn production_registries(&self) -> impl Iterator<Item = &RegistryResource<'a>> {
        let uses_whole_server = |resource: &RegistryResource<'_>| {
            resource.key.is_cluster_scoped() && resource.is_complete && resource.context().is_none()
        };
        let own = &self.own;
        let mut patterns = own.access_rules().iter().flat_map(|rule| rule.subjects.iter().flatten());
        let is_for_previews =
            own.is_disposable() && uses_whole_server(own) && patterns.any(|pattern| is_in_context(pattern));
        self.others.iter().filter(move |other| {
            is_for_previews && uses_whole_server(other) && !other.is_disposable() && other.may_search_contexts()
        })
    }

    /// Finds one of those with the own URL. A cluster id would not do, because all registries on one Kafka share it.
    pub fn shared_with_production(&self) -> Option<SharedWithProduction> {
        let on_same_server =
            self.production_registries().filter(|other| other.address.is_same_tenant(&self.own.address));
        on_same_server.map(|other| SharedWithProduction(other.key.clone())).min()
    }

    /// Whether an access rule lets the consumers of another namespace block changes to a subject. Rules that cannot
    /// be decoded are assumed to allow it.
    ///
    /// The consumer's own SchemaRegistry does not count, because its team could grant itself that right.
    pub fn lets_block(&self, consumers: &Namespace, subject: &str) -> bool {
        let grants = |source: &RegistryResource<'_>| {
            !source.is_complete || access::allows_blocking(source.access_rules(), source.context(), consumers, subject)
        };
        grants(&self.own) || self.cluster_registries().any(|shared| grants(shared) && self.has_same_registry(shared))
    }

    /// The ClusterSchemaRegistries that keep the own resource from changing the registry's global settings.
    pub fn global_managers(&self) -> impl Iterator<Item = &RegistryResource<'a>> {
        self.cluster_registries().filter(|shared| self.manages_global_settings(shared))
    }

    fn manages_global_settings(&self, other: &RegistryResource<'_>) -> bool {
        other.key.is_cluster_scoped()
            && !self.own.key.is_cluster_scoped()
            && other.address.has_global_settings_of(&self.own.address)
    }

    /// The resources whose `spec.global` the own subjects may inherit. If there are several, the oldest one writes it.
    pub fn global_sources(&self) -> Vec<&RegistryResource<'a>> {
        let writing = self.others.iter().filter(|other| {
            let spec = &other.object.spec;
            spec.global.is_some() && spec.management == Management::Full && other.context() == self.own.context()
        });
        if self.global_managers().next().is_some() {
            return writing.filter(|other| self.manages_global_settings(other)).collect();
        }
        let mut sources = Vec::new();
        if self.own.object.spec.global.is_some() {
            sources.push(&self.own);
        }
        let of_own_kind = writing.filter(|other| other.key.is_cluster_scoped() == self.own.key.is_cluster_scoped());
        sources.extend(of_own_kind.filter(|other| self.has_same_registry(other)));
        sources
    }

    /// The ClusterSchemaRegistries that keep the own resource from applying its `spec.levels`.
    pub fn level_managers(&self) -> impl Iterator<Item = &RegistryResource<'a>> {
        self.global_managers().chain(self.governing())
    }

    /// The resources whose `spec.levels` may apply to the own subjects. In each context, the oldest one writes them.
    /// Another resource counts only if it `writes`.
    pub fn level_sources(&self, writes: impl Fn(&RegistryResource<'_>) -> bool) -> Vec<&RegistryResource<'a>> {
        let has_levels = |source: &RegistryResource<'_>| !source.object.spec.levels.is_empty();
        let is_managed = self.level_managers().next().is_some();
        let is_shared = is_managed || self.own.key.is_cluster_scoped();
        let mut sources = Vec::new();
        if has_levels(&self.own) && !is_managed {
            sources.push(&self.own);
        }
        let entitled = self.others.iter().filter(|other| other.key.is_cluster_scoped() == is_shared);
        let writing = entitled.filter(|other| has_levels(other) && writes(other));
        sources.extend(writing.filter(|other| other.id_among(&self.others).shares_settings(&self.id)));
        sources
    }
}

fn is_in_context(subject: &str) -> bool {
    relative_to(None, subject).is_none()
}

/// Whether a Schema's override may bypass a SubjectConfig. `id` is None if the Schema's `registry` resource is not known.
///
/// Another namespace's level can be bypassed only on a shared registry, where access rules decide who may override.
pub fn may_override(schema: &ObjectKey, config: &ObjectKey, registry: &ObjectKey, id: Option<&RegistryId>) -> bool {
    config.namespace == schema.namespace || registry.is_cluster_scoped() || id.is_some_and(RegistryId::is_governed)
}

#[cfg(test)]
#[path = "registries_tests.rs"]
mod tests;
