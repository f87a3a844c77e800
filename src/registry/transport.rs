//! Sends one request, with rate limiting, authentication, failover and the retries that are safe.

use std::borrow::Cow;
use std::io::Read;
use std::sync::atomic::Ordering;
use std::time::Duration;

use flate2::read::MultiGzDecoder;
use reqwest::header::{
    ACCEPT, ACCEPT_ENCODING, CONTENT_ENCODING, CONTENT_TYPE, HeaderMap, HeaderName, LOCATION, RETRY_AFTER, SERVER,
};
use reqwest::{Method, Response, StatusCode};
use serde::Serialize;
use tokio::time::Instant;
use tracing::debug;
use url::Url;

use super::answers::Question;
use super::auth::Channel;
use super::base_url::{BaseUrl, segment};
use super::calls::{Outcome, Route};
use super::client::Client;
use super::denial::missing_right;
use super::diagnosis::{Diagnosis, demands_tls, diagnose, speaks_tls};
use super::error::{Cause, Problem, RegistryError, Unknown};
use super::failover::{self, Failover};
use super::limits::MAX_RETRY_AFTER;
use super::network::host_and_port;
use super::oauth::TokenError;
use super::reply::Reply;
use super::token::{RenewedToken, expiry_advice};
use super::write_requests::WriteRequest;
use crate::backoff::Backoff;
use crate::schema::Subject;

const JSON: &str = "application/vnd.schemaregistry.v1+json";
/// Apicurio 1.x returns 406 unless its own type is listed.
const ACCEPTED: &str = "application/vnd.schemaregistry.v1+json, application/vnd.schemaregistry+json, application/json";

/// Without this header, Confluent Cloud leaves `guid`, `deleted` and `schemaType` out of its responses.
const ACCEPT_UNKNOWN_PROPERTIES: HeaderName = HeaderName::from_static("confluent-accept-unknown-properties");

/// The seconds until the rate limit resets.
const RATE_LIMIT_RESET: HeaderName = HeaderName::from_static("x-ratelimit-reset");

/// How often a GET is tried again.
const RETRIES: u32 = 2;
/// The delay between the retries of a GET.
const PAUSE: Backoff = Backoff { first: Duration::from_millis(200), longest: Duration::from_secs(1), jitter: 0.5 };
/// The longest Retry-After that is awaited within a request.
const LONGEST_PAUSE: Duration = Duration::from_secs(5);

/// The pause after HTTP 429 without a Retry-After header.
const RATE_LIMIT_PAUSE: Duration = Duration::from_secs(1);

/// Apicurio answers only once it has imported the whole file.
const UPLOAD_TIMEOUT: Duration = Duration::from_secs(300);

/// One request.
pub(super) struct Call {
    route: Route,
    /// The same request at each of the registry's URLs.
    urls: Vec<Url>,
    body: Option<Body>,
    /// Whether the caller can do without the route. A gateway may answer 401 there for valid credentials.
    is_optional: bool,
}

enum Body {
    Json(Vec<u8>),
    /// For Apicurio's native API, which refuses the media type of the Confluent API.
    PlainJson(Vec<u8>),
    /// A file for Apicurio's import.
    Zip {
        bytes: Vec<u8>,
        has_global_ids: bool,
    },
}

impl Call {
    fn new(route: Route, urls: Vec<Url>, body: Option<Body>) -> Call {
        Call { route, urls, body, is_optional: route.is_detection() }
    }

    /// Empty if the route has none.
    fn subject(&self) -> Cow<'_, str> {
        let position = self.route.template().rsplit('/').position(|segment| segment == "{subject}");
        let encoded = position.and_then(|position| self.urls[0].path_segments()?.nth_back(position));
        percent_encoding::percent_decode_str(encoded.unwrap_or_default()).decode_utf8_lossy()
    }

    fn as_question(&self, channel: &Channel) -> Question {
        let headers = channel.headers.iter().map(|(name, value)| (name.to_string(), value.as_bytes().to_vec()));
        let body = self
            .body
            .as_ref()
            .map(|(Body::Json(bytes) | Body::PlainJson(bytes) | Body::Zip { bytes, .. })| bytes.clone());
        Question { method: self.route.method(), url: self.urls[0].clone(), headers: headers.collect(), body }
    }
}

impl Client {
    /// Makes a call, with a JSON body if there is one.
    pub(super) async fn request(
        &self,
        route: Route,
        path: &str,
        query: &str,
        body: Option<serde_json::Value>,
    ) -> Result<Reply, RegistryError> {
        let body = body.map(|body| Body::Json(body.to_string().into_bytes()));
        self.send(Call::new(route, self.urls(|base| base.call(path, query)), body)).await
    }

    /// Sends JSON to Apicurio's native API.
    pub(super) async fn send_native(
        &self,
        route: Route,
        path: &str,
        query: &str,
        body: &serde_json::Value,
    ) -> Result<Reply, RegistryError> {
        let body = Some(Body::PlainJson(body.to_string().into_bytes()));
        self.send(Call::new(route, self.urls(|base| base.call(path, query)), body)).await
    }

    /// Sends a ZIP file to Apicurio's import. It numbers the versions itself, unless the file has their global ids.
    pub(super) async fn upload(
        &self,
        route: Route,
        path: &str,
        query: &str,
        bytes: Vec<u8>,
        has_global_ids: bool,
    ) -> Result<Reply, RegistryError> {
        let urls = self.urls(|base| base.call(path, query));
        self.send(Call::new(route, urls, Some(Body::Zip { bytes, has_global_ids }))).await
    }

    /// Makes a call without a body.
    pub(super) async fn get(&self, route: Route, path: &str, query: &str) -> Result<Reply, RegistryError> {
        self.send(Call::new(route, self.urls(|base| base.call(path, query)), None)).await
    }

    /// Like [`get`](Self::get), for a route that only saves requests. Its answer is too large to keep.
    pub(super) async fn get_optional(&self, route: Route, path: &str, query: &str) -> Result<Reply, RegistryError> {
        let call = Call { is_optional: true, ..Call::new(route, self.urls(|base| base.call(path, query)), None) };
        self.send_with_retries(&call).await
    }

    /// The key of a GET among the answers that a command shares.
    fn question(&self, path: &str, query: &str) -> Option<Question> {
        let call = Call::new(Route::VERSION, vec![self.base().call(path, query)], None);
        Some(call.as_question(&*self.channel().ok()?))
    }

    /// Lets the dry runs of a command take this reply for a GET of any of the paths.
    pub(super) fn add_answer(&self, paths: &[String], query: &str, reply: Reply) {
        if let Some(answers) = self.inner.answers.get().filter(|answers| !answers.is_closed()) {
            answers.add(paths.iter().filter_map(|path| self.question(path, query)), reply);
        }
    }

    pub(super) fn has_answer(&self, path: &str, query: &str) -> bool {
        let Some(answers) = self.inner.answers.get() else { return false };
        self.question(path, query).is_some_and(|question| answers.has(&question))
    }

    /// Makes a call without a body about a subject, which is in the path.
    pub(super) async fn get_of(
        &self,
        subject: &Subject,
        route: Route,
        path: &str,
        query: &str,
    ) -> Result<Reply, RegistryError> {
        self.get(route, path, query).await?.about(subject)
    }

    /// Requests a path outside the base URL's prefix.
    pub(super) async fn get_at_root(&self, route: Route, path: &str) -> Result<Reply, RegistryError> {
        self.send(Call::new(route, self.urls(|base| base.at_root(path, "")), None)).await
    }

    /// Makes a call with a JSON body.
    pub(super) async fn send_json(
        &self,
        route: Route,
        path: &str,
        query: &str,
        body: &impl Serialize,
    ) -> Result<Reply, RegistryError> {
        // The bodies are structs of strings and numbers: they always serialize.
        let body = Body::Json(serde_json::to_vec(body).unwrap_or_default());
        self.send(Call::new(route, self.urls(|base| base.call(path, query)), Some(body))).await
    }

    fn urls(&self, at: impl Fn(&BaseUrl) -> Url) -> Vec<Url> {
        std::iter::once(self.base()).chain(&self.inner.config.fallbacks).map(at).collect()
    }

    /// Returns a response for any HTTP status; the caller interprets it.
    async fn send(&self, call: Call) -> Result<Reply, RegistryError> {
        let Some(answers) = self.inner.answers.get() else { return self.send_with_retries(&call).await };
        if call.route.is_write() {
            answers.outdate(&call.subject());
            return self.send_with_retries(&call).await;
        }
        let question = call.as_question(&*self.channel()?);
        let reply = answers
            .get_or_ask((call.route, &call.subject()), question, Box::pin(self.send_with_retries(&call)))
            .await?;
        Ok(Reply { route: call.route, ..reply })
    }

    async fn send_with_retries(&self, call: &Call) -> Result<Reply, RegistryError> {
        let mut retries = if call.route.method() == "GET" { RETRIES } else { 0 };

        let mut rate_limit_retries = self.inner.config.rate_limit_retries;
        loop {
            let result = self.send_authenticated(call).await;
            if rate_limit_retries > 0 && self.waits_for_rate_limit(&result) {
                // The request was not processed, and the bucket delays the next attempt.
                rate_limit_retries -= 1;
                continue;
            }
            if retries == 0 || !is_retryable(&result) {
                return result;
            }
            tokio::time::sleep(retry_delay(&result).unwrap_or(PAUSE.delay(RETRIES - retries, fastrand::f64()))).await;
            retries -= 1;
        }
    }

    fn waits_for_rate_limit(&self, result: &Result<Reply, RegistryError>) -> bool {
        let longest = if self.inner.is_for_a_command.load(Ordering::Relaxed) { MAX_RETRY_AFTER } else { LONGEST_PAUSE };
        result.as_ref().is_ok_and(|reply| reply.status == 429 && reply.retry_after <= Some(longest))
    }

    /// Makes requests wait out a long Retry-After. The operator reconciles again later instead, but a command would end.
    pub(crate) fn wait_for_rate_limits(&self) {
        self.inner.is_for_a_command.store(true, Ordering::Relaxed);
    }

    async fn send_authenticated(&self, call: &Call) -> Result<Reply, RegistryError> {
        let channel = self.channel()?;
        let is_rejected = |reply: &Reply| reply.status == 401 && !call.is_optional;
        let token = self.admit(&channel).await?;
        let mut reply = self.send_with_failover(call, &channel, token.as_deref()).await?;
        // A token can be revoked before it expires.
        if is_rejected(&reply)
            && let (Some(tokens), Some(token)) = (&channel.tokens, &token)
        {
            tokens.invalidate(token).await;
            reply = self.send_with_failover(call, &channel, self.admit(&channel).await?.as_deref()).await?;
        }
        if is_rejected(&reply) && channel.sends_secrets() {
            let fix = match token {
                Some(token) => match expiry_advice(&token).filter(|_| channel.bearer.is_some()) {
                    Some(advice) => advice,
                    None => "check that it trusts the token's issuer, audience and scopes".to_owned(),
                },
                None => format!("correct {}", channel.named_secrets().as_deref().unwrap_or("them")),
            };
            let message = format!("{} rejected the credentials (401); {fix}", reply.host);
            reply.rejected_login = Some(message);
            channel.suspension().on_rejected(reply.error(), Instant::now());
        } else if reply.status < 300 {
            channel.suspension().on_accepted();
        }
        Ok(reply)
    }

    /// Waits for the rate limit, then returns the current token, if one is used. Fails while credentials are suspended.
    async fn admit(&self, channel: &Channel) -> Result<Option<String>, RegistryError> {
        self.inner.bucket.take().await;
        channel.suspension().check(Instant::now())?;
        let Some(tokens) = &channel.tokens else { return Ok(channel.bearer.as_ref().map(RenewedToken::current)) };
        tokens.token().await.map(Some).map_err(|failure| {
            let host = tokens.host();
            let secrets = channel.named_secrets().filter(|_| matches!(failure, TokenError::Rejected(_)));
            let source = secrets.map(|secrets| format!("; the credentials come from {secrets}")).unwrap_or_default();
            let explanation = Some(format!("token endpoint {host} {failure}{source}"));
            match failure {
                TokenError::Unreachable(cause, _) => RegistryError::Unreachable { host, cause, explanation },
                TokenError::Unavailable(_) => RegistryError::Unreachable { host, cause: Cause::Other, explanation },
                TokenError::Rejected(_) | TokenError::NoToken => {
                    let error = RegistryError::Unauthorized { host, explanation };
                    channel.suspension().on_rejected(error.clone(), Instant::now());
                    error
                }
            }
        })
    }

    /// Tries each URL at most once, starting with the active one.
    async fn send_with_failover(
        &self,
        call: &Call,
        channel: &Channel,
        token: Option<&str>,
    ) -> Result<Reply, RegistryError> {
        let active = &self.inner.active_url;
        let first = active.load(Ordering::Relaxed);
        let mut index = first;
        loop {
            let result = self.send_once(call, &call.urls[index], channel, token).await;
            let (decision, next) = (failover::decide(call.route, &result), (index + 1) % call.urls.len());
            if decision != Failover::Stay {
                // Fails if a concurrent request has switched already.
                let _ = active.compare_exchange(index, next, Ordering::Relaxed, Ordering::Relaxed);
            }
            if decision != Failover::Resend || next == first {
                return result;
            }
            index = next;
        }
    }

    async fn send_once(
        &self,
        call: &Call,
        url: &Url,
        channel: &Channel,
        token: Option<&str>,
    ) -> Result<Reply, RegistryError> {
        // Checked last, after any wait for the rate limit or a token.
        if call.route.is_write() && self.inner.gate.get().is_some_and(|gate| !gate.is_open()) {
            let explanation = Some("this replica's leader lease has expired".to_owned());
            return Err(RegistryError::Unreachable { host: host_and_port(url), cause: Cause::Other, explanation });
        }
        let subject = || call.subject();
        let write_requests = self.write_requests.as_ref().filter(|_| call.route.is_write());
        if let Some(write_requests) = write_requests {
            write_requests.begin(WriteRequest {
                host: host_and_port(url),
                route: call.route.to_string(),
                subject: subject().into(),
                status: None,
            });
        }
        let started = Instant::now();
        let mut result = self.exchange(call, url, channel, token).await;
        if let Some(write_requests) = write_requests {
            write_requests.end(result.as_ref().ok().map(|reply| reply.status));
        }
        self.latency().observe(started.elapsed().as_secs_f64());
        if let Ok(Reply { status: 429, retry_after, .. }) = &result {
            self.inner.bucket.rest(retry_after.unwrap_or(RATE_LIMIT_PAUSE), Instant::now());
            self.inner.bucket.slow_down(Instant::now());
        }
        let outcome = result.as_ref().map_or(Outcome::NoAnswer, |reply| Outcome::of(reply.status));
        self.inner.counts.add(call.route, outcome);
        if let Ok(reply @ Reply { status: 403 | 404, .. }) = &mut result {
            reply.missing_right = missing_right(call.route, &subject());
        }
        debug!(
            host = host_and_port(url),
            route = %call.route,
            subject = &*subject(),
            status = result.as_ref().map_or(0, |reply| reply.status),
            elapsed_ms = started.elapsed().as_millis(),
            "registry call: {}",
            outcome.as_str()
        );
        result
    }

    async fn exchange(
        &self,
        call: &Call,
        url: &Url,
        channel: &Channel,
        token: Option<&str>,
    ) -> Result<Reply, RegistryError> {
        let method = match call.route.method() {
            "DELETE" => Method::DELETE,
            "POST" => Method::POST,
            "PUT" => Method::PUT,
            _ => Method::GET,
        };
        let mut request = channel
            .http
            .request(method, url.clone())
            .header(ACCEPT, ACCEPTED)
            .header(ACCEPT_UNKNOWN_PROPERTIES, "true")
            .headers(channel.headers.clone());
        if call.route == Route::SCHEMAS {
            request = request.header(ACCEPT_ENCODING, "gzip");
        }
        if let Some(token) = token {
            request = request.bearer_auth(token);
        }
        request = match &call.body {
            None => request,
            Some(Body::Json(body)) => request.header(CONTENT_TYPE, JSON).body(body.clone()),
            Some(Body::PlainJson(body)) => request.header(CONTENT_TYPE, "application/json").body(body.clone()),
            Some(Body::Zip { bytes, has_global_ids }) => request
                .header(CONTENT_TYPE, "application/zip")
                .header("X-Registry-Preserve-GlobalId", has_global_ids.to_string())
                .timeout(UPLOAD_TIMEOUT)
                .body(bytes.clone()),
        };
        let response = match request.send().await.map_err(|error| no_answer(call.route, url, &error)) {
            Err(RegistryError::Unreachable { cause: cause @ Cause::Reset, .. })
                if !self.is_probed() && Box::pin(speaks_tls(&channel.http, url)).await =>
            {
                return Err(unreachable(url, cause, Some(Diagnosis::NotHttp)));
            }
            response => response?,
        };
        let mut reply = self.read(call.route, url, response).await?;
        if url.scheme() == "http" && demands_tls(reply.status, &reply.body) {
            return Err(unreachable(url, Cause::Tls, Some(Diagnosis::NotHttp)));
        }
        if reply.status >= 300 {
            channel.redact(&mut reply.body, token);
        }
        Ok(reply)
    }

    /// Reads a response up to the size limit.
    async fn read(&self, route: Route, url: &Url, mut response: Response) -> Result<Reply, RegistryError> {
        let limit = self.inner.config.max_reply_bytes;
        let headers = response.headers();
        let is_packed = header(headers, CONTENT_ENCODING).is_some_and(|name| name.eq_ignore_ascii_case("gzip"));
        let mut reply = Reply {
            host: host_and_port(url),
            route,
            status: response.status().as_u16(),
            retry_after: retry_after(response.status(), headers),
            redirect_to: header(headers, LOCATION).map(|target| target_host(&host_and_port(url), target)),
            server: header(headers, SERVER).map(str::to_owned),
            content_type: header(headers, CONTENT_TYPE).map(str::to_owned),
            body: Vec::new(),
            missing_right: String::new(),
            rejected_login: None,
        };
        loop {
            match response.chunk().await {
                Ok(None) if is_packed && !route.is_write() => return unpacked(reply, limit),
                Ok(None) => return Ok(reply),
                Ok(Some(chunk)) if reply.body.len() + chunk.len() <= limit => reply.body.extend_from_slice(&chunk),
                Ok(Some(_)) => {
                    return Err(if route.is_write() {
                        reply.unreadable_write()
                    } else {
                        RegistryError::ReplyTooLarge { host: reply.host, route, limit }
                    });
                }
                Err(error) => return Err(no_answer(route, url, &error)),
            }
        }
    }
}

/// The limit also holds for what a body unpacks to.
fn unpacked(reply: Reply, limit: usize) -> Result<Reply, RegistryError> {
    let mut body = Vec::new();
    match MultiGzDecoder::new(&reply.body[..]).take((limit as u64).saturating_add(1)).read_to_end(&mut body) {
        Ok(size) if size <= limit => Ok(Reply { body, ..reply }),
        Ok(_) => Err(RegistryError::ReplyTooLarge { host: reply.host, route: reply.route, limit }),
        Err(_) => Err(reply.unexpected(Problem::NotTheJson(reply.status, "invalid gzip".to_owned()))),
    }
}

/// Classifies a connection error. A write may have been applied once it was connected.
fn no_answer(route: Route, url: &Url, error: &reqwest::Error) -> RegistryError {
    let (cause, diagnosis) = diagnose(error, url);
    if route.is_write() && !error.is_connect() {
        return RegistryError::OutcomeUnknown { host: host_and_port(url), why: Unknown::NoAnswer(cause) };
    }
    unreachable(url, cause, diagnosis)
}

fn unreachable(url: &Url, cause: Cause, diagnosis: Option<Diagnosis>) -> RegistryError {
    let host = host_and_port(url);
    let explanation = diagnosis.map(|diagnosis| format!("{cause} at {host}: {diagnosis}"));
    RegistryError::Unreachable { host, cause, explanation }
}

/// The path of a subject's versions, or of one of them.
pub(super) fn versions_path(subject: &Subject, version: Option<&str>) -> String {
    let versions = format!("/subjects/{}/versions", segment(subject.as_str()));
    version.map_or(versions.clone(), |version| format!("{versions}/{version}"))
}

/// `normalize` as a query parameter; absent unless asked for, since a registry may have it configured.
pub(super) fn normalize_query(normalize: Option<bool>) -> &'static str {
    match normalize {
        None => "",
        Some(true) => "normalize=true",
        Some(false) => "normalize=false",
    }
}

/// Whether to retry a GET immediately. Timeouts are not retried.
fn is_retryable(result: &Result<Reply, RegistryError>) -> bool {
    match result {
        Ok(reply) => matches!(reply.status, 502..=504),
        Err(RegistryError::Unreachable { cause, .. }) => *cause == Cause::Reset,
        Err(_) => false,
    }
}

fn retry_delay(result: &Result<Reply, RegistryError>) -> Option<Duration> {
    result.as_ref().ok()?.retry_after.map(|pause| pause.min(LONGEST_PAUSE))
}

/// The requested delay. Confluent Cloud sends its reset header on all responses, so it counts only with 429.
fn retry_after(status: StatusCode, headers: &HeaderMap) -> Option<Duration> {
    let seconds = |name| header(headers, name)?.trim().parse().ok().map(Duration::from_secs);
    let reset = || seconds(RATE_LIMIT_RESET).filter(|_| status == StatusCode::TOO_MANY_REQUESTS);
    seconds(RETRY_AFTER).or_else(reset)
}

fn header(headers: &HeaderMap, name: HeaderName) -> Option<&str> {
    headers.get(name)?.to_str().ok()
}

/// The host of a Location header, or `same` for a relative one. The rest of the URL is dropped, because it may hold a
/// token.
fn target_host(same: &str, location: &str) -> String {
    let target = Url::parse(location).ok().and_then(|url| url.host_str().map(str::to_owned));
    target.unwrap_or_else(|| same.to_owned())
}

#[cfg(test)]
mod tests {
    use reqwest::header::HeaderValue;
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::retry_after(429, &[("retry-after", "7"), ("x-ratelimit-reset", "9")], Some(7))]
    #[case::reset_of_the_limit(429, &[("x-ratelimit-reset", "9")], Some(9))]
    #[case::retry_after_that_is_a_date(429, &[("retry-after", "Fri, 31 Dec 1999 23:59:59 GMT"), ("x-ratelimit-reset", "9")], Some(9))]
    #[case::a_limit_that_is_not_reached(503, &[("x-ratelimit-reset", "9")], None)]
    #[case::no_headers(429, &[], None)]
    fn retry_delay_is_read_from_the_response_headers(
        #[case] status: u16,
        #[case] said: &[(&'static str, &'static str)],
        #[case] seconds: Option<u64>,
    ) {
        let pair = |(name, value): &(&'static str, &'static str)| {
            (HeaderName::from_static(name), HeaderValue::from_static(value))
        };
        let headers: HeaderMap = said.iter().map(pair).collect();
        let status = StatusCode::from_u16(status).unwrap();
        assert_eq!(retry_after(status, &headers), seconds.map(Duration::from_secs));
    }
}
