//! Parses the body of a lookup, check or register request.

use serde_json::{Value, json};

use super::{METADATA, parse_error};
use crate::fake::http::{Answer, Request};
use crate::fake::references::link_for;
use crate::fake::store::{Entry, Store, context};
use crate::fake::text::redpanda::{Defect, canonical};

const KEYS: [&str; 7] = ["schema", "schemaType", "references", "id", "version", "metadata", "ruleSet"];

/// Why a request has no usable schema. Each route reports these differently.
pub enum Unusable {
    Body,
    /// The text is empty, or a reference does not exist.
    Missing(String),
    Text(Defect),
}

impl Unusable {
    /// The answer of the register route.
    pub fn answer(self) -> Answer {
        match self {
            Unusable::Body => parse_error(),
            Unusable::Missing(message) => Answer::error(422, 42201, message),
            Unusable::Text(Defect::Syntax(message) | Defect::Avro(message) | Defect::Protobuf(message)) => {
                Answer::error(422, 422, message)
            }
        }
    }
}

/// The request's schema as it would be stored, without an id and a version number.
pub fn sent(store: &Store, request: &Request, subject: &str, normalize: bool) -> Result<Entry, Unusable> {
    let body = request.json().filter(|body| is_readable(store, body)).ok_or(Unusable::Body)?;
    let schema_type = body["schemaType"].as_str().unwrap_or("AVRO").to_owned();
    let text = body["schema"].as_str().filter(|text| !text.is_empty());
    let text = text.ok_or_else(|| Unusable::Missing("Empty schema".to_owned()))?;
    let mut linked = link_for(store, subject, &body["references"]).map_err(Unusable::Missing)?;
    for reference in &mut linked.references {
        let name = reference["subject"].as_str().unwrap_or_default();
        reference["subject"] = json!(name.strip_prefix(context(subject)).unwrap_or(name));
    }
    if normalize {
        linked.references.sort_by_key(Value::to_string);
    }
    let form = canonical(&schema_type, text, normalize, &linked.texts).map_err(Unusable::Text)?;
    let metadata = Some(body["metadata"].clone()).filter(Value::is_object);
    Ok(Entry {
        version: 0,
        id: 0,
        schema_type,
        text: form.text,
        identity: form.identity,
        references: linked.references,
        referenced: linked.texts,
        metadata: metadata.or_else(|| store.latest(subject)?.metadata.clone()),
        deleted: false,
        ts: 0,
    })
}

fn is_readable(store: &Store, body: &Value) -> bool {
    let has_only = |value: &Value, keys: &[&str]| {
        value.as_object().is_some_and(|all| all.keys().all(|key| keys.contains(&key.as_str())))
    };
    let has_metadata = !store.deployment.is_before(METADATA);
    let mut references = body["references"].as_array().into_iter().flatten();
    has_only(body, &KEYS)
        && body["schemaType"].as_str().is_none_or(|name| ["AVRO", "JSON", "PROTOBUF"].contains(&name))
        && body["ruleSet"].is_null()
        && (body["metadata"].is_null() || (has_metadata && has_only(&body["metadata"], &["properties"])))
        && references.all(|it| has_only(it, &["name", "subject", "version"]) && it["version"].as_i64() > Some(0))
}

/// Whether two versions have the same content, and so share an id. Only the rewritten text counts, not its meaning.
pub fn is_same(one: &Entry, other: &Entry) -> bool {
    (&one.schema_type, &one.text, &one.references, &one.metadata)
        == (&other.schema_type, &other.text, &other.references, &other.metadata)
}
