//! Summarises a reader by the fields that it declares, so that a change can be judged without the reader's text.
//!
//! The summary does not depend on any writer, so it stays true while the subject changes. It ignores where a field is,
//! and so errs only towards "read".

use std::collections::{BTreeSet, HashSet};

use serde_json::Value;

use super::{Parsed, protobuf};
use crate::schema::avro::{self, Kind};

/// The keys by which a reader finds its fields, at any depth: names and aliases, or numbers in Protobuf.
pub(crate) type FieldKeys = BTreeSet<String>;

/// The key of a JSON reader that rejects the properties which it does not declare.
pub(super) const REJECTS_OTHERS: &str = "(closed)";

/// None if the reader depends on fields that it does not name. `texts` are its own text and those of its references.
pub(crate) fn declared_fields<'t>(reader: &Parsed, texts: impl Iterator<Item = &'t str>) -> Option<FieldKeys> {
    let mut keys = FieldKeys::new();
    match reader {
        Parsed::Avro(reader) => {
            for kind in avro_types(reader, |_| true) {
                let Kind::Record(record) = kind else { continue };
                for field in &record.fields {
                    keys.insert(field.name.to_string());
                    keys.extend(field.aliases.iter().map(ToString::to_string));
                }
            }
        }
        Parsed::Protobuf(reader) => {
            keys.extend(protobuf::numbered_fields(reader).iter().map(|field| field.number.to_string()));
        }
        Parsed::Json(_) => {
            for text in texts {
                add_properties(&serde_json::from_str(text).ok()?, &mut keys)?;
            }
        }
    }
    Some(keys)
}

/// The types that can be reached through the fields with a name that `is_followed`.
pub(super) fn avro_types(schema: &avro::Schema, is_followed: impl Fn(&str) -> bool) -> Vec<&Kind> {
    let mut seen = HashSet::new();
    let mut next = vec![schema.root()];
    let mut types = Vec::new();
    while let Some(id) = next.pop() {
        if !seen.insert(id) {
            continue;
        }
        types.push(schema.kind(id));
        match schema.kind(id) {
            Kind::Array(content) | Kind::Map(content) => next.push(*content),
            Kind::Union(branches) => next.extend(branches.iter()),
            Kind::Record(record) => {
                next.extend(record.fields.iter().filter(|field| is_followed(&field.name)).map(|field| field.kind));
            }
            _ => {}
        }
    }
    types
}

/// Takes every object for a schema, because a `$ref` may point anywhere. The JSON parser bounds the depth.
fn add_properties(value: &Value, keys: &mut FieldKeys) -> Option<()> {
    for item in value.as_array().into_iter().flatten() {
        add_properties(item, keys)?;
    }
    for (keyword, content) in value.as_object().into_iter().flatten() {
        match (keyword.as_str(), content) {
            ("properties", Value::Object(properties)) => keys.extend(properties.keys().cloned()),
            ("required", Value::Array(names)) => keys.extend(names.iter().filter_map(Value::as_str).map(str::to_owned)),
            ("additionalProperties" | "unevaluatedProperties", Value::Bool(false)) => {
                keys.insert(REJECTS_OTHERS.to_owned());
            }
            _ if constrains_unnamed_properties(keyword, content) => return None,
            _ => {}
        }
        add_properties(content, keys)?;
    }
    Some(())
}

fn constrains_unnamed_properties(keyword: &str, content: &Value) -> bool {
    let is_composite = |value: &Value| value.is_object() || value.is_array();
    match keyword {
        "additionalProperties" | "unevaluatedProperties" => content.as_object().is_some_and(|rules| !rules.is_empty()),
        "const" => is_composite(content),
        "enum" => content.as_array().is_some_and(|values| values.iter().any(is_composite)),
        "patternProperties" | "propertyNames" | "minProperties" | "maxProperties" | "dependencies"
        | "dependentRequired" | "dependentSchemas" => true,
        _ => false,
    }
}
