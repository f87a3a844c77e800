//! Levels and modes, of subjects, contexts and the registry. A config holds nothing but the level.

use serde_json::{Map, json};

use super::{Answered, active, parse_error, subject_not_found, writable};
use crate::fake::confluent::settings::LEVELS;
use crate::fake::http::{Answer, Request};
use crate::fake::store::{GLOBAL, GLOBAL_CONTEXT, Store, scopes};

const MODES: [&str; 3] = ["READWRITE", "READONLY", "IMPORT"];
const DEFAULT_LEVEL: &str = "BACKWARD";
const DEFAULT_MODE: &str = "READWRITE";

/// A soft-deleted subject accepts a level, but hides it until it has a version again.
fn own_level<'a>(store: &'a Store, scope: &str) -> Option<&'a str> {
    let is_soft_deleted = store.exists(scope) && !store.is_live(scope);
    store.configs.get(scope).filter(|_| !is_soft_deleted)?["compatibility"].as_str()
}

pub fn level_of<'a>(store: &'a Store, scope: &str) -> &'a str {
    scopes(scope).into_iter().find_map(|scope| own_level(store, scope)).unwrap_or(DEFAULT_LEVEL)
}

pub fn mode_of<'a>(store: &'a Store, scope: &str) -> &'a str {
    scopes(scope).into_iter().find_map(|scope| store.modes.get(scope)).map_or(DEFAULT_MODE, String::as_str)
}

/// The value of a GET. The two top-level scopes always have one.
fn read<'a>(
    request: &Request,
    scope: &str,
    own: Option<&'a str>,
    [effective, default]: [&'a str; 2],
) -> Option<&'a str> {
    let default = [GLOBAL, GLOBAL_CONTEXT].contains(&scope).then_some(default);
    if request.flag("defaultToGlobal") { Some(effective) } else { own.or(default) }
}

/// The value of a body that must have exactly this key.
fn only_value(request: &Request, key: &str, allowed: &[&str]) -> Answered<String> {
    let body = request.json().filter(|body| body.as_object().is_some_and(|all| all.len() == 1)).unwrap_or_default();
    body[key].as_str().filter(|word| allowed.contains(word)).map(str::to_owned).ok_or_else(parse_error)
}

pub fn config(store: &mut Store, request: &Request, scope: &str) -> Answered {
    match request.method.as_str() {
        "GET" => {
            let level = read(request, scope, own_level(store, scope), [level_of(store, scope), DEFAULT_LEVEL]);
            let message = format!("Subject '{scope}' does not have subject-level compatibility configured");
            Ok(Answer::ok(json!({"compatibilityLevel": level.ok_or_else(|| Answer::error(404, 40408, message))?})))
        }
        "PUT" => {
            let level = only_value(request, "compatibility", &LEVELS)?;
            writable(store, scope)?;
            let config = Map::from_iter([("compatibility".to_owned(), json!(level))]);
            store.configs.insert(scope.to_owned(), config.clone());
            Ok(Answer::ok(config.into()))
        }
        _ => {
            writable(store, scope)?;
            let body = json!({"compatibilityLevel": own_level(store, scope).ok_or_else(|| subject_not_found(scope))?});
            store.configs.remove(scope);
            Ok(Answer::ok(body))
        }
    }
}

pub fn mode(store: &mut Store, request: &Request, scope: &str) -> Answered {
    let mode = match request.method.as_str() {
        "GET" => {
            let own = store.modes.get(scope).map(String::as_str);
            let message = format!("Subject '{scope}' does not have subject-level mode configured");
            let mode = read(request, scope, own, [mode_of(store, scope), DEFAULT_MODE]);
            mode.ok_or_else(|| Answer::error(404, 40409, message))?.to_owned()
        }
        "PUT" => {
            let mode = only_value(request, "mode", &MODES)?;
            active(store)?;
            store.modes.insert(scope.to_owned(), mode.clone());
            mode
        }
        _ => {
            active(store)?;
            store.modes.remove(scope).ok_or_else(|| subject_not_found(scope))?
        }
    };
    Ok(Answer::ok(json!({"mode": mode})))
}
