//! Emulates the schema registry of Redpanda 26.2. Of its ACLs, only the filtered list of subjects is emulated.
//!
//! It follows Redpanda's source and documentation. No recording of a real server verifies it.

mod compatibility;
mod sent;
mod settings;
mod subjects;

use serde_json::{Value, json};

use super::confluent::read::{by_id, contexts, find, schema};
use super::confluent::resolve_context;
use super::http::{Answer, Request};
use super::judge::Judge;
use super::references::referenced_by;
use super::store::{GLOBAL, Store};
use compatibility::check;
use settings::{config, mode};
use subjects::{delete_subject, delete_version, lookup, register, stored, versions};

/// A result whose error is an HTTP response.
type Answered<T = Answer> = Result<T, Answer>;

/// The first release with metadata and with the option of contexts.
const METADATA: [u32; 3] = [26, 1, 0];
/// The first release that has contexts by default.
const CONTEXTS: [u32; 3] = [26, 2, 0];

/// While contexts are off, this precedes a name like `:.a:b` in the store, so that it is an ordinary name there.
const LITERAL: &str = "literal~";

pub fn handle(store: &mut Store, judge: &Judge, request: &Request) -> Answer {
    let mut request = request.clone();
    if store.deployment.is_before(CONTEXTS) {
        escape_contexts(&mut request);
    } else {
        resolve_context(&mut request);
    }
    let mut answer = route(store, judge, &request).unwrap_or_else(|rejection| rejection);
    answer.body = String::from_utf8_lossy(&answer.body).replace(LITERAL, "").into_bytes();
    answer.header("Server", store.deployment.proxy.unwrap_or("Seastar httpd"))
}

fn escape_contexts(request: &mut Request) {
    request.path.iter_mut().filter(|name| name.starts_with(":.")).for_each(|name| name.insert_str(0, LITERAL));
    request.query.retain(|(key, _)| key != "subject");
    let body = String::from_utf8_lossy(&request.body);
    request.body = body.replace(r#""subject":":."#, &format!(r#""subject":"{LITERAL}:."#)).into_bytes();
}

fn route(store: &mut Store, judge: &Judge, request: &Request) -> Answered {
    let (method, path) = request.parts();
    let deleted = request.flag("deleted");
    match (method, path.as_slice()) {
        ("GET", ["status", "ready"]) => Ok(Answer::empty(200)),
        ("GET", ["schemas", "types"]) => Ok(Answer::ok(json!(["JSON", "PROTOBUF", "AVRO"]))),
        _ if store.deployment.lacks_leader => Err(no_leader()),
        ("GET", ["schemas", "ids", id, what @ ..]) => by_id(store, request, id, what).map(without_extras),
        ("GET", ["contexts"]) if !store.deployment.is_before(METADATA) => Ok(contexts(store)),
        ("GET", ["subjects"]) => {
            // The list is neither paged nor sorted.
            let prefix = request.param("subjectPrefix").unwrap_or_default();
            let is_listed = |name: &str| (deleted || store.is_live(name)) && !store.hidden.contains(name);
            Ok(Answer::ok(store.names(prefix, is_listed).into_iter().rev().collect()))
        }
        ("POST", ["subjects", subject]) => lookup(store, request, subject),
        ("DELETE", ["subjects", subject]) => delete_subject(store, request, subject),
        ("GET", ["subjects", subject, "versions"]) => versions(store, subject, deleted).map(|it| Answer::ok(json!(it))),
        ("POST", ["subjects", subject, "versions"]) => register(store, judge, request, subject),
        ("GET", ["subjects", subject, "versions", version]) => {
            Ok(Answer::ok(stored(subject, find(store, subject, version, deleted)?)))
        }
        ("GET", ["subjects", subject, "versions", version, "schema"]) => {
            find(store, subject, version, deleted).map(schema)
        }
        ("GET", ["subjects", subject, "versions", version, "referencedby"]) => {
            Ok(referenced_by(store, subject, find(store, subject, version, false)?.version, false))
        }
        ("DELETE", ["subjects", subject, "versions", version]) => delete_version(store, request, subject, version),
        ("POST", ["compatibility", "subjects", subject, "versions", version]) => {
            check(store, judge, request, subject, version)
        }
        ("GET" | "PUT", ["config"]) => config(store, request, GLOBAL),
        ("GET" | "PUT" | "DELETE", ["config", subject]) => config(store, request, subject),
        ("GET" | "PUT", ["mode"]) => mode(store, request, GLOBAL),
        ("GET" | "PUT" | "DELETE", ["mode", subject]) => mode(store, request, subject),
        _ => Err(Answer::json(404, json!({"message": "Not found", "code": 404}))),
    }
}

/// Removes the keys that only Confluent returns for an id.
fn without_extras(answer: Answer) -> Answer {
    let Value::Object(mut body) = answer.value() else { return answer };
    body.retain(|key, _| ["schema", "schemaType", "references", "metadata"].contains(&key.as_str()));
    Answer::ok(body.into())
}

/// The answer to a body with an unknown key or a value of the wrong type.
fn parse_error() -> Answer {
    Answer::error(422, 422, "parse error at offset 1")
}

/// Reads fail too, because they first ask the leader for the end of the topic.
fn no_leader() -> Answer {
    Answer::error(400, 40002, "RPC get_partition_offsets failed: cluster::errc::not_leader")
}

fn subject_not_found(subject: &str) -> Answer {
    Answer::error(404, 40401, format!("Subject '{subject}' not found."))
}

/// Fails on a shadow cluster, which accepts no write at all.
fn active(store: &Store) -> Answered<()> {
    match store.deployment.is_shadow {
        true => Err(Answer::error(412, 412, "Writes to Schema Registry are disabled")),
        false => Ok(()),
    }
}

/// Fails if the cluster or the subject's mode forbids writes.
fn writable(store: &Store, subject: &str) -> Answered<()> {
    active(store)?;
    match settings::mode_of(store, subject) {
        "READONLY" => Err(Answer::error(422, 42205, format!("Subject {subject} is in read-only mode"))),
        _ => Ok(()),
    }
}
