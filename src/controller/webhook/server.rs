//! Serves AdmissionReviews over TLS, with limits on size, time and connections.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::body::Bytes;
use axum::extract::DefaultBodyLimit;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use hyper_util::rt::TokioIo;
use hyper_util::service::TowerToHyperService;
use serde_json::json;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::task::JoinHandle;
use tokio::time::timeout;

use super::decision::{Decision, Request, decide};
use crate::controller::context::Context;
use crate::controller::run::Readiness;
use crate::reconcile::one_line;
use crate::registry::tls;

/// Room for an object and its predecessor at etcd's size limit.
const MAX_BODY: usize = 4 << 20;
const MAX_CONNECTIONS: u32 = 64;
/// Each connection serves one request.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(6);
/// Below the webhook's timeoutSeconds in the chart.
const DECISION_TIMEOUT: Duration = Duration::from_secs(3);
/// A Service still sends requests to a stopping pod until every node has learned of it.
const ROUTING_DELAY: Duration = Duration::from_secs(5);

/// Together, these keep the warnings below the 4 KiB at which the API server truncates them.
const MAX_WARNINGS: usize = 5;
const MAX_WARNING_BYTES: usize = 700;
const MAX_DENIAL_BYTES: usize = 2000;

#[derive(serde::Deserialize)]
struct Review {
    request: Request,
}

pub struct Webhook {
    pub listener: TcpListener,
    /// The directory with tls.crt and tls.key.
    pub certificates: PathBuf,
    /// Whether an incompatible change or a policy violation is denied. Otherwise it gets a warning.
    pub denies_incompatible: bool,
}

/// Loads the certificate. Called for each connection, so that a renewed one is used at once.
pub fn tls_config(directory: &Path) -> io::Result<rustls::ServerConfig> {
    let read = |name| std::fs::read_to_string(directory.join(name));
    let chain = tls::certificates(&read("tls.crt")?).map_err(io::Error::other)?;
    let identity = tls::identity(chain, &read("tls.key")?).map_err(io::Error::other)?;
    Ok(rustls::ServerConfig::builder_with_provider(tls::crypto_provider().into())
        .with_safe_default_protocol_versions()
        .map_err(io::Error::other)?
        .with_no_client_auth()
        .with_cert_resolver(Arc::new(rustls::sign::SingleCertAndKey::from(identity))))
}

/// Serves the webhook in the background.
pub struct RunningWebhook {
    accepting: JoinHandle<()>,
    connections: Arc<Semaphore>,
    caches: Arc<Caches>,
}

/// The source of the caches that decisions read.
struct Caches {
    operator: Readiness,
    /// Set at shutdown, so that requests can still be decided after the controllers have stopped.
    kept: OnceLock<Arc<Context>>,
}

impl Caches {
    fn context(&self) -> Option<Arc<Context>> {
        self.operator.context().or_else(|| self.kept.get().cloned())
    }
}

impl Webhook {
    pub fn start(self, operator: Readiness) -> RunningWebhook {
        let caches = Arc::new(Caches { operator, kept: OnceLock::new() });
        let connections = Arc::new(Semaphore::new(MAX_CONNECTIONS as usize));
        let accepting = tokio::spawn(self.accept(caches.clone(), connections.clone()));
        RunningWebhook { accepting, connections, caches }
    }

    /// Waits for a connection, and loads the current certificate for it.
    async fn accept_one(&self) -> io::Result<(TcpStream, rustls::ServerConfig)> {
        let (stream, _) = self.listener.accept().await?;
        Ok((stream, tls_config(&self.certificates)?))
    }

    /// Serves each connection in a task of its own, as long as `connections` has a permit for it.
    async fn accept(self, caches: Arc<Caches>, connections: Arc<Semaphore>) {
        let denies_incompatible = self.denies_incompatible;
        let handler = move |body: Bytes| validate(body, caches, denies_incompatible);
        let routes =
            axum::Router::new().route("/validate", axum::routing::post(handler)).layer(DefaultBodyLimit::max(MAX_BODY));

        while let Ok(permit) = connections.clone().acquire_owned().await {
            match self.accept_one().await {
                Ok((stream, config)) => {
                    let served = timeout(CONNECTION_TIMEOUT, serve_one(stream, config, routes.clone()));
                    tokio::spawn(async move {
                        // A failed or timed-out connection concerns only its client.
                        let _ = served.await;
                        drop(permit);
                    });
                }
                Err(error) => {
                    tracing::warn!(%error, "the webhook cannot accept a connection or load its certificate");
                    tokio::time::sleep(Duration::from_millis(100)).await;
                }
            }
        }
    }
}

impl RunningWebhook {
    /// Call this before stopping the controllers. The future ends once the last request is answered.
    pub fn stop(self) -> impl Future<Output = ()> {
        if let Some(context) = self.caches.context() {
            self.caches.kept.get_or_init(|| context);
        }
        async move {
            tokio::time::sleep(ROUTING_DELAY).await;
            self.accepting.abort();
            let _all_closed = self.connections.acquire_many(MAX_CONNECTIONS).await;
        }
    }
}

async fn serve_one(stream: TcpStream, config: rustls::ServerConfig, routes: axum::Router) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let stream = TokioIo::new(tokio_rustls::TlsAcceptor::from(Arc::new(config)).accept(stream).await?);
    hyper::server::conn::http1::Builder::new()
        .keep_alive(false)
        .serve_connection(stream, TowerToHyperService::new(routes))
        .await
        .map_err(io::Error::other)
}

/// Handles `POST /validate`.
async fn validate(body: Bytes, caches: Arc<Caches>, denies_incompatible: bool) -> Response {
    let Ok(Review { request }) = serde_json::from_slice(&body) else {
        return (StatusCode::BAD_REQUEST, "expected an AdmissionReview").into_response();
    };
    let review = respond(&request, caches.context(), denies_incompatible).await;
    ([(header::CONTENT_TYPE, "application/json")], review).into_response()
}

async fn respond(request: &Request, context: Option<Arc<Context>>, denies_incompatible: bool) -> String {
    let decision = match context {
        Some(context) => timeout(DECISION_TIMEOUT, decide(request, &context.env, denies_incompatible))
            .await
            .unwrap_or_else(|_| Decision::unchecked("the registry did not respond in time")),
        None => Decision::unchecked("the operator is starting"),
    };
    review(&request.uid, decision)
}

/// The response, within the API server's limits on warnings.
fn review(uid: &str, decision: Decision) -> String {
    let response = match decision {
        Decision::Allow(warnings) => {
            let warnings: Vec<_> =
                warnings.iter().take(MAX_WARNINGS).map(|warning| one_line(warning, MAX_WARNING_BYTES)).collect();
            json!({"uid": uid, "allowed": true, "warnings": warnings})
        }
        Decision::Deny(message) => {
            let status = json!({"code": 403, "reason": "Forbidden", "message": one_line(&message, MAX_DENIAL_BYTES)});
            json!({"uid": uid, "allowed": false, "status": status})
        }
    };
    json!({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": response}).to_string()
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    fn response(decision: Decision) -> Value {
        review("1", decision).parse::<Value>().unwrap()["response"].take()
    }

    /// The API server discards a warning with a control character, and truncates all if they exceed 4096 characters.
    #[test]
    fn warnings_are_single_lines_within_the_size_limit() {
        let response = response(Decision::Allow(vec!["a\nb".repeat(1000); 20]));
        let warnings: String = response["warnings"].as_array().unwrap().iter().filter_map(Value::as_str).collect();
        assert!((1000..=4096).contains(&warnings.chars().count()) && !warnings.contains('\n'), "{warnings}");
    }

    /// With force enabled, Flux deletes an object after 409 or 422.
    #[test]
    fn a_denial_has_status_403_forbidden() {
        let status = json!({"code": 403, "reason": "Forbidden", "message": "why"});
        assert_eq!(response(Decision::Deny("why".into())), json!({"uid": "1", "allowed": false, "status": status}));
    }
}
