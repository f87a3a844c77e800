//! Shared fixtures for the client tests.

use std::time::Duration;

use schema_registrar::api::{Level, SchemaType};
use schema_registrar::registry::{
    BaseUrl, Candidate, Capabilities, Check, Checks, Client, ClientConfig, Comparison, DEFAULT_MAX_REPLY_BYTES,
    Detection, GlobalSettings, Implementation, LevelInForce, Lookup, Placement, Register, RegistryError, ServerInfo,
    SetLevel,
};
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
    ClientConfig {
        base,
        timeout,
        requests_per_second: 10_000,
        max_reply_bytes: DEFAULT_MAX_REPLY_BYTES,
        fallbacks: Vec::new(),
        allow_link_local: false,
        rate_limit_retries: 0,
    }
}

pub fn anonymous(config: ClientConfig) -> Client {
    let client = Client::new(config);
    client.set_credentials(Default::default()).expect("a client");
    client
}

/// The client's calls for a schema without references, and for a config with only a level.
pub trait PlainCalls {
    async fn lookup(&self, subject: &Subject, schema: &Candidate, normalize: bool) -> Result<Lookup, RegistryError>;
    async fn check(&self, subject: &Subject, schema: &Candidate, level: Level) -> Result<Check, RegistryError>;
    async fn register(&self, subject: &Subject, schema: &Candidate, at: Placement) -> Result<Register, RegistryError>;
    async fn level(&self, subject: &Subject, global: &GlobalSettings) -> Result<LevelInForce, RegistryError>;
    async fn set_level(&self, subject: &Subject, level: Level) -> Result<SetLevel, RegistryError>;
    async fn comparison(&self, subject: &Subject) -> Result<Comparison, RegistryError>;
}

impl PlainCalls for Client {
    async fn lookup(&self, subject: &Subject, schema: &Candidate, normalize: bool) -> Result<Lookup, RegistryError> {
        self.lookup_submission(subject, schema.into(), normalize).await
    }

    async fn check(&self, subject: &Subject, schema: &Candidate, level: Level) -> Result<Check, RegistryError> {
        self.check_submission(subject, schema.into(), level).await
    }

    async fn register(&self, subject: &Subject, schema: &Candidate, at: Placement) -> Result<Register, RegistryError> {
        self.register_submission(subject, schema.into(), at, Checks::Enforced).await
    }

    async fn level(&self, subject: &Subject, global: &GlobalSettings) -> Result<LevelInForce, RegistryError> {
        Ok(self.level_and_config(subject, global, None).await?.0)
    }

    async fn set_level(&self, subject: &Subject, level: Level) -> Result<SetLevel, RegistryError> {
        self.set_config(subject, level, &Default::default()).await
    }

    async fn comparison(&self, subject: &Subject) -> Result<Comparison, RegistryError> {
        Ok(Comparison::of(&self.effective_settings(subject).await?))
    }
}

/// The result of a probe, if the product is declared.
pub fn declared(probed: ServerInfo, implementation: Implementation, version: Option<&str>) -> ServerInfo {
    let version = version.map(str::to_owned).or(probed.version);
    let capabilities = Capabilities::of(implementation, version.as_deref());
    ServerInfo { implementation, version, capabilities, ..probed }
}

pub fn client(fake: &Fake) -> Client {
    anonymous(config(&fake.url(), TIMEOUT))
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
    client.learn(&client.probe(Detection::Required).await.expect("a probe"));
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
