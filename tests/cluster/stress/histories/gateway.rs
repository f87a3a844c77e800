//! A proxy that injects faults and logs each write with the registry's state before and after it.
//!
//! Writes pass one at a time, so every change of the registry is attributed to exactly one request.

use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};

use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use reqwest::Method;
use serde_json::Value;
use test_support::fake::Request;
use test_support::harness::{self, TIMEOUT, until};
use tokio::net::TcpListener;
use tokio::sync::{Mutex, oneshot};

use super::registry::State;
use super::subjects::Scope;
use crate::fixture::plain::{Answer, Plain};

pub struct Gateway {
    address: SocketAddr,
    shared: Arc<Shared>,
    /// Dropping it closes the listener and all connections.
    listening: Option<oneshot::Sender<()>>,
}

struct Shared {
    registry: Plain,
    log: Mutex<Log>,
    reads: AtomicUsize,
    loses_answer: AtomicBool,
}

struct Log {
    state: State,
    writes: Vec<Write>,
}

pub struct Write {
    pub is_by_operator: bool,
    pub request: Request,
    pub status: u16,
    /// None if the request names nothing that belongs to the history.
    pub scope: Option<Scope>,
    pub before: State,
    pub after: State,
}

impl Gateway {
    pub async fn start(registry: Plain) -> Gateway {
        let listener = harness::free_listener();
        let address = listener.local_addr().expect("it is bound");
        let log = Mutex::new(Log { state: State::read(&registry).await, writes: Vec::new() });
        let shared = Arc::new(Shared { registry, log, reads: AtomicUsize::new(0), loses_answer: false.into() });
        Gateway { address, listening: Some(listen(listener, shared.clone())), shared }
    }

    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    /// The writes since the last call, and the state after them.
    pub async fn take_writes(&self) -> (Vec<Write>, State) {
        let mut log = self.shared.log.lock().await;
        (std::mem::take(&mut log.writes), log.state.clone())
    }

    pub fn reads(&self) -> usize {
        self.shared.reads.load(SeqCst)
    }

    /// Writes as another client, whom faults do not affect. Returns whether the registry accepted it.
    pub async fn write_as_other(&self, method: Method, path: &str, body: Option<Value>) -> bool {
        self.shared.write(false, method, path, body).await.status == 200
    }

    /// The next registration is stored, but its connection breaks before the answer.
    pub fn lose_next_answer(&self) {
        self.shared.loses_answer.store(true, SeqCst);
    }

    pub fn begin_outage(&mut self) {
        self.listening = None;
    }

    pub async fn end_outage(&mut self) {
        if self.listening.is_none() {
            let listener = until("the gateway's port", TIMEOUT, async || TcpListener::bind(self.address).await).await;
            self.listening = Some(listen(listener, self.shared.clone()));
        }
    }

    pub async fn heal(&mut self) {
        self.shared.loses_answer.store(false, SeqCst);
        self.end_outage().await;
    }
}

impl Shared {
    async fn write(&self, is_by_operator: bool, method: Method, path: &str, body: Option<Value>) -> Answer {
        let request =
            Request::new(method.as_str(), path, body.iter().flat_map(|it| it.to_string().into_bytes()).collect());
        let name = request.subject().unwrap_or_default().trim_start_matches(":.:");
        let scope = Scope::all().find(|it| it.name() == name && request.path[0] != "contexts");
        let mut log = self.log.lock().await;
        let before = log.state.clone();
        let answer = self.registry.send(method, path, body).await;
        log.state.refresh(&self.registry, scope.unwrap_or(Scope::Root)).await;
        let after = log.state.clone();
        log.writes.push(Write { is_by_operator, request, status: answer.status, scope, before, after });
        answer
    }
}

impl Write {
    pub fn is_accepted(&self) -> bool {
        self.status == 200
    }

    pub fn is_registration(&self) -> bool {
        self.request.method == "POST"
    }

    pub fn is_of_settings(&self) -> bool {
        self.request.path[0] != "subjects"
    }
}

impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Request { method, path, query, .. } = &self.request;
        let query: String = query.iter().map(|(name, value)| format!(" {name}={value}")).collect();
        let body = self.request.json().map(super::journal::abridged).unwrap_or_default();
        write!(f, "{method} /{}{query} {body} -> {}", path.join("/"), self.status)
    }
}

fn listen(listener: TcpListener, shared: Arc<Shared>) -> oneshot::Sender<()> {
    let (sender, dropped) = oneshot::channel::<()>();
    let server = axum::serve(listener, Router::new().fallback(serve).with_state(shared));
    tokio::spawn(server.with_graceful_shutdown(async { drop(dropped.await) }).into_future());
    sender
}

async fn serve(extract::State(shared): extract::State<Arc<Shared>>, request: extract::Request) -> Response {
    // In its own task, so that a write is logged even if its client has gone.
    tokio::spawn(forward(shared, request)).await.unwrap_or_else(|_| StatusCode::BAD_GATEWAY.into_response())
}

async fn forward(shared: Arc<Shared>, request: extract::Request) -> Response {
    let (parts, body) = request.into_parts();
    let Ok(body) = axum::body::to_bytes(body, usize::MAX).await else { return StatusCode::BAD_REQUEST.into_response() };
    let path = parts.uri.path_and_query().map_or("/", |it| it.as_str());
    let request = Request::new(parts.method.as_str(), path, body.to_vec());
    let answer = if request.is_write() {
        shared.write(true, parts.method, path, request.json()).await
    } else {
        shared.reads.fetch_add(1, SeqCst);
        shared.registry.send(parts.method, path, request.json()).await
    };
    if request.is_write() && request.method == "POST" && shared.loses_answer.swap(false, SeqCst) {
        let reset = Err::<Bytes, std::io::Error>(std::io::ErrorKind::ConnectionReset.into());
        return Body::from_stream(futures::stream::iter([reset])).into_response();
    }
    let status = StatusCode::from_u16(answer.status).expect("it came as a status");
    (status, [(header::CONTENT_TYPE, "application/vnd.schemaregistry.v1+json")], answer.body.to_string())
        .into_response()
}
