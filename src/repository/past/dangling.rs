//! Makes an earlier JSON Schema comparable although one of its `$ref`s leads to no file. No IO.
//!
//! A change that adds the missing file, or fixes a typo in the `$ref`, still has to be compared with that version.

use serde_json::Value;

use crate::reconcile::history::references::borrowed;
use crate::repository::resources::catalog::Snapshot;
use crate::schema::remote_refs::fetched_url;

/// Repairs `earlier` with the references of `later`. None if it has no dangling `$ref`, or if that does not fix it.
pub fn repair_references(earlier: &Snapshot, later: &Snapshot) -> Option<Snapshot> {
    let missing = missing_document(earlier)?;

    // The later version may have added the missing file.
    let mut repaired = Snapshot::new(earlier.resource.clone(), earlier.stored.clone(), earlier.references.clone());
    let is_added = |name: &str| earlier.references.iter().all(|known| known.name != name);
    // Insert at the front, because references are ordered dependencies first.
    repaired.references.splice(0..0, later.references.iter().filter(|reference| is_added(&reference.name)).cloned());
    if missing_document(&repaired).is_none() {
        return Some(repaired);
    }

    // Or it may have corrected the `$ref`.
    let mut schema: Value = serde_json::from_str(&earlier.stored.text).ok()?;
    let later_schema: Value = serde_json::from_str(&later.stored.text).ok()?;
    correct_references(&mut schema, &later_schema, &missing);
    repaired.stored.text = schema.to_string().into();
    if missing_document(&repaired).is_none() { Some(repaired) } else { None }
}

/// Returns the URL of the first `$ref` that none of the snapshot's references provides.
fn missing_document(snapshot: &Snapshot) -> Option<String> {
    let text = &snapshot.stored.text;
    if !text.contains("$ref") {
        return None;
    }
    fetched_url(snapshot.stored.schema_type, text, &borrowed(&snapshot.references))
}

/// Replaces each relative `$ref` to the missing document with the one at the same place in the later schema. An
/// absolute one may name a document that exists elsewhere, and differs.
fn correct_references(earlier: &mut Value, later: &Value, missing: &str) {
    match earlier {
        Value::Object(members) => {
            for (key, member) in members {
                let is_dangling =
                    key == "$ref" && member.as_str().is_some_and(|target| is_relative_ref_to(target, missing));
                if is_dangling && later[key].is_string() {
                    *member = later[key].clone();
                } else {
                    correct_references(member, &later[key], missing);
                }
            }
        }
        Value::Array(items) => {
            for (index, item) in items.iter_mut().enumerate() {
                correct_references(item, &later[index], missing);
            }
        }
        _ => {}
    }
}

fn is_relative_ref_to(target: &str, url: &str) -> bool {
    let document = target.split('#').next().unwrap_or_default().trim_start_matches(['.', '/']);
    !document.is_empty() && !target.contains("://") && url.split('#').any(|part| part.ends_with(document))
}
