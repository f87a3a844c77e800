//! Identifies a resource, and reads the metadata that affects reconciling.

use kube::{Resource, ResourceExt};

use crate::api::PAUSED_ANNOTATION;

/// A resource: namespace and name.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ObjectKey {
    /// Its namespace.
    pub namespace: String,
    /// Its name.
    pub name: String,
}

impl ObjectKey {
    /// Another object in the same namespace.
    pub(crate) fn sibling(&self, name: &str) -> ObjectKey {
        ObjectKey { namespace: self.namespace.clone(), name: name.to_owned() }
    }
}

pub fn key_of<K: Resource>(object: &K) -> ObjectKey {
    ObjectKey { namespace: object.namespace().unwrap_or_default(), name: object.name_any() }
}

/// Whether the paused annotation is set. Any value except `false` counts, so that a typo in an emergency still pauses.
pub fn is_paused(object: &impl ResourceExt) -> bool {
    object.annotations().get(PAUSED_ANNOTATION).is_some_and(|paused| !paused.eq_ignore_ascii_case("false"))
}
