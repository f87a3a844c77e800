//! Names JSON types and values for messages.

use crate::compat::consumer::text::{listed, plain, quoted};
use crate::compat::explain::json::types::{ALL, FRACTION, INTEGER, Types, names_of};
use crate::schema::json::shown;

/// Describes a set of types, such as `string or null` or `any type`.
pub(super) fn describe_types(types: Types) -> String {
    match types {
        ALL => "any type".to_owned(),
        0 => "nothing".to_owned(),
        _ => listed(names_of(types).into_iter(), "or"),
    }
}

/// Renders a value for a message, given its comparison key.
pub(super) fn describe_value(key: &str) -> String {
    let text = shown(key);
    match text.parse::<f64>() {
        _ if key.starts_with('s') => quoted(&text),
        // Comparison keys use exponents, such as 3E+3. Show 3000 instead.
        Ok(number) if text.contains('E') && (1e-9..1e15).contains(&number.abs()) => number.to_string(),
        _ => plain(&text),
    }
}

/// Identifies a type across versions. Integers and other numbers share their keywords, so they count as one.
pub(super) fn family(types: Types) -> u64 {
    u64::from(if types & (INTEGER | FRACTION) != 0 { INTEGER } else { types })
}
