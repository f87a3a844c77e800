//! Follows the registry's paths through a JSON Schema document.

use std::borrow::Cow;

use serde_json::{Map, Value};

use crate::compat::model::json_path::name;

/// The longest `$ref` chain that is followed.
pub(crate) const MAX_REFERENCES: usize = 100;

/// The path of the object that a property belongs to, and the property's name.
pub(crate) fn holder<'p>(path: &'p str, keyword: &str) -> Option<(&'p str, Cow<'p, str>)> {
    let (outer, property) = path.rsplit_once('/')?;
    Some((outer.strip_suffix(keyword)?, name(property)))
}

/// The object that a path leads to, through references within the text.
pub(crate) fn part<'v>(root: &'v mut Value, path: &str) -> Option<&'v mut Map<String, Value>> {
    let pointer = referred(root, reached(root, path)?)?;
    root.pointer_mut(&pointer)?.as_object_mut()
}

/// The JSON pointer for a path. Its target may be a `$ref`.
pub(crate) fn reached(root: &Value, path: &str) -> Option<String> {
    let mut pointer = String::new();
    let mut segments = path.split('/').filter(|segment| !segment.is_empty()).peekable();
    while let Some(segment) = segments.next() {
        pointer = referred(root, pointer)?;
        // Later drafts keep tuples in `prefixItems`.
        let is_tuple = segment == "items" && segments.peek().is_some_and(|next| next.parse::<usize>().is_ok());
        let later = format!("{pointer}/prefixItems");
        pointer = if is_tuple && root.pointer(&later).is_some() { later } else { format!("{pointer}/{segment}") };
    }
    Some(pointer)
}

/// Follows the `$ref` chain at a pointer.
pub(crate) fn referred(root: &Value, mut pointer: String) -> Option<String> {
    for _ in 0..MAX_REFERENCES {
        match root.pointer(&pointer)?.get("$ref").and_then(Value::as_str) {
            Some(reference) => pointer = reference.strip_prefix('#')?.to_owned(),
            None => return Some(pointer),
        }
    }
    None
}
