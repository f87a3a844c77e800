//! Applies access rules to resources, including those that reach a shared registry through their own SchemaRegistry.

use std::sync::Arc;

use kube::core::PartialObjectMetaExt;

use crate::api::{
    AnyDeletionPolicy, ConfigDeletionPolicy, DeletionPolicy, ManagedKind, Reason, RegistryRef, Schema, SchemaRegistry,
    SubjectConfig,
};
use crate::reconcile::bindings::access::{self, Denied, Request};
use crate::reconcile::{
    Connection, Env, ObjectKey, RegistryFailure, Result, context_of, is_paused, key_of, registry_name,
};
use crate::schema::Subject;

/// A resource that manages a subject.
pub trait Managed: kube::Resource<DynamicType = ()> {
    const KIND: ManagedKind;

    fn registry_ref(&self) -> &RegistryRef;

    /// The permissions that the resource needs, besides access to its own subject.
    fn request(&self, subject: &Subject) -> Request;
}

impl Managed for Schema {
    const KIND: ManagedKind = ManagedKind::Schema;

    fn registry_ref(&self) -> &RegistryRef {
        &self.spec.registry_ref
    }

    fn request(&self, _: &Subject) -> Request {
        Request {
            level: self.spec.compatibility,
            overrides: self.spec.breaking_change.is_some(),
            deletion: match self.spec.deletion_policy.unwrap_or_default() {
                DeletionPolicy::Retain => AnyDeletionPolicy::Retain,
                DeletionPolicy::SoftDelete => AnyDeletionPolicy::SoftDelete,
                DeletionPolicy::HardDelete => AnyDeletionPolicy::HardDelete,
            },
            ..Request::default()
        }
    }
}

impl Managed for SubjectConfig {
    const KIND: ManagedKind = ManagedKind::SubjectConfig;

    fn registry_ref(&self) -> &RegistryRef {
        &self.spec.registry_ref
    }

    fn request(&self, subject: &Subject) -> Request {
        let spec = &self.spec;
        let group = spec.compatibility_group.as_ref().filter(|it| !it.is_empty()).map(|_| "compatibilityGroup");
        let lenient =
            (spec.compatibility_policy.as_deref() == Some("LENIENT")).then_some("compatibilityPolicy: LENIENT");
        Request {
            kind: ManagedKind::SubjectConfig,
            subjects: spec.alias.iter().filter(|it| !it.is_empty()).map(|it| subject.qualify(it)).collect(),
            level: spec.compatibility,
            weakens_check: group.or(lenient),
            mode: spec.mode,
            overrides: false,
            deletion: match spec.deletion_policy.unwrap_or_default() {
                ConfigDeletionPolicy::Retain => AnyDeletionPolicy::Retain,
                ConfigDeletionPolicy::Reset => AnyDeletionPolicy::Reset,
            },
        }
    }
}

/// The message for a request that the rules of `by` deny.
pub fn denial(by: &ObjectKey, kind: ManagedKind, denied: Denied) -> String {
    let by = registry_name(by);
    match denied {
        Denied::Namespace => format!(
            "this registry is restricted by {by}, which does not admit this namespace; ask its owner for an access rule"
        ),
        Denied::Subject(subject) => format!(
            "{by} does not allow a {kind:?} for subject {subject:?} in this namespace; ask its owner for an access rule"
        ),
        Denied::Value(value) => {
            format!("{by} does not allow {value} for this subject; change the spec, or ask its owner to allow it")
        }
    }
}

impl Env {
    /// Whether a resource and its connection are unchanged since its reconcile began. If not, another one is queued.
    pub fn is_current<K: Managed>(&self, object: &K, connection: &Arc<Connection>) -> bool {
        if self.mode.has_fixed_input() {
            return true;
        }
        let (key, then) = (key_of(object), object.meta());
        let Some(now) = self.metadata(K::KIND, &key) else { return false };
        let registry = self.registry(&key.namespace, object.registry_ref()).filter(|it| !is_paused(&**it));
        let present = registry.and_then(|registry| self.connect(registry.0.as_ref().ok()?).ok());
        (&now.uid, now.generation, &now.deletion_timestamp) == (&then.uid, then.generation, &None)
            && !is_paused(&now.into_response_partial::<K>())
            && present.is_some_and(|present| Arc::ptr_eq(&present, connection))
    }

    /// Checks everything that a resource declares against the rules of `registry`.
    pub fn authorize(&self, registry: &SchemaRegistry, object: &impl Managed, subject: &Subject) -> Result<()> {
        self.installation.allows(&key_of(registry))?;
        let mut request = object.request(subject);
        request.subjects.insert(0, subject.without_default_context().to_owned());
        self.check_access(registry, &key_of(object).namespace, &request)
            .map_err(|(by, denied)| RegistryFailure::permanent(Reason::AccessDenied, denial(&by, request.kind, denied)))
    }

    /// The registry's own rules must permit the request, and so must the ClusterSchemaRegistries that govern it.
    pub fn check_access(
        &self,
        registry: &SchemaRegistry,
        namespace: &str,
        request: &Request,
    ) -> Result<(), (ObjectKey, Denied)> {
        // The command line or the webhook checks access, if it knows the namespace.
        if self.mode.has_fixed_input() {
            return Ok(());
        }
        let check = |registry: &SchemaRegistry| {
            let rules = registry.spec.access.as_deref().unwrap_or_default();
            let labels = self.resources.namespace(namespace).ok_or(Denied::Namespace);
            labels
                .and_then(|it| access::check(rules, context_of(&registry.spec), &it.labels, request))
                .map_err(|denied| (key_of(registry), denied))
        };
        if registry.spec.access.is_some() || key_of(registry).is_cluster_scoped() {
            check(registry)?;
        }
        let check_shared = |key: &ObjectKey| self.with_registry(key, check).unwrap_or(Ok(()));
        self.registry_id(registry).denied_by(|key| check_shared(key).is_ok()).map_or(Ok(()), check_shared)
    }
}
