//! Detects whether the spec's text is already stored in another format. Reads only.
//!
//! Karapace keeps one format per text: `{"type": "string"}` is Avro or JSON Schema for the whole registry, whichever
//! was registered first.

use serde_json::Value;

use crate::api::SchemaType;
use crate::reconcile::schema::Target;
use crate::registry::Stored;

/// The type names that are valid in both Avro and JSON Schema.
const SHARED_TYPES: [&str; 4] = ["array", "boolean", "null", "string"];

/// The other format, if the subject's latest version or any listed version has the spec's text in it.
pub async fn find(target: &Target, latest: Option<&Stored>) -> Option<SchemaType> {
    if !target.session.quirks().one_type_per_text {
        return None;
    }
    let ours: Value = serde_json::from_str(&target.candidate.text).ok()?;
    let has_shared_type = ours["type"].as_str().is_some_and(|name| SHARED_TYPES.contains(&name));
    if !has_shared_type || ours.get("$schema").is_some() {
        return None;
    }

    let is_same_json = |text: &str| serde_json::from_str::<Value>(text).is_ok_and(|theirs| theirs == ours);
    let clashes = |other: &&Stored| other.schema_type != target.candidate.schema_type && is_same_json(&other.text);
    if let Some(latest) = latest.filter(clashes) {
        return Some(latest.schema_type);
    }
    // The list may be too large, or hide subjects from this account. The read-back then shows the clash.
    let all = target.session.connection.all_versions().await.ok()?;
    all.iter().find(clashes).map(|other| other.schema_type)
}
