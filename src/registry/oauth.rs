//! Fetches and caches OAuth2 access tokens with the client credentials grant.

use std::time::Duration;

use oauth2::basic::{BasicClient, BasicErrorResponseType};
use oauth2::{ClientId, ClientSecret, HttpRequest, HttpResponse, RequestTokenError, Scope, TokenResponse, TokenUrl};
use serde_json::{Value, json};
use tokio::sync::Mutex;
use tokio::time::Instant;
use url::Url;

use super::diagnosis::{Diagnosis, diagnose};
use super::error::Cause;
use super::network::host_and_port;

/// Assumed if the response has no `expires_in`.
const DEFAULT_LIFETIME: Duration = Duration::from_secs(300);
/// Also keeps an absurd `expires_in` from overflowing the clock.
const MAX_LIFETIME: Duration = Duration::from_secs(24 * 3600);
/// A failure is cached this long, so that queued requests do not each repeat it.
const RETRY_DELAY: Duration = Duration::from_secs(2);
const MAX_RESPONSE_BYTES: usize = 256 << 10;

/// The settings of the grant. Not `Debug`: it holds the secret.
#[derive(Clone)]
pub struct ClientCredentials {
    pub token_url: Url,
    pub id: String,
    pub secret: String,
    pub scopes: Vec<String>,
}

/// Why no token was issued. Never holds free text from the response, which may echo the secret.
#[derive(Clone, Debug, thiserror::Error)]
pub(super) enum TokenError {
    #[error("rejected the OAuth2 client ({0}); check the client id, secret and scopes in spec.auth.oauth2")]
    Rejected(String),
    #[error("did not return an OAuth2 token; check spec.auth.oauth2.tokenUrl")]
    NoToken,
    #[error("returned HTTP {0}")]
    Unavailable(u16),
    #[error("is unreachable: {}", .1.map_or_else(|| .0.to_string(), |diagnosis| diagnosis.to_string()))]
    Unreachable(Cause, Option<Diagnosis>),
}

pub(super) struct TokenSource {
    grant: ClientCredentials,
    http: reqwest::Client,
    /// Locked during a fetch, so concurrent requests share one token.
    cache: Mutex<Option<Cached>>,
}

struct Cached {
    result: Result<String, TokenError>,
    renew_at: Instant,
    expires_at: Instant,
}

impl TokenSource {
    pub fn new(grant: ClientCredentials, http: reqwest::Client) -> TokenSource {
        TokenSource { grant, http, cache: Mutex::default() }
    }

    pub fn host(&self) -> String {
        host_and_port(&self.grant.token_url)
    }

    /// A valid token, renewed after half of its lifetime.
    pub async fn token(&self) -> Result<String, TokenError> {
        let mut cache = self.cache.lock().await;
        let started = Instant::now();
        if let Some(cached) = cache.as_ref().filter(|cached| started < cached.renew_at) {
            return cached.result.clone();
        }
        let fetched = self.fetch().await;
        let retry_at = Instant::now() + RETRY_DELAY;
        let next = match (fetched, cache.take()) {
            (Ok((token, lifetime)), _) => {
                Cached { result: Ok(token), renew_at: started + lifetime / 2, expires_at: started + lifetime }
            }
            // The old token bridges a short outage of the identity provider.
            (Err(_), Some(old)) if retry_at < old.expires_at => {
                Cached { renew_at: retry_at + (old.expires_at - retry_at) / 2, ..old }
            }
            (Err(error), _) => Cached { result: Err(error), renew_at: retry_at, expires_at: started },
        };
        cache.insert(next).result.clone()
    }

    /// Drops a token that the registry rejected, unless it has been replaced already.
    pub async fn invalidate(&self, token: &str) {
        self.cache.lock().await.take_if(|cached| cached.result.as_ref().is_ok_and(|current| current == token));
    }

    async fn fetch(&self) -> Result<(String, Duration), TokenError> {
        let ClientCredentials { token_url, id, secret, scopes } = self.grant.clone();
        let client = BasicClient::new(ClientId::new(id))
            .set_client_secret(ClientSecret::new(secret))
            .set_token_uri(TokenUrl::from_url(token_url));
        let request = client.exchange_client_credentials().add_scopes(scopes.into_iter().map(Scope::new));
        let http = self.http.clone();
        let response =
            request.request_async(&move |request| send(http.clone(), request)).await.map_err(|error| match error {
                RequestTokenError::Request(error) => error,
                RequestTokenError::ServerResponse(response) => TokenError::Rejected(match response.error() {
                    BasicErrorResponseType::Extension(_) => "HTTP 400".to_owned(),
                    standard => standard.to_string(),
                }),
                RequestTokenError::Parse(..) | RequestTokenError::Other(_) => TokenError::NoToken,
            })?;
        let token = response.access_token().secret().clone();
        if token.is_empty() || !token.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(TokenError::NoToken);
        }
        Ok((token, response.expires_in().unwrap_or(DEFAULT_LIFETIME).min(MAX_LIFETIME)))
    }
}

async fn send(http: reqwest::Client, request: HttpRequest) -> Result<HttpResponse, TokenError> {
    let request = reqwest::Request::try_from(request).map_err(|_| TokenError::NoToken)?;
    let url = request.url().clone();
    let unreachable = |error| {
        let (cause, diagnosis) = diagnose(&error, &url);
        TokenError::Unreachable(cause, diagnosis)
    };
    let mut response = http.execute(request).await.map_err(unreachable)?;
    match response.status().as_u16() {
        200 | 400 => {}
        status @ (401 | 403) => return Err(TokenError::Rejected(format!("HTTP {status}"))),
        status @ (408 | 429 | 500..) => return Err(TokenError::Unavailable(status)),
        _ => return Err(TokenError::NoToken),
    }
    let mut buffered = HttpResponse::default();
    *buffered.status_mut() = response.status();
    while let Some(chunk) = response.chunk().await.map_err(unreachable)? {
        if buffered.body().len() + chunk.len() > MAX_RESPONSE_BYTES {
            return Err(TokenError::NoToken);
        }
        buffered.body_mut().extend_from_slice(&chunk);
    }
    if let Some(body) = standardized(buffered.body()) {
        *buffered.body_mut() = body;
    }
    Ok(buffered)
}

/// A token response as RFC 6749 requires it. Some providers omit `token_type`, or send `expires_in` as a string.
fn standardized(body: &[u8]) -> Option<Vec<u8>> {
    let response: Value = serde_json::from_slice(body).ok()?;
    let (token, seconds) = (response.get("access_token")?, &response["expires_in"]);
    let seconds = seconds.as_u64().or_else(|| seconds.as_str()?.parse().ok());
    Some(json!({"access_token": token, "token_type": "bearer", "expires_in": seconds}).to_string().into_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case(r#"{"access_token": "a", "token_type": "Bearer", "expires_in": "3599"}"#, Some(3599))]
    #[case(r#"{"access_token": "a"}"#, None)]
    fn a_nonstandard_response_is_accepted(#[case] body: &str, #[case] seconds: Option<u64>) {
        let token: oauth2::basic::BasicTokenResponse =
            serde_json::from_slice(&standardized(body.as_bytes()).unwrap()).unwrap();
        assert_eq!(token.expires_in(), seconds.map(Duration::from_secs));
    }
}
