//! Sends the object store's requests with the guards of a registry's, because a tenant chooses the endpoint.

use std::time::Duration;

use http_body_util::BodyExt;
use object_store::ClientOptions;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
};

use crate::backup::file::MAX_FILE_BYTES;
use crate::registry::network::{http_client, reject_link_local};
use crate::registry::tls::TlsSettings;
use crate::schema::sanitize::{Limit, one_line};

const TIMEOUT: Duration = Duration::from_secs(120);
/// How much of a store's message an error quotes.
const MAX_REASON: Limit = Limit::Characters(300);

#[derive(Clone, Debug)]
pub struct GuardedClient {
    client: reqwest::Client,
    allows_link_local: bool,
}

#[derive(Debug, thiserror::Error)]
#[error("the response is larger than {} MiB", MAX_FILE_BYTES >> 20)]
struct TooLarge;

impl GuardedClient {
    pub fn new(tls: &TlsSettings, allows_link_local: bool) -> Result<GuardedClient, Box<dyn std::error::Error>> {
        Ok(GuardedClient { client: http_client(tls.for_other_host()?, TIMEOUT, allows_link_local)?, allows_link_local })
    }
}

impl HttpConnector for GuardedClient {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

#[async_trait::async_trait]
impl HttpService for GuardedClient {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let (head, body) = request.into_parts();
        let request = http::Request::from_parts(head, body.collect().await?.to_bytes());
        let request = reqwest::Request::try_from(request).map_err(failed)?;
        if !self.allows_link_local {
            reject_link_local(request.url()).map_err(|error| HttpError::new(HttpErrorKind::Unknown, error))?;
        }
        let mut response = self.client.execute(request).await.map_err(failed)?;
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(failed)? {
            if body.len() + chunk.len() > MAX_FILE_BYTES {
                return Err(HttpError::new(HttpErrorKind::Decode, TooLarge));
            }
            body.extend_from_slice(&chunk);
        }
        if !response.status().is_success() {
            body = reason(&body).into();
        }
        let mut answer = HttpResponse::new(body.into());
        *answer.status_mut() = response.status();
        *answer.headers_mut() = std::mem::take(response.headers_mut());
        Ok(answer)
    }
}

fn failed(error: reqwest::Error) -> HttpError {
    let kind = match &error {
        error if error.is_connect() => HttpErrorKind::Connect,
        error if error.is_timeout() => HttpErrorKind::Timeout,
        _ => HttpErrorKind::Unknown,
    };
    // A URL can hold a signature.
    HttpError::new(kind, error.without_url())
}

/// The code and the message of a store's error, such as `NoSuchBucket: The bucket does not exist`. Other parts of the body
/// can repeat a key, and a body without a code could be any service's page.
fn reason(body: &[u8]) -> String {
    let text = String::from_utf8_lossy(body);
    let element = |name: &str| Some(text.split_once(&format!("<{name}>"))?.1.split_once(&format!("</{name}>"))?.0);
    let is_code =
        |code: &&str| code.len() <= 64 && code.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'.');
    let Some(code) = element("Code").filter(is_code) else { return String::new() };
    // Azure adds a request id and the time on further lines.
    match element("Message").and_then(|message| message.trim().lines().next()) {
        Some(message) => format!("{code}: {}", one_line(&unescape(message), MAX_REASON).trim_end_matches('.')),
        None => code.to_owned(),
    }
}

fn unescape(xml: &str) -> String {
    let entities = [
        ("&quot;", "\""),
        ("&#34;", "\""),
        ("&apos;", "'"),
        ("&#39;", "'"),
        ("&lt;", "<"),
        ("&gt;", ">"),
        ("&amp;", "&"),
    ];
    entities.iter().fold(xml.to_owned(), |text, (entity, character)| text.replace(entity, character))
}

#[cfg(test)]
mod tests {
    #[rstest::rstest]
    #[case::code("<Error><Code>NoSuchBucket</Code><Key>canary</Key></Error>", "NoSuchBucket")]
    #[case::s3(
        "<Error><Code>AccessDenied</Code><Message>No &quot;a&quot;.</Message><Token-0>canary</Token-0></Error>",
        r#"AccessDenied: No "a""#
    )]
    #[case::kms("<Error><Code>KMS.NotFoundException</Code></Error>", "KMS.NotFoundException")]
    #[case::azure(
        "<Error><Code>BlobArchived</Code><Message>It is archived.\nRequestId:1</Message></Error>",
        "BlobArchived: It is archived"
    )]
    #[case::another_service("{\"token\": \"canary\"}", "")]
    #[case::not_a_code("<Code>canary 123</Code><Message>canary</Message>", "")]
    fn an_error_body_is_reduced_to_its_code_and_message(#[case] body: &str, #[case] expected: &str) {
        assert_eq!(super::reason(body.as_bytes()), expected);
    }
}
