//! An in-process schema registry that simulates faults, lag and other implementations.
//!
//! `tests/cluster/registry/recordings.rs` verifies the Confluent and Karapace flavours against real responses; the Redpanda
//! flavour has no recording. A [`Judge`] decides compatibility, by default with a few Avro rules.

mod apicurio;
mod confluent;
mod http;
mod judge;
mod karapace;
mod redpanda;
mod references;
mod rights;
mod server;
pub mod session;
mod store;
mod text;

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::{ConnectInfo, State};
use axum::http::{StatusCode, header};
use axum::response::Response;
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::Value;
use tokio::net::TcpListener;
use tokio::sync::Notify;
use tokio::task::JoinHandle;

use crate::harness::transcript::Transcript;
use crate::harness::{TIMEOUT, until};
pub use http::{Answer, Request};
pub use judge::{Comparison, Difference, Judge, simple};
use rights::Account;
pub use rights::Role;
use server::{Cut, Cuttable};
use store::Entry;
pub use store::{Deployment, Store};

/// The implementation to emulate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flavour {
    /// Confluent 8.3.1, community edition.
    Confluent,
    /// Confluent 8.4.2, community edition.
    Confluent84,
    /// Karapace 6.2.0.
    Karapace,
    /// An approximation of Apicurio 3.3.3.
    Apicurio,
    /// 26.2, according to its source and documentation.
    Redpanda,
}

impl Flavour {
    /// The release of a deployment that names none, if it is not the product's default.
    fn release(self) -> Option<[u32; 3]> {
        (self == Flavour::Confluent84).then_some([8, 4, 2])
    }
}

/// A fault to inject into a request.
#[derive(Clone, Debug)]
pub enum Fault {
    /// Responds normally after a delay.
    Delay(Duration),
    /// Like `Delay`, and all such requests share a limit.
    Throttle { delay: Duration, per_second: u32 },
    /// Responds normally once [`Fake::release`] is called.
    Hold,
    /// Hangs without applying the request.
    NeverAnswer,
    /// Applies the request, then hangs.
    DoneNeverAnswer,
    /// Resets the connection without applying the request.
    Reset,
    /// Applies the request, then resets the connection.
    DoneReset,
    /// Sends this response without applying the request.
    Reply(Answer),
    /// Applies the request, then sends this response.
    DoneReply(Answer),
    /// Answers with a timeout and keeps the request for [`Fake::store_queued`], as Confluent does while Kafka is down.
    Queue,
    /// An endless response with this content type.
    Endless,
    /// A response that ends mid-body.
    Truncated,
}

/// An entry in the request log.
#[derive(Clone, Debug)]
pub struct Logged {
    pub request: Request,
    /// The method and path template, such as `POST /subjects/{}/versions`.
    pub route: String,
    /// The request headers, as they were sent.
    pub headers: Vec<(String, String)>,
    pub at: Instant,
}

/// A running fake. Stopped when dropped.
pub struct Fake {
    flavour: Flavour,
    address: SocketAddr,
    shared: Arc<Shared>,
    server: Mutex<Option<JoinHandle<()>>>,
}

struct Shared {
    flavour: Flavour,
    state: Mutex<Inner>,
    released: Notify,
    transcript: Option<Transcript>,
}

struct Inner {
    store: Store,
    /// The state before the last write, for stale reads.
    before: Store,
    lagging_reads: usize,
    /// Serves all reads while a replay lasts.
    replaying: Option<Store>,
    judge: Judge,
    faults: Vec<(String, usize, Fault)>,
    queued: Vec<Request>,
    /// When [`Fault::Throttle`] lets the next request pass.
    next_slot: Instant,
    /// By user name. Any other user may do everything.
    accounts: HashMap<String, Account>,
    log: Vec<Logged>,
    /// Every connection that was opened.
    connections: Vec<Cut>,
}

impl Fake {
    /// An empty registry.
    pub async fn start(flavour: Flavour) -> Fake {
        // An ephemeral port could go to another test while this server is stopped.
        let listener = crate::harness::free_listener();
        let address = listener.local_addr().expect("a bound listener has an address");
        let store = Store::new(Deployment { release: flavour.release(), ..Deployment::default() });
        let inner = Inner {
            before: store.clone(),
            store,
            lagging_reads: 0,
            replaying: None,
            judge: Arc::new(simple),
            faults: Vec::new(),
            queued: Vec::new(),
            next_slot: Instant::now(),
            accounts: HashMap::new(),
            log: Vec::new(),
            connections: Vec::new(),
        };
        let transcript = Transcript::of_this_test();
        let shared = Arc::new(Shared { flavour, state: Mutex::new(inner), released: Notify::new(), transcript });
        let server = Mutex::new(Some(serve(listener, shared.clone())));
        Fake { flavour, address, shared, server }
    }

    /// The base URL, without a slash at the end.
    pub fn url(&self) -> String {
        let prefix = if self.flavour == Flavour::Apicurio { apicurio::PREFIX } else { "" };
        format!("http://{}{prefix}", self.address)
    }

    /// Another node of the same registry: it has its own port, and shares the store, faults and log.
    pub async fn another_node(&self) -> Fake {
        // An ephemeral port could go to another test while this server is stopped.
        let listener = crate::harness::free_listener();
        let address = listener.local_addr().expect("a bound listener has an address");
        let server = Mutex::new(Some(serve(listener, self.shared.clone())));
        Fake { flavour: self.flavour, address, shared: self.shared.clone(), server }
    }

    /// Injects a fault into the next `times` requests to a route, such as `GET /subjects/{}/versions`. `{}` matches any
    /// segment and `*` any route. Omit the base URL's prefix. A subject or an id matches each path that contains it.
    pub fn fail(&self, route: &str, times: usize, fault: Fault) {
        self.inner().faults.push((route.to_owned(), times, fault));
    }

    /// Lets the requests continue that [`Fault::Hold`] has stopped.
    pub fn release(&self) {
        self.shared.released.notify_waiters();
    }

    /// Injects [`Fault::Queue`] into every write of a version or a config, until [`Fake::heal`].
    pub fn queue_writes(&self) {
        for route in ["POST /subjects/{}/versions", "PUT /config", "PUT /config/{}", "DELETE /config/{}"] {
            self.fail(route, usize::MAX, Fault::Queue);
        }
    }

    /// Applies the queued requests, after `reorder` has changed their order. Returns them.
    pub fn store_queued(&self, reorder: impl FnOnce(&mut [Request])) -> Vec<Request> {
        let mut inner = self.inner();
        let mut queued = std::mem::take(&mut inner.queued);
        reorder(&mut queued);
        for request in &queued {
            inner.handle(self.flavour, request);
        }
        queued
    }

    /// Waits until a route, written as in [`Fake::fail`], has had at least this many requests.
    pub async fn until_count(&self, route: &str, least: usize) {
        until(&format!("{least} requests to {route}"), TIMEOUT, async || match self.count(route) {
            count if count >= least => Ok(()),
            count => Err(format!("there were {count}")),
        })
        .await;
    }

    /// Sets the id that Confluent reports for its Kafka cluster. All fakes start with the same one.
    pub fn set_cluster_id(&self, id: &str) {
        self.inner().store.cluster_id = id.to_owned();
    }

    /// Clears pending faults.
    pub fn heal(&self) {
        self.inner().faults.clear();
    }

    /// The next `reads` reads return the state before the last write.
    pub fn lag(&self, reads: usize) {
        self.inner().lagging_reads = reads;
    }

    /// A copy of everything stored.
    pub fn backup(&self) -> Store {
        self.inner().store.clone()
    }

    /// Replaces everything stored.
    pub fn restore(&self, backup: Store) {
        self.inner().store = backup;
    }

    /// Emulates Confluent or Karapace after a compaction of the topic and a restart. Permanently deleted schemas are
    /// forgotten, so the next id follows the highest one that has a version.
    pub fn compact(&self) {
        self.inner().store.compact(self.flavour != Flavour::Karapace);
    }

    /// Emulates a restarted Karapace that has replayed its topic up to `partial`: reads are stale, writes succeed. None
    /// ends the replay.
    pub fn replay(&self, partial: Option<Store>) {
        self.inner().replaying = partial.map(|store| Store { is_loading: true, ..store });
    }

    /// Emulates a Karapace or Redpanda account that may not read these subjects. They still count as referrers.
    pub fn hide(&self, subjects: &[&str]) {
        self.inner().store.hidden = subjects.iter().map(|subject| (*subject).to_owned()).collect();
    }

    /// Limits a user of basic authentication to a role for the subjects with this prefix. Any password is accepted.
    pub fn add_account(&self, user: &str, role: Role, prefix: &str) {
        self.inner().accounts.insert(user.to_owned(), Account { role, prefix: prefix.to_owned() });
    }

    /// Plays another release or setup from now on, with the same data. A Confluent after 8.4.2 differs from that one
    /// only in the number that it reports.
    pub fn deploy(&self, deployment: Deployment) {
        let release = deployment.release.or(self.flavour.release());
        self.inner().store.deployment = Deployment { release, ..deployment };
    }

    /// Makes the fake Confluent store a text as a real one was recorded to.
    pub fn learn_spelling(&self, sent: String, stored: String, normalized: String) {
        self.inner().store.spellings.extend([((sent.clone(), false), stored), ((sent, true), normalized)]);
    }

    /// Stores a version exactly as a real registry was recorded to return it.
    pub fn store_verbatim(&self, subject: &str, schema_type: &str, text: &str) {
        let store = &mut self.inner().store;
        let (version, id) = (store.next_version(subject), store.next_id);
        let (identity, references, referenced, metadata, deleted, ts) = Default::default();
        let (schema_type, text) = (schema_type.to_owned(), text.to_owned());
        store.add(
            subject,
            Entry { version, id, schema_type, text, identity, references, referenced, metadata, deleted, ts },
        );
    }

    /// Replaces the compatibility checker.
    pub fn judge(&self, judge: impl Fn(&Comparison) -> Vec<Difference> + Send + Sync + 'static) {
        self.inner().judge = Arc::new(judge);
    }

    /// The requests received so far.
    pub fn log(&self) -> Vec<Logged> {
        self.inner().log.clone()
    }

    /// The routes of the requests received so far.
    pub fn routes(&self) -> Vec<String> {
        self.inner().log.iter().map(|logged| logged.route.clone()).collect()
    }

    /// Counts requests to a route, written as in [`Fake::fail`].
    pub fn count(&self, route: &str) -> usize {
        self.inner().log.iter().filter(|logged| logged.route == route).count()
    }

    /// The time from each request of a route to the next, written as in [`Fake::fail`].
    pub fn pauses(&self, route: &str) -> Vec<Duration> {
        let times = self.log().into_iter().filter(|logged| logged.route == route).map(|logged| logged.at);
        times.collect::<Vec<_>>().windows(2).map(|pair| pair[1] - pair[0]).collect()
    }

    pub fn clear_log(&self) {
        self.inner().log.clear();
    }

    /// Applies a request directly, bypassing HTTP, faults and the log.
    pub fn behind(&self, method: &str, path: &str, body: Value) -> Answer {
        self.behind_as(None, method, path, body)
    }

    /// Like [`behind`](Self::behind), with the rights of a user.
    pub fn behind_as(&self, user: Option<&str>, method: &str, path: &str, body: Value) -> Answer {
        let prefix = if self.flavour == Flavour::Apicurio { apicurio::PREFIX } else { "" };
        let body = if body.is_null() { Vec::new() } else { body.to_string().into_bytes() };
        self.inner().handle_as(user, self.flavour, &Request::new(method, &format!("{prefix}{path}"), body))
    }

    /// Sets the next schema id.
    pub fn ids_from(&self, id: i64) {
        self.inner().store.next_id = id;
    }

    /// Stops listening and resets all connections, keeping the data.
    pub fn stop(&self) {
        if let Some(server) = self.server.lock().expect("no panic while locked").take() {
            server.abort();
        }
        for cut in self.inner().connections.drain(..) {
            cut.cut();
        }
    }

    /// Listens again, on the same port.
    pub async fn restart(&self) {
        self.stop();
        let listener = TcpListener::bind(self.address).await.expect("the port is still free");
        *self.server.lock().expect("no panic while locked") = Some(serve(listener, self.shared.clone()));
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.shared.state.lock().expect("no panic while locked")
    }
}

impl Drop for Fake {
    fn drop(&mut self) {
        self.stop();
    }
}

impl Inner {
    fn handle(&mut self, flavour: Flavour, request: &Request) -> Answer {
        let judge = self.judge.clone();
        let handle = match flavour {
            Flavour::Confluent | Flavour::Confluent84 => confluent::handle,
            Flavour::Karapace => karapace::handle,
            Flavour::Apicurio => apicurio::handle,
            Flavour::Redpanda => redpanda::handle,
        };
        if request.is_write() {
            // The scale benchmark needs no lag, and could not afford a copy per write.
            if self.store.subjects.len() < 300 {
                self.before = self.store.clone();
            }
        } else if let Some(partial) = &mut self.replaying {
            return handle(partial, &judge, request);
        } else if self.lagging_reads > 0 {
            self.lagging_reads -= 1;
            return handle(&mut self.before, &judge, request);
        }
        handle(&mut self.store, &judge, request)
    }

    fn handle_as(&mut self, user: Option<&str>, flavour: Flavour, request: &Request) -> Answer {
        let Some(account) = user.and_then(|user| self.accounts.get(user)) else { return self.handle(flavour, request) };
        if let Some(denial) = account.denial(flavour, request) {
            return denial;
        }
        let unreadable = self.store.subjects.keys().filter(|subject| !account.may_read(subject));
        let hidden = unreadable.chain(&self.store.hidden).cloned().collect();
        let hidden_from_all = std::mem::replace(&mut self.store.hidden, hidden);
        let answer = self.handle(flavour, request);
        self.store.hidden = hidden_from_all;
        answer
    }

    /// The next pending fault for this route, or for a segment of its `path`.
    fn fault(&mut self, route: &str, path: &[String]) -> Option<Fault> {
        let applies = |of: &str| of == route || of == "*" || path.iter().any(|segment| segment == of);
        let at = self.faults.iter().position(|(of, times, _)| *times > 0 && applies(of))?;
        self.faults[at].1 -= 1;
        Some(self.faults[at].2.clone())
    }
}

/// Whether the fake can parse a schema. Protobuf support is limited to scalar fields.
pub fn reads(flavour: Flavour, schema_type: &str, schema: &str) -> bool {
    if schema_type == "PROTOBUF" && text::has_nested_types(schema) {
        return false;
    }
    match flavour {
        Flavour::Karapace => text::karapace(schema_type, schema, &[]).is_ok(),
        _ => text::confluent(schema_type, schema, false, &[]).is_ok(),
    }
}

/// A method and a path with `{}` for each name in it.
fn route(request: &Request) -> String {
    let mut path: Vec<&str> = request.path.iter().map(String::as_str).collect();
    if path.starts_with(&["apis", "ccompat"]) {
        path.drain(..3);
    }
    let names: &[usize] = match path.as_slice() {
        ["subjects", ..] => &[1, 3],
        ["compatibility", ..] => &[2, 4],
        ["config" | "mode", ..] => &[1],
        ["schemas", "ids", ..] => &[2],
        _ => &[],
    };
    for at in names {
        // The latest version is a route of its own.
        if let Some(name) = path.get_mut(*at).filter(|name| **name != "latest") {
            *name = "{}";
        }
    }
    format!("{} /{}", request.method, path.join("/"))
}

fn serve(listener: TcpListener, shared: Arc<Shared>) -> JoinHandle<()> {
    let app = Router::new().fallback(answer).with_state(shared).into_make_service_with_connect_info::<Cut>();
    tokio::spawn(async move {
        let _ = axum::serve(Cuttable(listener), app).await;
    })
}

async fn answer(
    State(shared): State<Arc<Shared>>,
    ConnectInfo(cut): ConnectInfo<Cut>,
    request: axum::extract::Request,
) -> Response {
    let (parts, body) = request.into_parts();
    let body = axum::body::to_bytes(body, 16 << 20).await.unwrap_or_default();
    let target = parts.uri.path_and_query().map(|target| target.as_str()).unwrap_or("/");
    let request = Request::new(parts.method.as_str(), target, body.to_vec());
    let route = route(&request);
    let headers = parts
        .headers
        .iter()
        .map(|(name, value)| (name.to_string(), String::from_utf8_lossy(value.as_bytes()).into_owned()));
    let headers = headers.collect();
    if let Some(transcript) = shared.transcript.as_ref().filter(|_| request.is_write()) {
        let Request { method, path, query, body } = &request;
        transcript.add(&format!("> {method} /{} {query:?} {}", path.join("/"), body.escape_ascii()));
    }
    let state = || shared.state.lock().expect("no panic while locked");
    // Created before the request is logged, so that a release cannot be missed.
    let released = shared.released.notified();
    let fault = {
        let mut state = state();
        state.connections.push(cut.clone());
        state.log.push(Logged { request: request.clone(), route: route.clone(), headers, at: Instant::now() });
        state.fault(&route, &request.path)
    };
    let user = user_of(&parts.headers);
    let handle = || state().handle_as(user.as_deref(), shared.flavour, &request);
    match fault {
        None => response(handle()),
        Some(Fault::Delay(delay)) => {
            tokio::time::sleep(delay).await;
            response(handle())
        }
        Some(Fault::Throttle { delay, per_second }) => {
            let slot = {
                let mut state = state();
                let slot = state.next_slot.max(Instant::now());
                state.next_slot = slot + Duration::from_secs(1) / per_second;
                slot
            };
            tokio::time::sleep(slot.saturating_duration_since(Instant::now()) + delay).await;
            response(handle())
        }
        Some(Fault::Hold) => {
            released.await;
            response(handle())
        }
        Some(Fault::NeverAnswer) => std::future::pending().await,
        Some(Fault::DoneNeverAnswer) => {
            handle();
            std::future::pending().await
        }
        Some(Fault::Reset) => {
            cut.cut();
            response(Answer::empty(500))
        }
        Some(Fault::DoneReset) => {
            handle();
            cut.cut();
            response(Answer::empty(500))
        }
        Some(Fault::Reply(answer)) => response(answer),
        Some(Fault::DoneReply(answer)) => {
            handle();
            response(answer)
        }
        Some(Fault::Queue) => {
            state().queued.push(request.clone());
            response(Answer::error(500, 50002, "Register operation timed out"))
        }
        Some(Fault::Endless) => streamed(futures::stream::repeat_with(|| Ok(Bytes::from_static(&[b' '; 8192])))),
        Some(Fault::Truncated) => {
            let pieces = [Ok(Bytes::from_static(b"{\"subject\":")), Err(std::io::ErrorKind::ConnectionReset.into())];
            streamed(futures::stream::iter(pieces))
        }
    }
}

/// The user of basic authentication.
pub fn user_of(headers: &header::HeaderMap) -> Option<String> {
    let encoded = headers.get(header::AUTHORIZATION)?.to_str().ok()?.strip_prefix("Basic ")?;
    let login = String::from_utf8(BASE64_STANDARD.decode(encoded).ok()?).ok()?;
    Some(login.split_once(':')?.0.to_owned())
}

fn response(answer: Answer) -> Response {
    let mut response = Response::builder().status(answer.status);
    if let Some(content_type) = &answer.content_type {
        response = response.header(header::CONTENT_TYPE, content_type);
    }
    for (name, value) in &answer.headers {
        response = response.header(name, value);
    }
    response.body(Body::from(answer.body)).expect("a status and headers that tests chose")
}

fn streamed(pieces: impl futures::Stream<Item = Result<Bytes, std::io::Error>> + Send + 'static) -> Response {
    let response = Response::builder().status(StatusCode::OK).header(header::CONTENT_TYPE, http::REGISTRY_JSON);
    response.body(Body::from_stream(pieces)).expect("a status and headers that tests chose")
}
