//! Shared fixtures for the client tests.

use std::time::Duration;

use schema_registrar::api::SchemaType;
use schema_registrar::registry::{BaseUrl, Candidate, Client, ClientConfig, DEFAULT_MAX_REPLY_BYTES};
use schema_registrar::schema::{Subject, Version};
use serde_json::{Value, json};
use test_support::fake::{Answer, Fake};
use test_support::harness;

pub use test_support::harness::TIMEOUT;

/// A record with one field.
pub const BARGE: &str = r#"{"type":"record","name":"Barge","fields":[{"name":"hull","type":"string"}]}"#;
/// A second field, with a default: compatible both ways.
pub const BARGE_TONS: &str = r#"{"type":"record","name":"Barge","fields":[{"name":"hull","type":"string"},{"name":"tons","type":"int","default":0}]}"#;
/// A second field, without a default: breaks BACKWARD.
pub const BARGE_STRICT: &str =
    r#"{"type":"record","name":"Barge","fields":[{"name":"hull","type":"string"},{"name":"tons","type":"int"}]}"#;
/// Invalid JSON.
pub const BROKEN: &str = r#"{"type":"#;

pub fn config(url: &str, timeout: Duration) -> ClientConfig {
    harness::install_crypto();
    let base = BaseUrl::parse(url).expect("a base URL");
    ClientConfig { base, timeout, requests_per_second: 10_000, max_reply_bytes: DEFAULT_MAX_REPLY_BYTES }
}

pub fn client(fake: &Fake) -> Client {
    Client::new(config(&fake.url(), TIMEOUT)).expect("a client")
}

/// Runs a call whose request the fake never answers. The clock jumps to its timeout once the fake has the request.
pub async fn timing_out<T>(fake: &Fake, route: &str, call: impl Future<Output = T>) -> T {
    let jump = async {
        fake.until_count(route, 1).await;
        tokio::time::pause();
        tokio::time::advance(TIMEOUT).await;
        tokio::time::resume();
    };
    tokio::join!(call, jump).0
}

/// A client that has probed the registry. Clears the fake's log afterwards.
pub async fn learned(fake: &Fake) -> Client {
    let client = client(fake);
    client.learn(&client.probe().await.expect("a probe"));
    fake.clear_log();
    client
}

pub fn subject(name: &str) -> Subject {
    Subject::parse(name).expect("a subject")
}

pub fn version(number: i64) -> Version {
    Version::new(number).expect("a version")
}

pub fn avro(text: &str) -> Candidate {
    Candidate { schema_type: SchemaType::Avro, text: text.into(), normalize: None }
}

pub fn json_schema(text: &str) -> Candidate {
    Candidate { schema_type: SchemaType::Json, ..avro(text) }
}

pub fn protobuf(text: &str) -> Candidate {
    Candidate { schema_type: SchemaType::Protobuf, ..avro(text) }
}

/// Registers versions directly, ignoring the level.
pub fn history(fake: &Fake, subject: &str, texts: &[&str]) {
    fake.behind("PUT", &format!("/config/{subject}"), json!({"compatibility": "NONE"}));
    for text in texts {
        let answer = fake.behind("POST", &format!("/subjects/{subject}/versions"), json!({"schema": text}));
        assert_eq!(answer.status, 200, "{}", answer.value());
    }
    fake.behind("DELETE", &format!("/config/{subject}"), Value::Null);
}

/// The numbers of a subject's versions, as the fake has them.
pub fn numbers(fake: &Fake, subject: &str) -> Value {
    fake.behind("GET", &format!("/subjects/{subject}/versions"), Value::Null).value()
}

pub fn rejected(status: u16, code: i64, message: &str) -> Answer {
    Answer::error(status, code, message)
}
