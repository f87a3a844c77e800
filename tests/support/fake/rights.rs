//! Accounts with a role for the subjects of one prefix.
//!
//! The rules of Karapace are verified against a recording. Those of Confluent and Redpanda follow the tables of
//! operations in their manuals. Where a table omits a route, the route is denied, which is the harder case for a client.

use super::Flavour;
use super::http::{Answer, Request};

/// Each role includes those before it. None has a right to the global settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    Reader,
    Writer,
    /// Also reads and changes the settings of its subjects, and deletes them.
    Owner,
}

#[derive(Clone, Debug)]
pub(super) struct Account {
    pub role: Role,
    pub prefix: String,
}

impl Account {
    pub fn may_read(&self, subject: &str) -> bool {
        subject.starts_with(&self.prefix)
    }

    /// The response to a request that this account may not make.
    pub fn denial(&self, flavour: Flavour, request: &Request) -> Option<Answer> {
        let subject = request.subject();
        let has_role = needed_role(flavour, request).is_some_and(|needed| self.role >= needed);
        if has_role && subject.is_none_or(|subject| self.may_read(subject)) {
            return None;
        }
        Some(match (flavour, subject) {
            (Flavour::Karapace, Some(subject)) => Answer::error(404, 40401, format!("Subject '{subject}' not found.")),
            (Flavour::Karapace, None) => Answer::json(403, serde_json::json!({"message": "Forbidden"})),
            (Flavour::Redpanda, _) => Answer::error(403, 403, "Forbidden (missing required ACLs)"),
            _ => Answer::error(403, 40301, "User is denied operation"),
        })
    }
}

/// None if only an administrator may make the request.
fn needed_role(flavour: Flavour, request: &Request) -> Option<Role> {
    let (method, path) = request.parts();
    match (flavour, method, path.as_slice()) {
        (_, _, ["config" | "mode"]) => None,

        (Flavour::Karapace, ..) if request.is_write() => Some(Role::Writer),
        (Flavour::Karapace, ..) => Some(Role::Reader),

        (_, _, ["config" | "mode", _]) | (_, "DELETE", _) => Some(Role::Owner),
        (_, "POST", ["subjects", _, "versions"]) => Some(Role::Writer),

        // These need `describe` on the registry, which the manual gives to the owner.
        (Flavour::Redpanda, _, ["schemas", "ids", _, "versions"] | [.., "referencedby"]) => Some(Role::Owner),
        (Flavour::Redpanda, ..) => Some(Role::Reader),

        (_, _, ["compatibility", ..]) => Some(Role::Writer),
        (_, _, ["subjects", ..] | ["schemas", "ids", ..]) => Some(Role::Reader),
        _ => None,
    }
}
