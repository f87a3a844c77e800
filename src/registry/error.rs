//! Request errors. A verdict of the registry is not an error.

use std::fmt;
use std::time::Duration;

use super::calls::Route;
use crate::api::Reason;

/// Redpanda's code for several errors of its storage topic, and for a bad parameter.
pub(super) const KAFKA_BAD_REQUEST: i64 = 40002;

/// A failed request. The message names the host; the caller adds the resource.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RegistryError {
    /// No response. A write was not sent.
    #[error("{}", explanation.clone().unwrap_or_else(|| format!("{cause} at {host}")))]
    Unreachable {
        /// The host and port, such as `registry.kafka:8081`.
        host: String,
        /// The kind of connection failure.
        cause: Cause,
        /// The whole message, if the fix is known.
        explanation: Option<String>,
    },
    /// 401: credentials are missing or wrong.
    #[error("{}", explanation.clone().unwrap_or_else(|| missing_credentials(host)))]
    Unauthorized {
        /// The host and port.
        host: String,
        /// The whole message, if credentials were sent.
        explanation: Option<String>,
    },
    /// 403, or a registry's equivalent.
    #[error("{host} denied access ({status}){}; check the account and its rights", with_colon(message))]
    Forbidden {
        /// The host and port.
        host: String,
        /// The HTTP status.
        status: u16,
        /// The request, the right that it needs, and the registry's message.
        message: String,
    },
    /// 429 or 503. A write was not applied.
    #[error("{host} {}", unavailable(*status))]
    Overloaded {
        /// The host and port.
        host: String,
        /// 429 or 503.
        status: u16,
        /// The requested delay.
        retry_after: Option<Duration>,
    },
    /// Any other 5xx, such as a missing leader (50003, 50004) or storage. Redpanda reports a missing leader as 400.
    #[error("{host} {} ({status}{}){}", failure(*code), slash(code), with_colon(message))]
    Failing {
        /// The host and port.
        host: String,
        /// The HTTP status.
        status: u16,
        /// The registry's `error_code`.
        code: Option<i64>,
        /// The registry's message; may be empty.
        message: String,
    },
    /// A plain 500 for a request with a schema. Other schemas may work.
    #[error("{host} returned HTTP {status} for this schema{}", with_colon(message))]
    CandidateFailed {
        /// The host and port.
        host: String,
        /// The HTTP status.
        status: u16,
        /// The registry's message; may be empty.
        message: String,
    },
    /// A 409 caused by a concurrent write.
    #[error("{host} reports a conflict{}", with_colon(message))]
    Conflict {
        /// The host and port.
        host: String,
        /// The registry's message; may be empty.
        message: String,
    },
    /// A write was sent and may have been applied. Read it back before retrying.
    #[error("{host} did not confirm the write: {why}")]
    OutcomeUnknown {
        /// The host and port.
        host: String,
        /// The failure that hid the outcome.
        why: Unknown,
    },
    /// A response that no registry gives to this request, or one that only a quota or a shadow cluster explains.
    #[error("{host} {}", unexpected(problem, *route))]
    UnexpectedReply {
        /// The host and port.
        host: String,
        /// The call.
        route: Route,
        /// The defect of the response.
        problem: Problem,
    },
    /// The subject is an alias of another one (Confluent).
    #[error("subject \"{}\" is an alias of \"{}\" on {host}; use that subject instead, or remove the alias", asked.trim_matches('"'), answered.trim_matches('"'))]
    AnotherSubject {
        /// The host and port.
        host: String,
        /// The requested subject.
        asked: String,
        /// The subject in the response.
        answered: String,
    },
    /// The registry rejects this subject name.
    #[error(
        "{host} rejects the subject name {subject} ({why}); set any deletionPolicy to Retain, and then recreate this resource with another name"
    )]
    SubjectRefused {
        /// The host and port.
        host: String,
        /// The subject.
        subject: String,
        /// The registry's message.
        why: String,
    },
    /// The response exceeds the size limit.
    #[error("{host} returned more than {limit} bytes for {route}")]
    ReplyTooLarge {
        /// The host and port.
        host: String,
        /// The call.
        route: Route,
        /// The cap, in bytes.
        limit: usize,
    },
    /// The client cannot be built on this machine, or has no usable credentials.
    #[error("cannot create a client for {host}: {why}")]
    NoClient {
        /// The host and port.
        host: String,
        /// The HTTP library's message.
        why: String,
    },
}

/// The kind of a connection failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The connection was refused.
    Refused,
    /// The request timed out.
    Timeout,
    /// No common TLS version, or a certificate that is not trusted.
    Tls,
    /// The DNS lookup failed.
    Dns,
    /// The connection was reset.
    Reset,
    /// Anything else.
    Other,
}

/// Why the outcome of a write is unknown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unknown {
    /// The connection failed after the request was sent.
    NoAnswer(Cause),
    /// The registry or a proxy returned 50001, 50002, 502, 503 or 504.
    Failed {
        /// The HTTP status.
        status: u16,
        /// The registry's `error_code`.
        code: Option<i64>,
        /// The registry's message; may be empty.
        message: String,
    },
    /// The success response could not be parsed.
    Unreadable,
}

/// The defect of an unexpected response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Problem {
    /// A web page, with this HTTP status.
    Html(u16),
    /// An empty body.
    Empty(u16),
    /// A body that is not the expected JSON. The description never quotes it.
    NotTheJson(u16, String),
    /// A redirect, which is never followed, to this host.
    Redirect(u16, String),
    /// An unexpected status, with the registry's `error_code` and message.
    Status(u16, Option<i64>, String),
}

impl RegistryError {
    /// The reason for conditions and metrics.
    pub fn reason(&self) -> Reason {
        match self {
            RegistryError::Unreachable { .. } | RegistryError::Overloaded { .. } | RegistryError::Failing { .. } => {
                Reason::RegistryUnavailable
            }
            RegistryError::Unauthorized { .. } | RegistryError::Forbidden { .. } => Reason::RegistryUnauthorized,
            RegistryError::OutcomeUnknown { .. } => Reason::AwaitingReadback,
            RegistryError::AnotherSubject { .. } | RegistryError::SubjectRefused { .. } => Reason::InvalidSubject,
            RegistryError::UnexpectedReply { problem: Problem::Status(412, Some(412), _), .. } => {
                Reason::RegistryReadOnly
            }
            RegistryError::CandidateFailed { .. }
            | RegistryError::Conflict { .. }
            | RegistryError::UnexpectedReply { .. }
            | RegistryError::ReplyTooLarge { .. }
            | RegistryError::NoClient { .. } => Reason::RegistryError,
        }
    }

    /// Whether a retry may succeed.
    pub fn is_transient(&self) -> bool {
        match self {
            _ if self.is_unknown_answer() => true,
            RegistryError::Unreachable { cause, .. } => *cause != Cause::Tls,
            RegistryError::Overloaded { .. }
            | RegistryError::Failing { .. }
            | RegistryError::CandidateFailed { .. }
            | RegistryError::Conflict { .. }
            | RegistryError::OutcomeUnknown { .. } => true,
            RegistryError::Unauthorized { .. }
            | RegistryError::Forbidden { .. }
            | RegistryError::UnexpectedReply { .. }
            | RegistryError::AnotherSubject { .. }
            | RegistryError::SubjectRefused { .. }
            | RegistryError::ReplyTooLarge { .. }
            | RegistryError::NoClient { .. } => false,
        }
    }

    /// Whether this is a 4xx without a known meaning. A gateway may have sent it, so it decides nothing.
    pub(crate) fn is_unknown_answer(&self) -> bool {
        self.unknown_status().is_some()
    }

    /// Whether the server has no such route, or a gateway does not pass it on.
    pub(crate) fn is_missing_route(&self) -> bool {
        matches!(self.unknown_status(), Some(404 | 405))
    }

    fn unknown_status(&self) -> Option<u16> {
        let RegistryError::UnexpectedReply { problem, .. } = self else { return None };
        match problem {
            // A shadow cluster, a quota, and a schema that Apicurio cannot compare.
            Problem::Status(412, Some(412), _) | Problem::Status(422, Some(403 | 0), _) => None,
            Problem::Html(status @ 400..500) | Problem::Status(status @ 400..500, ..) => Some(*status),
            _ => None,
        }
    }

    /// Whether the error may be specific to the requested subject.
    pub fn is_of_subject(&self) -> bool {
        matches!(
            self,
            RegistryError::AnotherSubject { .. }
                | RegistryError::SubjectRefused { .. }
                | RegistryError::Forbidden { .. }
                | RegistryError::UnexpectedReply { .. }
                | RegistryError::ReplyTooLarge { .. }
        )
    }

    /// Whether the error counts towards opening the circuit breaker.
    pub fn hits_breaker(&self) -> bool {
        match self {
            RegistryError::Unreachable { .. }
            | RegistryError::Failing { .. }
            | RegistryError::OutcomeUnknown { why: Unknown::NoAnswer(_), .. } => true,
            // After a 500 from the registry's store, reads may still work.
            RegistryError::OutcomeUnknown { why: Unknown::Failed { status, .. }, .. } => *status != 500,
            RegistryError::Overloaded { status, .. } => *status != 429,
            _ => false,
        }
    }

    /// The error as other resources should see it, without reference to this caller's write.
    pub fn about_registry(&self) -> RegistryError {
        match self {
            RegistryError::OutcomeUnknown { host, why: Unknown::NoAnswer(cause) } => {
                RegistryError::Unreachable { host: host.clone(), cause: *cause, explanation: None }
            }
            RegistryError::OutcomeUnknown { host, why: Unknown::Failed { status, code, message } } => {
                let (host, message) = (host.clone(), message.clone());
                RegistryError::Failing { host, status: *status, code: *code, message }
            }
            other => other.clone(),
        }
    }
}

/// Appends the registry's message, if any, without its full stop.
fn with_colon(message: &str) -> String {
    match message.trim_end_matches('.') {
        "" => String::new(),
        message => format!(": {message}"),
    }
}

/// A 503 may come from a proxy, and says nothing about the load.
fn unavailable(status: u16) -> String {
    match status {
        429 => format!("is overloaded ({status})"),
        _ => format!("is unavailable ({status}); check that the registry is running, and that any proxy can reach it"),
    }
}

fn failure(code: Option<i64>) -> &'static str {
    if code == Some(KAFKA_BAD_REQUEST) { "has no leader for its storage topic" } else { "returned a server error" }
}

/// Describes an unexpected response, with its cause and the fix where those are known.
fn unexpected(problem: &Problem, route: Route) -> String {
    match problem {
        Problem::Status(412, Some(412), _) => format!(
            "accepts no writes, like a Redpanda shadow cluster ({problem}); connect to the source cluster, or set \
             role: Replica until the failover"
        ),
        Problem::Status(422, Some(403), _) => {
            format!("has reached its quota of schemas ({problem}); raise the quota, and the change is retried")
        }
        _ => {
            format!("returned {problem} for {route}; check the registry's URL and any proxy in front of it")
        }
    }
}

fn missing_credentials(host: &str) -> String {
    format!("{host} requires authentication (401); set spec.auth on the registry resource")
}

fn slash(code: &Option<i64>) -> String {
    code.map(|code| format!("/{code}")).unwrap_or_default()
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Cause::Refused => "connection refused",
            Cause::Timeout => "request timed out",
            Cause::Tls => "TLS handshake failed",
            Cause::Dns => "host name not found",
            Cause::Reset => "connection reset",
            Cause::Other => "connection failed",
        })
    }
}

impl fmt::Display for Unknown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unknown::NoAnswer(cause) => write!(f, "{cause}"),
            Unknown::Failed { status, code, message } => {
                write!(f, "status {status}{}{}", slash(code), with_colon(message))
            }
            Unknown::Unreadable => f.write_str("its response cannot be parsed"),
        }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Problem::Html(status) => write!(f, "a web page (status {status})"),
            Problem::Empty(status) => write!(f, "an empty body (status {status})"),
            Problem::NotTheJson(status, why) => {
                write!(f, "unexpected content (status {status}; {why})")
            }
            Problem::Redirect(status, host) => write!(f, "a redirect to {host} (status {status})"),
            Problem::Status(status, code, message) => {
                write!(f, "status {status}{}{}", slash(code), with_colon(message))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    fn host() -> String {
        "registry.kafka:8081".to_owned()
    }

    fn unreachable(cause: Cause) -> RegistryError {
        RegistryError::Unreachable { host: host(), cause, explanation: None }
    }

    fn unknown(why: Unknown) -> RegistryError {
        RegistryError::OutcomeUnknown { host: host(), why }
    }

    fn lost(status: u16, code: Option<i64>) -> RegistryError {
        unknown(Unknown::Failed { status, code, message: "no store".into() })
    }

    fn overloaded(status: u16) -> RegistryError {
        RegistryError::Overloaded { host: host(), status, retry_after: None }
    }

    fn unexpected(problem: Problem) -> RegistryError {
        RegistryError::UnexpectedReply { host: host(), route: Route::LATEST, problem }
    }

    fn failing(code: i64) -> RegistryError {
        RegistryError::Failing { host: host(), status: 500, code: Some(code), message: "no leader".into() }
    }

    fn candidate_failed() -> RegistryError {
        RegistryError::CandidateFailed { host: host(), status: 500, message: String::new() }
    }

    fn subject_refused() -> RegistryError {
        RegistryError::SubjectRefused {
            host: host(),
            subject: "\"a b\"".into(),
            why: "Artifact ID 'a b' is invalid.".into(),
        }
    }

    #[rstest]
    #[case::refused(unreachable(Cause::Refused), Reason::RegistryUnavailable, true, true)]
    #[case::untrusted_certificate(unreachable(Cause::Tls), Reason::RegistryUnavailable, false, true)]
    #[case::unauthorized(RegistryError::Unauthorized { host: host(), explanation: None }, Reason::RegistryUnauthorized, false, false)]
    #[case::too_many_requests(overloaded(429), Reason::RegistryUnavailable, true, false)]
    #[case::unavailable(overloaded(503), Reason::RegistryUnavailable, true, true)]
    #[case::no_leader(failing(50004), Reason::RegistryUnavailable, true, true)]
    #[case::this_schema_only(candidate_failed(), Reason::RegistryError, true, false)]
    #[case::lost_write(unknown(Unknown::NoAnswer(Cause::Timeout)), Reason::AwaitingReadback, true, true)]
    #[case::store_without_writes(lost(500, Some(50001)), Reason::AwaitingReadback, true, false)]
    #[case::lost_by_a_proxy(lost(504, None), Reason::AwaitingReadback, true, true)]
    #[case::garbled_write(unknown(Unknown::Unreadable), Reason::AwaitingReadback, true, false)]
    #[case::web_page(unexpected(Problem::Html(200)), Reason::RegistryError, false, false)]
    #[case::page_of_a_gateway(unexpected(Problem::Html(400)), Reason::RegistryError, true, false)]
    #[case::quota(unexpected(Problem::Status(422, Some(403), String::new())), Reason::RegistryError, false, false)]
    #[case::alias(
        RegistryError::AnotherSubject { host: host(), asked: "a".into(), answered: "b".into() },
        Reason::InvalidSubject,
        false,
        false
    )]
    #[case::name_refused(subject_refused(), Reason::InvalidSubject, false, false)]
    fn each_error_maps_to_a_reason_and_to_retry_and_breaker_behaviour(
        #[case] error: RegistryError,
        #[case] reason: Reason,
        #[case] transient: bool,
        #[case] breaker: bool,
    ) {
        assert_eq!((error.reason(), error.is_transient(), error.hits_breaker()), (reason, transient, breaker));
    }

    #[rstest]
    #[case::connection_reset(Unknown::NoAnswer(Cause::Reset), Reason::RegistryUnavailable)]
    fn unconfirmed_write_is_reported_to_other_resources_as_an_outage(#[case] why: Unknown, #[case] reason: Reason) {
        assert_eq!(unknown(why).about_registry().reason(), reason);
        assert_eq!(lost(504, None).about_registry().reason(), reason);
    }

    #[rstest]
    #[case::refused(unreachable(Cause::Refused), "connection refused at registry.kafka:8081")]
    #[case::no_leader(failing(50004), "registry.kafka:8081 returned a server error (500/50004): no leader")]
    #[case::no_message(candidate_failed(), "registry.kafka:8081 returned HTTP 500 for this schema")]
    #[case::lost_write(
        lost(500, Some(50002)),
        "registry.kafka:8081 did not confirm the write: status 500/50002: no store"
    )]
    #[case::redirect(
        unexpected(Problem::Redirect(302, "login.example".into())),
        "registry.kafka:8081 returned a redirect to login.example (status 302) for GET /subjects/{subject}/versions/latest; check the registry's URL and any proxy in front of it"
    )]
    #[case::name_refused(
        subject_refused(),
        r#"registry.kafka:8081 rejects the subject name "a b" (Artifact ID 'a b' is invalid.); set any deletionPolicy to Retain, and then recreate this resource with another name"#
    )]
    fn error_messages_name_the_host_and_the_problem(#[case] error: RegistryError, #[case] message: &str) {
        assert_eq!(error.to_string(), message);
    }
}
