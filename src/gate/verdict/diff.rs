//! The structural diff of two versions, as lines of a report. No IO.

use std::collections::HashMap;

use serde_json::Value;

use crate::api::SchemaType;
use crate::compat::diff::Content;
use crate::reconcile::history::History;
use crate::reconcile::history::references::NamedReference;
use crate::schema::{CanonicalForm, Version};

const MAX_LINES: usize = 50;

pub struct DiffSide<'a> {
    pub form: &'a CanonicalForm,
    pub references: &'a [NamedReference],
}

/// Lists the elements that were added (+), removed (-) or changed (~), and the references whose text changed.
pub fn diff_between(old: &DiffSide<'_>, new: &DiffSide<'_>) -> Option<Vec<String>> {
    let before = old.comparable_content(new)?;
    let after = new.comparable_content(old)?;
    let changes = before.changes_to(&after);

    let mut lines = Vec::new();
    lines.extend(changes.added.iter().map(|name| format!("+ {name}")));
    lines.extend(changes.removed.iter().map(|name| format!("- {name}")));
    lines.extend(before.changed_values(&after).iter().map(|name| format!("~ {name}")));
    if lines.len() > MAX_LINES {
        let more = lines.len() - MAX_LINES;
        lines.truncate(MAX_LINES);
        lines.push(format!("~ and {more} more"));
    }

    for reference in new.references {
        if old.reference_named(&reference.name).is_some_and(|earlier| earlier.stored.text != reference.stored.text) {
            lines.push(format!("~ reference {:?}", reference.name));
        }
    }
    Some(lines)
}

/// Like [`diff_between`], from a version of a history to a text.
pub fn diff_since_version(
    history: &History,
    version: Version,
    schema_type: SchemaType,
    text: &str,
    references: &[NamedReference],
) -> Option<Vec<String>> {
    let old = history.stored(version)?;
    let old_form = CanonicalForm::read(old.schema_type, &old.text).ok()?;
    let new_form = CanonicalForm::read(schema_type, text).ok()?;
    diff_between(
        &DiffSide { form: &old_form, references: history.references(version) },
        &DiffSide { form: &new_form, references },
    )
}

impl DiffSide<'_> {
    fn reference_named(&self, name: &str) -> Option<&NamedReference> {
        self.references.iter().find(|named| named.name == name)
    }

    /// Returns the elements to compare with `other`.
    ///
    /// An Avro type that only this side references is inlined, so that moving it to a file of its own is no change.
    fn comparable_content(&self, other: &DiffSide<'_>) -> Option<Content> {
        let mut definitions = HashMap::new();
        for reference in self.references {
            if reference.stored.schema_type != SchemaType::Avro || other.reference_named(&reference.name).is_some() {
                continue;
            }
            // A type whose text is not JSON stays a name.
            if let Ok(definition) = serde_json::from_str(&reference.stored.text) {
                definitions.insert(reference.name.as_str(), definition);
            }
        }
        if definitions.is_empty() {
            return Content::of(self.form);
        }

        let mut schema = self.form.canonical_json()?;
        inline_named_types(&mut schema, "", &mut definitions);
        Content::of(&CanonicalForm::read(SchemaType::Avro, &schema.to_string()).ok()?)
    }
}

/// Replaces the first use of each type's name with its definition.
fn inline_named_types(node: &mut Value, namespace: &str, definitions: &mut HashMap<&str, Value>) {
    match node {
        Value::String(name) => {
            let full_name = format!("{namespace}.{name}");
            if let Some(definition) = definitions.remove(&*full_name).or_else(|| definitions.remove(&**name)) {
                *node = definition;
                inline_named_types(node, namespace, definitions);
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| inline_named_types(item, namespace, definitions)),
        Value::Object(members) => {
            let namespace = members.get("namespace").and_then(Value::as_str).unwrap_or(namespace).to_owned();
            for (key, child) in members {
                if matches!(key.as_str(), "type" | "fields" | "items" | "values") {
                    inline_named_types(child, &namespace, definitions);
                }
            }
        }
        _ => {}
    }
}
