//! An unlimited series of compatible schema versions.

use futures::future::join_all;

use super::stage::Stage;

/// Version `number`, starting at 1. Each adds an optional field.
pub fn version(number: usize) -> String {
    let fields: Vec<String> =
        (1..=number).map(|it| format!(r#"{{"name": "f{it}", "type": "int", "default": {it}}}"#)).collect();
    format!(r#"{{"type": "record", "name": "Grown", "fields": [{}]}}"#, fields.join(", "))
}

/// The [`version`] numbers of the registered schemas, in registry order.
pub async fn held(stage: &Stage<'_>, name: &str) -> Vec<usize> {
    let texts = stage.registry.texts(&stage.subject(name)).await;
    texts.iter().map(|text| text.matches("default").count()).collect()
}

/// Applies one version to all named Schemas concurrently.
pub async fn apply_all(stage: &Stage<'_>, names: &[String], number: usize) {
    join_all(names.iter().map(async |name| stage.apply(&stage.schema(name, &version(number))).await)).await;
}
