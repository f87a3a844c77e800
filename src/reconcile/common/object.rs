//! Identifies a resource, and reads the metadata that affects reconciling.

use kube::{Resource, ResourceExt};

use crate::api::{PAUSED_ANNOTATION, RegistryKind, RegistryRef};

/// A resource: namespace and name.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ObjectKey {
    pub namespace: String,
    pub name: String,
}

impl ObjectKey {
    /// A ClusterSchemaRegistry has an empty namespace.
    pub(crate) fn is_cluster_scoped(&self) -> bool {
        self.namespace.is_empty()
    }

    /// The registry resource that this object references.
    pub(crate) fn registry(&self, reference: &RegistryRef) -> ObjectKey {
        match reference.kind {
            RegistryKind::SchemaRegistry => self.sibling(&reference.name),
            RegistryKind::ClusterSchemaRegistry => ObjectKey { namespace: String::new(), name: reference.name.clone() },
        }
    }

    /// The key as `namespace/name`.
    pub(crate) fn qualified(&self) -> String {
        format!("{}/{}", self.namespace, self.name)
    }

    /// Another object in the same namespace.
    pub(crate) fn sibling(&self, name: &str) -> ObjectKey {
        ObjectKey { namespace: self.namespace.clone(), name: name.to_owned() }
    }
}

/// The kind and name of a registry resource, for messages.
pub fn registry_name(key: &ObjectKey) -> String {
    format!("{}SchemaRegistry {:?}", if key.is_cluster_scoped() { "Cluster" } else { "" }, key.name)
}

pub fn key_of<K: Resource>(object: &K) -> ObjectKey {
    ObjectKey { namespace: object.namespace().unwrap_or_default(), name: object.name_any() }
}

/// Whether the paused annotation is set. Any value except `false` counts, so that a typo in an emergency still pauses.
pub fn is_paused(object: &impl ResourceExt) -> bool {
    object.annotations().get(PAUSED_ANNOTATION).is_some_and(|paused| !paused.eq_ignore_ascii_case("false"))
}
