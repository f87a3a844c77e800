//! Normalizes the output of `avro::fold` further: full names for type references and aliases, and no attribute at its
//! default value. Confluent changes these when it parses and prints a schema.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use super::avro::PRIMITIVES;

/// A longer namespace is omitted from type references instead of being repeated in each, to bound the output size.
const MAX_NAMESPACE_BYTES: usize = 256;

/// Rewrites the output of `avro::fold` in the normalized notation.
pub(super) fn respell(schema: &mut Value) {
    respell_in(schema, "");
}

fn respell_in(schema: &mut Value, enclosing: &str) {
    match schema {
        Value::String(name) if !PRIMITIVES.contains(&name.as_str()) => *name = full_name(name, enclosing),
        Value::Array(branches) => branches.iter_mut().for_each(|branch| respell_in(branch, enclosing)),
        Value::Object(object) => {
            respell_object(object, enclosing);
            if let (1, Some(name @ Value::String(_))) = (object.len(), object.get_mut("type")) {
                *schema = name.take();
            }
        }
        _ => {}
    }
}

fn respell_object(object: &mut Map<String, Value>, enclosing: &str) {
    let inner = match object.get("type").and_then(Value::as_str) {
        Some("record" | "error" | "enum" | "fixed") => return respell_definition(object, enclosing),
        Some("array") => "items",
        Some("map") => "values",
        _ => "type",
    };
    // Only records, enums and fixed types have a name.
    object.retain(|key, _| key != "name" && key != "namespace");
    object.get_mut(inner).into_iter().for_each(|inner| respell_in(inner, enclosing));
}

fn respell_definition(object: &mut Map<String, Value>, enclosing: &str) {
    let own = object.get("namespace").and_then(Value::as_str).map(str::to_owned);
    let namespace = own.as_deref().unwrap_or(enclosing);
    respell_attributes(object, namespace);
    let fields = object.get_mut("fields").and_then(Value::as_array_mut).into_iter().flatten();
    for field in fields.filter_map(Value::as_object_mut) {
        respell_attributes(field, "");
        if let Some(Value::String(order)) = field.get_mut("order") {
            order.make_ascii_lowercase();
        }
        field.retain(|key, value| key != "order" || value != "ascending");
        let Some(mut field_type) = field.remove("type") else { continue };
        respell_in(&mut field_type, namespace);
        field.get_mut("default").into_iter().for_each(|default| respell_default(default, &field_type));
        field.insert("type".to_owned(), field_type);
    }
}

/// Aliases are a set of full names, and an empty `doc` is no `doc`.
fn respell_attributes(object: &mut Map<String, Value>, namespace: &str) {
    if let Some(Value::Array(aliases)) = object.get_mut("aliases")
        && let Some(names) = aliases.iter().map(Value::as_str).collect::<Option<Vec<_>>>()
    {
        let full: BTreeSet<_> = names.into_iter().map(|name| full_name(name, namespace)).collect();
        *aliases = full.into_iter().map(Value::String).collect();
    }
    object.retain(|key, value| match key.as_str() {
        "aliases" => !value.is_null() && value.as_array().is_none_or(|all| !all.is_empty()),
        "doc" => !value.is_null() && value != "",
        _ => true,
    });
}

/// Normalizes floating-point defaults, so that `1`, `1.0` and `"1.0"` are equal. Follows only types that are defined
/// inline.
fn respell_default(default: &mut Value, of: &Value) {
    let of = of.get(0).unwrap_or(of);
    match (of.get("type").unwrap_or(of).as_str(), default) {
        (Some("float" | "double"), default) => {
            let number = default.as_f64().or_else(|| default.as_str()?.parse().ok());
            if let Some(number) = number.filter(|number| number.is_finite()) {
                *default = number.into();
            }
        }
        (Some("array"), Value::Array(items)) => items.iter_mut().for_each(|item| respell_default(item, &of["items"])),
        (Some("map"), Value::Object(all)) => all.values_mut().for_each(|value| respell_default(value, &of["values"])),
        _ => {}
    }
}

/// A name without a dot is in the enclosing namespace (Avro specification, Names).
fn full_name(name: &str, namespace: &str) -> String {
    let name = name.strip_prefix('.').unwrap_or(name);
    match name.rsplit_once('.') {
        Some((own, short)) if own.len() > MAX_NAMESPACE_BYTES && own == namespace => short.to_owned(),
        None if (1..=MAX_NAMESPACE_BYTES).contains(&namespace.len()) => format!("{namespace}.{name}"),
        _ => name.to_owned(),
    }
}
