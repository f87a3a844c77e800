//! A structural diff of schemas, which shows users the changes that a registration would overwrite. It does no I/O and
//! does not affect verdicts.

mod avro;
mod json;
mod protobuf;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use crate::api::SchemaType;
use crate::schema::Form;

/// Schemas with this many elements are not diffed.
const MAX_PARTS: usize = 50_000;
/// Limit on the total size of the elements. A long name is repeated in each of its children.
const MAX_BYTES: usize = 8 << 20;
/// Java's generated classes add this property to every string. It does not affect the data.
const JAVA_STRING: &str = "property avro.java.string";

/// Maximum number of names listed for each kind of change.
const LISTED: usize = 3;

/// The elements of a schema, such as `field "currency"`, each with its definition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Content {
    parts: BTreeMap<String, String>,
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
    pub fn of(form: &Form) -> Option<Content> {
        let mut content = Content::default();
        match form.schema_type() {
            SchemaType::Avro => avro::take_apart(form.json()?, &mut content),
            SchemaType::Json => json::take_apart(form.json()?, &mut content),
            SchemaType::Protobuf => protobuf::take_apart(form.canonical(), &mut content)?,
        }
        (!content.is_full()).then_some(content)
    }

    fn add(&mut self, part: impl Display, says: impl Display) {
        if !self.is_full() {
            let (part, says) = (part.to_string(), says.to_string());
            self.bytes += part.len() + says.len();
            self.parts.insert(part, says);
        }
    }

    fn is_full(&self) -> bool {
        self.parts.len() >= MAX_PARTS || self.bytes >= MAX_BYTES
    }

    /// Returns the changes from this schema to `later`.
    pub fn changes_to(&self, later: &Content) -> Changes {
        self.changes_where(later, |_| true)
    }

    /// Returns the changes from `base` to this schema that `third` lacks. Returns `None` if the diff detects no change
    /// from `base`, so the answer is unknown.
    pub fn changes_that_are_not_in(&self, base: &Content, third: &Content) -> Option<Changes> {
        let differs = |part: &str| third.parts.get(part) != self.parts.get(part);
        (base.parts != self.parts)
            .then(|| base.changes_where(self, |part| differs(part) && !part.starts_with(JAVA_STRING)))
    }

    fn changes_where(&self, later: &Content, counts: impl Fn(&str) -> bool) -> Changes {
        let mut changes = Changes::default();
        let all: BTreeSet<&String> = self.parts.keys().chain(later.parts.keys()).collect();
        for part in all.into_iter().filter(|part| counts(part)) {
            let found = match (self.parts.get(part), later.parts.get(part)) {
                (None, Some(_)) => &mut changes.added,
                (Some(_), None) => &mut changes.removed,
                (Some(one), Some(other)) if one != other => {
                    changes.changed.push(format!("{}{part}", changed_attributes(one, other).unwrap_or_default()));
                    continue;
                }
                _ => continue,
            };
            found.push(part.clone());
        }
        changes
    }
}

/// Names the keys that differ between two JSON objects, as a prefix such as `the default of `.
fn changed_attributes(one: &str, other: &str) -> Option<String> {
    let read = |text| serde_json::from_str::<serde_json::Map<_, _>>(text).ok();
    let (one, other) = (read(one)?, read(other)?);
    let keys: BTreeSet<_> =
        one.keys().chain(other.keys()).filter(|key| one.get(*key) != other.get(*key)).cloned().collect();
    Some(format!("the {} of ", listed(&Vec::from_iter(keys))))
}

impl Changes {
    /// Whether there are no changes.
    pub fn is_empty(&self) -> bool {
        self.added.is_empty() && self.removed.is_empty() && self.changed.is_empty()
    }
}

/// Lists the first few names and counts the rest: `a, b, c and 2 more`.
pub fn listed(parts: &[String]) -> String {
    let shown = parts.iter().take(LISTED).cloned().collect::<Vec<_>>().join(", ");
    match parts.len().saturating_sub(LISTED) {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

#[cfg(test)]
mod tests;
