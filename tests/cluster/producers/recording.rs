//! What real producers sent and received in one test, and its replay on the fake.

use std::collections::{BTreeMap, VecDeque};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use test_support::fake::session::{Exchange, essence};
use test_support::fake::{Fake, Flavour};

use super::DIRECTORY;
use crate::cli::apply::registry;

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub enum Client {
    AvroClass,
    /// Generated with `stringType=String`.
    AvroClassWithStrings,
    GenericRecord,
    ProtobufClass,
    PlainPojo,
    /// It has its schema in `@Schema`.
    AnnotatedPojo,
    Streams,
    Connect,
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
    /// `{id}` stands for `id`.
    pub settings: Vec<String>,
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

    pub fn digest(&self) -> String {
        Sha256::digest(json!(self).to_string()).iter().take(8).map(|byte| format!("{byte:02x}")).collect()
    }
}

/// One start of an application, in which it sends one record.
#[derive(Serialize, Deserialize)]
pub struct Production {
    pub build: String,
    /// Either `written` and `read`, or `error`.
    pub result: Value,
    pub exchanges: Vec<Exchange>,
}

#[derive(Serialize, Deserialize)]
pub enum Line {
    Production(Production),
    /// How Confluent stores a text. The fake cannot work that out for most Protobuf.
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
    pub fake: Fake,
    pub remaining: VecDeque<Production>,
}

impl Replay {
    pub async fn start(name: &str) -> Replay {
        let mut replay = Replay { fake: registry(Flavour::Confluent).await, remaining: VecDeque::new() };
        for line in std::fs::read_to_string(path(name)).expect(name).lines() {
            match serde_json::from_str(line).expect("a line of a recording") {
                Line::Production(production) => replay.remaining.push_back(production),
                Line::Spelling { sent, stored, normalized } => replay.fake.learn_spelling(sent, stored, normalized),
            }
        }
        replay
    }

    pub fn produce(&mut self, build: &Build) -> Value {
        let recorded = self.remaining.pop_front().filter(|recorded| recorded.build == build.digest());
        let recorded =
            recorded.unwrap_or_else(|| panic!("record this build, as CONTRIBUTING.md says: {}", json!(build)));
        for Exchange(method, path, body, status, expected) in recorded.exchanges {
            let answer = self.fake.behind(&method, &path.replace("{id}", &build.id.to_string()), body.clone());
            let given = decisive(essence(answer.status, &answer.body));
            assert_eq!((answer.status, given), (status, expected), "{method} {path} {body}");
        }
        recorded.result
    }
}
