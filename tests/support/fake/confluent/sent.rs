//! Parses a request's schema and matches it to a version.

use serde_json::Value;

use super::Answered;
use crate::fake::http::{Answer, Request};
use crate::fake::references::{Linked, link_among};
use crate::fake::store::{Entry, Store, guid};
use crate::fake::text::{self, Canonical};

pub struct Sent {
    pub schema_type: String,
    pub raw: String,
    pub references: Vec<Value>,
    pub referenced: Vec<(String, String)>,
    pub canonical: Canonical,
    pub metadata: Option<Value>,
}

pub fn sent(store: &Store, request: &Request, subject: &str) -> Answered<(Sent, Value)> {
    let Some(mut body @ Value::Object(_)) = request.json() else {
        return Err(Answer::error(400, 400, "the body is no object"));
    };
    // A request that only changes metadata inherits the schema and its references.
    if let Some(latest) = store
        .latest(subject)
        .filter(|_| body["schema"].as_str().is_none_or(str::is_empty) && body["metadata"].is_object())
    {
        (body["schema"], body["references"]) = (latest.text.clone().into(), latest.references.clone().into());
    }
    let schema_type = body["schemaType"].as_str().unwrap_or("AVRO").to_owned();
    if !["AVRO", "JSON", "PROTOBUF"].contains(&schema_type.as_str()) {
        return Err(Answer::error(422, 42201, format!("Invalid schema type {schema_type}")));
    }
    let raw = body["schema"].as_str().unwrap_or_default().to_owned();
    let parts = |all: &serde_json::Map<String, Value>| {
        let is_empty = |part: &Value| {
            part.as_object().is_some_and(|it| it.is_empty()) || part.as_array().is_some_and(Vec::is_empty)
        };
        all.clone().into_iter().filter(|(_, part)| !is_empty(part)).collect()
    };
    let metadata: Option<Value> = body["metadata"].as_object().map(parts);
    let normalize = request.flag("normalize") || store.setting(subject, "normalize") == true;
    let rejected = |cause: String| Answer::error(422, 42201, invalid(subject, &schema_type, &raw, &cause));
    let Linked { mut references, texts } =
        link_among(store, subject, &body["references"], body["id"].is_i64()).map_err(rejected)?;
    let canonical = match store.spellings.get(&(raw.clone(), normalize)).cloned() {
        Some(text) if schema_type == "AVRO" => {
            let identity = text::confluent(&schema_type, &text, false, &texts).map_err(rejected)?.identity;
            Canonical { text, identity }
        }
        Some(text) => Canonical { identity: text.clone(), text },
        None => text::confluent(&schema_type, &raw, normalize, &texts).map_err(rejected)?,
    };
    if store.deployment.is_like_confluent_8_4()
        && schema_type == "AVRO"
        && serde_json::from_str(&canonical.text).is_ok_and(|schema| contains_itself(&schema, &[]))
    {
        return Err(rejected("Schema has no finite value".to_owned()));
    }
    if normalize {
        references.sort_by_key(|reference| reference["subject"].to_string());
        references.dedup();
    }
    let is_other_type = |it: &Value| {
        store.latest(it["subject"].as_str().unwrap_or_default()).is_some_and(|entry| entry.schema_type != schema_type)
    };
    let mut documents = canonical.text.split(r#""$ref":""#).skip(1).filter_map(|rest| rest.split(['#', '"']).next());
    let is_unknown = |document: &str| !document.is_empty() && references.iter().all(|it| it["name"] != document);
    if references.iter().any(is_other_type) || documents.any(is_unknown) {
        return Err(rejected("a reference cannot be resolved".to_owned()));
    }
    Ok((Sent { schema_type, raw, references, referenced: texts, canonical, metadata }, body))
}

/// Whether an Avro type leads back to an enclosing record through fields alone, without a union or a collection.
fn contains_itself(schema: &Value, enclosing: &[&Value]) -> bool {
    let Some(fields) = schema["fields"].as_array() else { return enclosing.contains(&schema) };
    let enclosing = [enclosing, &[&schema["name"]]].concat();
    fields.iter().any(|field| contains_itself(&field["type"], &enclosing))
}

fn invalid(subject: &str, schema_type: &str, raw: &str, cause: &str) -> String {
    let guid = guid(raw, None);
    let (version, id) = if schema_type == "AVRO" { ("null", "null") } else { ("0", "-1") };
    let request = format!(
        "Invalid schema {{subject={subject},version={version},id={id},guid={guid},schemaType={schema_type},references=[],\
         metadata=null,ruleSet=null,schema={raw},schemaTags=null,ts=null,deleted=null}}"
    );
    if schema_type == "AVRO" {
        return format!("Invalid schema of type AVRO, details: {request} with refs [] of type AVRO, details: {cause}");
    }
    format!("{request}, details: {cause}")
}

impl Sent {
    /// Takes the latest version's metadata if none was sent, and merges that of the config into it.
    pub fn inherit_metadata(&mut self, store: &Store, subject: &str) {
        self.metadata = self.metadata.take().or_else(|| store.latest(subject)?.metadata.clone());
        for (setting, overrides) in [("defaultMetadata", false), ("overrideMetadata", true)] {
            if let Some(sensitive) = store.setting(subject, setting).get("sensitive") {
                self.metadata.get_or_insert_default()["sensitive"] = sensitive.clone();
            }
            // A field's list of tags is replaced as a whole.
            for part in ["properties", "tags"] {
                for (name, value) in store.setting(subject, setting)[part].as_object().into_iter().flatten() {
                    let entry = &mut self.metadata.get_or_insert_default()[part][name];
                    if overrides || entry.is_null() {
                        *entry = value.clone();
                    }
                }
            }
        }
    }

    /// Finds an exact content match, which gets the short response. Confluent's index has only the id that was written
    /// last for a content, so a spare version hides the live one, which is then found by its meaning.
    pub fn by_content<'a>(
        &self,
        store: &Store,
        subject: &str,
        mut entries: impl Iterator<Item = &'a Entry>,
    ) -> Option<&'a Entry> {
        let is_same = |entry: &&Entry| {
            self.is_kind_of(entry) && entry.text == self.canonical.text && entry.metadata == self.metadata
        };
        let indexed = store.all(subject).filter(is_same).max_by_key(|entry| entry.ts)?;
        entries.find(|entry| is_same(entry) && entry.id == indexed.id)
    }

    /// Finds a semantically equal version with the same metadata, ignoring the version stamp.
    pub fn by_meaning<'a>(
        &self,
        mut entries: impl Iterator<Item = &'a Entry>,
        metadata: Option<&Value>,
    ) -> Option<&'a Entry> {
        let stamped = metadata.is_some_and(|metadata| !metadata["properties"]["confluent:version"].is_null());
        let same = |entry: &Entry| match stamped {
            true => entry.metadata.as_ref() == metadata,
            false => without_stamp(entry.metadata.as_ref()) == without_stamp(metadata),
        };
        entries.find(|entry| self.is_schema_of(entry) && same(entry))
    }

    pub fn is_schema_of(&self, entry: &Entry) -> bool {
        // Without references, inlined Avro matches a version that has them.
        let is_inlined = self.references.is_empty() && entry.schema_type == self.schema_type;
        (is_inlined || self.is_kind_of(entry)) && entry.identity == self.canonical.identity
    }

    pub fn is_kind_of(&self, entry: &Entry) -> bool {
        entry.schema_type == self.schema_type && entry.references == self.references
    }
}

/// Metadata without the version stamp.
pub fn without_stamp(metadata: Option<&Value>) -> Option<Value> {
    let mut metadata = metadata?.clone();
    let was_empty = metadata.as_object()?.is_empty();
    if let Some(Value::Object(properties)) = metadata.get_mut("properties") {
        properties.remove("confluent:version");
    }
    let parts = metadata.as_object_mut()?;
    parts.retain(|_, part| part.as_object().is_none_or(|it| !it.is_empty()));
    (was_empty || !parts.is_empty()).then_some(metadata)
}
