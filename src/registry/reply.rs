//! One response of a registry, classified by HTTP status and `error_code`.
//!
//! A gateway can send any status, so a 4xx is a verdict only together with a code that a registry is known to send.

use std::time::Duration;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::calls::Route;
use super::error::{KAFKA_BAD_REQUEST, Problem, RegistryError, Unknown};
use super::text::{about_schema, looks_like_html, one_line};
use crate::schema::Subject;

/// The longest media type that a message quotes.
const MAX_MEDIA_TYPE: usize = 80;

/// A fully read response.
#[derive(Clone, Debug)]
pub(super) struct Reply {
    pub host: String,
    pub route: Route,
    pub status: u16,
    pub retry_after: Option<Duration>,
    /// The host that a redirect points at.
    pub redirect_to: Option<String>,
    /// The `Server` header.
    pub server: Option<String>,
    /// The `Content-Type` header.
    pub content_type: Option<String>,
    pub body: Vec<u8>,
    /// The request and its right, if the status may be a denial.
    pub missing_right: String,
    /// The credentials that a 401 has rejected, and how to correct them. None if the request had none.
    pub rejected_login: Option<String>,
}

/// A registry's error body.
#[derive(Debug, Default, Deserialize)]
struct ErrorBody {
    error_code: Option<Value>,
    message: Option<Value>,
    /// The exception, in Apicurio's native API.
    name: Option<Value>,
}

impl Reply {
    /// A response of the same server with another body.
    pub fn with_body(&self, body: &str) -> Reply {
        Reply {
            host: self.host.clone(),
            route: self.route,
            status: self.status,
            retry_after: None,
            redirect_to: None,
            server: self.server.clone(),
            content_type: self.content_type.clone(),
            body: body.into(),
            missing_right: String::new(),
            rejected_login: None,
        }
    }

    /// Parses the body as an object. Unknown keys are ignored.
    pub fn object<T: DeserializeOwned>(&self) -> Result<T, RegistryError> {
        self.json(b'{')
    }

    /// Parses the body as a list.
    pub fn list<T: DeserializeOwned>(&self) -> Result<Vec<T>, RegistryError> {
        self.json(b'[')
    }

    /// Checks the first byte, because serde would also read a struct from a list.
    fn json<T: DeserializeOwned>(&self, first: u8) -> Result<T, RegistryError> {
        match self.first_byte() {
            None => return Err(self.unexpected(Problem::Empty(self.status))),
            Some(b'{' | b'[' | b'"') if self.first_byte() != Some(first) => {
                return Err(self.unexpected(Problem::NotTheJson(self.status, "wrong JSON type".to_owned())));
            }
            Some(_) => {}
        }
        serde_json::from_slice(&self.body).map_err(|error| {
            if looks_like_html(&self.text()) {
                return self.unexpected(Problem::Html(self.status));
            }
            // Do not use serde_json's message, because it quotes the body.
            let why = match error.classify() {
                serde_json::error::Category::Data => "a field is missing or has the wrong type",
                _ => "invalid JSON",
            };
            self.unexpected(Problem::NotTheJson(self.status, why.to_owned()))
        })
    }

    /// The registry's `error_code`, if the body holds one.
    pub fn code(&self) -> Option<i64> {
        let code = self.error_body().error_code?;
        code.as_i64().or_else(|| code.as_str()?.parse().ok())
    }

    /// The registry's full error message. Other bodies are never quoted, because the URL could point to any service.
    pub fn message(&self) -> String {
        match self.error_body() {
            ErrorBody { error_code: Some(_), message: Some(message), .. } => flatten_text(&message),
            _ => String::new(),
        }
    }

    /// A one-line message, for errors that state the status separately.
    pub fn short_message(&self) -> String {
        if self.is_from_registry() {
            return one_line(&self.message());
        }
        format!("not a registry response ({})", self.media_type())
    }

    /// A one-line message that falls back to the status. Never empty.
    pub fn summary(&self) -> String {
        if !self.is_from_registry() {
            return format!("not a registry response (status {}, {})", self.status, self.media_type());
        }
        or_status(self, one_line(&self.message()))
    }

    /// The registry's parse error for the submitted schema. Never empty.
    pub fn about_schema(&self) -> String {
        if self.is_from_registry() { or_status(self, about_schema(&self.message())) } else { self.summary() }
    }

    /// Whether the body is empty or has an `error_code`.
    pub fn is_from_registry(&self) -> bool {
        self.first_byte().is_none() || self.error_body().error_code.is_some()
    }

    /// The Content-Type, if it is well-formed.
    fn media_type(&self) -> &str {
        let named = self.content_type.as_deref().unwrap_or_default().split(';').next().unwrap_or_default().trim();
        let is_type = |text: &str| text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"/+-._".contains(&byte));
        if named.contains('/') && named.len() <= MAX_MEDIA_TYPE && is_type(named) {
            named
        } else {
            "unknown content type"
        }
    }

    /// Whether the registry does not have this route: 405, or a 404 that does not carry a code of the registry's own.
    /// Confluent answers 404/404, Karapace a JSON string, others plain text.
    pub fn is_missing_route(&self) -> bool {
        self.status == 405 || (self.status == 404 && self.code().is_none_or(|code| code == 404))
    }

    /// Whether the body has the form of a registry's own error. Karapace sends a JSON string for a missing route.
    pub fn has_registry_body(&self) -> bool {
        let ErrorBody { error_code, name, .. } = self.error_body();
        error_code.is_some()
            || name.as_ref().and_then(Value::as_str).is_some_and(|name| name.ends_with("Exception"))
            || self.first_byte() == Some(b'"')
    }

    /// Whether a registry has read the submitted schema or setting, and will never accept it.
    pub fn rejects_content(&self) -> bool {
        matches!(
            (self.status, self.code()),
            // Redpanda and Karapace use 422/422 for a body that they cannot parse. 44302 is Karapace's. Apicurio uses 0
            // for a schema that it cannot compare, and for its own limits. Confluent Cloud has further codes, such as
            // 42250 for a tag that its catalog lacks.
            (422, Some(0 | 422 | 42200..=42299 | 44302))
                // Karapace uses 42201 for a bad reference.
                | (400, Some(0 | 42201 | 42203))
                // Confluent's size limit.
                | (413, Some(413))
        )
    }

    /// Whether it rejects the content with a code that Confluent's open source does not have. The listed ones may be about
    /// the subject, the version or the mode instead.
    pub fn has_unlisted_rejection(&self) -> bool {
        matches!((self.status, self.code()), (422, Some(42213..=42299)))
    }

    /// Whether a registry rejects a write because of what it has stored.
    pub fn is_known_conflict(&self) -> bool {
        self.status == 409 && matches!(self.code(), Some(0 | 409 | 40405..=40407 | 40901..=40908))
    }

    /// Whether Redpanda has no leader for its storage topic. It has the same code for a bad parameter, which it quotes.
    pub fn lacks_leader(&self) -> bool {
        if self.status != 400 || self.code() != Some(KAFKA_BAD_REQUEST) {
            return false;
        }
        let message = self.message().to_lowercase();
        message.contains("leader") && !["invalid ", "missing mandatory "].iter().any(|start| message.starts_with(start))
    }

    /// Fails if the response rejects the subject name.
    pub fn about(self, subject: &Subject) -> Result<Reply, RegistryError> {
        if !self.rejects_subject() {
            return Ok(self);
        }
        let (subject, why) = (subject.shown().into_owned(), self.summary());
        Err(RegistryError::SubjectRefused { host: self.host, subject, why })
    }

    /// Confluent and Karapace use 42208. Apicurio has no code for it, but a GET has nothing else that it could reject.
    fn rejects_subject(&self) -> bool {
        match (self.status, self.code()) {
            (400, Some(0)) => self.route.method() == "GET",
            (422, Some(42208)) => true,
            _ => false,
        }
    }

    /// Whether this is a 404 with a registry error code.
    pub fn is_not_found(&self) -> bool {
        self.status == 404 && self.code().is_some_and(|code| (40401..=40409).contains(&code))
    }

    /// The generic error for this status. Writes use [`Reply::write_error`].
    pub fn error(&self) -> RegistryError {
        let (host, status, code) = (self.host.clone(), self.status, self.code());
        match status {
            401 => RegistryError::Unauthorized { host, explanation: self.rejected_login.clone() },
            // Karapace's 403 has no error code.
            403 => self.denied(),
            400 if self.lacks_leader() => RegistryError::Failing { host, status, code, message: self.short_message() },
            409 if self.is_known_conflict() => RegistryError::Conflict { host, message: self.short_message() },
            429 | 503 => RegistryError::Overloaded { host, status, retry_after: self.retry_after },
            408 | 500.. => RegistryError::Failing { host, status, code, message: self.short_message() },
            300..=399 => {
                self.unexpected(Problem::Redirect(status, self.redirect_to.clone().unwrap_or_else(|| "nowhere".into())))
            }
            _ if looks_like_html(&self.text()) => self.unexpected(Problem::Html(status)),
            _ => self.unexpected(Problem::Status(status, code, self.short_message())),
        }
    }

    /// The error for a 403, or for a 404 that stands for one.
    pub fn denied(&self) -> RegistryError {
        let message = match one_line(&self.message()).trim_end_matches('.') {
            // A 404 only says that the subject does not exist.
            reason if reason.is_empty() || self.status != 403 => self.missing_right.clone(),
            reason => format!("{} ({reason})", self.missing_right),
        };
        RegistryError::Forbidden { host: self.host.clone(), status: self.status, message }
    }

    /// Whether this is a 500 without a specific error code, which the submitted schema usually causes.
    pub fn is_candidate_failure(&self) -> bool {
        self.status == 500 && self.code().is_none_or(|code| code == 0 || code == 500)
    }

    /// The error for a failed lookup or check.
    pub fn candidate_error(&self) -> RegistryError {
        if self.is_candidate_failure() {
            let (host, status) = (self.host.clone(), self.status);
            return RegistryError::CandidateFailed { host, status, message: self.short_message() };
        }
        self.error()
    }

    /// The error for a failed write. It may have been applied despite 50001 or 50002, or a proxy's 502, 503 or 504.
    pub fn write_error(&self) -> RegistryError {
        let code = self.code();
        let unknown = match self.status {
            500 => matches!(code, Some(50001 | 50002)),
            503 => code.is_none() && self.retry_after.is_none(),
            408 | 502 | 504 => true,
            _ => false,
        };
        if unknown {
            let why = Unknown::Failed { status: self.status, code, message: self.short_message() };
            return RegistryError::OutcomeUnknown { host: self.host.clone(), why };
        }
        self.error()
    }

    /// The error for a successful write whose response cannot be parsed.
    pub fn unreadable_write(&self) -> RegistryError {
        RegistryError::OutcomeUnknown { host: self.host.clone(), why: Unknown::Unreadable }
    }

    pub fn unexpected(&self, problem: Problem) -> RegistryError {
        RegistryError::UnexpectedReply { host: self.host.clone(), route: self.route, problem }
    }

    fn error_body(&self) -> ErrorBody {
        match self.first_byte() {
            Some(b'{') => serde_json::from_slice(&self.body).unwrap_or_default(),
            _ => ErrorBody::default(),
        }
    }

    fn first_byte(&self) -> Option<u8> {
        self.body.iter().copied().find(|byte| !byte.is_ascii_whitespace())
    }

    fn text(&self) -> std::borrow::Cow<'_, str> {
        String::from_utf8_lossy(&self.body)
    }
}

fn or_status(reply: &Reply, said: String) -> String {
    if said.is_empty() { format!("status {} without a message", reply.status) } else { said }
}

/// Joins the strings in an error value. Karapace sends a list of objects with `msg`, others a list of strings.
fn flatten_text(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Array(items) => {
            items.iter().take(20).map(flatten_text).filter(|word| !word.is_empty()).collect::<Vec<_>>().join("; ")
        }
        Value::Object(fields) => match (fields.get("loc").map(flatten_text), fields.get("msg").map(flatten_text)) {
            (Some(place), Some(message)) => format!("{}: {message}", place.replace("; ", ".")),
            (None, Some(message)) => message,
            _ => String::new(),
        },
        Value::Number(number) => number.to_string(),
        Value::Null | Value::Bool(_) => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    fn reply(status: u16, body: &str) -> Reply {
        Reply {
            host: "r:1".into(),
            route: Route::LOOKUP,
            status,
            retry_after: None,
            redirect_to: None,
            server: None,
            content_type: Some("text/plain; charset=utf-8".into()),
            body: body.as_bytes().to_vec(),
            missing_right: String::new(),
            rejected_login: None,
        }
    }

    #[rstest]
    #[case::confluent(
        r#"{"error_code":40401,"message":"Subject 'a' not found."}"#,
        Some(40401),
        "Subject 'a' not found."
    )]
    #[case::unknown_keys(r#"{"error_code":1,"message":"m","detail":{"x":[1]}}"#, Some(1), "m")]
    #[case::code_as_a_string(r#"{"error_code":"42201","message":"m"}"#, Some(42201), "m")]
    #[case::karapace_validation(
        r#"{"error_code":422,"message":[{"type":"missing","loc":["body","compatibility"],"msg":"Field required","input":{}}]}"#,
        Some(422),
        "body.compatibility: Field required"
    )]
    #[case::empty("", None, "")]
    #[case::null_message(r#"{"error_code":500,"message":null}"#, Some(500), "")]
    #[case::wrong_field_types(r#"{"error_code":{},"message":{"a":1}}"#, None, "")]
    fn error_code_and_message_are_parsed_from_every_body_shape(
        #[case] body: &str,
        #[case] code: Option<i64>,
        #[case] message: &str,
    ) {
        let reply = reply(400, body);
        assert_eq!((reply.code(), reply.short_message().as_str()), (code, message));
    }

    /// If bodies were quoted, the author of a SchemaRegistry could read any service in the cluster.
    #[rstest]
    #[case::plain_text("token=secret")]
    #[case::html("<html><body>secret</body></html>")]
    #[case::json_string("\"secret\"")]
    #[case::json_list("[\"secret\"]")]
    #[case::json_with_a_message(r#"{"kind":"Status","message":"secret","code":404}"#)]
    #[case::json_with_details(r#"{"title":"secret","detail":"secret"}"#)]
    fn body_from_another_service_is_never_quoted(#[case] body: &str) {
        let reply = reply(400, body);
        assert_eq!(reply.message(), "");
        assert_eq!(reply.short_message(), "not a registry response (text/plain)");
        assert_eq!(reply.summary(), "not a registry response (status 400, text/plain)");
        for status in [400, 403, 404, 409, 500, 502] {
            let error = Reply { status, ..self::reply(status, body) }.error().to_string();
            assert!(!error.contains("secret"), "{error}");
        }
    }

    #[rstest]
    #[case::no_body("")]
    #[case::no_message(r#"{"error_code":42201}"#)]
    #[case::blank(r#"{"error_code":42201,"message":" "}"#)]
    #[case::web_page_as_a_message(r#"{"error_code":42201,"message":"<html>secret"}"#)]
    fn error_without_a_message_falls_back_to_the_http_status(#[case] body: &str) {
        let reply = reply(413, body);
        assert_eq!((reply.summary().as_str(), reply.short_message().as_str()), ("status 413 without a message", ""));
        assert_eq!(reply.about_schema(), "status 413 without a message");
    }

    #[rstest]
    #[case::json(Some("application/json"), "application/json")]
    #[case::with_parameters(Some("Application/JSON ; charset=x"), "Application/JSON")]
    #[case::none(None, "unknown content type")]
    #[case::a_sentence(Some("read this: secret"), "unknown content type")]
    #[case::too_long(
        Some("a/bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb"),
        "unknown content type"
    )]
    fn content_type_is_quoted_only_if_well_formed(#[case] sent: Option<&str>, #[case] summary: &str) {
        let reply = Reply { content_type: sent.map(str::to_owned), ..reply(400, "x") };
        assert_eq!(reply.short_message(), format!("not a registry response ({summary})"));
    }

    #[rstest]
    #[case::apicurio(Route::LATEST, 400, r#"{"error_code":0,"message":"Artifact ID 'a' is invalid."}"#, true)]
    #[case::reverse_proxy(Route::GET_LEVEL, 400, "<h1>Ambiguous URI path separator</h1>", false)]
    #[case::too_long(Route::REGISTER, 414, "", false)]
    #[case::bare_bad_request(Route::LATEST, 400, r#"{"error_code":400,"message":"m"}"#, false)]
    #[case::confluent(Route::REGISTER, 422, r#"{"error_code":42208,"message":"Invalid subject"}"#, true)]
    #[case::bad_request_with_a_body(Route::REGISTER, 400, r#"{"error_code":400,"message":"m"}"#, false)]
    #[case::invalid_version(Route::VERSION, 422, r#"{"error_code":42202,"message":"m"}"#, false)]
    #[case::not_found(Route::LATEST, 404, r#"{"error_code":40401,"message":"m"}"#, false)]
    fn rejected_subject_name_is_distinguished_from_other_errors(
        #[case] route: Route,
        #[case] status: u16,
        #[case] body: &str,
        #[case] refused: bool,
    ) {
        let result = Reply { route, ..reply(status, body) }.about(&Subject::parse("a\u{2028}b").unwrap());
        assert_eq!(matches!(result, Err(RegistryError::SubjectRefused { .. })), refused, "{result:?}");
    }

    #[rstest]
    #[case::confluent(404, r#"{"error_code":404,"message":"HTTP 404 Not Found"}"#, true)]
    #[case::karapace(404, "\"Not Found\"", true)]
    #[case::empty(404, "", true)]
    #[case::method(405, "\"Method Not Allowed\"", true)]
    #[case::subject_not_found(404, r#"{"error_code":40401,"message":""}"#, false)]
    #[case::refused(422, "", false)]
    fn missing_endpoint_is_distinguished_from_a_missing_subject(
        #[case] status: u16,
        #[case] body: &str,
        #[case] missing: bool,
    ) {
        assert_eq!(reply(status, body).is_missing_route(), missing);
    }

    #[rstest]
    #[case::rpc("RPC produce failed: cluster::errc::not_leader", true)]
    #[case::kafka_client("{_schemas/0}, { error_code: not_leader_for_partition [6] }", true)]
    #[case::bad_parameter("Invalid parameter 'subject' got 'leader%zz'", false)]
    #[case::other_kafka_error("{_schemas/0}, { error_code: message_too_large [10] }", false)]
    fn code_40002_is_an_outage_only_for_a_missing_leader(#[case] message: &str, #[case] is_outage: bool) {
        let error = reply(400, &serde_json::json!({"error_code": 40002, "message": message}).to_string()).error();
        assert_eq!((error.hits_breaker(), error.is_transient()), (is_outage, true), "{error:?}");
    }

    #[rstest]
    #[case::store_error(500, r#"{"error_code":50001}"#, true)]
    #[case::store_timeout(500, r#"{"error_code":50002}"#, true)]
    #[case::no_leader(500, r#"{"error_code":50004}"#, false)]
    #[case::gateway(502, "<html>", true)]
    #[case::gateway_timeout(504, "", true)]
    #[case::proxy_lost_the_connection(503, "upstream connect error or disconnect/reset before headers", true)]
    #[case::redpanda_write_collision(503, r#"{"error_code":50301}"#, false)]
    #[case::too_many_requests(429, "", false)]
    #[case::refused(422, r#"{"error_code":42205}"#, false)]
    fn write_outcome_is_unknown_after_store_and_gateway_errors(
        #[case] status: u16,
        #[case] body: &str,
        #[case] open: bool,
    ) {
        let error = reply(status, body).write_error();
        assert_eq!(matches!(error, RegistryError::OutcomeUnknown { .. }), open, "{error:?}");
    }

    #[rstest]
    #[case::deep(&format!("{}{}", "[".repeat(100_000), "]".repeat(100_000)))]
    #[case::deep_and_open(&"{\"a\":".repeat(100_000))]
    #[case::not_utf8("\u{fffd}")]
    fn hostile_bodies_are_an_error(#[case] body: &str) {
        let reply = reply(200, body);
        assert!(matches!(reply.list::<Value>(), Err(RegistryError::UnexpectedReply { .. })));
        assert!(matches!(reply.object::<Value>(), Err(RegistryError::UnexpectedReply { .. })));
        reply.message();
    }
}
