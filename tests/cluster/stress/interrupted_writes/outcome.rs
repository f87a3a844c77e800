//! The state of the registry and of a resource, as JSON that is free of names, ids and times.

use reqwest::Method;
use serde_json::{Map, Value, json};

use crate::fixture::plain::Plain;
use crate::fixture::snapshot::Snapshot;

/// The versions and settings of a subject, and the global settings. Null stands for 404.
pub async fn of_registry(registry: &Plain, subject: &str) -> Value {
    let get = async |path: &str| {
        let answer = registry.send(Method::GET, &path.replace("{}", subject), None).await;
        if answer.status == 404 { Value::Null } else { answer.ok() }
    };
    json!({
        "versions": get("/subjects/{}/versions").await,
        "versionsWithDeleted": get("/subjects/{}/versions?deleted=true").await,
        "latest": get("/subjects/{}/versions/latest").await["schema"],
        "ownConfig": get("/config/{}").await,
        "effectiveConfig": get("/config/{}?defaultToGlobal=true").await,
        "globalConfig": get("/config").await,
        "ownMode": get("/mode/{}").await["mode"],
        "effectiveMode": get("/mode/{}?defaultToGlobal=true").await["mode"],
        "globalMode": get("/mode").await["mode"],
    })
}

/// The condition of a resource. Null if it is gone.
pub fn of_resource(resource: Option<&Snapshot>) -> Value {
    let Some(it) = resource else { return Value::Null };
    let status = &it.object["status"];
    json!({
        "observed": it.is_observed(),
        "ready": it.is("Ready"),
        "reason": it.reason(),
        "stalled": it.is("Stalled"),
        "level": status["compatibility"].get("level").or(status.get("compatibility")),
        "overriddenVersion": status["override"]["version"],
        "hasJournal": !status["override"]["restoreLevel"].is_null(),
    })
}

/// Whether `actual` has every field of `pattern`. Null matches an absent field.
pub fn matches(actual: &Value, pattern: &Value) -> bool {
    match pattern {
        Value::Object(fields) => fields.iter().all(|(name, pattern)| matches(&actual[name], pattern)),
        _ => actual == pattern,
    }
}

/// The outcome that a case must reach.
pub enum Expected<'a> {
    Exactly(&'a Value),
    /// Patterns for [`matches`].
    AnyOf(&'a [Value]),
}

impl Expected<'_> {
    pub fn accepts(&self, actual: &Value) -> bool {
        match self {
            Expected::Exactly(outcome) => actual == *outcome,
            Expected::AnyOf(patterns) => patterns.iter().any(|pattern| matches(actual, pattern)),
        }
    }

    /// Shows both outcomes, after the fields that differ.
    pub fn compare(&self, actual: &Value) -> String {
        let (outcomes, is_exact) = match self {
            Expected::Exactly(outcome) => (std::slice::from_ref(*outcome), true),
            Expected::AnyOf(patterns) => (*patterns, false),
        };
        let describe = |expected: &Value| {
            let differs =
                |name: &str, value| if is_exact { actual[name] != value } else { !matches(&actual[name], &value) };
            let fields = expected.as_object().map(Map::iter).into_iter().flatten();
            let fields = fields.filter(|(name, value)| differs(name, (*value).clone()));
            let lines = fields.map(|(name, value)| format!("{name}: expected {value}, found {}\n", actual[name]));
            format!("{}expected: {expected}\n", lines.collect::<String>())
        };
        format!("{}found:    {actual}", outcomes.iter().map(describe).collect::<Vec<_>>().join("or\n"))
    }
}
