//! Levels and modes, of subjects and of the registry.

use serde_json::{Map, Value, json};

use super::logical::{self, PROVENANCE};
use super::{Answered, not_permitted, subject_not_found, unknown, writable};
use crate::fake::http::{Answer, Request};
use crate::fake::store::{GLOBAL, GLOBAL_CONTEXT, Store, scopes};

pub const LEVELS: [&str; 7] =
    ["NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"];
const MODES: [&str; 5] = ["READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT", "FORWARD"];
const DEFAULT_MODE: &str = "READWRITE";
/// The keys that `PUT /config` stores; others are silently dropped.
const SETTINGS: [&str; 10] = [
    PROVENANCE,
    "compatibilityPolicy",
    "defaultMetadata",
    "overrideMetadata",
    "compatibility",
    "normalize",
    "validateFields",
    "validateRules",
    "alias",
    "compatibilityGroup",
];

/// Whether a scope without a value of its own reads as the server's default, even if it inherits another one.
fn has_default(store: &Store, scope: &str) -> bool {
    scope == GLOBAL || (scope == GLOBAL_CONTEXT && !store.deployment.is_before([7, 9, 3]))
}

pub fn config(store: &mut Store, request: &Request, subject: &str) -> Answered {
    match request.method.as_str() {
        "GET" if request.flag("defaultToGlobal") => Ok(Answer::ok(read_config(&store.config(subject)))),
        "GET" => match store.configs.get(subject) {
            Some(config) => Ok(Answer::ok(read_config(config))),
            None if has_default(store, subject) => Ok(Answer::ok(read_config(&Map::new()))),
            None => Err(Answer::error(
                404,
                40408,
                format!("Subject '{subject}' does not have subject-level compatibility configured"),
            )),
        },
        "PUT" => put_config(store, request, subject),
        "DELETE" => {
            if !has_default(store, subject) && !store.configs.contains_key(subject) {
                return Err(subject_not_found(subject));
            }
            logical::check_provenance(store, subject, &Value::Null)?;
            writable(store, subject)?;
            Ok(Answer::ok(read_config(&store.configs.remove(subject).unwrap_or_default())))
        }
        _ => Err(unknown(405, "HTTP 405 Method Not Allowed")),
    }
}

fn put_config(store: &mut Store, request: &Request, subject: &str) -> Answered {
    let Some(Value::Object(body)) = request.json() else {
        return Err(Answer::error(400, 400, "the body is no object"));
    };
    let is_like_8_4 = store.deployment.is_like_confluent_8_4();
    let mut changes = Map::new();
    for (name, value) in body.into_iter().filter(|(name, _)| SETTINGS.contains(&name.as_str())) {
        let value = match (name.as_str(), &value) {
            ("compatibility", Value::String(word)) => json!(known_level(word)?),
            (PROVENANCE, _) if !is_like_8_4 => continue,
            (PROVENANCE, Value::String(word)) => json!(known_algorithm(word)?),
            ("compatibilityPolicy", Value::String(word)) if is_like_8_4 => json!(known_policy(word)),
            ("defaultMetadata" | "overrideMetadata", Value::Object(parts)) => {
                parts.clone().into_iter().filter(|(_, part)| *part != json!({}) && *part != json!([])).collect()
            }
            _ => value,
        };
        changes.insert(name, value);
    }
    if is_like_8_4 {
        logical::check_level(store, subject, &changes)?;
    }
    if let Some(algorithm) = changes.get(PROVENANCE) {
        logical::check_provenance(store, subject, algorithm)?;
    }
    writable(store, subject)?;
    if matches!(store.deployment.release, Some([..7, ..] | [7, ..7, _] | [7, 7, ..4] | [7, 8, ..3] | [7, 9, ..2])) {
        changes.retain(|_, value| !value.is_null());
    }
    if store.deployment.is_before([8, 0, 3]) {
        changes.remove("compatibilityPolicy");
    }
    // Release 8.4.2 creates no empty config.
    if is_like_8_4 && !store.configs.contains_key(subject) && changes.values().all(Value::is_null) {
        return Ok(Answer::ok(json!({})));
    }
    let config = store.configs.entry(subject.to_owned()).or_default();
    config.extend(changes);
    config.retain(|_, value| !value.is_null());
    Ok(Answer::ok(Value::Object(config.clone())))
}

/// An unknown policy clears the setting.
fn known_policy(word: &str) -> Option<&'static str> {
    ["STRICT", "LENIENT"].into_iter().chain(logical::POLICIES).find(|policy| policy.eq_ignore_ascii_case(word))
}

fn known_algorithm(word: &str) -> Answered<&'static str> {
    let known = ["DISABLED", "ENABLED"].into_iter().find(|algorithm| algorithm.eq_ignore_ascii_case(word));
    known.ok_or_else(|| {
        Answer::error(422, 42203, format!("Invalid {PROVENANCE} '{word}'. Valid values are DISABLED and ENABLED"))
    })
}

fn known_level(word: &str) -> Answered<String> {
    let level = word.to_uppercase();
    if LEVELS.contains(&level.as_str()) {
        return Ok(level);
    }
    Err(Answer::error(
        422,
        42203,
        "Invalid compatibility level. Valid values are none, backward, forward, full, backward_transitive, \
         forward_transitive, and full_transitive",
    ))
}

/// The config in GET format, with the default level if none is set.
fn read_config(config: &Map<String, Value>) -> Value {
    let mut body = config.clone();
    body.retain(|_, value| value != "");
    let level = body.remove("compatibility").unwrap_or_else(|| json!("BACKWARD"));
    body.insert("compatibilityLevel".to_owned(), level);
    Value::Object(body)
}

pub fn mode_of(store: &Store, subject: &str) -> String {
    let mode = scopes(subject).into_iter().find_map(|scope| store.modes.get(scope));
    mode.cloned().unwrap_or_else(|| DEFAULT_MODE.to_owned())
}

pub fn mode(store: &mut Store, request: &Request, subject: &str) -> Answered {
    let is_frozen = store.modes.get(GLOBAL).is_some_and(|mode| mode == "READONLY_OVERRIDE");
    match request.method.as_str() {
        "GET" if is_frozen && store.deployment.is_before([8, 0, 4]) => {
            Ok(Answer::ok(json!({"mode": "READONLY_OVERRIDE"})))
        }
        "GET" if request.flag("defaultToGlobal") || store.modes.contains_key(subject) => {
            Ok(Answer::ok(json!({"mode": mode_of(store, subject)})))
        }
        "GET" if has_default(store, subject) => Ok(Answer::ok(json!({"mode": DEFAULT_MODE}))),
        "GET" => {
            Err(Answer::error(404, 40409, format!("Subject '{subject}' does not have subject-level mode configured")))
        }
        "PUT" => put_mode(store, request, subject),
        "DELETE" if subject == GLOBAL && store.deployment.is_before([7, 9, 5]) => {
            Err(unknown(405, "HTTP 405 Method Not Allowed"))
        }
        "DELETE" => {
            if !has_default(store, subject) && !store.modes.contains_key(subject) {
                return Err(subject_not_found(subject));
            }
            let mode = store.modes.remove(subject).unwrap_or_else(|| DEFAULT_MODE.to_owned());
            Ok(Answer::ok(json!({"mode": mode})))
        }
        _ => Err(unknown(405, "HTTP 405 Method Not Allowed")),
    }
}

fn put_mode(store: &mut Store, request: &Request, subject: &str) -> Answered {
    let invalid =
        || Answer::error(422, 42204, "Invalid mode. Valid values are READWRITE, READONLY, IMPORT and FORWARD.");
    let spelled = request.json().and_then(|body| body.get("mode").cloned()).ok_or_else(invalid)?;
    if spelled.is_null() {
        store.modes.remove(subject);
        return Ok(Answer::ok(json!({"mode": null})));
    }
    let mode = spelled.as_str().map(str::to_uppercase).ok_or_else(invalid)?;
    if !MODES.contains(&mode.as_str()) {
        return Err(invalid());
    }
    if mode == "FORWARD" {
        return Err(Answer::error(422, 42204, "Forward mode only supported on global level"));
    }
    if mode == "IMPORT" && !request.flag("force") {
        let names = store.names("", |name| subject == GLOBAL || name == subject);
        if names.iter().any(|name| store.is_live(name)) {
            return Err(not_permitted("Cannot import since found existing subjects".to_owned()));
        }
        for name in names {
            store.hard_delete(&name, None);
        }
    }
    store.modes.insert(subject.to_owned(), mode);
    Ok(Answer::ok(json!({"mode": spelled})))
}
