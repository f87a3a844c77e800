//! Direct HTTP access to a registry, to inspect it and to simulate other clients.

use std::fmt;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use reqwest::Method;
use serde_json::{Value, json};

use crate::harness;

/// Percent-encodes everything except RFC 3986 unreserved characters.
const SEGMENT: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// A registry client, bound to the caller's runtime.
#[derive(Debug, Clone)]
pub struct Plain {
    url: String,
    client: reqwest::Client,
}

/// A registry response.
#[derive(Debug, Clone, PartialEq)]
pub struct Answer {
    pub status: u16,
    /// Null if the body is not JSON.
    pub body: Value,
}

impl Plain {
    pub fn new(url: &str) -> Self {
        Self::with_client(url, harness::http())
    }

    /// For a registry that needs the credentials of `client`.
    pub fn with_client(url: &str, client: reqwest::Client) -> Self {
        Self { url: url.to_owned(), client }
    }

    pub fn url(&self) -> &str {
        &self.url
    }

    /// The live versions of a subject, none if there is no such subject.
    pub async fn versions(&self, subject: &str) -> Vec<i64> {
        let answer = self.send(Method::GET, &format!("/subjects/{}/versions", encoded(subject)), None).await;
        if answer.status == 404 {
            return Vec::new();
        }
        serde_json::from_value(answer.ok()).expect("versions are numbers")
    }

    /// A version of a subject; `version` is a number or `latest`.
    pub async fn version(&self, subject: &str, version: impl fmt::Display) -> Option<Value> {
        let answer = self.send(Method::GET, &format!("/subjects/{}/versions/{version}", encoded(subject)), None).await;
        if answer.status == 404 { None } else { Some(answer.ok()) }
    }

    /// Every text of a subject, in the order of the versions.
    pub async fn texts(&self, subject: &str) -> Vec<String> {
        let mut texts = Vec::new();
        for version in self.versions(subject).await {
            let stored = self.version(subject, version).await.expect("it was listed");
            texts.push(stored["schema"].as_str().expect("a version has a text").to_owned());
        }
        texts
    }

    /// Looks up the version that matches a schema.
    pub async fn lookup(&self, subject: &str, schema_type: &str, text: &str, references: &Value) -> Option<i64> {
        let body = json!({"schema": text, "schemaType": schema_type, "references": references});
        let answer = self.send(Method::POST, &format!("/subjects/{}", encoded(subject)), Some(body)).await;
        answer.body["version"].as_i64().filter(|_| answer.status == 200)
    }

    /// Registers a schema as an external client.
    pub async fn register(&self, subject: &str, schema_type: &str, text: &str) -> Answer {
        self.register_referring(subject, schema_type, text, json!([])).await
    }

    /// Registers a schema with references: a list of `name`, `subject` and `version`.
    pub async fn register_referring(&self, subject: &str, schema_type: &str, text: &str, references: Value) -> Answer {
        let body = json!({"schema": text, "schemaType": schema_type, "references": references});
        self.post(subject, body).await
    }

    /// Registers a version with any request body.
    pub async fn post(&self, subject: &str, body: Value) -> Answer {
        self.send(Method::POST, &format!("/subjects/{}/versions", encoded(subject)), Some(body)).await
    }

    /// The body of a read that must succeed.
    pub async fn get(&self, path: &str) -> Value {
        self.send(Method::GET, path, None).await.ok()
    }

    /// A write that must succeed.
    pub async fn put(&self, path: &str, body: Value) {
        self.send(Method::PUT, path, Some(body)).await.ok();
    }

    pub async fn delete(&self, subject: &str) {
        self.send(Method::DELETE, &format!("/subjects/{}", encoded(subject)), None).await.ok();
    }

    /// The level set on a subject itself, if any.
    pub async fn level(&self, subject: &str) -> Option<String> {
        let answer = self.send(Method::GET, &format!("/config/{}", encoded(subject)), None).await;
        answer.body["compatibilityLevel"].as_str().map(ToOwned::to_owned)
    }

    pub async fn set_level(&self, subject: &str, level: &str) {
        let body = json!({"compatibility": level});
        self.send(Method::PUT, &format!("/config/{}", encoded(subject)), Some(body)).await.ok();
    }

    /// The config that is in force for a subject or a context, whichever scope it comes from.
    pub async fn effective_config(&self, subject: &str) -> Value {
        self.get(&format!("/config/{}?defaultToGlobal=true", encoded(subject))).await
    }

    /// The mode set on a subject or a context itself, if any.
    pub async fn mode(&self, subject: &str) -> Option<String> {
        let answer = self.send(Method::GET, &format!("/mode/{}", encoded(subject)), None).await;
        answer.body["mode"].as_str().map(ToOwned::to_owned)
    }

    pub async fn set_mode(&self, subject: &str, mode: &str) {
        self.put(&format!("/mode/{}", encoded(subject)), json!({"mode": mode})).await;
    }

    pub async fn set_config(&self, subject: &str, settings: Value) {
        self.put(&format!("/config/{}", encoded(subject)), settings).await;
    }

    /// Reads are retried once, because they can fail spuriously under load.
    pub async fn send(&self, method: Method, path: &str, body: Option<Value>) -> Answer {
        let first = self.send_once(&method, path, body.as_ref()).await;
        let answer =
            if method == Method::GET && first.is_err() { self.send_once(&method, path, None).await } else { first };
        answer.unwrap_or_else(|error| panic!("the registry does not answer: {error:?}"))
    }

    async fn send_once(&self, method: &Method, path: &str, body: Option<&Value>) -> Result<Answer, reqwest::Error> {
        let mut request = self.client.request(method.clone(), format!("{}{path}", self.url));
        if let Some(body) = body {
            request = request.header("content-type", "application/json").body(body.to_string());
        }
        let answer = request.send().await?;
        let status = answer.status().as_u16();
        Ok(Answer { status, body: serde_json::from_str(&answer.text().await?).unwrap_or_default() })
    }
}

impl Answer {
    /// The body of a success.
    pub fn ok(self) -> Value {
        assert!((200..300).contains(&self.status), "the registry answered {}: {}", self.status, self.body);
        self.body
    }
}

pub fn encoded(subject: &str) -> String {
    utf8_percent_encode(subject, SEGMENT).to_string()
}
