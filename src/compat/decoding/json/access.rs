//! Reads the list or the object under a keyword, and makes values comparable.

use crate::schema::json::{Number, Object, Value, canonical};

pub(crate) fn list<'v>(object: &'v Object<'v>, keyword: &str) -> &'v [Value<'v>] {
    match object.get(keyword) {
        Some(Value::Array(items)) => items,
        _ => &[],
    }
}

/// Iterates over the keys that both objects have, with the value from each.
pub(crate) fn in_both<'v>(
    new: &'v Object<'v>,
    old: &'v Object<'v>,
) -> impl Iterator<Item = (&'v str, &'v Value<'v>, &'v Value<'v>)> {
    new.iter().filter_map(|(name, after)| Some((name, after, old.get(name)?)))
}

pub(crate) fn members<'v>(object: &'v Object<'v>, keyword: &str) -> Option<&'v Object<'v>> {
    object.get(keyword).and_then(Value::as_object)
}

/// Returns a comparison key: a string that is the same for equal JSON values.
pub(crate) fn key(value: &Value<'_>) -> Box<str> {
    canonical(value, Number::plain)
}
