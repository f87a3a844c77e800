//! Selects the versions to compare and formats the differences.

use serde_json::{Value, json};

use super::read::parse_version;
use super::sent::{Sent, sent};
use super::{Answered, logical, version_not_found};
use crate::fake::http::{Answer, Request};
use crate::fake::judge::{Comparison, Difference, Judge};
use crate::fake::store::{Entry, Store};

/// Messages truncate the old schema to this length.
const OLD_SCHEMA: usize = 10_240;

fn level_of(store: &Store, subject: &str) -> String {
    store.setting(subject, "compatibility").as_str().unwrap_or("BACKWARD").to_owned()
}

/// The versions that a check may use, newest first. A logical policy includes the soft-deleted ones.
fn comparable<'a>(store: &'a Store, subject: &str) -> impl Iterator<Item = &'a Entry> {
    let is_logical = logical::policy(store, subject).is_some();
    store.all(subject).rev().filter(move |entry| is_logical || !entry.deleted)
}

/// The versions that a new one is compared with, newest first.
pub fn targets(store: &Store, subject: &str, metadata: Option<&Value>) -> Vec<Entry> {
    let group = |metadata: Option<&Value>| {
        metadata?["properties"].get(store.setting(subject, "compatibilityGroup").as_str()?).cloned()
    };
    let transitive = level_of(store, subject).ends_with("_TRANSITIVE");
    comparable(store, subject)
        .filter(|entry| group(entry.metadata.as_ref()) == group(metadata))
        .take(if transitive { usize::MAX } else { 1 })
        .cloned()
        .collect()
}

/// The messages for reserved fields, which count at every level, and for the first incompatible version.
pub fn incompatibilities(store: &Store, judge: &Judge, subject: &str, sent: &Sent, targets: &[Entry]) -> Vec<String> {
    let level = level_of(store, subject);
    let validate = store.setting(subject, "validateFields") == true;
    let latest = comparable(store, subject).next();
    let mut messages = if validate { reserved_field_errors(sent, latest) } else { Vec::new() };
    let logical_policy = logical::policy(store, subject);
    if let Some(message) = logical_policy.and_then(|policy| logical::unsupported_level(policy, &level)) {
        messages.push(message);
        return messages;
    }
    messages.extend(logical::findings(store, subject, &level, sent, targets));
    if level != "NONE" {
        let is_lenient = logical_policy.is_some() || store.setting(subject, "compatibilityPolicy") == "LENIENT";
        let mut each = targets
            .iter()
            .map(|old| against(store, judge, sent, old, level.trim_end_matches("_TRANSITIVE"), is_lenient));
        messages.extend(each.find(|messages| !messages.is_empty()).unwrap_or_default());
    }
    if !messages.is_empty() {
        messages.push(format!("{{validateFields: '{validate}', compatibility: '{level}'}}"));
    }
    messages
}

fn reserved_fields(metadata: Option<&Value>) -> Vec<&str> {
    let list = metadata.and_then(|metadata| metadata["properties"]["confluent:reserved"].as_str());
    list.unwrap_or_default().split(',').map(str::trim).filter(|name| !name.is_empty()).collect()
}

/// Finds conflicts in Avro and JSON Schema only.
fn reserved_field_errors(sent: &Sent, latest: Option<&Entry>) -> Vec<String> {
    let reserved = reserved_fields(sent.metadata.as_ref());
    let before = reserved_fields(latest.and_then(|latest| latest.metadata.as_ref()));
    let removed = before.iter().filter(|name| !reserved.contains(name)).map(|name| {
        format!(
            "The new schema has reserved field {name} removed from its metadata which is present in the old \
             schema's metadata."
        )
    });
    let schema: Value = serde_json::from_str(&sent.raw).unwrap_or_default();
    let has_field = |name: &str| {
        let mut fields = schema["fields"].as_array().into_iter().flatten();
        fields.any(|field| field["name"] == name) || schema["properties"].get(name).is_some()
    };
    let conflicts = (reserved.iter().filter(|name| has_field(name)))
        .map(|name| format!("The new schema has field that conflicts with the reserved field {name}."));
    removed.chain(conflicts).collect()
}

fn against(store: &Store, judge: &Judge, sent: &Sent, old: &Entry, level: &str, is_lenient: bool) -> Vec<String> {
    let has_double_quotes = store.deployment.is_like_confluent_8_4();
    if sent.schema_type != old.schema_type {
        let words = "Incompatible because of different schema type";
        let finding = format!(r#"{{errorType:"DIFFERENT_SCHEMA_TYPE", description:"{words}", additionalInfo:""}}"#);
        return vec![if has_double_quotes { finding } else { words.to_owned() }];
    }
    let differences = |backward| {
        let new = if sent.references.is_empty() { &sent.raw } else { &sent.canonical.identity };
        let comparison = Comparison {
            schema_type: &sent.schema_type,
            new,
            old: old.compared(),
            new_references: &sent.referenced,
            old_references: &old.referenced,
            backward,
            is_lenient,
        };
        let words = |difference: Difference| difference.confluent(backward);
        let messages = judge(&comparison).into_iter().map(words);
        messages.map(|message| if has_double_quotes { double_quoted(&message) } else { message }).collect::<Vec<_>>()
    };
    let forward = if level == "BACKWARD" { Vec::new() } else { differences(false) };
    let backward = if level == "FORWARD" { Vec::new() } else { differences(true) };
    // Under FULL the version is only named by the backward half.
    let named = if level == "FULL" { !backward.is_empty() } else { !forward.is_empty() || !backward.is_empty() };
    let mut messages = [forward, backward].concat();
    if named {
        messages.push(format!("{{oldSchemaVersion: {}}}", old.version));
        messages.push(match old.text.char_indices().nth(OLD_SCHEMA) {
            Some((end, _)) => format!("{{oldSchema: <truncated> '{}...'}}", &old.text[..end]),
            None => format!("{{oldSchema: '{}'}}", old.text),
        });
    }
    messages
}

/// A finding as 8.4.2 writes it. Quotes inside a value stay single.
fn double_quoted(finding: &str) -> String {
    let Some(fields) = finding.strip_prefix("{errorType:'").and_then(|rest| rest.strip_suffix("'}")) else {
        return finding.to_owned();
    };
    let fields = fields.replace("', description:'", "\", description:\"");
    format!("{{errorType:\"{}\"}}", fields.replace("', additionalInfo:'", "\", additionalInfo:\""))
}

pub fn check(store: &Store, judge: &Judge, request: &Request, subject: &str, version: Option<&str>) -> Answered {
    let verbose = request.flag("verbose");
    let targets = match version.map(parse_version).transpose()? {
        None => targets(store, subject, request.json().unwrap_or_default().get("metadata")),
        Some(None) => comparable(store, subject).take(1).cloned().collect(),
        Some(Some(number)) => {
            let found = comparable(store, subject).find(|entry| entry.version == number);
            vec![found.ok_or_else(|| version_not_found(number))?.clone()]
        }
    };
    let messages = match sent(store, request, subject) {
        Ok((sent, _)) => incompatibilities(store, judge, subject, &sent, &targets),
        Err(rejection) if verbose && rejection.status == 422 => {
            vec![rejection.value()["message"].as_str().unwrap_or_default().to_owned()]
        }
        Err(rejection) => return Err(rejection),
    };
    let mut body = json!({"is_compatible": messages.is_empty()});
    if verbose {
        body["messages"] = json!(messages);
    }
    Ok(Answer::ok(body))
}
