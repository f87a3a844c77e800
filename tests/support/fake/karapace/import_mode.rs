//! The IMPORT mode of Karapace 6.2.4.
//!
//! <https://github.com/Aiven-Open/karapace/blob/6.2.4/src/karapace/core/schema_registry.py>

use serde_json::{Value, json};

use super::{Answered, Sent, known, no_method, subject_not_found};
use crate::fake::http::{Answer, Request};
use crate::fake::store::{Entry, GLOBAL, Store};

pub fn mode_of<'a>(store: &'a Store, subject: &str) -> &'a str {
    store.modes.get(subject).or(store.modes.get(GLOBAL)).map_or("READWRITE", String::as_str)
}

fn not_permitted(message: String) -> Answer {
    Answer::error(422, 42205, message)
}

/// A read returns the effective mode, whether or not it is the subject's own.
pub fn mode(store: &mut Store, request: &Request, scope: &str) -> Answered {
    match request.method.as_str() {
        "GET" if scope == GLOBAL || known(store, scope) || request.flag("defaultToGlobal") => {}
        "GET" => return Err(subject_not_found(scope)),
        "PUT" => {
            let body = request.json().unwrap_or_default();
            let mode = body["mode"].as_str().filter(|mode| ["READWRITE", "IMPORT"].contains(mode));
            let mode = mode.ok_or_else(|| Answer::error(422, 42204, "Invalid mode"))?;
            let in_scope = store.names("", |name| (scope == GLOBAL || name == scope) && store.is_live(name));
            if mode == "IMPORT" && !in_scope.is_empty() && !request.flag("force") {
                return Err(Answer::error(409, 40901, "Cannot import since found existing subjects"));
            }
            store.modes.insert(scope.to_owned(), mode.to_owned());
            // This creates the subject.
            store.configs.entry(scope.to_owned()).or_default();
        }
        "DELETE" if scope != GLOBAL => _ = store.modes.remove(scope).ok_or_else(|| subject_not_found(scope))?,
        _ => return Err(no_method()),
    }
    Ok(Answer::ok(json!({"mode": mode_of(store, scope)})))
}

/// Whether a registration names an id or a version. Both must be positive.
pub fn is_explicit(body: &Value) -> Answered<bool> {
    for (name, code) in [("id", 42207), ("version", 42202)] {
        if body[name].as_i64().is_some_and(|number| number < 1) {
            return Err(Answer::error(422, code, format!("The specified {name} is not valid")));
        }
    }
    Ok(body["id"].is_i64() || body["version"].is_i64())
}

/// Refuses every collision. Repeating an import revives a soft-deleted version.
pub(super) fn import(store: &mut Store, subject: &str, sent: Sent, body: &Value) -> Answered {
    if mode_of(store, subject) != "IMPORT" {
        return Err(not_permitted(format!("Subject '{subject}' is not in IMPORT mode.")));
    }
    let id = body["id"].as_i64();
    let id =
        id.ok_or_else(|| not_permitted(format!("Subject '{subject}' is in IMPORT mode, a schema id is required")))?;
    let version = body["version"].as_i64().unwrap_or_else(|| store.next_version(subject));
    let mut all = store.everything().map(|(_, entry)| entry).chain(&store.kept);
    let is_id_taken = all.any(|entry| entry.id == id && entry.text != sent.canonical.text);
    drop(all);
    if is_id_taken || store.all(subject).any(|entry| entry.version == version && entry.id != id) {
        return Err(Answer::error(409, 40901, format!("Overwrite new schema with id {id} is not permitted.")));
    }
    let Sent { schema_type, references, referenced, canonical, .. } = sent;
    let (text, identity) = (canonical.text, canonical.identity);
    store.add(
        subject,
        Entry {
            version,
            id,
            schema_type,
            text,
            identity,
            references,
            referenced,
            metadata: None,
            deleted: false,
            ts: 0,
        },
    );
    Ok(Answer::ok(json!({"id": id})))
}
