//! Reads the API server's audit log.

use std::fs::File;
use std::io::{Read, Seek, SeekFrom};
use std::path::PathBuf;

use serde::Deserialize;

/// A request that the API server has answered. A watch counts once, when it begins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AuditEntry {
    /// The verb: `get`, `list`, `watch`, `create`, `update`, `patch`, `delete` or `deletecollection`.
    pub verb: String,
    /// API group, empty for the core.
    pub group: String,
    /// The plural resource name; empty for non-resource paths such as `/readyz`.
    pub resource: String,
    /// Such as `status`; mostly empty.
    pub subresource: String,
    /// Empty for cluster-scoped requests.
    pub namespace: String,
    /// Empty for lists and creations.
    pub name: String,
    /// Such as `system:serviceaccount:NAMESPACE:NAME`.
    pub user: String,
    /// HTTP status.
    pub code: u16,
}

impl AuditEntry {
    /// Whether the verb is mutating.
    pub fn is_write(&self) -> bool {
        !matches!(self.verb.as_str(), "get" | "list" | "watch")
    }
}

/// An audit log at Metadata level. Each line is parsed once, because every test reads the log of the shared server.
#[derive(Debug)]
pub struct AuditLog {
    path: PathBuf,
    parsed_bytes: u64,
    entries: Vec<AuditEntry>,
}

impl AuditLog {
    pub fn new(path: PathBuf) -> Self {
        Self { path, parsed_bytes: 0, entries: Vec::new() }
    }

    /// The answered requests so far, in the order of their answers.
    pub fn entries(&mut self) -> &[AuditEntry] {
        let mut added = Vec::new();
        let read = File::open(&self.path).and_then(|mut file| {
            file.seek(SeekFrom::Start(self.parsed_bytes)).and_then(|_| file.read_to_end(&mut added))
        });
        read.unwrap_or_else(|error| panic!("cannot read {}: {error}", self.path.display()));
        // An unterminated last line is still being written.
        added.truncate(added.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end + 1));
        self.parsed_bytes += added.len() as u64;
        let text = String::from_utf8_lossy(&added);
        // A killed server leaves a line cut off in the middle.
        let events = text.lines().filter_map(|line| serde_json::from_str::<Event>(line).ok());
        self.entries.extend(events.filter(Event::is_answer).map(AuditEntry::from));
        &self.entries
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Event {
    stage: String,
    verb: String,
    user: User,
    #[serde(default)]
    object_ref: ObjectRef,
    #[serde(default)]
    response_status: ResponseStatus,
}

impl Event {
    /// An accepted watch is logged at its start and end; all other requests only at the end.
    fn is_answer(&self) -> bool {
        let begun = self.verb == "watch" && self.response_status.code == 200;
        self.stage == if begun { "ResponseStarted" } else { "ResponseComplete" }
    }
}

#[derive(Deserialize)]
struct User {
    username: String,
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
struct ObjectRef {
    api_group: String,
    resource: String,
    subresource: String,
    namespace: String,
    name: String,
}

#[derive(Deserialize, Default)]
#[serde(default)]
struct ResponseStatus {
    code: u16,
}

impl From<Event> for AuditEntry {
    fn from(event: Event) -> Self {
        let object = event.object_ref;
        Self {
            verb: event.verb,
            group: object.api_group,
            resource: object.resource,
            subresource: object.subresource,
            namespace: object.namespace,
            name: object.name,
            user: event.user.username,
            code: event.response_status.code,
        }
    }
}
