//! Emulates Confluent Schema Registry 8.3.1, community edition, which drops rules. It also plays 7.6.1 and 8.4.2.

mod compatibility;
mod delete;
mod logical;
mod older;
pub mod read;
mod register;
mod sent;
pub mod settings;

use serde_json::json;

use super::http::{Answer, Request};
use super::judge::Judge;
use super::references::referenced_by;
use super::store::{Entry, GLOBAL, Store, context, qualified};
use compatibility::check;
use delete::{delete_subject, delete_version};
use read::{by_id_in, context_of_id, in_any_context, lookup, parse_version, schema, stored, subjects, versions};
use register::register;
use settings::{config, mode, mode_of};

/// A result whose error is an HTTP response.
type Answered<T = Answer> = Result<T, Answer>;

pub fn handle(store: &mut Store, judge: &Judge, request: &Request) -> Answer {
    let mut request = request.clone();
    resolve_context(&mut request);
    if store.deployment.is_before(older::CURRENT) {
        older::read_request(store, &mut request);
    }
    // An alias replaces the path segment after `subjects`, so it does not apply to /config and /mode.
    if let Some(subject) = request.path.iter_mut().skip_while(|segment| *segment != "subjects").nth(1)
        && let Some(target) = store.setting(subject, "alias").as_str()
    {
        *subject = target.to_owned();
    }
    let answer = route(store, judge, &request).unwrap_or_else(|rejection| rejection);
    if store.deployment.is_before(older::CURRENT) { older::answer(&request, answer) } else { answer }
}

/// Moves a path's `/contexts/.name` prefix into its subject, and removes the default context.
pub fn resolve_context(request: &mut Request) {
    let path = &mut request.path;
    let mut prefix = String::new();
    if path.len() > 2 && path[0] == "contexts" {
        prefix = format!(":.{}:", path[1].trim_matches([':', '.']));
        path.drain(..2);
        if *path == ["config"] || *path == ["mode"] {
            path.push(String::new());
        }
    }
    if let Some(subject) =
        path.iter_mut().skip_while(|it| !["subjects", "config", "mode"].contains(&it.as_str())).nth(1)
    {
        *subject = qualified(&prefix, subject).trim_start_matches(":.:").to_owned();
    }
}

fn route(store: &mut Store, judge: &Judge, request: &Request) -> Answered {
    let (method, path) = request.parts();
    match (method, path.as_slice()) {
        ("GET", []) => Ok(Answer::ok(json!({}))),
        ("GET", ["subjects"]) => Ok(subjects(store, request)),
        ("POST", ["subjects", subject]) => in_any_context(store, subject, |name| lookup(store, request, name)),
        ("DELETE", ["subjects", subject]) => delete_subject(store, request, subject),
        ("GET", ["subjects", subject, "versions"]) => versions(store, request, subject),
        ("POST", ["subjects", subject, "versions"]) => register(store, judge, request, subject),
        ("GET", ["subjects", subject, "versions", version]) => in_any_context(store, subject, |name| {
            find(store, name, version, request.flag("deleted")).map(|it| Answer::ok(stored(name, it, true)))
        }),
        ("GET", ["subjects", subject, "versions", version, "schema"]) => {
            in_any_context(store, subject, |name| find(store, name, version, request.flag("deleted")).map(schema))
        }
        ("GET", ["subjects", subject, "versions", version, "referencedby"]) => in_any_context(store, subject, |name| {
            let is_any = parse_version(version)?.is_some() || !store.deployment.is_like_confluent_8_4();
            let found = find(store, name, version, is_any || request.flag("deleted"))?;
            Ok(referenced_by(store, name, found.version, request.flag("deleted")))
        }),
        ("DELETE", ["subjects", subject, "versions", version]) => delete_version(store, request, subject, version),
        ("POST", ["compatibility", "subjects", subject, "versions"]) => check(store, judge, request, subject, None),
        ("POST", ["compatibility", "subjects", subject, "versions", version]) => {
            check(store, judge, request, subject, Some(version))
        }
        (_, ["config"]) => config(store, request, GLOBAL),
        (_, ["config", subject]) => config(store, request, subject),
        (_, ["mode"]) => mode(store, request, GLOBAL),
        (_, ["mode", subject]) => mode(store, request, subject),
        ("GET", ["schemas"]) if request.flag("latestOnly") => Ok(read::all_latest(store, request)),
        // This edition stores no rules.
        ("GET", ["schemas"]) if request.param("ruleType").is_some() => Ok(Answer::ok(json!([]))),
        ("GET", ["schemas"]) => Ok(read::all_versions(store, request)),
        ("GET", ["contexts"]) => Ok(read::contexts(store)),
        ("GET", ["schemas", "types"]) => Ok(Answer::ok(json!(["JSON", "PROTOBUF", "AVRO"]))),
        ("GET", ["schemas", "ids", id, what @ ..]) => {
            by_id_in(store, request, context_of_id(store, request, id), id, what)
        }
        ("GET", ["v1", "metadata", "version"]) => {
            let [major, minor, patch] = store.deployment.release.unwrap_or([8, 3, 1]);
            Ok(Answer::ok(json!({"version": format!("{major}.{minor}.{patch}"), "commitId": "0"})))
        }
        ("GET", ["v1", "metadata", "id"]) => {
            let clusters = json!({"kafka-cluster": store.cluster_id, "schema-registry-cluster": "schema-registry"});
            Ok(Answer::ok(json!({"scope": {"path": [], "clusters": clusters}})))
        }
        (_, ["subjects"] | ["subjects", _] | ["subjects", _, "versions"] | ["subjects", _, "versions", _]) => {
            Err(unknown(405, "HTTP 405 Method Not Allowed"))
        }
        _ => Err(unknown(404, "HTTP 404 Not Found")),
    }
}

/// On 8.4.2, a soft-deleted version can be the latest.
fn find<'a>(store: &'a Store, subject: &str, version: &str, deleted: bool) -> Answered<&'a Entry> {
    if deleted && store.deployment.is_like_confluent_8_4() && parse_version(version)?.is_none() {
        return store.all(subject).next_back().ok_or_else(|| subject_not_found(subject));
    }
    read::find(store, subject, version, deleted)
}

fn unknown(status: u16, message: &str) -> Answer {
    Answer { content_type: None, ..Answer::error(status, i64::from(status), message) }
}

fn subject_not_found(subject: &str) -> Answer {
    Answer::error(404, 40401, format!("Subject '{subject}' not found."))
}

fn version_not_found(version: impl std::fmt::Display) -> Answer {
    Answer::error(404, 40402, format!("Version {version} not found."))
}

fn not_permitted(message: String) -> Answer {
    Answer::error(422, 42205, message)
}

/// Fails if the subject's mode forbids writes.
fn writable(store: &Store, subject: &str) -> Answered<()> {
    if mode_of(store, subject).starts_with("READONLY") {
        let subject = if subject == GLOBAL { "null" } else { subject };
        return Err(not_permitted(format!("Subject {subject} in context {} is in read-only mode", context(subject))));
    }
    Ok(())
}
