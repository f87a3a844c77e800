//! A registry with every kind of content, and an account of it that uses none of the product's code.

use std::collections::BTreeMap;

use reqwest::Method;
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{Workspace, record};

use crate::fixture::plain::{Plain, encoded};

/// The file that [`back_up`] writes.
pub const FILE: &str = "registry.jsonl.gz";
/// The subject that reserves ids.
pub const RESERVED: &str = "schema-registrar.reserved-ids";

/// The flags for a registry, without the rate limit.
pub fn flags(url: &str) -> String {
    format!("--registry {url} --timeout 120")
}

pub fn restore(url: &str, more: &str) -> String {
    format!("restore {FILE} {} {more}", flags(url)).trim_end().to_owned()
}

pub fn verify(url: &str) -> String {
    format!("verify {FILE} {}", flags(url))
}

/// A new workspace that has a backup in [`FILE`].
pub async fn back_up(url: &str) -> Workspace {
    let workspace = Workspace::new();
    workspace.expect(&format!("backup --to {FILE} {}", flags(url)), 0, "Backed up").await;
    workspace
}

pub async fn started(flavour: Flavour) -> (Fake, Plain) {
    let fake = Fake::start(flavour).await;
    let plain = Plain::new(&fake.url());
    (fake, plain)
}

pub fn writes(fake: &Fake) -> usize {
    fake.log().iter().filter(|logged| logged.request.is_write()).count()
}

/// Registers an Avro record with these fields, and returns its id.
pub async fn add(registry: &Plain, subject: &str, name: &str, fields: &str) -> i64 {
    registry.register(subject, "AVRO", &record(name, fields)).await.ok()["id"].as_i64().expect("an id")
}

/// Registers an Avro record that references version 1 of the record `name` in the subject `referenced`.
pub async fn add_referrer(registry: &Plain, subject: &str, name: &str, referenced: &str) {
    let references = json!([{"name": name, "subject": referenced, "version": 1}]);
    let text = record(&format!("With{name}"), &format!("part:{name}"));
    registry.register_referring(subject, "AVRO", &text, references).await.ok();
}

pub async fn soft_delete(registry: &Plain, subject: &str, version: i64) {
    registry.send(Method::DELETE, &format!("/subjects/{}/versions/{version}", encoded(subject)), None).await.ok();
}

pub async fn hard_delete(registry: &Plain, subject: &str, version: i64) {
    soft_delete(registry, subject, version).await;
    let path = format!("/subjects/{}/versions/{version}?permanent=true", encoded(subject));
    registry.send(Method::DELETE, &path, None).await.ok();
}

/// What every product can hold: three formats, references, a shared id, a gap, soft deletes and levels.
pub async fn fill_portable(registry: &Plain) {
    add(registry, "money", "Money", "cents:long").await;
    add_referrer(registry, "orders", "Money", "money").await;
    add(registry, "a/b c", "Money", "cents:long").await;
    add(registry, "users", "User", "mail:string").await;
    registry.set_level("users", "NONE").await;
    for fields in ["mail:long", "mail:boolean", "mail:double"] {
        add(registry, "users", "User", fields).await;
    }
    hard_delete(registry, "users", 2).await;
    soft_delete(registry, "users", 3).await;
    registry.set_level("users", "FULL").await;
    add(registry, "retired", "Retired", "id:int").await;
    registry.delete("retired").await;
    registry.register("prices", "JSON", r#"{"type":"object","properties":{"net":{"type":"number"}}}"#).await.ok();
    registry.register("unit", "PROTOBUF", "syntax = \"proto3\";\nmessage Unit {\n  string name = 1;\n}\n").await.ok();
    let import = json!([{"name": "unit.proto", "subject": "unit", "version": 1}]);
    let text = "syntax = \"proto3\";\nimport \"unit.proto\";\nmessage Item {\n  Unit unit = 1;\n}\n";
    registry.register_referring("items", "PROTOBUF", text, import).await.ok();
    registry.put("/config", json!({"compatibility": "FORWARD"})).await;
}

/// That, and what only Confluent has. Its highest id is permanently deleted, and is returned.
pub async fn fill_confluent(registry: &Plain) -> i64 {
    fill_portable(registry).await;
    let reference = json!([{"name": "price.json", "subject": "prices", "version": 1}]);
    let offer = r#"{"type":"object","properties":{"price":{"$ref":"price.json"}}}"#;
    registry.register_referring("offers", "JSON", offer, reference).await.ok();
    let metadata = json!({"properties": {"owner": "billing"}, "tags": {"**.mail": ["PII"]}});
    registry.post("contracts", json!({"schema": record("User", "mail:string"), "metadata": metadata})).await.ok();
    add(registry, "old-part", "Part", "id:int").await;
    add_referrer(registry, "old-whole", "Part", "old-part").await;
    registry.delete("old-whole").await;
    registry.delete("old-part").await;
    add(registry, ":.eu:tax", "Tax", "rate:double").await;
    add_referrer(registry, ":.eu:bills", "Tax", "tax").await;
    add_referrer(registry, "exports", "Tax", ":.eu:tax").await;
    let highest = add(registry, "gone", "Gone", "id:int").await;
    hard_delete(registry, "gone", 1).await;
    registry.set_config("prices", json!({"compatibility": "NONE", "normalize": true})).await;
    registry.set_level(":.eu:", "FULL_TRANSITIVE").await;
    registry.set_mode("money", "READONLY").await;
    registry.set_mode(":.eu:", "READONLY").await;
    highest
}

/// Every version, config and mode by its path, without timestamps and placeholders.
pub async fn dump(registry: &Plain) -> BTreeMap<String, Value> {
    let subjects: Vec<String> = serde_json::from_value(registry.get("/subjects?deleted=true").await).expect("names");
    let mut paths: Vec<_> = ["/config", "/mode", "/config/:.eu:", "/mode/:.eu:"].map(str::to_owned).into();
    let mut all = BTreeMap::new();
    for subject in subjects.iter().filter(|subject| !subject.contains("schema-registrar.")) {
        let versions = format!("/subjects/{}/versions", encoded(subject));
        let numbers = registry.send(Method::GET, &format!("{versions}?deleted=true"), None).await.body;
        paths
            .extend(numbers.as_array().into_iter().flatten().map(|number| format!("{versions}/{number}?deleted=true")));
        paths.extend([versions, format!("/config/{}", encoded(subject)), format!("/mode/{}", encoded(subject))]);
    }
    for path in paths {
        let mut answer = registry.send(Method::GET, &path, None).await;
        if let (200, body) = (answer.status, &mut answer.body) {
            body.as_object_mut().map(|fields| fields.remove("ts"));
            all.insert(path, answer.body);
        }
    }
    all
}

/// Fails with only the entries that differ.
pub fn assert_same(actual: &BTreeMap<String, Value>, expected: &BTreeMap<String, Value>, context: &str) {
    let differing = actual.keys().chain(expected.keys()).filter(|path| actual.get(*path) != expected.get(*path));
    let lines: BTreeMap<_, _> = differing.map(|path| (path, (actual.get(path), expected.get(path)))).collect();
    assert!(lines.is_empty(), "{context}: actual and expected differ in {lines:#?}");
}
