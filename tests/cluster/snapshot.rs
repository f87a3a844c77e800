//! One version of one object, as the API server showed it.

use serde_json::Value;

#[derive(Debug, Clone)]
pub struct Snapshot {
    pub kind: &'static str,
    pub object: Value,
    /// Whether this snapshot comes from a deletion event.
    pub gone: bool,
}

impl Snapshot {
    pub fn name(&self) -> &str {
        self.text("/metadata/name")
    }

    pub fn uid(&self) -> &str {
        self.text("/metadata/uid")
    }

    /// `metadata.resourceVersion`, which is an ordered number.
    pub fn resource_version(&self) -> u64 {
        self.text("/metadata/resourceVersion").parse().expect("resource versions are numbers")
    }

    pub fn generation(&self) -> i64 {
        self.number("/metadata/generation")
    }

    /// `status.observedGeneration`; -1 before the first reconcile.
    pub fn observed(&self) -> i64 {
        self.number("/status/observedGeneration")
    }

    /// Whether the status describes the current generation.
    pub fn is_observed(&self) -> bool {
        self.observed() == self.generation()
    }

    pub fn condition(&self, name: &str) -> Option<&Value> {
        self.conditions().iter().find(|condition| condition["type"] == name)
    }

    pub fn conditions(&self) -> &[Value] {
        self.object.pointer("/status/conditions").and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default()
    }

    /// The status of a condition; empty where there is none.
    pub fn state(&self, condition: &str) -> &str {
        self.condition(condition).and_then(|condition| condition["status"].as_str()).unwrap_or_default()
    }

    pub fn is(&self, condition: &str) -> bool {
        self.state(condition) == "True"
    }

    /// The Ready condition's reason.
    pub fn reason(&self) -> &str {
        self.condition("Ready").and_then(|ready| ready["reason"].as_str()).unwrap_or_default()
    }

    /// The Ready condition's message.
    pub fn message(&self) -> &str {
        self.condition("Ready").and_then(|ready| ready["message"].as_str()).unwrap_or_default()
    }

    /// `status.latestVersion`.
    pub fn latest(&self) -> Option<i64> {
        self.object.pointer("/status/latestVersion").and_then(Value::as_i64)
    }

    /// `status.lastApplied.version`.
    pub fn applied(&self) -> Option<i64> {
        self.object.pointer("/status/lastApplied/version").and_then(Value::as_i64)
    }

    /// A string in the object; empty where there is none.
    pub fn text(&self, pointer: &str) -> &str {
        self.object.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
    }

    /// The object without the schema's text, which can be long.
    pub fn without_text(&self) -> Value {
        let mut short = self.object.clone();
        if let Some(spec) = short.pointer_mut("/spec").and_then(Value::as_object_mut) {
            spec.remove("schema");
        }
        short
    }

    fn number(&self, pointer: &str) -> i64 {
        self.object.pointer(pointer).and_then(Value::as_i64).unwrap_or(-1)
    }
}

/// Prints the object's identity and status.
impl std::fmt::Display for Snapshot {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (kind, name, generation) = (self.kind, self.name(), self.generation());
        let gone = if self.gone { " (deleted)" } else { "" };
        write!(f, "{kind} {name}{gone}, generation {generation}, status {:#}", self.object["status"])
    }
}

impl Snapshot {
    /// The message of the advice with this code.
    pub fn advice(&self, code: &str) -> Option<&str> {
        self.object["status"]["advice"].as_array()?.iter().find(|advice| advice["code"] == code)?["message"].as_str()
    }
}
