//! Detects an Avro version that has the text of the previous one, but other data. No IO.

use serde_json::Value;

use crate::api::SchemaType;
use crate::compat::advice::{self, Advice};
use crate::compat::assess::Versions;
use crate::reconcile::history::History;
use crate::reconcile::history::references::NamedReference;
use crate::schema::CanonicalForm;

/// The advice for a candidate with this text and these references.
pub fn same_text_with_other_data(text: &str, references: &[NamedReference], history: &History) -> Option<Advice> {
    let latest = history.numbers().pop()?;
    let differs = |new: &&NamedReference| {
        let mut before = history.references(latest).iter().filter(|old| old.name == new.name);
        before.any(|old| old.stored.text != new.stored.text && encoding(&old.stored.text) != encoding(&new.stored.text))
    };
    let changed: Vec<_> = references.iter().filter(differs).map(|named| &*named.name).collect();
    if changed.is_empty() || !canonical(text)?.has_same_text(&canonical(history.text(latest)?)?) {
        return None;
    }
    advice::shared_type_changed(&changed, &history.name(latest), text.trim_start().starts_with('['))
}

fn canonical(text: &str) -> Option<CanonicalForm> {
    CanonicalForm::read(SchemaType::Avro, text).ok()
}

/// The parts of a schema that decide how its data is decoded.
fn encoding(text: &str) -> Option<Value> {
    let mut schema = serde_json::from_str(canonical(text)?.canonical()).ok()?;
    remove_annotations(&mut schema);
    Some(schema)
}

fn remove_annotations(node: &mut Value) {
    const KEPT: [&str; 11] = [
        "type",
        "name",
        "namespace",
        "fields",
        "symbols",
        "items",
        "values",
        "size",
        "logicalType",
        "precision",
        "scale",
    ];
    match node {
        Value::Object(members) => {
            members.retain(|key, _| KEPT.contains(&&**key));
            members.values_mut().for_each(remove_annotations);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_annotations),
        _ => {}
    }
}
