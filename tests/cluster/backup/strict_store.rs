//! A proxy that makes the S3 server as strict as others are: with Object Lock, a bucket policy and an archive tier.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard};

use axum::Router;
use axum::extract::{Request, State};
use axum::http::{Method, StatusCode, request::Parts};
use axum::response::{IntoResponse, Response};
use test_support::harness::{self, S3};
use tokio::task::JoinHandle;

#[derive(Default)]
pub struct Rules {
    /// Object Lock demands a checksum on each upload.
    pub demands_checksums: bool,
    pub rejects_checksums: bool,
    pub demands_encryption: bool,
    pub lacks_bulk_delete: bool,
    /// The names of the objects that cannot be read.
    pub archived: BTreeSet<String>,
}

impl Rules {
    /// The status, code and message of a refusal.
    fn refusal(&self, request: &Parts) -> Option<(u16, &'static str, &'static str)> {
        let has = |header| request.headers.contains_key(header);
        let is_archived = self.archived.iter().any(|name| request.uri.path().ends_with(name));
        match request.method {
            Method::PUT if self.demands_checksums && !has("x-amz-checksum-sha256") && !has("content-md5") => {
                Some((400, "InvalidRequest", "Content-MD5 OR x-amz-checksum- HTTP header is required"))
            }
            Method::PUT if self.rejects_checksums && has("x-amz-checksum-sha256") => {
                Some((400, "InvalidArgument", "Unsupported header"))
            }
            Method::PUT if self.demands_encryption && !has("x-amz-server-side-encryption") => {
                Some((403, "AccessDenied", "Denied by an explicit deny in a resource-based policy"))
            }
            Method::POST if self.lacks_bulk_delete => Some((501, "NotImplemented", "Not implemented")),
            Method::GET if is_archived => Some((403, "InvalidObjectState", "Not valid for the storage class")),
            _ => None,
        }
    }
}

pub struct StrictStore {
    pub endpoint: String,
    rules: Arc<Mutex<Rules>>,
    server: JoinHandle<()>,
}

impl StrictStore {
    pub fn start(store: &S3, rules: Rules) -> StrictStore {
        let (listener, rules) = (harness::free_listener(), Arc::new(Mutex::new(rules)));
        let endpoint = format!("http://{}", listener.local_addr().expect("it is bound"));
        let app = Router::new().fallback(serve).with_state((store.endpoint(), rules.clone()));
        StrictStore { endpoint, rules, server: tokio::spawn(async move { drop(axum::serve(listener, app).await) }) }
    }

    pub fn rules(&self) -> MutexGuard<'_, Rules> {
        self.rules.lock().expect("no panic while it was locked")
    }
}

impl Drop for StrictStore {
    fn drop(&mut self) {
        self.server.abort();
    }
}

async fn serve(State((origin, rules)): State<(String, Arc<Mutex<Rules>>)>, request: Request) -> Response {
    let (parts, body) = request.into_parts();
    let body = axum::body::to_bytes(body, usize::MAX).await.unwrap_or_default();
    if let Some((status, code, message)) = rules.lock().expect("no panic while it was locked").refusal(&parts) {
        let error = format!("<Error><Code>{code}</Code><Message>{message}</Message></Error>");
        return (StatusCode::from_u16(status).expect("a status"), error).into_response();
    }
    // The signature covers the Host header, so that is kept too.
    let forwarded = harness::http().request(parts.method, format!("{origin}{}", parts.uri)).headers(parts.headers);
    let response = forwarded.body(body).send().await.expect("the store answers");
    let (status, mut headers) = (response.status(), response.headers().clone());
    headers.remove("transfer-encoding");
    (status, headers, response.bytes().await.expect("a whole body")).into_response()
}
