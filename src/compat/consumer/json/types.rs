//! Names JSON types and values for messages.

use crate::compat::consumer::text::{listed, plain, quoted};
use crate::compat::explain::json::types::{ALL, ARRAY, BOOLEAN, FRACTION, INTEGER, NULL, OBJECT, STRING, Types};
use crate::schema::json::shown;

const NAMES: [(Types, &str); 7] = [
    (STRING, "string"),
    (FRACTION, "number"),
    (INTEGER, "integer"),
    (BOOLEAN, "boolean"),
    (ARRAY, "array"),
    (OBJECT, "object"),
    (NULL, "null"),
];

/// `string or null`, `any type`.
pub(super) fn describe_types(types: Types) -> String {
    let is_named = |of: Types| types & of != 0 && !(of == INTEGER && types & FRACTION != 0);
    let names: Vec<&str> = NAMES.into_iter().filter(|(of, _)| is_named(*of)).map(|(_, name)| name).collect();
    match types {
        ALL => "any type".to_owned(),
        0 => "nothing".to_owned(),
        _ => listed(names.into_iter(), "or"),
    }
}

/// Renders the key of a value.
pub(super) fn describe_value(key: &str) -> String {
    let text = shown(key);
    match text.parse::<f64>() {
        _ if key.starts_with('s') => quoted(&text),
        // A key has 3E+3 for 3000.
        Ok(number) if text.contains('E') && (1e-9..1e15).contains(&number.abs()) => number.to_string(),
        _ => plain(&text),
    }
}

/// Identifies a type across versions. Integers and other numbers share their keywords, so they count as one.
pub(super) fn family(types: Types) -> u64 {
    u64::from(if types & (INTEGER | FRACTION) != 0 { INTEGER } else { types })
}
