//! Normalizes the Avro notations that registries store as the same schema: redundant namespaces, and
//! `{"type": "string"}` around a primitive. Everything else (doc, defaults, field order, aliases) is kept.

use serde_json::{Map, Value};

pub(super) const PRIMITIVES: [&str; 8] = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"];

/// Normalizes a whole schema.
pub(crate) fn fold(schema: Value) -> Value {
    fold_in(schema, "")
}

/// The start of the properties that Java's generated classes add to their schema, such as `avro.java.string`.
pub(super) const JAVA_PROPERTY: &str = "avro.java.";

pub(super) fn remove_java_properties(schema: &mut Value) {
    match schema {
        Value::Array(items) => items.iter_mut().for_each(remove_java_properties),
        Value::Object(object) => {
            object.retain(|key, _| !key.starts_with(JAVA_PROPERTY));
            for key in ["type", "fields", "items", "values"] {
                object.get_mut(key).into_iter().for_each(remove_java_properties);
            }
        }
        _ => {}
    }
}

/// The attributes that Avro's parser reserves. It keeps each only on the types that define it.
const RESERVED: [&str; 7] = ["doc", "aliases", "fields", "items", "values", "symbols", "size"];

/// Removes the attributes that Avro's Java parser drops, such as the `doc` of a map.
pub(super) fn remove_dropped_attributes(schema: &mut Value) {
    let object = match schema {
        Value::Array(branches) => return branches.iter_mut().for_each(remove_dropped_attributes),
        Value::Object(object) => object,
        _ => return,
    };
    let defined: &[&str] = match object.get("type").and_then(Value::as_str) {
        Some("record" | "error") => &["doc", "aliases", "fields"],
        Some("enum") => &["doc", "aliases", "symbols"],
        Some("fixed") => &["doc", "aliases", "size"],
        Some("array") => &["items"],
        Some("map") => &["values"],
        // The use of a named type keeps nothing but the name.
        Some(name) if !PRIMITIVES.contains(&name) => return object.retain(|key, _| key == "type"),
        _ => &[],
    };
    object.retain(|key, _| !RESERVED.contains(&key.as_str()) || defined.contains(&key.as_str()));
    for (key, inner) in object {
        match (key.as_str(), inner) {
            ("fields", Value::Array(fields)) => {
                fields.iter_mut().filter_map(|field| field.get_mut("type")).for_each(remove_dropped_attributes);
            }
            ("items" | "values", inner) => remove_dropped_attributes(inner),
            _ => {}
        }
    }
}

fn fold_in(schema: Value, enclosing: &str) -> Value {
    match schema {
        Value::Array(branches) => branches.into_iter().map(|branch| fold_in(branch, enclosing)).collect(),
        Value::Object(object) => fold_object(object, enclosing),
        name => name,
    }
}

fn fold_object(mut object: Map<String, Value>, enclosing: &str) -> Value {
    if let Some(primitive) = wrapped_primitive(&object) {
        return Value::String(primitive);
    }
    let own = if names_a_type(&object) { fold_name(&mut object, enclosing) } else { None };
    let namespace = own.as_deref().unwrap_or(enclosing);
    for key in ["items", "values"] {
        if let Some(inner) = object.remove(key) {
            object.insert(key.to_owned(), fold_in(inner, namespace));
        }
    }
    if let Some(inner @ (Value::Object(_) | Value::Array(_))) = object.get_mut("type") {
        *inner = fold_in(inner.take(), namespace);
    }
    if let Some(Value::Array(fields)) = object.get_mut("fields") {
        fields.iter_mut().for_each(|field| fold_field(field, namespace));
    }
    Value::Object(object)
}

fn fold_field(field: &mut Value, namespace: &str) {
    if let Some(field_type) = field.get_mut("type") {
        *field_type = fold_in(field_type.take(), namespace);
    }
}

/// Reduces `{"type": "string"}` without other keys to `"string"`.
fn wrapped_primitive(object: &Map<String, Value>) -> Option<String> {
    let name = object.get("type")?.as_str()?;
    (object.len() == 1 && PRIMITIVES.contains(&name)).then(|| name.to_owned())
}

fn names_a_type(object: &Map<String, Value>) -> bool {
    let kind = object.get("type").and_then(Value::as_str);
    matches!(kind, Some("record" | "error" | "enum" | "fixed")) && object.get("name").is_some_and(Value::is_string)
}

/// Splits a full name, and keeps the namespace only if it differs from the enclosing one, in which case it is also
/// returned. A dot in the name overrides the namespace attribute (Avro specification, Names).
fn fold_name(object: &mut Map<String, Value>, enclosing: &str) -> Option<String> {
    let name = object.get("name").and_then(Value::as_str).unwrap_or_default().to_owned();
    let attribute = object.get("namespace").and_then(Value::as_str);
    let (namespace, short) = match name.rsplit_once('.') {
        Some((namespace, short)) => (namespace.to_owned(), short.to_owned()),
        None => (attribute.unwrap_or(enclosing).to_owned(), name),
    };
    object.insert("name".to_owned(), Value::String(short));
    if namespace == enclosing {
        object.remove("namespace");
        return None;
    }
    object.insert("namespace".to_owned(), Value::String(namespace.clone()));
    Some(namespace)
}
