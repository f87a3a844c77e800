//! A proxy that attributes each change of the registry to the operator or to a command, interrupts commands, and lets
//! the operator's reads lag.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::time::{Duration, Instant};

use axum::Router;
use axum::extract;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use reqwest::Method;
use serde_json::json;
use test_support::fake::Request;
use test_support::harness;
use tokio::sync::{RwLock, oneshot, watch};

use super::contents::Contents;
use crate::fixture::follower::Follower;
use crate::fixture::plain::{Answer, Plain};

/// Marks the requests of the user's commands.
pub const USER_HEADER: &str = "x-history-user";

/// One check for lost data covers the operator's writes that start within half a second. A loss within that time is a
/// documented race, so an outage lasts longer.
const SHORTEST_OUTAGE: Duration = Duration::from_millis(700);

/// The operator polls once a second. Its requests within this time count as one poll.
const POLL: Duration = Duration::from_millis(900);

pub struct Gateway {
    url: String,
    shared: Arc<Shared>,
    /// Dropping it closes the listener and all connections.
    _listening: oneshot::Sender<()>,
}

struct Shared {
    registry: Plain,
    follower: Follower,
    /// The number of the operator's register requests for each subject.
    registrations: std::sync::Mutex<HashMap<String, usize>>,
    /// Writes and outages hold it exclusively.
    log: RwLock<Log>,
    is_down: AtomicBool,
    interruption: watch::Sender<Option<Interruption>>,
    /// The number of the operator's polls, and the start of the last one.
    polls: std::sync::Mutex<(usize, Instant)>,
}

struct Log {
    contents: Contents,
    changes: Vec<Change>,
}

pub struct Change {
    pub author: Author,
    pub description: String,
    pub before: Contents,
    pub after: Contents,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Author {
    Operator,
    Command,
    /// Another client, or the storage.
    Outside,
}

/// Makes a command's writes fail after some have passed.
#[derive(Clone, Copy)]
struct Interruption {
    writes_left: usize,
    has_begun: bool,
}

impl Gateway {
    pub async fn start(registry: Plain) -> Gateway {
        let listener = harness::free_listener();
        let url = format!("http://{}", listener.local_addr().expect("it is bound"));
        let shared = Arc::new(Shared {
            log: RwLock::new(Log { contents: Contents::of_registry(&registry).await, changes: Vec::new() }),
            registry,
            follower: Follower::start().await,
            registrations: Default::default(),
            is_down: AtomicBool::new(false),
            interruption: watch::Sender::new(None),
            polls: std::sync::Mutex::new((0, Instant::now())),
        });
        let (listening, dropped) = oneshot::channel::<()>();
        let server = axum::serve(listener, Router::new().fallback(serve).with_state(shared.clone()));
        tokio::spawn(server.with_graceful_shutdown(async { drop(dropped.await) }).into_future());
        Gateway { url, shared, _listening: listening }
    }

    pub fn url(&self) -> &str {
        &self.url
    }

    /// The changes since the last call.
    pub async fn take_changes(&self) -> Vec<Change> {
        std::mem::take(&mut self.shared.log.write().await.changes)
    }

    pub fn follower(&self) -> &Follower {
        &self.shared.follower
    }

    pub fn registrations(&self, subject: &str) -> usize {
        let all = self.shared.registrations.lock().expect("no panic while it was locked");
        all.get(subject).copied().unwrap_or_default()
    }

    pub fn polls(&self) -> usize {
        self.shared.polls.lock().expect("no panic while it was locked").0
    }

    /// Runs `change` between two requests, so that no client sees half of it.
    pub async fn atomically(&self, description: String, change: impl Future<Output = ()>) {
        let mut log = self.shared.log.write().await;
        change.await;
        log.record(Author::Outside, description, &self.shared.registry).await;
    }

    /// Like [`atomically`](Self::atomically), and rejects the writes that were decided before the change.
    pub async fn during_outage(&self, description: String, change: impl Future<Output = ()>) {
        self.shared.is_down.store(true, SeqCst);
        let outage = async {
            tokio::join!(change, tokio::time::sleep(SHORTEST_OUTAGE));
            self.shared.is_down.store(false, SeqCst);
        };
        self.atomically(description, outage).await;
    }

    /// Lets this many writes of commands pass, and fails the rest.
    pub fn interrupt_after(&self, writes: usize) {
        self.shared.interruption.send_replace(Some(Interruption { writes_left: writes, has_begun: false }));
    }

    /// Waits until a write has been failed.
    pub async fn until_interrupted(&self) {
        let mut interruption = self.shared.interruption.subscribe();
        interruption.wait_for(|it| it.is_some_and(|it| it.has_begun)).await.expect("the sender is alive");
    }

    /// Returns whether a write was failed.
    pub fn end_interruption(&self) -> bool {
        self.shared.interruption.send_replace(None).is_some_and(|it| it.has_begun)
    }
}

impl Log {
    async fn record(&mut self, author: Author, description: String, registry: &Plain) {
        let after = Contents::of_registry(registry).await;
        let before = std::mem::replace(&mut self.contents, after.clone());
        self.changes.push(Change { author, description, before, after });
    }
}

impl Shared {
    async fn read(&self, author: Author, method: Method, path: &str, request: &Request) -> Answer {
        let _no_change = self.log.read().await;
        if author == Author::Operator {
            self.count_poll();
            if let Some(stale) = self.follower.answer(request, path) {
                return stale;
            }
        }
        self.registry.send(method, path, request.json()).await
    }

    async fn write(&self, author: Author, method: Method, path: &str, request: &Request) -> Answer {
        if self.is_down.load(SeqCst) || (author == Author::Command && self.interrupts()) {
            return Answer { status: 503, body: json!({"error_code": 503, "message": "unavailable"}) };
        }
        let mut log = self.log.write().await;
        let answer = self.registry.send(method, path, request.json()).await;
        if let (Author::Operator, "POST", Some(subject)) = (author, request.method.as_str(), request.subject()) {
            let mut all = self.registrations.lock().expect("no panic while it was locked");
            *all.entry(subject.to_owned()).or_default() += 1;
        }
        let mode = request.json().and_then(|body| Some(format!(" {}", body.get("mode")?))).unwrap_or_default();
        log.record(author, format!("{} {path}{mode} -> {}", request.method, answer.status), &self.registry).await;
        answer
    }

    fn interrupts(&self) -> bool {
        self.interruption.send_if_modified(|interruption| {
            let Some(interruption) = interruption else { return false };
            interruption.has_begun = interruption.writes_left == 0;
            interruption.writes_left = interruption.writes_left.saturating_sub(1);
            interruption.has_begun
        })
    }

    fn count_poll(&self) {
        let mut polls = self.polls.lock().expect("no panic while it was locked");
        if polls.1.elapsed() >= POLL {
            *polls = (polls.0 + 1, Instant::now());
        }
    }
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
    let author = if parts.headers.contains_key(USER_HEADER) { Author::Command } else { Author::Operator };
    let answer = if request.is_write() {
        shared.write(author, parts.method, path, &request).await
    } else {
        shared.read(author, parts.method, path, &request).await
    };
    let status = StatusCode::from_u16(answer.status).expect("it came as a status");
    let content_type = [(header::CONTENT_TYPE, "application/vnd.schemaregistry.v1+json")];
    (status, content_type, answer.body.to_string()).into_response()
}
