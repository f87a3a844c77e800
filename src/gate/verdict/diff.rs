//! The structural diff of two versions, as lines of a report. No IO.

use std::collections::HashMap;

use serde_json::Value;

use crate::api::SchemaType;
use crate::compat::diff::Content;
use crate::reconcile::history::History;
use crate::reconcile::history::references::Named;
use crate::schema::{CanonicalForm, Version};

const MAX_LINES: usize = 50;

/// One side of a diff.
pub struct Side<'a> {
    pub form: &'a CanonicalForm,
    pub references: &'a [Named],
}

/// The elements that were added (+), removed (-) or changed (~), and the references whose text changed.
pub fn diff_between(old: &Side<'_>, new: &Side<'_>) -> Option<Vec<String>> {
    let (before, after) = (old.comparable_content(new)?, new.comparable_content(old)?);
    let changes = before.changes_to(&after);
    let signed = [('+', changes.added), ('-', changes.removed), ('~', before.changed_values(&after))];
    let mut lines: Vec<_> =
        signed.iter().flat_map(|(sign, elements)| elements.iter().map(move |name| format!("{sign} {name}"))).collect();
    if let Some(more @ 1..) = lines.len().checked_sub(MAX_LINES) {
        lines.splice(MAX_LINES.., [format!("~ and {more} more")]);
    }
    let is_edited =
        |named: &&Named| old.reference_named(&named.name).is_some_and(|old| old.stored.text != named.stored.text);
    lines.extend(new.references.iter().filter(is_edited).map(|named| format!("~ reference {:?}", named.name)));
    Some(lines)
}

/// Like [`diff_between`], from a version of a history to a text.
pub fn diff_since_version(
    history: &History,
    version: Version,
    schema_type: SchemaType,
    text: &str,
    references: &[Named],
) -> Option<Vec<String>> {
    let old = history.stored(version)?;
    let old_form = CanonicalForm::read(old.schema_type, &old.text).ok()?;
    let new_form = CanonicalForm::read(schema_type, text).ok()?;
    diff_between(
        &Side { form: &old_form, references: history.references(version) },
        &Side { form: &new_form, references },
    )
}

impl Side<'_> {
    fn reference_named(&self, name: &str) -> Option<&Named> {
        self.references.iter().find(|named| named.name == name)
    }

    /// An Avro type that only this side references is inlined, so that moving it to a file of its own is no change.
    fn comparable_content(&self, other: &Side<'_>) -> Option<Content> {
        let mut definitions: HashMap<_, _> = (self.references.iter())
            .filter(|named| {
                named.stored.schema_type == SchemaType::Avro && other.reference_named(&named.name).is_none()
            })
            .filter_map(|named| Some((named.name.as_str(), serde_json::from_str(&named.stored.text).ok()?)))
            .collect();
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
            let types =
                members.iter_mut().filter(|(key, _)| matches!(key.as_str(), "type" | "fields" | "items" | "values"));
            types.for_each(|(_, inner)| inline_named_types(inner, &namespace, definitions));
        }
        _ => {}
    }
}
