//! A loopback proxy that logs the operator's requests, and injects a fault into one write.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde_json::json;
use test_support::fake::Request;
use test_support::harness;
use tokio::sync::{Notify, oneshot};
use tokio::task::JoinHandle;

use super::log::{Event, Log};

/// The time from the client's timeout until a [`Fault::LandsLate`] write reaches the registry.
const LATE_BY: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug)]
pub enum Fault {
    /// Answers 500 without forwarding the write.
    ServerError,
    /// Forwards the write some seconds after the client has timed out.
    LandsLate,
    /// Forwards the write after a delay, and answers.
    Delayed(Duration),
    /// Forwards the write, and holds the answer until [`Proxy::release`].
    AnswerHeld,
    /// Neither forwards nor answers the write.
    Lost,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Progress {
    /// The operator has not sent the write yet.
    Armed,
    /// The write is on its way to the registry.
    InFlight,
    /// The fault will cause no further change in the registry.
    Done,
}

/// Selects a write by its text in the log.
type Selector = Box<dyn FnMut(&str) -> bool + Send>;

/// Stops forwarding when dropped.
pub struct Proxy {
    url: String,
    shared: Arc<Shared>,
    server: JoinHandle<()>,
}

struct Shared {
    registry: String,
    subject: String,
    client: reqwest::Client,
    released: Notify,
    state: Mutex<Inner>,
}

struct Inner {
    log: Log,
    armed: Option<(Selector, Fault)>,
    progress: Progress,
    is_closed: bool,
}

impl Proxy {
    /// The log shows `subject` as `{subject}`, so that the writes of different cases can be compared.
    pub fn start(registry: &str, subject: &str) -> Proxy {
        let shared = Arc::new(Shared {
            registry: registry.to_owned(),
            subject: subject.to_owned(),
            client: harness::http(),
            released: Notify::new(),
            state: Mutex::new(Inner { log: Log::new(), armed: None, progress: Progress::Done, is_closed: false }),
        });
        let listener = harness::free_listener();
        let url = format!("http://{}", listener.local_addr().expect("it is bound"));
        let app = Router::new().fallback(serve).with_state(shared.clone());
        Proxy { url, shared, server: tokio::spawn(async move { drop(axum::serve(listener, app).await) }) }
    }

    pub fn url(&self) -> &str {
        &self.url
    }

    /// Injects the fault into the first write that `selects` accepts.
    pub fn arm(&self, fault: Fault, selects: impl FnMut(&str) -> bool + Send + 'static) {
        let mut state = self.shared.state();
        state.armed = Some((Box::new(selects), fault));
        state.progress = Progress::Armed;
    }

    pub fn progress(&self) -> Progress {
        self.shared.state().progress
    }

    /// Sends the answer that [`Fault::AnswerHeld`] holds.
    pub fn release(&self) {
        self.shared.released.notify_one();
    }

    pub fn log<T>(&self, with: impl FnOnce(&mut Log) -> T) -> T {
        with(&mut self.shared.state().log)
    }

    pub fn note(&self, note: &str) {
        self.shared.state().log.add(Event::Note(note.to_owned()));
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        self.server.abort();
        // Open connections outlive the listener.
        self.shared.state().is_closed = true;
    }
}

async fn serve(State(shared): State<Arc<Shared>>, request: axum::extract::Request) -> Response {
    let (parts, body) = request.into_parts();
    let Ok(body) = axum::body::to_bytes(body, usize::MAX).await else { return StatusCode::BAD_REQUEST.into_response() };
    // This future is dropped when the client disconnects. The task sees that, and outlives it.
    let (_connected, disconnected) = oneshot::channel();
    let task = tokio::spawn(async move { shared.handle(parts, body, disconnected).await });
    task.await.unwrap_or_else(|_| StatusCode::BAD_GATEWAY.into_response())
}

impl Shared {
    async fn handle(&self, parts: Parts, body: Bytes, disconnected: oneshot::Receiver<()>) -> Response {
        let Some(write) = self.describe_write(&parts, &body) else {
            self.state().log.add(Event::Read);
            return self.forward(parts, body).await;
        };
        let fault = self.take_fault(&write);
        match fault {
            Some(Fault::ServerError) => {
                self.state().progress = Progress::Done;
                let error = json!({"error_code": 50001, "message": "Error in the backend data store"});
                let headers = [(header::CONTENT_TYPE, "application/vnd.schemaregistry.v1+json")];
                return (StatusCode::INTERNAL_SERVER_ERROR, headers, error.to_string()).into_response();
            }
            Some(Fault::Lost) => {
                self.state().progress = Progress::Done;
                return std::future::pending().await;
            }
            Some(Fault::LandsLate) => {
                let _ = disconnected.await;
                self.state().log.add(Event::Note("the client timed out".to_owned()));
                tokio::time::sleep(LATE_BY).await;
            }
            Some(Fault::Delayed(delay)) => tokio::time::sleep(delay).await,
            Some(Fault::AnswerHeld) | None => {}
        }
        let response = self.forward(parts, body).await;
        self.state().log.add(Event::Write { request: write, status: response.status().as_u16() });
        if let Some(fault) = fault {
            self.state().progress = Progress::Done;
            if matches!(fault, Fault::AnswerHeld) {
                self.released.notified().await;
            }
        }
        response
    }

    /// The text of a write in the log; none for a read.
    fn describe_write(&self, parts: &Parts, body: &[u8]) -> Option<String> {
        let target = parts.uri.to_string();
        let request = Request::new(parts.method.as_str(), &target, body.to_vec());
        let mut settings = request.json().filter(|_| request.method == "PUT");
        settings.iter_mut().for_each(serde_json::Value::sort_all_objects);
        let settings = settings.map(|it| format!(" {it}")).unwrap_or_default();
        request.is_write().then(|| format!("{} {target}{settings}", request.method).replace(&self.subject, "{subject}"))
    }

    fn take_fault(&self, write: &str) -> Option<Fault> {
        let mut state = self.state();
        let (_, fault) = state.armed.take_if(|(selects, _)| selects(write))?;
        state.progress = Progress::InFlight;
        state.log.add(Event::Note(format!("{fault:?}: {write}")));
        Some(fault)
    }

    async fn forward(&self, parts: Parts, body: Bytes) -> Response {
        if self.state().is_closed {
            return StatusCode::SERVICE_UNAVAILABLE.into_response();
        }
        let request = self.client.request(parts.method, format!("{}{}", self.registry, parts.uri));
        let request = request.headers(only(&parts.headers, [header::ACCEPT, header::CONTENT_TYPE])).body(body);
        let answer = async {
            let response = request.send().await?;
            let (status, headers) =
                (response.status(), only(response.headers(), [header::CONTENT_TYPE, header::SERVER]));
            reqwest::Result::Ok((status, headers, response.bytes().await?).into_response())
        };
        answer.await.unwrap_or_else(|error| (StatusCode::BAD_GATEWAY, error.to_string()).into_response())
    }

    fn state(&self) -> MutexGuard<'_, Inner> {
        self.state.lock().expect("no panic while it was locked")
    }
}

fn only(headers: &HeaderMap, names: [HeaderName; 2]) -> HeaderMap {
    names.into_iter().filter_map(|name| Some((name.clone(), headers.get(name)?.clone()))).collect()
}
