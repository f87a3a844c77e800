//! The types that a schema requires, allows or constrains.

use super::access::key;
use super::{drafts, vocabulary};
use crate::compat::explain::json::types::{
    ALL, ARRAY, BOOLEAN, FRACTION, INTEGER, NULL, NUMBER, OBJECT, STRING, Types, names_of,
};
use crate::schema::json::{Dialect, Object, Value};

/// The types that a schema allows.
pub(crate) fn types(object: &Object<'_>) -> Types {
    types_in(Dialect::Later, object)
}

/// The allowed types under a draft, which may lack some keywords.
pub(crate) fn types_in(draft: Dialect, object: &Object<'_>) -> Types {
    let of_name = |name: &Value<'_>| name.as_str().map_or(ALL, type_of_name);
    let by_type = match object.get("type") {
        None => ALL,
        Some(Value::Array(names)) => names.iter().fold(0, |types, name| types | of_name(name)),
        Some(name) => of_name(name),
    };
    let by_value =
        listed(draft, object).map_or(ALL, |values| values.iter().fold(0, |types, value| types | type_of_value(value)));
    let is_multiple =
        matches!(object.get("multipleOf"), Some(Value::Number(text)) if type_of_number(text) & FRACTION == 0);
    by_type & by_value & if is_multiple { !FRACTION } else { ALL }
}

/// The values of `enum` or `const`. Empty if the two contradict each other.
pub(crate) fn listed<'v>(draft: Dialect, object: &'v Object<'v>) -> Option<&'v [Value<'v>]> {
    match (object.get("const").filter(|_| drafts::has(draft, "const")), object.get("enum")) {
        (Some(value), Some(Value::Array(values))) if !values.iter().any(|one| key(one) == key(value)) => Some(&[]),
        (Some(value), _) => Some(std::slice::from_ref(value)),
        (None, Some(Value::Array(values))) => Some(values),
        _ => None,
    }
}

pub(crate) fn type_of_value(value: &Value<'_>) -> Types {
    match value {
        Value::Null => NULL,
        Value::Bool(_) => BOOLEAN,
        Value::Number(text) => type_of_number(text),
        Value::String(_) => STRING,
        Value::Array(_) => ARRAY,
        Value::Object(_) => OBJECT,
    }
}

pub(crate) fn type_of_name(name: &str) -> Types {
    match name {
        "null" => NULL,
        "boolean" => BOOLEAN,
        "integer" => INTEGER,
        "number" => NUMBER,
        "string" => STRING,
        "array" => ARRAY,
        "object" => OBJECT,
        _ => ALL,
    }
}

fn type_of_number(text: &str) -> Types {
    let is_fraction = text.parse::<f64>().is_ok_and(|number| number.is_finite() && number.fract() != 0.0);
    match text.contains(['.', 'e', 'E']) {
        false => INTEGER,
        true if is_fraction => FRACTION,
        true => NUMBER,
    }
}

/// Names a type for a message, such as `string`, `string or null`, `of any type`.
pub(crate) fn describe_types(types: Types) -> String {
    match types {
        ALL => "of any type".to_owned(),
        0 => "of no type".to_owned(),
        _ => names_of(types).join(" or "),
    }
}

/// The types that a schema requires or has keywords for.
pub(crate) fn families<'v>(object: &'v Object<'v>) -> Vec<&'v str> {
    let mut families = object.get("type").map(families_in).unwrap_or_default();
    families.extend(object.iter().filter_map(|(keyword, _)| type_of(keyword)));
    families
}

/// Returns the type families (see [`family`]) that a `type` keyword names.
pub(crate) fn families_in<'v>(names: &'v Value<'v>) -> Vec<&'v str> {
    type_names(names).into_iter().map(family).collect()
}

fn type_names<'v>(names: &'v Value<'v>) -> Vec<&'v str> {
    let listed = if let Value::Array(names) = names { names } else { std::slice::from_ref(names) };
    listed.iter().filter_map(Value::as_str).collect()
}

/// Returns a type's family. The registry treats `integer` and `number` as one.
pub(crate) fn family(name: &str) -> &str {
    if name == "integer" { "number" } else { name }
}

/// Whether a keyword applies to any of these types.
pub(crate) fn is_about(keyword: &str, types: u8) -> bool {
    type_of(keyword).is_none_or(|family| type_of_name(family) & types != 0)
}

/// Returns the type that a keyword constrains, such as `string` for `maxLength`.
pub(crate) fn type_of(keyword: &str) -> Option<&'static str> {
    vocabulary::keyword(keyword)?.of
}

/// Whether a keyword restricts values. `uniqueItems: false` and `minLength: 0` limit nothing.
pub(crate) fn limits(keyword: &str, value: &Value<'_>) -> bool {
    match (keyword, value) {
        ("uniqueItems", Value::Bool(value)) => *value,
        ("minProperties" | "minItems" | "minLength", Value::Number(number)) => *number != "0",
        _ => true,
    }
}
