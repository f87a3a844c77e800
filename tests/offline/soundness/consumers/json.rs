//! Checks the verdicts for JSON Schema consumers against the jsonschema validator.

use std::collections::HashSet;

use fastrand::Rng;
use proptest::prelude::*;
use schema_registrar::api::SchemaType;
use serde_json::{Map, Value, json};

use super::{CONFIRMED, Case, Counts, HARMLESS, Outcome, RECORDS};
use crate::generate::for_all;
use crate::generate::json::{Draft, Json, changes, drafts, schemas};
use crate::soundness::json::validator;
use crate::soundness::json_instances::Instances;
use crate::soundness::verdict;

/// Instances generated per schema. Many are invalid, and are not used.
const SAMPLES: usize = 60;
const COMBINATIONS: [&str; 3] = ["oneOf", "anyOf", "allOf"];

#[test]
fn consumer_reads_its_fields_intact_unless_a_break_is_reported() {
    let counts = Counts::default();
    for_all(1_000, (changes(), drafts(), any::<u64>()), |((latest, candidate), draft, seed)| {
        let (latest, mut candidate, mut rng) = (as_record(latest), as_record(candidate), Rng::with_seed(*seed));
        let reader = without(&latest, |_| rng.u8(0..3) == 0);
        if rng.bool() {
            candidate = without(&candidate, |_| rng.u8(0..8) == 0);
        }
        let case = case([&reader, &latest, &candidate], *draft);
        case.check(&counts, || sample([&reader, &latest, &candidate], *draft, *seed))
    });
    counts.report("JSON Schema consumers", &[(HARMLESS, 150), (RECORDS, 3_000), (CONFIRMED, 100)]);
}

#[test]
fn adding_or_removing_unread_fields_never_breaks_a_consumer() {
    let counts = Counts::default();
    for_all(500, (schemas(), drafts(), "[a-d]"), |(latest, draft, unread)| {
        let mut latest = as_record(latest);
        // With these keywords, a reader really depends on properties that it does not declare.
        let keywords = ["additionalProperties", "patternProperties", "minProperties", "maxProperties", "dependencies"];
        latest.each_node(&mut |node| {
            let Value::Object(node) = node else { return };
            node.retain(|keyword, _| !keywords.contains(&keyword.as_str()) && keyword != "not");
            if let Some(branches) = node.remove("oneOf") {
                node.insert("anyOf".to_owned(), branches);
            }
        });
        let reader = without(&latest, |name| name == unread);
        let mut candidate = reader.clone();
        candidate.each_node(&mut |node| {
            if let Some(Value::Object(properties)) = node.get_mut("properties") {
                properties.insert("added".to_owned(), json!({ "type": "string" }));
            }
        });
        case([&reader, &latest, &candidate], *draft).check_harmless(&counts)
    });
    counts.report("unread JSON properties", &[(HARMLESS, 400)]);
}

fn case(schemas: [&Json; 3], draft: Draft) -> Case {
    let [reader, latest, candidate] = schemas.map(|schema| schema.text(draft));
    Case { format: SchemaType::Json, reader, latest, candidate }
}

/// Makes the root an object, as it is in most topics.
fn as_record(schema: &Json) -> Json {
    let properties = json!({ "a": schema.root, "b": { "$ref": "#/definitions/D0" }, "c": { "type": "string" } });
    Json { root: json!({ "type": "object", "properties": properties }), definitions: schema.definitions.clone() }
}

/// Drops properties. An object that loses one no longer restricts undeclared ones.
fn without(schema: &Json, mut is_dropped: impl FnMut(&str) -> bool) -> Json {
    let mut schema = schema.clone();
    schema.each_node(&mut |node| {
        let Value::Object(node) = node else { return };
        for name in ["a", "b", "c", "d"].into_iter().filter(|name| is_dropped(name)) {
            if let Some(Value::Array(required)) = node.get_mut("required") {
                required.retain(|other| other != name);
            }
            if node.get_mut("properties").and_then(Value::as_object_mut).and_then(|all| all.remove(name)).is_some() {
                node.remove("additionalProperties");
            }
        }
    });
    schema
}

fn sample([reader, latest, candidate]: [&Json; 3], draft: Draft, seed: u64) -> Outcome {
    let (Some(accepts), Some(before), Some(after)) =
        (validate(reader, draft), records(latest, draft, seed), records(candidate, draft, seed))
    else {
        return Outcome::Untested("the validator does not read the schema");
    };
    let mut received = HashSet::new();
    for record in &before {
        visit([reader, latest], [&reader.root, &latest.root], record, "", &mut |path, is_declared, is_there| {
            received.extend((is_declared && is_there).then(|| path.to_owned()));
        });
    }
    for record in &after {
        let mut lost = (!accepts(record)).then(|| "it is invalid".to_owned());
        visit([reader, candidate], [&reader.root, &candidate.root], record, "", &mut |path, is_declared, _| {
            if !is_declared && received.contains(path) {
                lost = Some(format!("{path} is no longer written"));
            }
        });
        if let Some(why) = lost {
            return Outcome::Damaged(format!("{record}: {why}"));
        }
    }
    Outcome::Intact(after.len() as u32)
}

fn validate(schema: &Json, draft: Draft) -> Option<impl Fn(&Value) -> bool + use<>> {
    let texts = verdict::text(schema.text(draft));
    let validator = validator(&serde_json::from_str(&texts.text).ok()?, &texts)?;
    Some(move |instance: &Value| validator.is_valid(instance))
}

/// Distinct valid instances that have only declared properties.
fn records(schema: &Json, draft: Draft, seed: u64) -> Option<Vec<Value>> {
    let mut closed = schema.clone();
    closed.definitions.iter_mut().chain([&mut closed.root]).for_each(close);
    let (is_valid, is_closed) = (validate(schema, draft)?, validate(&closed, draft)?);
    let model: Value = serde_json::from_str(&closed.text(Draft::Unnamed)).ok()?;
    let (mut instances, mut seen) = (Instances::new([&model, &model], seed).declared_only(), HashSet::new());
    let all = (0..SAMPLES).map(|_| instances.any(&model));
    Some(all.filter(|it| is_valid(it) && is_closed(it) && seen.insert(it.to_string())).collect())
}

/// Restricts a schema to what its producer writes: declared properties, and the type that its keywords imply.
fn close(schema: &mut Value) {
    if *schema == json!(true) {
        *schema = json!({});
    }
    let Value::Object(node) = schema else { return };
    if node.contains_key("$ref") {
        return;
    }
    for keyword in ["items", "additionalItems", "additionalProperties", "oneOf", "anyOf", "allOf"] {
        match node.get_mut(keyword) {
            Some(Value::Array(list)) => list.iter_mut().for_each(close),
            Some(rest) if keyword == "additionalProperties" && is_unconstrained(rest) => *rest = json!(false),
            Some(one) => close(one),
            None => {}
        }
    }
    for keyword in ["properties", "patternProperties"] {
        node.get_mut(keyword).and_then(Value::as_object_mut).into_iter().flat_map(Map::values_mut).for_each(close);
    }
    let implied = [("properties", "object"), ("items", "array")].into_iter().find(|(it, _)| node.contains_key(*it));
    if let Some((_, implied)) = implied {
        node.entry("type").or_insert(json!(implied));
    }
    if implied.is_some() || !COMBINATIONS.iter().any(|keyword| node.contains_key(*keyword)) {
        let scalar = json!({ "type": ["string", "number", "boolean", "null"] });
        node.entry("additionalProperties").or_insert(json!(false));
        if node.entry("items").or_insert(scalar.clone()).is_array() {
            node.entry("additionalItems").or_insert(scalar);
        }
    }
}

fn is_unconstrained(schema: &Value) -> bool {
    *schema == json!(true) || schema.as_object().is_some_and(|node| node.keys().all(|it| it == "description"))
}

/// Reports each property that the reader declares in a record's objects: its path, whether the writer declares it,
/// and whether the record has it. It stops at combinations, which the validator covers.
fn visit(
    schemas: [&Json; 2],
    nodes: [&Value; 2],
    record: &Value,
    path: &str,
    report: &mut impl FnMut(&str, bool, bool),
) {
    let [read, written] = [0, 1].map(|side| match nodes[side]["$ref"].as_str() {
        Some(target) => {
            &schemas[side].definitions
                [target.trim_start_matches("#/definitions/D").parse::<usize>().expect("it is an index")]
        }
        None => nodes[side],
    });
    if COMBINATIONS.iter().any(|keyword| read.get(keyword).or(written.get(keyword)).is_some()) {
        return;
    }
    for item in record.as_array().into_iter().flatten() {
        visit(schemas, [&read["items"], &written["items"]], item, &format!("{path}[]"), report);
    }
    for (name, inner) in read["properties"].as_object().filter(|_| record.is_object()).into_iter().flatten() {
        let (path, source) = (format!("{path}.{name}"), written["properties"].get(name));
        let is_required = written["required"].as_array().is_some_and(|all| all.contains(&json!(name)));
        report(&path, source.is_some() || is_required, record.get(name).is_some());
        if let Some((source, value)) = source.zip(record.get(name)) {
            visit(schemas, [inner, source], value, &path, report);
        }
    }
}
