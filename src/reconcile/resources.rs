//! The resources that a reconcile reads: watch caches in the operator, manifests in a one-shot run.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::ConfigMap;

use super::consumer::rollout::{Pod, PodsError};
use super::{CachedConsumer, CachedSchema, Guarded, InputError, ObjectKey};
use crate::api::{KeyRef, PodSelector, SchemaRegistry, SubjectConfig};
use crate::schema::encoding::decode;

/// The entries of `data` and `binaryData`.
pub fn entries(config_map: ConfigMap) -> BTreeMap<String, Vec<u8>> {
    let text = config_map.data.into_iter().flatten().map(|(key, value)| (key, value.into_bytes()));
    text.chain(config_map.binary_data.into_iter().flatten().map(|(key, value)| (key, value.0))).collect()
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct NamespaceInfo {
    pub labels: BTreeMap<String, String>,
    pub is_terminating: bool,
}

/// A read-only, live view of the resources. A reconcile reads them again after it has waited.
pub trait Resources: Send + Sync {
    fn registry(&self, key: &ObjectKey) -> Option<Arc<Guarded<SchemaRegistry>>>;
    /// Both kinds of registry resource.
    fn registries(&self) -> Vec<Arc<Guarded<SchemaRegistry>>>;

    fn cluster_registries(&self) -> Vec<Arc<Guarded<SchemaRegistry>>>;
    fn namespace(&self, name: &str) -> Option<Arc<NamespaceInfo>>;
    fn config(&self, key: &ObjectKey) -> Option<Arc<Guarded<SubjectConfig>>>;
    fn schema(&self, key: &ObjectKey) -> Option<Arc<Guarded<CachedSchema>>>;
    fn schemas(&self) -> Vec<Arc<Guarded<CachedSchema>>>;
    fn consumer(&self, key: &ObjectKey) -> Option<Arc<Guarded<CachedConsumer>>>;
    /// Lists the pods of a consumer. Only the operator can.
    fn pods<'a>(
        &'a self,
        _namespace: &'a str,
        _selector: &'a PodSelector,
    ) -> BoxFuture<'a, Result<Vec<Pod>, PodsError>> {
        Box::pin(std::future::ready(Err(PodsError::Unavailable)))
    }
    /// Reads the text that `spec.schemaFrom` names.
    fn schema_text<'a>(
        &'a self,
        namespace: &'a str,
        source: &'a KeyRef,
    ) -> BoxFuture<'a, Result<SchemaText, InputError>>;
    /// Whether `version` is known to be the newest resourceVersion of a ConfigMap.
    fn is_config_map_current(&self, key: &ObjectKey, version: Option<&str>) -> bool;
    /// Whether a watched namespace cannot be listed, so that its resources are unknown.
    fn is_incomplete(&self) -> bool {
        false
    }
}

/// A schema's text, and the resourceVersion of the ConfigMap that holds it.
pub type SchemaText = (String, Option<String>);

/// Extracts a schema's text from a ConfigMap.
pub fn schema_text(config_map: Option<ConfigMap>, source: &KeyRef) -> Result<SchemaText, InputError> {
    let KeyRef { name, key } = source.clone();
    let Some(config_map) = config_map else { return Err(InputError::ConfigMapNotFound(name)) };
    let version = config_map.metadata.resource_version.clone();
    let Some(bytes) = entries(config_map).remove(&key) else { return Err(InputError::KeyNotFound { name, key }) };
    Ok((decode(&bytes).ok_or(InputError::NotText { name, key })?, version))
}
