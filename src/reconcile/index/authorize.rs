//! Checks that a resource may write: it is still current, and the access rules permit what it declares.

use std::sync::Arc;

use kube::core::PartialObjectMetaExt;

use crate::api::{Level, ManagedKind, Reason, SchemaRegistry};
use crate::reconcile::bindings::access::denial;
use crate::reconcile::bindings::floors::Floors;
use crate::reconcile::bindings::none_access::NoneAccess;
use crate::reconcile::bindings::registries::{Access, UnknownRules};
use crate::reconcile::bindings::request::Request;
use crate::reconcile::{Connection, Env, Managed, RegistryFailure, Result, is_paused, key_of};
use crate::schema::Subject;

impl Env {
    /// Whether a resource and its connection are unchanged since its reconcile began. If not, another one is queued.
    pub fn is_current<K: Managed>(&self, object: &K, connection: &Arc<Connection>) -> bool {
        // Without watches, as on the command line, the resources cannot change during the run.
        if !self.run.watches_resources {
            return true;
        }
        let key = key_of(object);
        let Some(cached) = self.metadata(K::KIND, &key) else { return false };
        let is_same_revision = cached.uid == object.meta().uid && cached.generation == object.meta().generation;
        if !is_same_revision || cached.deletion_timestamp.is_some() || is_paused(&cached.into_response_partial::<K>()) {
            return false;
        }

        let Some(registry) = self.registry(&key.namespace, object.registry_ref()) else { return false };
        let Ok(registry) = &registry.0 else { return false };
        !is_paused(registry) && self.connect(registry).is_ok_and(|current| Arc::ptr_eq(&current, connection))
    }

    /// Checks everything that a resource declares against the rules that bind the users of `registry`.
    pub fn authorize(&self, registry: &SchemaRegistry, object: &impl Managed, subject: &Subject) -> Result<()> {
        self.installation.allows(&key_of(registry))?;
        let request = object.request(subject);
        match self.access(registry, &key_of(object).namespace, &request) {
            Access::Granted => Ok(()),
            Access::Denied { by, why } => {
                Err(RegistryFailure::permanent(Reason::AccessDenied, denial(&by, request.kind, why)))
            }
            Access::Unknown(unknown) => Err(unknown.into()),
        }
    }

    /// The levels below which a resource may not loosen its subject.
    pub(crate) fn floors(&self, registry: &SchemaRegistry, object: &impl Managed, subject: &Subject) -> Option<Floors> {
        let request = object.request(subject);
        if self.run.is_authorized || (request.level.is_none() && !request.has_group) {
            return None;
        }
        self.floors_of_request(registry, &key_of(object).namespace, subject, request)
    }

    /// Whether a resource may set NONE. A command has no access rules here, and passes on what its files say.
    pub(crate) fn none_access(&self, object: &impl Managed, subject: &Subject) -> NoneAccess {
        if let Some(known) = self.repository_levels.none_access.get(subject.without_default_context()) {
            return known.clone();
        }
        let key = key_of(object);
        let request = Request { level: Some(Level::None), ..object.request(subject) };
        let ask = |registry: &SchemaRegistry| {
            let cluster_registries = self.resources.cluster_registries();
            let bindings = self.bindings(registry, &cluster_registries);
            let access = bindings.access(self.namespace(&key.namespace).as_ref(), &request);
            NoneAccess::new(&access, self.floors_of_request(registry, &key.namespace, subject, request.clone()))
        };
        self.with_registry(&key.registry(object.registry_ref()), ask).unwrap_or_default()
    }

    fn floors_of_request(
        &self,
        registry: &SchemaRegistry,
        namespace: &str,
        subject: &Subject,
        request: Request,
    ) -> Option<Floors> {
        let cluster_registries = self.resources.cluster_registries();
        let bindings = self.bindings(registry, &cluster_registries);
        let mut floors = bindings.floors(self.namespace(namespace).as_ref(), request)?;

        for key in self.claimants(ManagedKind::Schema, subject.without_default_context(), &bindings.id) {
            if key.namespace != namespace {
                let level = self.with_schema(&key, |schema| schema.spec.compatibility).flatten();
                floors.schemas.push((key, level));
            }
        }
        Some(floors)
    }

    /// Evaluates the access rules of `registry`, and of the ClusterSchemaRegistries that point to the same registry.
    pub(crate) fn access(&self, registry: &SchemaRegistry, namespace: &str, request: &Request) -> Access {
        if self.run.is_authorized {
            return Access::Granted;
        }
        let cluster_registries = self.resources.cluster_registries();
        self.bindings(registry, &cluster_registries).access(self.namespace(namespace).as_ref(), request)
    }
}

/// Access rules that cannot be decoded are a transient error of the registry: changes wait, and resources that are in
/// sync stay Ready.
impl From<UnknownRules> for RegistryFailure {
    fn from(unknown: UnknownRules) -> RegistryFailure {
        let is_transient = true;
        RegistryFailure::of_registry(Reason::InvalidResource, unknown.to_string(), is_transient)
    }
}
