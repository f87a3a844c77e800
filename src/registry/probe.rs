//! Detects the registry product. Each request may fail, because gateways and ACLs can hide these routes.

use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::calls::Route;
use super::client::Client;
use super::error::RegistryError;
use super::reply::Reply;
use super::server_info::{Capabilities, Implementation, ServerInfo};
use super::text::one_line;

/// The prefix of Apicurio's Confluent-compatible API.
const APICURIO_PREFIX: &str = "/apis/ccompat/";

/// `GET /v1/metadata/version`, Confluent since 7.1.2, and Apicurio's system info.
#[derive(Deserialize)]
struct VersionBody {
    version: Option<String>,
}

/// `GET /v1/metadata/id`, Confluent since 5.4.
#[derive(Deserialize)]
struct IdBody {
    scope: Scope,
}

#[derive(Deserialize)]
struct Scope {
    clusters: Clusters,
}

#[derive(Deserialize)]
struct Clusters {
    #[serde(rename = "kafka-cluster")]
    kafka: Option<String>,
    #[serde(rename = "schema-registry-cluster")]
    registry: Option<String>,
}

/// `GET /_health`. Karapace 5.0.0 has no version there, and older releases have no `status` object.
#[derive(Default, Deserialize)]
struct KarapaceHealth {
    karapace_version: Option<String>,
    schema_registry_ready: Option<bool>,
    #[serde(default)]
    status: serde_json::Value,
}

impl KarapaceHealth {
    fn is_ready(&self) -> Option<bool> {
        self.status["schema_registry_ready"].as_bool().or(self.schema_registry_ready)
    }
}

/// The result of product detection.
#[derive(Default)]
struct Identity {
    implementation: Implementation,
    version: Option<String>,
    cluster_id: Option<String>,
}

impl Client {
    /// Detects the product and reads the global settings. Does not call [`learn`](Client::learn).
    ///
    /// Fails if the settings cannot be read.
    pub async fn probe(&self) -> Result<ServerInfo, RegistryError> {
        // Test the credentials first, so that a wrong password costs one failed login instead of five.
        if self.channel()?.sends_secrets() {
            let reply = self.get(Route::GetGlobalLevel, "/config", "").await?;
            if reply.status == 401 {
                return Err(reply.error());
            }
        }
        let Identity { implementation, version, cluster_id } = self.identify().await?;
        let capabilities = Capabilities::of(implementation, version.as_deref());
        let global = self.global_of(&capabilities).await?;
        if global.level.is_none() {
            // No response has proved yet that this is a registry that accepts our credentials.
            self.ping().await?;
        }
        Ok(ServerInfo { implementation, version, cluster_id, capabilities, global })
    }

    /// A cheap health check. Fails for rejected credentials, or if two different routes return server errors.
    pub async fn ping(&self) -> Result<(), RegistryError> {
        let reply = self.get(Route::Types, "/schemas/types", "").await?;
        match reply.status {
            200..300 | 400 | 404..=407 => Ok(()),
            500.. => self.get(Route::GetGlobalLevel, "/config", "").await.and_then(|second| match second.status {
                200..300 | 400 | 403..=407 => Ok(()),
                _ => Err(reply.error()),
            }),
            _ => Err(reply.error()),
        }
    }

    async fn identify(&self) -> Result<Identity, RegistryError> {
        if self.base().path().contains(APICURIO_PREFIX) {
            return self.apicurio().await;
        }
        if let Some(confluent) = self.confluent().await? {
            return Ok(confluent);
        }
        if let Some(karapace) = self.karapace().await? {
            return Ok(karapace);
        }
        self.redpanda().await
    }

    async fn apicurio(&self) -> Result<Identity, RegistryError> {
        let mut info: Option<VersionBody> = hint(self.get_native("v3/system/info").await)?;
        if info.is_none() {
            info = hint(self.get_native("v2/system/info").await)?;
        }
        let version = info.and_then(|info| info.version).map(|version| one_line(&version));
        Ok(Identity { implementation: Implementation::Apicurio, version, cluster_id: None })
    }

    /// Reads from Apicurio's native API.
    pub(super) async fn get_native(&self, path: &str) -> Result<Reply, RegistryError> {
        let prefix = self.base().path().split(APICURIO_PREFIX).next().unwrap_or_default();
        self.get_at_root(Route::ApicurioInfo, &format!("{prefix}/apis/registry/{path}")).await
    }

    /// Whether Karapace is replaying its topic. It then serves old versions, or none, without any error.
    pub(crate) async fn is_loading(&self) -> Result<bool, RegistryError> {
        if self.implementation() != Implementation::Karapace {
            return Ok(false);
        }
        let reply = self.get_detection(Route::KarapaceHealth).await?;
        Ok(reply.object::<KarapaceHealth>().unwrap_or_default().is_ready().map_or(reply.status == 503, |ready| !ready))
    }

    async fn confluent(&self) -> Result<Option<Identity>, RegistryError> {
        let version: Option<VersionBody> = hint(self.get_detection(Route::MetadataVersion).await)?;
        let id: Option<IdBody> = hint(self.get_detection(Route::MetadataId).await)?;
        if version.is_none() && id.is_none() {
            return Ok(None);
        }
        let version = version.and_then(|body| body.version).map(|version| one_line(&version));
        let cluster_id = id.and_then(|body| cluster_id(body.scope.clusters));
        Ok(Some(Identity { implementation: Implementation::Confluent, version, cluster_id }))
    }

    async fn karapace(&self) -> Result<Option<Identity>, RegistryError> {
        // While it starts, it sends the same body with status 503.
        let reply = self.get_detection(Route::KarapaceHealth).await.map(|reply| Reply { status: 200, ..reply });
        let health =
            hint::<KarapaceHealth>(reply)?.filter(|it| it.karapace_version.is_some() || it.is_ready().is_some());
        Ok(health.map(|health| Identity {
            implementation: Implementation::Karapace,
            version: health.karapace_version.as_deref().map(one_line),
            cluster_id: None,
        }))
    }

    /// Redpanda is recognisable only by its Seastar `Server` header.
    async fn redpanda(&self) -> Result<Identity, RegistryError> {
        let reply = match self.get_detection(Route::RedpandaReady).await {
            Err(error @ RegistryError::Unreachable { .. }) => return Err(error),
            reply => reply.ok(),
        };
        let seastar = reply.is_some_and(|reply| {
            reply.status == 200 && reply.server.is_some_and(|server| server.starts_with("Seastar"))
        });
        let implementation = if seastar { Implementation::Redpanda } else { Implementation::Unknown };
        Ok(Identity { implementation, ..Identity::default() })
    }

    async fn get_detection(&self, route: Route) -> Result<Reply, RegistryError> {
        self.get(route, route.template(), "").await
    }
}

/// Parses a detection response. Only an unreachable registry is an error.
fn hint<T: DeserializeOwned>(reply: Result<Reply, RegistryError>) -> Result<Option<T>, RegistryError> {
    match reply {
        Ok(reply) if reply.status == 200 => Ok(reply.object().ok()),
        Err(error @ RegistryError::Unreachable { .. }) => Err(error),
        _ => Ok(None),
    }
}

fn cluster_id(clusters: Clusters) -> Option<String> {
    let parts = [clusters.kafka, clusters.registry];
    let known: Vec<String> = parts.into_iter().flatten().map(|part| one_line(&part)).collect();
    (!known.is_empty()).then(|| known.join("/"))
}
