//! A structural diff of schemas, which shows users the changes that a registration would overwrite. It does no I/O and
//! does not affect verdicts.

mod avro;
mod json;
mod protobuf;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use serde_json::{Map, Value};

use crate::api::SchemaType;
use crate::schema::CanonicalForm;

/// Schemas with this many elements are not diffed.
const MAX_ELEMENTS: usize = 50_000;
/// Limit on the total size of the elements. A long name is repeated in each of its children.
const MAX_BYTES: usize = 8 << 20;
/// Java's generated classes add this property to every string. It does not affect the data.
const JAVA_STRING: &str = "property avro.java.string";

/// Maximum number of characters shown of an old or new value.
const MAX_VALUE: usize = 80;

/// Maximum number of names listed for each kind of change.
const MAX_LISTED: usize = 3;

/// The elements of a schema, such as `field "currency"`, each with its definition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Content {
    elements: BTreeMap<String, String>,
    bytes: usize,
}

/// The names of the elements that differ between two schemas.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Changes {
    /// Elements only in the later schema.
    pub added: Vec<String>,
    /// Elements only in the earlier schema.
    pub removed: Vec<String>,
    /// Elements whose definition changed.
    pub changed: Vec<String>,
}

impl Content {
    /// Splits a schema into elements. Returns `None` if it does not parse or exceeds the size limits.
    pub fn of(form: &CanonicalForm) -> Option<Content> {
        let mut content = Content::default();
        match form.schema_type() {
            SchemaType::Avro => avro::collect_elements(form.canonical_json()?, &mut content),
            SchemaType::Json => json::collect_elements(form.canonical_json()?, &mut content),
            SchemaType::Protobuf => protobuf::collect_elements(form.canonical(), &mut content)?,
        }
        (!content.is_full()).then_some(content)
    }

    fn add(&mut self, element: impl Display, definition: impl Display) {
        if !self.is_full() {
            let (element, definition) = (element.to_string(), definition.to_string());
            self.bytes += element.len() + definition.len();
            self.elements.insert(element, definition);
        }
    }

    fn is_full(&self) -> bool {
        self.elements.len() >= MAX_ELEMENTS || self.bytes >= MAX_BYTES
    }

    /// Returns the changes from this schema to `later`.
    pub fn changes_to(&self, later: &Content) -> Changes {
        self.changes_where(later, |_| true)
    }

    /// Describes each element that `later` changes, with its old and new value.
    pub(crate) fn changed_values(&self, later: &Content) -> Vec<String> {
        let pairs =
            self.elements.iter().filter_map(|(element, old)| Some((element, old, later.elements.get(element)?)));
        pairs
            .filter(|it| it.1 != it.2)
            .map(|(element, old, new)| format!("{element}: {}", old_and_new(old, new)))
            .collect()
    }

    /// Returns the changes from `base` to this schema that `third` lacks. Returns `None` if the diff detects no change
    /// from `base`, so the answer is unknown.
    pub fn changes_that_are_not_in(&self, base: &Content, third: &Content) -> Option<Changes> {
        let differs = |element: &str| third.elements.get(element) != self.elements.get(element);
        (base.elements != self.elements)
            .then(|| base.changes_where(self, |element| differs(element) && !element.starts_with(JAVA_STRING)))
    }

    fn changes_where(&self, later: &Content, counts: impl Fn(&str) -> bool) -> Changes {
        let mut changes = Changes::default();
        let all: BTreeSet<&String> = self.elements.keys().chain(later.elements.keys()).collect();
        for element in all.into_iter().filter(|element| counts(element)) {
            let found = match (self.elements.get(element), later.elements.get(element)) {
                (None, Some(_)) => &mut changes.added,
                (Some(_), None) => &mut changes.removed,
                (Some(one), Some(other)) if one != other => {
                    changes.changed.push(format!("{}{element}", changed_attributes(one, other).unwrap_or_default()));
                    continue;
                }
                _ => continue,
            };
            found.push(element.clone());
        }
        changes
    }
}

/// `old -> new`, for each key that differs if both are JSON objects.
fn old_and_new(old: &str, new: &str) -> String {
    let shown = |value: &str| match value.trim().char_indices().nth(MAX_VALUE) {
        Some((end, _)) => format!("{}…", &value.trim()[..end]),
        None if value.trim().is_empty() => "(none)".to_owned(),
        None => value.trim().to_owned(),
    };
    let Some((old, new)) = as_object(old).zip(as_object(new)) else {
        return format!("{} -> {}", shown(old), shown(new));
    };
    let value = |value: Option<&Value>| shown(&value.map(ToString::to_string).unwrap_or_default());
    let describe = |(key, old, new)| format!("{key} {} -> {}", value(old), value(new));
    listed(&Vec::from_iter(differing_attributes(&old, &new).into_iter().map(describe)))
}

/// Names the keys that differ between two JSON objects, as a prefix such as `the default of `.
fn changed_attributes(one: &str, other: &str) -> Option<String> {
    let (one, other) = (as_object(one)?, as_object(other)?);
    let keys: BTreeSet<_> = differing_attributes(&one, &other).into_iter().map(|(key, ..)| key.to_owned()).collect();
    Some(format!("the {} of ", listed(&Vec::from_iter(keys))))
}

fn as_object(text: &str) -> Option<Map<String, Value>> {
    serde_json::from_str(text).ok()
}

/// A key with its old and its new value.
type Attribute<'a> = (&'a str, Option<&'a Value>, Option<&'a Value>);

fn differing_attributes<'a>(old: &'a Map<String, Value>, new: &'a Map<String, Value>) -> Vec<Attribute<'a>> {
    let keys: BTreeSet<_> = old.keys().chain(new.keys()).filter(|key| old.get(*key) != new.get(*key)).collect();
    let mut all = Vec::new();
    for key in keys {
        let (old, new) = (old.get(key), new.get(key));
        match old
            .zip(new)
            .filter(|_| AVRO_TYPE_KEYS.contains(&&**key))
            .and_then(|(old, new)| annotations_of_one_type(old, new))
        {
            Some(annotations) => all.extend(annotations),
            None => all.push((&**key, old, new)),
        }
    }
    all
}

/// The keys of an Avro schema that hold a type.
const AVRO_TYPE_KEYS: [&str; 3] = ["type", "items", "values"];

/// The differences between two Avro types, if those are only annotations such as a `doc`. None if the types differ.
fn annotations_of_one_type<'a>(old: &'a Value, new: &'a Value) -> Option<Vec<Attribute<'a>>> {
    let annotations: Vec<_> = match (old, new) {
        _ if old == new => Vec::new(),
        (Value::Object(old), Value::Object(new)) => differing_attributes(old, new),
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            let branches = old.iter().zip(new).map(|(old, new)| annotations_of_one_type(old, new));
            branches.collect::<Option<Vec<_>>>()?.concat()
        }
        // `"string"` and `{"type": "string", "doc": "…"}` are one type.
        (plain, Value::Object(new)) if new.get("type") == Some(plain) => {
            new.iter().filter(|(key, _)| *key != "type").map(|(key, value)| (&**key, None, Some(value))).collect()
        }
        (Value::Object(old), plain) if old.get("type") == Some(plain) => {
            old.iter().filter(|(key, _)| *key != "type").map(|(key, value)| (&**key, Some(value), None)).collect()
        }
        _ => return None,
    };
    let defines_type =
        |key: &str| AVRO_TYPE_KEYS.contains(&key) || matches!(key, "logicalType" | "precision" | "scale");
    (!annotations.iter().any(|(key, ..)| defines_type(key))).then_some(annotations)
}

impl Changes {
    /// Whether an element of the earlier schema is gone or different.
    pub(crate) fn alter_existing_elements(&self) -> bool {
        self.removed.iter().chain(&self.changed).any(|element| element != JAVA_STRING)
    }

    /// Whether there are no changes.
    pub fn is_empty(&self) -> bool {
        self.added.is_empty() && self.removed.is_empty() && self.changed.is_empty()
    }
}

/// Lists the first few names and counts the rest: `a, b, c and 2 more`.
pub fn listed(elements: &[String]) -> String {
    let shown = elements.iter().take(MAX_LISTED).cloned().collect::<Vec<_>>().join(", ");
    match elements.len().saturating_sub(MAX_LISTED) {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

#[cfg(test)]
mod tests;
