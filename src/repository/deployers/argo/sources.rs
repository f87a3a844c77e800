//! The sources of an Application, in either of its two fields.

use serde_json::Value;

pub fn sources_of(application: &Value) -> &[Value] {
    match application["spec"]["sources"].as_array() {
        Some(sources) if !sources.is_empty() => sources,
        _ => std::slice::from_ref(&application["spec"]["source"]),
    }
}
