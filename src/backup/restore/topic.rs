//! Writes a plan as records of Karapace's topic, for releases without IMPORT mode. Pure.

use serde_json::{Value, json};

use super::plan::Plan;
use crate::registry::admin::LEVEL;
use crate::registry::archive::model::GLOBAL;
use crate::registry::import::write::Write;

/// One line for each record: its key, a tab and its value.
pub fn records(plan: &Plan) -> String {
    plan.writes().filter_map(record).map(|(key, value)| format!("{key}\t{value}\n")).collect()
}

/// Compaction compares the bytes of keys, so their fields are in Karapace's order.
fn record(write: &Write) -> Option<(String, Value)> {
    match write {
        Write::Import(version) => {
            let (subject, number) = (json!(version.subject), version.version);
            let key = format!(r#"{{"keytype":"SCHEMA","subject":{subject},"version":{number},"magic":1}}"#);
            let mut value = json!({
                "subject": subject,
                "version": number,
                "id": version.id,
                "schemaType": version.schema_type,
                "schema": version.schema,
                "deleted": version.deleted,
            });
            if !version.references.is_empty() {
                let references = version.references.iter().map(|reference| {
                    let referenced = version.target_of(reference);
                    json!({"name": reference.name, "subject": referenced.subject, "version": referenced.version})
                });
                value["references"] = references.collect();
            }
            Some((key, value))
        }
        Write::Config { scope, config } => {
            let subject = json!(Some(scope).filter(|scope| *scope != GLOBAL));
            let key = format!(r#"{{"keytype":"CONFIG","subject":{subject},"magic":0}}"#);
            Some((key, json!({"compatibilityLevel": config.get(LEVEL)?})))
        }
        Write::Mode { .. } | Write::SoftDelete(_) | Write::Bundle(_) | Write::Append(_) => None,
    }
}
