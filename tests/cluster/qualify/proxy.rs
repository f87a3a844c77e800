//! A loopback proxy in front of the registry under test. It adds the URL's credentials, and records the traffic.

use std::sync::{Arc, Mutex};

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde_json::json;
use test_support::fake::session::Recording;
use test_support::fake::{Request, user_of};
use test_support::harness;
use tokio::task::JoinHandle;
use url::Url;

pub struct Proxy {
    port: u16,
    shared: Arc<Shared>,
    server: JoinHandle<()>,
}

struct Shared {
    /// The registry's URL without its path.
    origin: String,
    /// The registry's base path, which the proxy keeps because it identifies Apicurio.
    prefix: String,
    client: reqwest::Client,
    written: Mutex<Vec<Request>>,
    /// Locked for the whole of each request, so that the recorded order is the registry's.
    recording: Option<tokio::sync::Mutex<Recording>>,
}

impl Proxy {
    pub async fn start(url: &str, records: bool) -> Result<Proxy, String> {
        let url = Url::parse(url).ok().filter(|url| ["http", "https"].contains(&url.scheme()));
        let url = url.ok_or("REGISTRY_URL is not an http:// or https:// URL")?;
        let shared = Arc::new(Shared {
            origin: url[..url::Position::BeforePath].to_owned(),
            prefix: url.path().trim_end_matches('/').to_owned(),
            client: harness::http(),
            written: Mutex::default(),
            recording: records.then(Default::default),
        });
        let listener = harness::free_listener();
        let port = listener.local_addr().expect("it is bound").port();
        let app = Router::new().fallback(serve).with_state(shared.clone());
        let server = tokio::spawn(async move { drop(axum::serve(listener, app).await) });
        Ok(Proxy { port, shared, server })
    }

    pub fn url(&self) -> String {
        format!("http://127.0.0.1:{}{}", self.port, self.shared.prefix)
    }

    /// The writes since the last call.
    pub fn take_written(&self) -> Vec<Request> {
        std::mem::take(&mut self.shared.written.lock().expect("no panic while it was locked"))
    }

    pub async fn recording(&self) -> String {
        self.shared.recording.as_ref().expect("it records").lock().await.to_string()
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        self.server.abort();
    }
}

async fn serve(State(shared): State<Arc<Shared>>, request: axum::extract::Request) -> Response {
    // In its own task, so that a write is recorded even if its client has gone.
    let forwarded = tokio::spawn(forward(shared, request)).await.expect("forwarding does not panic");
    forwarded.unwrap_or_else(|error| {
        let error = error.without_url();
        let causes = std::iter::successors(Some(&error as &dyn std::error::Error), |it| it.source());
        let message = causes.last().map(ToString::to_string);
        (StatusCode::BAD_GATEWAY, json!({"message": message}).to_string()).into_response()
    })
}

async fn forward(shared: Arc<Shared>, request: axum::extract::Request) -> reqwest::Result<Response> {
    let (parts, body) = request.into_parts();
    let body = axum::body::to_bytes(body, usize::MAX).await.unwrap_or_default();
    let target = parts.uri.path_and_query().map_or("/", |it| it.as_str());
    let path = target.strip_prefix(&shared.prefix).unwrap_or(target);
    let decoded = Request::new(parts.method.as_str(), path, body.to_vec());
    if decoded.is_write() {
        shared.written.lock().expect("no panic while it was locked").push(decoded);
    }
    let mut recording = match &shared.recording {
        Some(recording) => Some(recording.lock().await),
        None => None,
    };
    let request = shared.client.request(parts.method.clone(), format!("{}{target}", shared.origin));
    let headers = only(&parts.headers, [header::ACCEPT, header::CONTENT_TYPE, header::AUTHORIZATION]);
    let response = request.headers(headers).body(body.clone()).send().await?;
    let (status, headers) = (response.status(), only(response.headers(), [header::CONTENT_TYPE, header::SERVER]));
    let answer = response.bytes().await?;
    if let Some(recording) = &mut recording {
        if let Some(user) = user_of(&parts.headers) {
            recording.log_in(&user);
        }
        recording.add(parts.method.as_str(), path, &body, status.as_u16(), &answer);
    }
    Ok((status, headers, answer).into_response())
}

fn only<const N: usize>(headers: &HeaderMap, names: [header::HeaderName; N]) -> HeaderMap<HeaderValue> {
    names.into_iter().filter_map(|name| Some((name.clone(), headers.get(name)?.clone()))).collect()
}
