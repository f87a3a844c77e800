//! Writes a status onto exactly the object that was observed.
//!
//! Uses forced server-side apply with the observed resourceVersion, because a UID in the patch is ignored and the
//! status could land on a recreated object. After a conflict, a live read decides whether to retry.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, ObjectMeta};
use kube::api::{DynamicObject, GetParams, Patch, PatchParams};
use kube::core::{PartialObjectMeta, Request};
use kube::{Api, Resource};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tokio::sync::Semaphore;

use crate::api::{RegistryRef, condition};
use crate::reconcile::common::state::parse_resource_version;
use crate::reconcile::{WrittenStatus, one_line};

/// Our name as a field manager.
pub const MANAGER: &str = "schema-registrar";

const METADATA_ONLY: &str = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";

const TIMEOUT: Duration = Duration::from_secs(15);

/// Bounds concurrent writes. Each needs its own HTTP/1.1 connection, and hundreds of TLS handshakes during a registry
/// outage would overload the API server.
const MAX_CONCURRENT: usize = 32;
static PERMITS: Semaphore = Semaphore::const_new(MAX_CONCURRENT);

/// The number of conflicts after which the write fails and is requeued.
const TRIES: usize = 4;

pub trait Object: Resource<DynamicType = ()> + Clone + DeserializeOwned + std::fmt::Debug {}

impl<K: Resource<DynamicType = ()> + Clone + DeserializeOwned + std::fmt::Debug> Object for K {}

/// Whether a status must be written even if the spec has changed meanwhile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Importance<'a> {
    /// The status only describes the observed spec, so it can be dropped.
    Current,
    /// The status is the only record of a write to this registry, so it must be written, unless the spec now names
    /// another one. That registry would seem to have lost the recorded ids.
    ReportsWrite(&'a RegistryRef),
}

/// Why a status could not be written.
#[derive(Debug, thiserror::Error)]
pub enum StatusError {
    #[error("{}", describe(.0))]
    Api(#[source] kube::Error),
    #[error(
        "the CRD lacks a field of this status, so it is not stored and changes wait; apply this release's CRDs ({0})"
    )]
    OutdatedCrd(String),
    #[error("the API server did not answer within {} s", TIMEOUT.as_secs())]
    Timeout,
    #[error("the object changed {TRIES} times while the status was being written")]
    Busy,
}

impl From<kube::Error> for StatusError {
    fn from(error: kube::Error) -> StatusError {
        match error {
            // Only the message tells this from an outage: both are HTTP 500.
            kube::Error::Api(status) if status.message.contains("field not declared in schema") => {
                StatusError::OutdatedCrd(one_line(&status.message, 300))
            }
            error => StatusError::Api(error),
        }
    }
}

/// The API server's message, with a hint.
fn describe(error: &kube::Error) -> String {
    let kube::Error::Api(status) = error else {
        return format!("cannot reach the API server to write the status: {error}");
    };
    let hint = match status.code {
        401 => "; the operator's token is no longer valid, so check its ServiceAccount and restart it",
        403 => "; check the chart's ClusterRole and its binding",
        _ => "",
    };
    format!("the API server rejected the status ({}): {}{hint}", status.code, status.message)
}

/// Writes the status. Returns None if the object was deleted or edited, which triggers its own reconcile. `written` is
/// this process's previous status write to the object.
pub async fn write<K: Object, S: Serialize>(
    api: &Api<K>,
    observed: &ObjectMeta,
    written: Option<&WrittenStatus<S>>,
    status: S,
    importance: Importance<'_>,
) -> Result<Option<WrittenStatus<S>>, StatusError> {
    let name = observed.name.clone().unwrap_or_default();
    let mut version = observed.resource_version.clone().unwrap_or_default();
    // The cache may not show our last write yet.
    if let Some(written) = written
        && parse_resource_version(Some(&version)) < written.version
    {
        version = written.version.to_string();
    }

    for _ in 0..TRIES {
        match with_timeout(apply(api, &name, &version, &status)).await {
            Ok(applied) => {
                let version = parse_resource_version(applied.metadata.resource_version.as_deref());
                return Ok(Some(WrittenStatus::new(version, &status)));
            }
            Err(StatusError::Api(kube::Error::Api(answer))) if answer.is_conflict() => {}
            Err(StatusError::Api(kube::Error::Api(answer))) if answer.is_not_found() => return Ok(None),
            Err(error) => return Err(error),
        }

        let Some(live) = with_timeout(get_untyped(api, &name)).await? else { return Ok(None) };
        let same_object = live.metadata.uid == observed.uid;
        let same_spec = live.metadata.generation == observed.generation;
        let is_still_needed = match importance {
            Importance::Current => same_spec,
            Importance::ReportsWrite(registry) => same_spec || live.data["spec"]["registryRef"] == json!(registry),
        };
        if !same_object || !is_still_needed {
            return Ok(None);
        }
        version = live.metadata.resource_version.unwrap_or_default();
    }
    Err(StatusError::Busy)
}

/// Writes the status unless the object has changed in any way. Returns whether it did.
pub async fn write_if_unchanged<K: Object, S: Serialize>(
    api: &Api<K>,
    observed: &ObjectMeta,
    status: &S,
) -> Result<bool, StatusError> {
    let name = observed.name.as_deref().unwrap_or_default();
    let version = observed.resource_version.as_deref().unwrap_or_default();
    match with_timeout(apply(api, name, version, status)).await {
        Err(StatusError::Api(kube::Error::Api(answer))) if answer.is_conflict() || answer.is_not_found() => Ok(false),
        result => result.map(|_| true),
    }
}

/// Removes a status that another field manager wrote. Applying ours would leave that manager's fields in place.
pub async fn clear<K: Object>(api: &Api<K>, observed: &ObjectMeta) -> Result<(), StatusError> {
    let patch = Patch::Merge(json!({"metadata": {"resourceVersion": observed.resource_version}, "status": null}));
    with_timeout(send(api, observed.name.as_deref().unwrap_or_default(), &PatchParams::default(), &patch))
        .await
        .map(drop)
}

/// Replaces only the conditions, even of an object that cannot be decoded. The condition that records a
/// registry's lost schema ids is kept.
///
/// Applies the whole live status, because a merge patch would leave fields with a manager that [`write`] cannot remove.
pub async fn write_conditions<K: Object>(
    api: &Api<K>,
    observed: &ObjectMeta,
    generation: i64,
    conditions: &[Condition],
) -> Result<(), StatusError> {
    let name = observed.name.as_deref().unwrap_or_default();
    let Some(mut live) = with_timeout(get_untyped(api, name)).await? else { return Ok(()) };
    if live.metadata.uid != observed.uid || live.metadata.generation != observed.generation {
        return Ok(());
    }
    let mut status = live.data.get_mut("status").map(Value::take).filter(Value::is_object).unwrap_or_else(|| json!({}));
    status["observedGeneration"] = json!(generation);
    let earlier = status["conditions"].as_array().into_iter().flatten();
    let loss = earlier.filter(|earlier| earlier["type"] == condition::LOSS_RECORDED).cloned();
    status["conditions"] = conditions.iter().map(|new| json!(new)).chain(loss).collect();
    let version = live.metadata.resource_version.unwrap_or_default();
    with_timeout(apply(api, name, &version, &status)).await.map(|_| ())
}

/// Gets an object that may not decode into its type.
async fn get_untyped<K: Object>(api: &Api<K>, name: &str) -> Result<Option<DynamicObject>, kube::Error> {
    let request =
        Request::new(api.resource_url()).get(name, &GetParams::default()).map_err(kube::Error::BuildRequest)?;
    match api.clone().into_client().request(request).await {
        Err(kube::Error::Api(answer)) if answer.is_not_found() => Ok(None),
        answer => answer.map(Some),
    }
}

/// Applies a status at a resourceVersion.
async fn apply<K: Object, S: Serialize>(
    api: &Api<K>,
    name: &str,
    version: &str,
    status: &S,
) -> Result<PartialObjectMeta<K>, kube::Error> {
    let object = json!({
        "apiVersion": K::api_version(&()),
        "kind": K::kind(&()),
        "metadata": { "name": name, "resourceVersion": version },
        "status": status,
    });
    send(api, name, &PatchParams::apply(MANAGER).force(), &Patch::Apply(&object)).await
}

/// Patches the status. Requests only metadata in the response, to avoid transferring the schema text.
async fn send<K: Object>(
    api: &Api<K>,
    name: &str,
    params: &PatchParams,
    patch: &Patch<impl Serialize>,
) -> Result<PartialObjectMeta<K>, kube::Error> {
    let request = Request::new(api.resource_url()).patch_subresource("status", name, params, patch);
    let mut request = request.map_err(kube::Error::BuildRequest)?;
    request.headers_mut().insert(http::header::ACCEPT, http::HeaderValue::from_static(METADATA_ONLY));
    api.clone().into_client().request(request).await
}

/// Runs a request to the API server within the limits on concurrency and time.
pub async fn with_timeout<T>(call: impl Future<Output = Result<T, kube::Error>>) -> Result<T, StatusError> {
    // The timeout excludes the wait for a permit.
    let _permit = PERMITS.acquire().await;
    match tokio::time::timeout(TIMEOUT, call).await {
        Ok(result) => result.map_err(StatusError::from),
        Err(_) => Err(StatusError::Timeout),
    }
}

#[cfg(test)]
mod tests {
    use kube::core::Status;

    use super::*;

    #[test]
    fn rejected_status_write_gives_a_one_line_error_with_a_hint() {
        let refused = |code: u16, message: &str| {
            let status = Status { code, message: message.into(), ..Status::default() };
            StatusError::Api(kube::Error::Api(Box::new(status))).to_string()
        };
        assert_eq!(
            refused(401, "Unauthorized"),
            "the API server rejected the status (401): Unauthorized; the operator's token is no longer valid, so check its ServiceAccount and restart it"
        );
        assert_eq!(
            refused(422, "status.id: Invalid value"),
            "the API server rejected the status (422): status.id: Invalid value"
        );
    }
}
