//! Loads the recorded test vectors.

#![allow(dead_code, reason = "each format's test uses a part")]

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde::Deserialize;

/// A schema pair and its recorded verdicts.
#[derive(Clone, Debug, Deserialize)]
pub struct Case {
    pub id: String,
    /// AVRO, JSON or PROTOBUF.
    pub format: String,
    pub old: String,
    pub new: String,
    #[serde(default)]
    pub old_references: Vec<Reference>,
    #[serde(default)]
    pub new_references: Vec<Reference>,
    /// By release: "8.3.1" or "8.4.2", and for Protobuf "head", a development build that answers as 8.4.2 does.
    pub verdicts: BTreeMap<String, Recorded>,
}

#[derive(Clone, Debug, Deserialize)]
pub struct Reference {
    /// The name that the schema uses.
    pub name: String,
    /// The subject that it was registered under.
    #[serde(default)]
    pub subject: String,
    #[serde(default)]
    pub version: i64,
    pub schema: String,
}

/// The result recorded from one release.
#[derive(Clone, Debug, Deserialize)]
pub struct Recorded {
    /// The BACKWARD verdict: true, false or "error".
    pub backward: serde_json::Value,
    /// The FORWARD verdict: true, false or "error".
    pub forward: serde_json::Value,
    /// `TYPE path`, in the checker's order.
    #[serde(default)]
    pub backward_diffs: Option<Vec<String>>,
    /// `TYPE path`, in the checker's order.
    #[serde(default)]
    pub forward_diffs: Option<Vec<String>>,
    /// The types of all backward differences, including compatible ones.
    #[serde(default)]
    pub types: Option<Vec<String>>,
    /// The verdict under LENIENT.
    #[serde(default)]
    pub backward_lenient: serde_json::Value,
    /// The verdict under LENIENT.
    #[serde(default)]
    pub forward_lenient: serde_json::Value,
    /// The paths of allOf branches are non-deterministic, so only types can be compared.
    #[serde(default)]
    pub diff_paths_unstable: bool,
    /// Error messages, if any.
    #[serde(default)]
    pub errors: serde_json::Value,
    /// HTTP status and error code of a failed request.
    #[serde(default)]
    pub http: serde_json::Value,
}

/// The cases of one format, and a label for the set: full or subset.
pub fn pairs(format: &str) -> (Vec<Case>, &'static str) {
    let (folder, which) = folder();
    let text = std::fs::read_to_string(folder.join("confluent-verdicts.jsonl")).expect("the cases can be read");
    let all = text.lines().map(|line| serde_json::from_str::<Case>(line).expect("a line is a case"));
    (all.filter(|case| case.format.eq_ignore_ascii_case(format)).collect(), which)
}

pub fn folder() -> (PathBuf, &'static str) {
    match std::env::var_os("CONFORMANCE_VECTORS") {
        Some(folder) => (folder.into(), "all cases"),
        None => (slice(), "the slice in this repository (set CONFORMANCE_VECTORS to run all)"),
    }
}

pub fn slice() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/offline/conformance/slice")
}
