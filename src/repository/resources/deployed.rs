//! What the status of a resource from the cluster says about it. No IO.

use std::path::Path;

use super::resource::Resource;
use crate::api::{Enforcement, Reason, SchemaStatus};
use crate::reconcile::has_reason;

/// The path of a resource that comes from the cluster. Files have absolute paths.
pub const CLUSTER_PATH: &str = "cluster";

pub fn is_from_cluster(resource: &Resource) -> bool {
    resource.source.path == Path::new(CLUSTER_PATH)
}

/// Whether a SchemaConsumer may stop a version that it cannot read. Its status decides, or its spec if that is newer.
pub fn blocks_in_cluster(resource: &Resource) -> bool {
    let Some(consumer) = resource.consumer() else { return false };
    let current_status =
        consumer.status.as_ref().filter(|status| status.observed_generation == consumer.metadata.generation);
    let enforcement = current_status.and_then(|status| status.enforcement).unwrap_or(consumer.spec.enforcement());
    is_active(resource) && enforcement == Enforcement::Block
}

/// False for a consumer of the cluster that the operator does not count, because no registry admits it.
pub fn is_active(resource: &Resource) -> bool {
    let Some(spec) = resource.consumer().map(|consumer| &consumer.spec) else { return true };
    // A blocking consumer still counts while its SchemaRegistry is missing. With a ClusterSchemaRegistry it does not,
    // because there RegistryNotFound may also mean that the namespace is not admitted.
    let counts_without_registry =
        spec.enforcement() == Enforcement::Block && resource.registry_key().is_some_and(|key| !key.is_cluster_scoped());
    !reports_reason(resource, Reason::AccessDenied)
        && (counts_without_registry || !reports_reason(resource, Reason::RegistryNotFound))
}

/// Whether it is a SchemaConsumer from the cluster with this reason in its status conditions.
pub fn reports_reason(resource: &Resource, reason: Reason) -> bool {
    let status = resource.consumer().and_then(|consumer| consumer.status.as_ref());
    is_from_cluster(resource) && status.is_some_and(|status| has_reason(&status.conditions, reason))
}

/// Whether a status says that its Schema's text is the subject's latest version.
pub fn is_latest(status: &SchemaStatus) -> bool {
    status.candidate.is_none()
        && status.last_applied.as_ref().is_some_and(|applied| Some(applied.version) == status.latest_version)
}

/// Why the text of a Schema in the cluster may not be its subject's latest version.
pub fn why_text_may_be_outdated(resource: &Resource) -> Option<String> {
    if !is_from_cluster(resource) {
        return None;
    }
    let schema = resource.schema()?;
    let status = schema.status.as_ref();
    let is_latest =
        status.is_some_and(|status| status.observed_generation == schema.metadata.generation && is_latest(status));
    if is_latest {
        return None;
    }

    let reason = status.and_then(|status| status.conditions.first()).map_or("not reconciled", |ready| &ready.reason);
    let name = resource.document.file_name();
    Some(format!("{name} is {reason}, so its text may not be the latest version; add --registry, or --against-git"))
}
