//! Makes an earlier JSON Schema comparable although one of its `$ref`s leads to no file. No IO.

use serde_json::Value;

use crate::reconcile::history::references::borrowed;
use crate::reconcile::schema::report::advice::fetched_url;
use crate::repository::resources::catalog::Snapshot;

/// The earlier version with the files that the later one references. None unless only the earlier one lacks a file.
pub fn with_references_of_repair(earlier: &Snapshot, later: &Snapshot) -> Option<Snapshot> {
    let missing = missing_document(earlier)?;
    let mut repaired = earlier.clone();
    let is_added = |name: &str| earlier.references.iter().all(|known| known.name != name);
    repaired.references.splice(0..0, later.references.iter().filter(|named| is_added(&named.name)).cloned());
    if missing_document(&repaired).is_some() {
        let mut schema: Value = serde_json::from_str(&earlier.stored.text).ok()?;
        correct_references(&mut schema, &serde_json::from_str(&later.stored.text).ok()?, &missing);
        repaired.stored.text = schema.to_string().into();
    }
    missing_document(&repaired).is_none().then_some(repaired)
}

fn missing_document(snapshot: &Snapshot) -> Option<String> {
    let text = Some(&snapshot.stored.text).filter(|text| text.contains("$ref"))?;
    fetched_url(snapshot.stored.schema_type, text, &borrowed(&snapshot.references))
}

/// Replaces each relative `$ref` to the missing document with the one at the same place in the later schema. An
/// absolute one may name a document that exists elsewhere, and differs.
fn correct_references(earlier: &mut Value, later: &Value, missing: &str) {
    let is_dangling = |target: &str| {
        let document = target.split('#').next().unwrap_or_default().trim_start_matches(['.', '/']);
        !document.is_empty() && !target.contains("://") && missing.split('#').any(|url| url.ends_with(document))
    };
    match earlier {
        Value::Object(members) => {
            for (key, member) in members {
                if key == "$ref" && member.as_str().is_some_and(is_dangling) && later[key].is_string() {
                    *member = later[key].clone();
                } else {
                    correct_references(member, &later[key], missing);
                }
            }
        }
        Value::Array(items) => {
            items.iter_mut().enumerate().for_each(|(at, item)| correct_references(item, &later[at], missing));
        }
        _ => {}
    }
}
