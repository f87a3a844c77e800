//! The policies LOGICAL and LOGICAL_V3 of 8.4.2, and the lock of `provenanceAlgorithm`.
//!
//! Of the policies' many rules, the fake has only FIELD_DELETED, for top-level fields.
//! <https://github.com/confluentinc/schema-registry/blob/v8.4.2/core/src/main/java/io/confluent/kafka/schemaregistry/storage/LogicalPolicyChecker.java>

use serde_json::{Map, Value};

use super::sent::Sent;
use super::{Answered, not_permitted};
use crate::fake::http::Answer;
use crate::fake::store::{Entry, Store, context};

pub const POLICIES: [&str; 2] = ["LOGICAL", "LOGICAL_V3"];
pub const PROVENANCE: &str = "provenanceAlgorithm";

/// The logical policy that is in force, if any.
pub fn policy<'a>(store: &'a Store, subject: &str) -> Option<&'a str> {
    let policy = store.setting(subject, "compatibilityPolicy").as_str()?;
    (store.deployment.is_like_confluent_8_4() && POLICIES.contains(&policy)).then_some(policy)
}

pub fn unsupported_level(policy: &str, level: &str) -> Option<String> {
    let is_supported = level.starts_with("BACKWARD") || level.starts_with("FULL");
    (POLICIES.contains(&policy) && !is_supported).then(|| {
        format!("compatibilityLevel='{level}' doesn't work with compatibilityPolicy='{policy}'. Use BACKWARD or FULL.")
    })
}

/// Only the written scope is checked, and not if the write clears one of the two settings.
pub fn check_level(store: &Store, scope: &str, changes: &Map<String, Value>) -> Answered<()> {
    let names = ["compatibilityPolicy", "compatibility"];
    let written = names.map(|name| changes.get(name));
    if written == [None, None] || written.contains(&Some(&Value::Null)) {
        return Ok(());
    }
    let [policy, level] = names.map(|name| changes.get(name).unwrap_or(store.setting(scope, name)).as_str());
    match unsupported_level(policy.unwrap_or_default(), level.unwrap_or("BACKWARD")) {
        Some(message) => Err(Answer::error(422, 42203, message)),
        None => Ok(()),
    }
}

/// Checks a new value of `provenanceAlgorithm`, which is null if the setting or the whole config is removed.
pub fn check_provenance(store: &Store, scope: &str, new: &Value) -> Answered<()> {
    if new == "ENABLED" && context(scope) == scope {
        let scope = if scope.is_empty() { "the top-level config" } else { scope };
        return Err(not_permitted(format!("{PROVENANCE} may be ENABLED only on a subject, not on {scope}")));
    }
    if new != "ENABLED" && store.setting(scope, PROVENANCE) == "ENABLED" && store.exists(scope) {
        return Err(not_permitted(format!(
            "{PROVENANCE} is ENABLED for subject {scope}, which has versions, and cannot be disabled or removed"
        )));
    }
    Ok(())
}

pub fn check_permanent_delete(store: &Store, subject: &str) -> Answered<()> {
    match policy(store, subject) {
        Some(policy) => Err(not_permitted(format!(
            "Permanent delete is not allowed for subject {subject} because compatibilityPolicy={policy}"
        ))),
        None => Ok(()),
    }
}

/// The policy's messages for all of `targets`. Under FULL, an added field counts as deleted from the old schema.
pub fn findings(store: &Store, subject: &str, level: &str, sent: &Sent, targets: &[Entry]) -> Vec<String> {
    let category = match policy(store, subject) {
        Some(_) if store.setting(subject, PROVENANCE) == "ENABLED" => return Vec::new(),
        Some("LOGICAL") => "ICEBERG_V2",
        Some(_) => "ICEBERG_V3",
        None => return Vec::new(),
    };
    let new = fields(&sent.canonical.text);
    let mut deleted = Vec::new();
    for old in targets.iter().rev().map(|old| fields(&old.text)) {
        deleted.extend(old.iter().filter(|name| !new.contains(name)).cloned());
        if level.starts_with("FULL") {
            deleted.extend(new.iter().filter(|name| !old.contains(name)).cloned());
        }
    }
    let message = |name: &String| {
        format!(
            "{{errorType:\"FIELD_DELETED\", category:[\"{category}\"], description:\"Schema no longer includes field \
             '{name}'. Restore the field.\", additionalInfo:\"{name}\"}}"
        )
    };
    deleted.iter().map(message).collect()
}

/// The field names of a stored record, object or first message.
fn fields(text: &str) -> Vec<String> {
    let Ok(schema) = serde_json::from_str::<Value>(text) else {
        let body =
            text.lines().skip_while(|line| !line.starts_with("message ")).take_while(|line| !line.ends_with('}'));
        return body.filter_map(|line| Some(line.split_once(" = ")?.0.rsplit(' ').next()?.to_owned())).collect();
    };
    let of_record = schema["fields"].as_array().into_iter().flatten().filter_map(|field| field["name"].as_str());
    let of_object = schema["properties"].as_object().into_iter().flat_map(Map::keys).map(String::as_str);
    of_record.chain(of_object).map(str::to_owned).collect()
}
