//! Resolved credentials, and the state that lasts until they are rotated. Knows nothing of Kubernetes Secrets.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use reqwest::header::HeaderMap;
use serde_json::Value;
use tokio::time::Instant;

use super::error::RegistryError;
use super::network::http_client;
use super::oauth::{ClientCredentials, TokenSource};
use super::tls::TlsSettings;
use super::token::RenewedToken;
use crate::sync::lock;

/// Rejected credentials are not sent for this long, because repeated failures lock accounts. Doubles each time.
const FIRST_SUSPENSION: Duration = Duration::from_secs(30);
const MAX_SUSPENSION: Duration = Duration::from_secs(600);

/// Shorter values are not redacted: they would match parts of ordinary words.
const MIN_REDACTED_BYTES: usize = 6;

/// Everything needed to authenticate. The default is anonymous. Not `Debug`: it holds secrets.
#[derive(Clone, Default)]
pub struct Credentials {
    /// Sent with every request. Includes `Authorization` for basic authentication and a static bearer token.
    pub headers: HeaderMap,
    pub bearer: Option<RenewedToken>,
    pub oauth: Option<ClientCredentials>,
    pub tls: TlsSettings,
    /// Values to redact if the registry echoes them.
    pub secrets: Vec<String>,
    /// The Secrets that those values come from.
    pub secret_names: BTreeSet<String>,
}

/// A connection pool that uses one set of credentials.
pub(super) struct Channel {
    pub http: reqwest::Client,
    pub headers: HeaderMap,
    pub bearer: Option<RenewedToken>,
    pub tokens: Option<TokenSource>,
    secrets: Vec<String>,
    secret_names: BTreeSet<String>,
    suspension: Mutex<Suspension>,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum ChannelError {
    #[error(transparent)]
    Tls(#[from] rustls::Error),
    #[error(transparent)]
    Http(#[from] reqwest::Error),
}

impl Channel {
    pub fn new(credentials: Credentials, timeout: Duration, allow_link_local: bool) -> Result<Channel, ChannelError> {
        let Credentials { headers, bearer, oauth, tls, secrets, secret_names } = credentials;
        let client = |tls| http_client(tls, timeout, allow_link_local);
        let tokens = match oauth {
            Some(grant) => Some(TokenSource::new(grant, client(tls.for_other_host()?)?)),
            None => None,
        };
        Ok(Channel {
            http: client(tls.for_registry()?)?,
            headers,
            bearer,
            tokens,
            secrets,
            secret_names,
            suspension: Mutex::default(),
        })
    }

    pub fn sends_secrets(&self) -> bool {
        !self.secrets.is_empty() || self.bearer.is_some() || self.tokens.is_some()
    }

    /// The Secrets of the login for a message, such as `Secret "registry"`. None if it has none.
    pub fn named_secrets(&self) -> Option<String> {
        let names: Vec<_> = self.secret_names.iter().map(|name| format!("Secret {name:?}")).collect();
        (!names.is_empty()).then(|| names.join(" or "))
    }

    pub fn suspension(&self) -> MutexGuard<'_, Suspension> {
        lock(&self.suspension)
    }

    /// Removes credentials from an error body, whose message ends up in status. Only JSON bodies are ever quoted.
    pub fn redact(&self, body: &mut Vec<u8>, token: Option<&str>) {
        let secrets = self.secrets.iter().map(String::as_str).chain(token);
        let mut secrets: Vec<&str> = secrets.filter(|secret| secret.len() >= MIN_REDACTED_BYTES).collect();
        // A password may contain the user name.
        secrets.sort_by_key(|secret| std::cmp::Reverse(secret.len()));
        if !secrets.is_empty()
            && let Ok(mut value) = serde_json::from_slice(body)
        {
            redact(&mut value, &secrets);
            *body = value.to_string().into_bytes();
        }
    }
}

impl fmt::Debug for Channel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Channel").finish_non_exhaustive()
    }
}

fn redact(value: &mut Value, secrets: &[&str]) {
    match value {
        Value::String(text) => secrets.iter().for_each(|secret| *text = text.replace(secret, "***")),
        Value::Array(items) => items.iter_mut().for_each(|item| redact(item, secrets)),
        Value::Object(fields) => fields.values_mut().for_each(|field| redact(field, secrets)),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

/// Backoff for rejected credentials. Pure: the time is an argument.
#[derive(Default)]
pub(super) struct Suspension {
    length: Duration,
    active: Option<(Instant, RegistryError)>,
}

impl Suspension {
    /// Returns the last rejection again while requests are suspended.
    pub fn check(&self, now: Instant) -> Result<(), RegistryError> {
        self.active.as_ref().filter(|(until, _)| now < *until).map_or(Ok(()), |(_, error)| Err(error.clone()))
    }

    /// Requests that were already in flight do not extend a suspension.
    pub fn on_rejected(&mut self, error: RegistryError, now: Instant) {
        if self.check(now).is_ok() {
            self.length = (self.length * 2).clamp(FIRST_SUSPENSION, MAX_SUSPENSION);
            self.active = Some((now + self.length, error));
        }
    }

    /// Whether no request has succeeded since the last rejection.
    pub fn is_unresolved(&self) -> bool {
        !self.length.is_zero()
    }

    pub fn on_accepted(&mut self) {
        self.length = Duration::ZERO;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suspension_of_rejected_credentials_doubles_up_to_ten_minutes() {
        let (mut suspension, mut now) = (Suspension::default(), Instant::now());
        let error = RegistryError::Unauthorized { host: "registry:8081".into(), explanation: None };
        for seconds in [30, 60, 120, 240, 480, 600, 600] {
            suspension.on_rejected(error.clone(), now);
            suspension.on_rejected(error.clone(), now);
            now += Duration::from_secs(seconds);
            assert_eq!(suspension.check(now - Duration::from_secs(1)), Err(error.clone()));
            assert_eq!(suspension.check(now), Ok(()));
        }
        suspension.on_accepted();
        suspension.on_rejected(error, now);
        assert_eq!(suspension.check(now + FIRST_SUSPENSION), Ok(()));
    }

    #[test]
    fn echoed_credentials_are_redacted() {
        let secrets = vec!["operator".into(), "operator\"pw".into(), "a".into()];
        let channel = Channel::new(Credentials { secrets, ..Credentials::default() }, FIRST_SUSPENSION, false).unwrap();
        let mut body = br#"{"message":["bad operator\"pw or token-1"]}"#.to_vec();
        channel.redact(&mut body, Some("token-1"));
        assert_eq!(String::from_utf8(body).unwrap(), r#"{"message":["bad *** or ***"]}"#);
    }
}
