//! What real producers sent and received in one test, and its replay.

use std::collections::{BTreeMap, VecDeque};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use test_support::fake::session::{Exchange, essence};
use test_support::fake::{Fake, Flavour};
use test_support::harness::Scratch;

use super::DIRECTORY;
use crate::cli::apply::registry;
use crate::fixture::plain::Plain;

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub enum Client {
    AvroClass,
    /// Generated with `stringType=String`.
    AvroClassWithStrings,
    GenericRecord,
    ProtobufClass,
    /// From `buf generate`, which gives each field a `json_name`.
    ProtobufClassFromBuf,
    PlainPojo,
    /// It has its schema in `@Schema`.
    AnnotatedPojo,
    Streams,
    Connect,
    Go,
    Node,
    Python,
}

/// An application, built from the schema files of one commit.
#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Build {
    pub client: Client,
    pub files: BTreeMap<String, String>,
    #[serde(rename = "type")]
    pub type_name: String,
    pub topic: String,
    pub is_key: bool,
    /// `{id}` stands for `id`. In other languages than Java, these are lines of code.
    pub settings: Vec<String>,
    /// What it writes. A Java build derives that from its schema.
    #[serde(skip_serializing_if = "Value::is_null")]
    pub value: Value,
    /// The id that its subject had at that commit. Ids differ between runs, so no recording has one.
    #[serde(skip)]
    pub id: i64,
}

impl Build {
    pub fn with(&self, setting: &str) -> Build {
        let mut build = self.clone();
        build.settings.push(setting.to_owned());
        build
    }

    /// A new directory with its files.
    pub fn checked_out(&self) -> Scratch {
        let directory = Scratch::new("producer");
        for (name, text) in &self.files {
            let path = directory.join(name);
            std::fs::create_dir_all(path.parent().expect("a parent")).expect(name);
            std::fs::write(path, text).expect(name);
        }
        directory
    }

    pub fn digest(&self) -> String {
        Sha256::digest(json!(self).to_string()).iter().take(8).map(|byte| format!("{byte:02x}")).collect()
    }
}

/// One start of an application, in which it sends one record.
#[derive(Serialize, Deserialize)]
pub struct Production {
    pub build: String,
    /// Either `error`, or for Java `written` and `read`.
    pub result: Value,
    pub exchanges: Vec<Exchange>,
}

#[derive(Serialize, Deserialize)]
pub enum Line {
    Production(Production),
    /// How the registry stores a text. The fake cannot work that out for most Protobuf.
    Spelling {
        sent: String,
        stored: String,
        normalized: String,
    },
}

pub fn path(name: &str) -> String {
    format!("{DIRECTORY}/recordings/{name}.jsonl")
}

/// The part of an answer that decides what a producer writes.
pub fn decisive(answer: Value) -> Value {
    if answer.is_object() { json!({"version": answer["version"], "schema": answer["schema"]}) } else { answer }
}

pub struct Replay {
    registry: Plain,
    /// None if the registry is real.
    _fake: Option<Fake>,
    pub remaining: VecDeque<Production>,
}

impl Replay {
    pub async fn on_fake(name: &str, flavour: Flavour) -> Replay {
        let fake = registry(flavour).await;
        Replay::new(name, &fake.url(), Some(fake))
    }

    pub fn new(name: &str, url: &str, fake: Option<Fake>) -> Replay {
        let mut remaining = VecDeque::new();
        for line in std::fs::read_to_string(path(name)).expect(name).lines() {
            match (serde_json::from_str(line).expect("a line of a recording"), &fake) {
                (Line::Production(production), _) => remaining.push_back(production),
                (Line::Spelling { sent, stored, normalized }, Some(fake)) => {
                    fake.learn_spelling(sent, stored, normalized)
                }
                (Line::Spelling { .. }, None) => {}
            }
        }
        Replay { registry: Plain::new(url), _fake: fake, remaining }
    }

    pub fn url(&self) -> String {
        self.registry.url().to_owned()
    }

    pub async fn produce(&mut self, build: &Build) -> Value {
        let recorded = self.remaining.pop_front().filter(|recorded| recorded.build == build.digest());
        let recorded =
            recorded.unwrap_or_else(|| panic!("record this build, as producers/mod.rs says: {}", json!(build)));
        for Exchange(method, path, body, status, expected) in recorded.exchanges {
            let path = path.replace("{id}", &build.id.to_string());
            let sent = Some(body.clone()).filter(|body| !body.is_null());
            let answer = self.registry.send(method.parse().expect("a method"), &path, sent).await;
            let given = decisive(essence(answer.status, answer.body.to_string().as_bytes()));
            assert_eq!((answer.status, given), (status, expected), "{method} {path} {body}");
        }
        recorded.result
    }
}
