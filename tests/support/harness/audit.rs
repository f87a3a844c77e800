//! Reads the API server's audit log.

use std::fs;
use std::path::Path;

use serde::Deserialize;

/// A request that the API server has answered. A watch counts once, when it begins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AuditEntry {
    /// `get`, `list`, `watch`, `create`, `update`, `patch`, `delete`, `deletecollection`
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

/// Reads the answered requests from an audit log at Metadata level, in the order of their answers.
pub fn read(log: &Path) -> Vec<AuditEntry> {
    entries(log, |_| true)
}

/// Reads one user's requests. Skips parsing other lines, for speed.
pub fn read_of(log: &Path, user: &str) -> Vec<AuditEntry> {
    let mut found = entries(log, |line| line.contains(user));
    found.retain(|entry| entry.user == user);
    found
}

/// Reads the requests of one user that were answered with 403.
pub fn read_forbidden(log: &Path, user: &str) -> Vec<AuditEntry> {
    entries(log, |line| line.contains(r#""code":403"#)).into_iter().filter(|entry| entry.user == user).collect()
}

fn entries(log: &Path, wanted: impl Fn(&str) -> bool) -> Vec<AuditEntry> {
    let text = fs::read_to_string(log).unwrap_or_else(|error| panic!("cannot read {}: {error}", log.display()));
    // An unterminated last line is still being written.
    let complete = text.rfind('\n').map_or("", |end| &text[..end]);
    // A killed server leaves a line cut off in the middle.
    let lines = complete.lines().filter(|line| wanted(line));
    let events = lines.filter_map(|line| serde_json::from_str::<Event>(line).ok());
    events.filter(Event::is_answer).map(AuditEntry::from).collect()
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
