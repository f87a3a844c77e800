//! Reads resources from the API server of the current kubeconfig context. It only lists and gets.

use std::time::Duration;

use kube::api::{DynamicObject, ListParams};
use kube::core::{ApiResource, GroupVersionKind};
use kube::{Api, Client, Config};
use serde_json::{Value, json};

use crate::api::GROUP;
use crate::api::{ACCEPT_IDENTITY_ANNOTATION, DELETED_IDS_ANNOTATION};
use crate::reconcile::ObjectKey;
use crate::repository::cluster::client::api_server_client;
use crate::repository::error::CommandError;

const TIMEOUT: Duration = Duration::from_secs(30);
const PAGE: u32 = 200;

/// A kind with its plural.
pub type ResourceKind = (&'static str, &'static str);

pub struct Forbidden;

pub struct ApiServer {
    client: Client,
    pub url: String,
    /// The namespace of the kubeconfig context.
    pub namespace: String,
}

impl ApiServer {
    pub async fn connect() -> Result<ApiServer, CommandError> {
        let config = Config::infer().await.map_err(|_| {
            CommandError::Cluster(
                "found no kubeconfig with a current context; set KUBECONFIG, or run kubectl config use-context".into(),
            )
        })?;
        let (url, namespace) = (
            config
                .cluster_url
                .authority()
                .map(|authority| authority.as_str().rsplit('@').next().unwrap_or_default().to_owned()),
            config.default_namespace.clone(),
        );
        let client = api_server_client(config)
            .map_err(|error| CommandError::Cluster(format!("cannot use the current kubeconfig context: {error}")))?;
        Ok(ApiServer { client, url: url.unwrap_or_default(), namespace })
    }

    /// All objects of a kind, in all namespaces. None if the kind is not installed.
    pub async fn list_objects(&self, kind: ResourceKind) -> Result<Option<Vec<Value>>, CommandError> {
        let api = Api::<DynamicObject>::all_with(self.client.clone(), &api_resource(kind));
        let (mut all, mut params) = (Vec::new(), ListParams::default().limit(PAGE));
        loop {
            let page = match tokio::time::timeout(TIMEOUT, api.list(&params)).await.map_err(|_| self.timed_out())? {
                Ok(page) => page,
                Err(kube::Error::Api(status)) if status.code == 404 => return Ok(None),
                Err(error) => {
                    return Err(self
                        .request_error(&format!("list {} in all namespaces", qualified_resource_name(kind)), &error));
                }
            };
            all.extend(page.items.into_iter().map(|item| to_value(item, kind)));
            params.continue_token = page.metadata.continue_.filter(|token| !token.is_empty());
            if params.continue_token.is_none() {
                return Ok(Some(all));
            }
        }
    }

    pub async fn config_map(&self, key: &ObjectKey) -> Result<Result<Option<Value>, Forbidden>, CommandError> {
        const KIND: ResourceKind = ("ConfigMap", "configmaps");
        let api = Api::<DynamicObject>::namespaced_with(self.client.clone(), &key.namespace, &api_resource(KIND));
        match tokio::time::timeout(TIMEOUT, api.get_opt(&key.name)).await.map_err(|_| self.timed_out())? {
            Ok(found) => Ok(Ok(found.map(|object| to_value(object, KIND)))),
            Err(kube::Error::Api(status)) if status.code == 403 => Ok(Err(Forbidden)),
            Err(error) => Err(self.request_error(&format!("get configmap {:?}", key.qualified()), &error)),
        }
    }

    fn timed_out(&self) -> CommandError {
        CommandError::Cluster(format!(
            "the API server at {} did not respond within {} s; check the current kubeconfig context",
            self.url,
            TIMEOUT.as_secs()
        ))
    }

    fn request_error(&self, action: &str, error: &kube::Error) -> CommandError {
        CommandError::Cluster(match error {
            kube::Error::Api(status) if status.code == 403 => {
                format!(
                    "this account may not {action}, so some could be missed; grant it that right (docs/guides/pull-requests.md has a ClusterRole)"
                )
            }
            kube::Error::Api(status) if status.code == 401 => format!(
                "the API server at {} rejected the credentials of the current kubeconfig context; log in again",
                self.url
            ),
            kube::Error::Api(status) => {
                format!("cannot {action}: the API server answered {} ({})", status.code, status.message)
            }
            error => {
                format!("cannot reach the API server at {} ({error}); check the current kubeconfig context", self.url)
            }
        })
    }
}

fn is_built_in_kind((kind, _): ResourceKind) -> bool {
    matches!(kind, "ConfigMap" | "Namespace")
}

fn api_resource(kind: ResourceKind) -> ApiResource {
    let (group, version) = if is_built_in_kind(kind) { ("", "v1") } else { (GROUP, "v1alpha1") };
    ApiResource::from_gvk_with_plural(&GroupVersionKind::gvk(group, version, kind.0), kind.1)
}

fn qualified_resource_name(kind: ResourceKind) -> String {
    if is_built_in_kind(kind) { kind.1.to_owned() } else { format!("{}.{GROUP}", kind.1) }
}

/// Converts an object, keeping only the metadata that checks and restores use. Sets the kind, which list items may lack.
fn to_value(DynamicObject { metadata, mut data, .. }: DynamicObject, kind: ResourceKind) -> Value {
    data["apiVersion"] = api_resource(kind).api_version.into();
    data["kind"] = kind.0.into();
    let mut annotations = metadata.annotations.unwrap_or_default();
    annotations.retain(|name, _| [ACCEPT_IDENTITY_ANNOTATION, DELETED_IDS_ANNOTATION].contains(&name.as_str()));
    data["metadata"] = json!({
        "annotations": annotations,
        "name": metadata.name,
        "namespace": metadata.namespace,
        "labels": metadata.labels,
        "generation": metadata.generation,
        "deletionTimestamp": metadata.deletion_timestamp,
    });
    data
}
