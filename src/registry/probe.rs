//! Detects the registry product. Gateways and ACLs can hide these routes, but a failure does not show that one is absent.

use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::archive::model::ALL_CONTEXTS;
use super::base_url::segment;
use super::calls::Route;
use super::client::Client;
use super::error::RegistryError;
use super::products::{Capabilities, Contexts, Contracts, Dialect, FeatureProbe, Implementation};
use super::reply::Reply;
use super::server_info::{GlobalSettings, ServerInfo};
use super::settings::GROUP_HEADER;
use super::text::one_line;
use crate::api::Mode;

/// The prefix of Apicurio's Confluent-compatible API.
const APICURIO_PREFIX: &str = "/apis/ccompat/";

/// The response of `GET /v1/metadata/version` (Confluent since 7.1.2), and of Apicurio's system info endpoint.
#[derive(Deserialize)]
struct VersionBody {
    version: Option<String>,
}

/// The response of `GET /v1/metadata/id` (Confluent since 5.4).
#[derive(Deserialize)]
struct IdBody {
    scope: ClusterScope,
}

#[derive(Deserialize)]
struct ClusterScope {
    clusters: Clusters,
}

#[derive(Deserialize)]
struct Clusters {
    #[serde(rename = "kafka-cluster")]
    kafka: Option<String>,
    #[serde(rename = "schema-registry-cluster")]
    registry: Option<String>,
}

/// The response of `GET /_health`. Karapace 5.0.0 has no version there, and older releases have no `status` object.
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

/// How to treat a server error from a product detection endpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detection {
    /// The probe fails. A wrong product or a missing cluster id would change verdicts and ownership.
    Required,
    /// The endpoint is assumed not to exist.
    BestEffort,
}

impl Client {
    /// Detects the product and reads the global settings. Does not call [`learn`](Client::learn).
    ///
    /// Fails if the settings cannot be read, or if a detection request gets a transient error.
    pub async fn probe(&self, detection: Detection) -> Result<ServerInfo, RegistryError> {
        // Test the credentials first, so that a wrong password costs one failed login instead of five.
        if self.channel()?.sends_secrets() {
            let reply = self.get(Route::GET_GLOBAL_LEVEL, "/config", "").await?;
            if reply.status == 401 {
                return Err(reply.error());
            }
        }
        let Identity { implementation, version, cluster_id } = self.identify(detection).await?;
        let capabilities = Capabilities::of(implementation, version.as_deref());
        let global = self.global_of(&capabilities).await?;
        if global.level.is_none() {
            // No response has proved yet that this is a registry that accepts our credentials.
            self.ping().await?;
        }
        Ok(ServerInfo { implementation, version, cluster_id, capabilities, global })
    }

    /// Detects the product and its capabilities, as far as the account may, and adapts later requests to them.
    pub(crate) async fn learn_product(&self, declared: Option<Implementation>) -> Result<(), RegistryError> {
        let Identity { implementation, version, cluster_id } = self.identify(Detection::BestEffort).await?;
        let implementation = declared.unwrap_or(implementation);
        let capabilities = Capabilities::of(implementation, version.as_deref());
        let global = GlobalSettings { level: None, mode: Mode::Readwrite };
        let server = ServerInfo { implementation, version, cluster_id, capabilities, global };
        self.learn(&ServerInfo {
            capabilities: self.detect_capabilities(server.dialect(), Detection::BestEffort).await?,
            ..server
        });
        Ok(())
    }

    /// A cheap health check. Fails for rejected credentials, or if two different routes return errors.
    pub async fn ping(&self) -> Result<(), RegistryError> {
        let reply = self.get(Route::TYPES, "/schemas/types", "").await?;
        match reply.status {
            200..300 => Ok(()),
            // Confluent gives this code only to an account that has logged in.
            403 if reply.code() == Some(40301) => Ok(()),
            // Not every registry has this route, and a gateway may hide it.
            _ if reply.is_missing_route() && reply.is_from_registry() => Ok(()),
            _ if reply.status >= 500 || reply.error().is_unknown_answer() => self.expect_registry(&reply).await,
            _ => Err(reply.error()),
        }
    }

    /// Whether the registry lacks the route of a request, or a gateway hides it. Fails if a gateway rejects every route.
    pub(super) async fn confirms_missing_route(&self, reply: &Reply) -> Result<bool, RegistryError> {
        if reply.is_missing_route() && !reply.has_registry_body() {
            Box::pin(self.expect_registry(reply)).await?;
        }
        Ok(reply.is_missing_route())
    }

    /// Fails with the error of `first` unless the route that every registry has is answered.
    async fn expect_registry(&self, first: &Reply) -> Result<(), RegistryError> {
        match self.get(Route::GET_GLOBAL_LEVEL, "/config", "").await?.status {
            200..300 | 403 => Ok(()),
            _ => Err(first.error()),
        }
    }

    /// Finds the capabilities of this registry. Makes requests only if its dialect does not settle them.
    pub(crate) async fn detect_capabilities(
        &self,
        dialect: Dialect,
        detection: Detection,
    ) -> Result<Capabilities, RegistryError> {
        let Some(probe) = dialect.quirks.feature_probe else { return Ok(dialect.capabilities) };
        let listing = answered(self.get(Route("GET", "/contexts"), "/contexts", "").await, detection)?;
        let has_route = listing.as_ref().is_some_and(|reply| reply.status == 200);
        if probe == FeatureProbe::ContextsRoute {
            return Ok(Capabilities {
                contexts: contexts_by_status(listing.map(|reply| reply.status)),
                ..dialect.capabilities
            });
        }
        // This scope always has a level, unless it is just the name of an unknown subject.
        let path = format!("/config/{}", segment(ALL_CONTEXTS));
        let contexts = match answered(self.get(Route::GET_LEVEL, &path, "").await, detection)? {
            Some(reply) if reply.status == 200 => Contexts::Present,
            Some(reply) if reply.is_not_found() => Contexts::Absent,
            _ => Contexts::Unknown,
        };
        let contracts = if has_route { Contracts::Properties } else { Contracts::None };
        Ok(Capabilities { contexts, contracts, ..dialect.capabilities })
    }

    async fn identify(&self, detection: Detection) -> Result<Identity, RegistryError> {
        if self.base().path().contains(APICURIO_PREFIX) {
            return self.apicurio(detection).await;
        }
        if let Some(confluent) = self.confluent(detection).await? {
            return Ok(confluent);
        }
        if let Some(karapace) = self.karapace(detection).await? {
            return Ok(karapace);
        }
        self.redpanda(detection).await
    }

    async fn apicurio(&self, detection: Detection) -> Result<Identity, RegistryError> {
        let mut info: Option<VersionBody> = hint(self.get_native("v3/system/info").await, detection)?;
        if info.is_none() {
            info = hint(self.get_native("v2/system/info").await, detection)?;
        }
        let version = info.and_then(|info| info.version).map(|version| one_line(&version));
        Ok(Identity { implementation: Implementation::Apicurio, version, cluster_id: None })
    }

    /// Whether Apicurio ignores the group header that this client sends. It does in group-concat mode, where it also
    /// rejects a subject without a group.
    pub(crate) async fn ignores_group(&self, dialect: Dialect) -> Result<bool, RegistryError> {
        if !dialect.has_native_api() || !self.channel()?.headers.contains_key(GROUP_HEADER) {
            return Ok(false);
        }
        let reply = self.get(Route::VERSIONS, "/subjects/probe/versions", "").await;
        match answered(reply, Detection::Required)? {
            Some(reply) if reply.status == 400 && !reply.has_registry_body() => Err(reply.error()),
            reply => Ok(reply.is_some_and(|reply| reply.status == 400)),
        }
    }

    /// Reads from Apicurio's native API.
    pub(super) async fn get_native(&self, path: &str) -> Result<Reply, RegistryError> {
        let prefix = self.base().path().split(APICURIO_PREFIX).next().unwrap_or_default();
        self.get_at_root(Route::APICURIO_INFO, &format!("{prefix}/apis/registry/{path}")).await
    }

    /// Whether Karapace is replaying its topic. It then serves old versions, or none, without any error.
    pub(crate) async fn is_loading(&self) -> Result<bool, RegistryError> {
        if !self.dialect().quirks.serves_while_loading {
            return Ok(false);
        }
        let reply = self.get_detection(Route::KARAPACE_HEALTH).await?;
        Ok(reply.object::<KarapaceHealth>().unwrap_or_default().is_ready().map_or(reply.status == 503, |ready| !ready))
    }

    async fn confluent(&self, detection: Detection) -> Result<Option<Identity>, RegistryError> {
        let version: Option<VersionBody> = hint(self.get_detection(Route::METADATA_VERSION).await, detection)?;
        let id: Option<IdBody> = hint(self.get_detection(Route::METADATA_ID).await, detection)?;
        if version.is_none() && id.is_none() && !self.base().is_confluent_cloud() {
            return Ok(None);
        }
        let version = version.and_then(|body| body.version).map(|version| one_line(&version));
        let cluster_id = id.and_then(|body| cluster_id(body.scope.clusters));
        Ok(Some(Identity { implementation: Implementation::Confluent, version, cluster_id }))
    }

    async fn karapace(&self, detection: Detection) -> Result<Option<Identity>, RegistryError> {
        let is_karapace = |health: &KarapaceHealth| health.karapace_version.is_some() || health.is_ready().is_some();
        let health = match self.get_detection(Route::KARAPACE_HEALTH).await {
            // While it starts, it sends the same body with status 503.
            Ok(reply) if reply.object().is_ok_and(|health| is_karapace(&health)) => reply.object().ok(),
            other => answered(other, detection).map(|_| None::<KarapaceHealth>)?,
        };
        Ok(health.map(|health| Identity {
            implementation: Implementation::Karapace,
            version: health.karapace_version.as_deref().map(one_line),
            cluster_id: None,
        }))
    }

    /// Redpanda has no route that names it. Its `Server` header does, unless a proxy replaces that.
    async fn redpanda(&self, detection: Detection) -> Result<Identity, RegistryError> {
        let ready = answered(self.get_detection(Route::REDPANDA_READY).await, detection)?;
        let is_redpanda = match ready.filter(|reply| reply.status == 200) {
            Some(reply) if reply.server.as_ref().is_some_and(|server| server.starts_with("Seastar")) => true,
            // The proxy itself could have answered. Of the known products, only Redpanda cannot list schemas.
            Some(reply) if reply.body.is_empty() => {
                let listing = self.get(Route::SCHEMAS, "/schemas", "limit=1").await;
                answered(listing, detection)?.is_some_and(|reply| reply.is_missing_route())
            }
            _ => false,
        };
        let implementation = if is_redpanda { Implementation::Redpanda } else { Implementation::Unknown };
        Ok(Identity { implementation, ..Identity::default() })
    }

    async fn get_detection(&self, route: Route) -> Result<Reply, RegistryError> {
        self.get(route, route.template(), "").await
    }
}

/// The response of a detection endpoint, if it is usable. Fails on an error that a retry might fix.
pub(super) fn answered(
    reply: Result<Reply, RegistryError>,
    detection: Detection,
) -> Result<Option<Reply>, RegistryError> {
    match reply {
        // 501 is a server's way to say that it has no such route.
        Ok(reply)
            if (matches!(reply.status, 408 | 429 | 500 | 502..) || reply.lacks_leader())
                && detection == Detection::Required =>
        {
            Err(reply.error())
        }
        Err(error @ RegistryError::Unreachable { .. }) => Err(error),
        other => Ok(other.ok()),
    }
}

/// Parses a detection response.
fn hint<T: DeserializeOwned>(
    reply: Result<Reply, RegistryError>,
    detection: Detection,
) -> Result<Option<T>, RegistryError> {
    Ok(answered(reply, detection)?.filter(|reply| reply.status == 200).and_then(|reply| reply.object().ok()))
}

fn cluster_id(clusters: Clusters) -> Option<String> {
    let parts = [clusters.kafka, clusters.registry];
    let known: Vec<String> = parts.into_iter().flatten().map(|part| one_line(&part)).collect();
    (!known.is_empty()).then(|| known.join("/"))
}

/// What the answer to `GET /contexts` proves.
fn contexts_by_status(status: Option<u16>) -> Contexts {
    match status {
        Some(200) => Contexts::Present,
        Some(404 | 405 | 501) => Contexts::Absent,
        _ => Contexts::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::listed(Some(200), Contexts::Present)]
    #[case::no_such_route(Some(404), Contexts::Absent)]
    #[case::unauthorized(Some(401), Contexts::Unknown)]
    #[case::forbidden(Some(403), Contexts::Unknown)]
    #[case::unusable_answer(None, Contexts::Unknown)]
    fn only_a_missing_route_proves_that_there_are_no_contexts(#[case] status: Option<u16>, #[case] expected: Contexts) {
        assert_eq!(contexts_by_status(status), expected);
    }
}
