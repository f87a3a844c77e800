//! Reads the list or the object under a keyword.

use crate::schema::json::{Object, Value};

pub(super) fn list<'v>(object: &'v Object<'v>, keyword: &str) -> &'v [Value<'v>] {
    match object.get(keyword) {
        Some(Value::Array(items)) => items,
        _ => &[],
    }
}

/// Iterates over the keys that both objects have, with the value from each.
pub(super) fn in_both<'v>(
    new: &'v Object<'v>,
    old: &'v Object<'v>,
) -> impl Iterator<Item = (&'v str, &'v Value<'v>, &'v Value<'v>)> {
    new.iter().filter_map(|(name, after)| Some((name, after, old.get(name)?)))
}

pub(super) fn members<'v>(object: &'v Object<'v>, keyword: &str) -> Option<&'v Object<'v>> {
    object.get(keyword).and_then(Value::as_object)
}
