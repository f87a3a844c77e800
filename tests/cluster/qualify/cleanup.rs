//! Checks that a registry is empty, and returns it to that state.

use std::collections::BTreeSet;

use reqwest::Method;
use serde_json::{Value, json};
use test_support::fake::Request;

use crate::fixture::orders::V1;
use crate::fixture::plain::{Plain, encoded};

const ADVICE: &str = "the tests change global settings, so run them on a registry that nobody uses";

/// The global settings of a registry without subjects.
pub struct Initial {
    config: Value,
    mode: Value,
}

impl Initial {
    pub async fn of_empty(registry: &Plain) -> Result<Initial, String> {
        if let Some(first) = subjects(registry).await?.first() {
            return Err(format!(
                "the registry is not empty: it has the subject {first:?}, perhaps soft-deleted; {ADVICE}"
            ));
        }
        // Apicurio lists one group, and its groups share the global level.
        if let Some((root, _)) = registry.url().split_once("/apis/ccompat") {
            let found = Plain::new(root).send(Method::GET, "/apis/registry/v3/search/artifacts?limit=1", None).await;
            if found.body["count"].as_u64().is_some_and(|count| count > 0) {
                return Err(format!("the registry is not empty: another group has artifacts; {ADVICE}"));
            }
        }
        let read = async |path| registry.send(Method::GET, path, None).await.body;
        let (config, mode) = (read("/config").await, read("/mode").await);
        match mode["mode"].as_str() {
            None | Some("READWRITE") => Ok(Initial { config, mode }),
            Some(other) => Err(format!("the registry's mode is {other}; the tests need READWRITE")),
        }
    }

    /// Undoes these writes. A subject that another client has created meanwhile is not touched.
    pub async fn restore(&self, registry: &Plain, written: Vec<Request>) {
        let delete = async |path: String| registry.send(Method::DELETE, &path, None).await;
        let targets = |route: &str| -> BTreeSet<String> {
            written.iter().filter(|it| it.path[0] == route).filter_map(|it| it.subject()).map(encoded).collect()
        };
        if written.iter().any(|it| it.path == ["mode"]) {
            registry.put("/mode", self.mode.clone()).await;
        }
        // A mode may forbid the other deletions, and an alias would redirect them.
        for route in ["mode", "config"] {
            for subject in targets(route) {
                delete(format!("/{route}/{subject}")).await;
            }
        }
        self.restore_config(registry).await;
        let ours = &targets("subjects") | &targets("config");
        let remaining = async || {
            let all = subjects(registry).await.unwrap_or_else(|reason| panic!("cannot clean up: {reason}"));
            all.iter().map(|subject| encoded(subject)).filter(|subject| ours.contains(subject)).collect::<Vec<_>>()
        };
        // Each pass frees the subjects that the deleted ones referenced.
        let mut left = remaining().await;
        while !left.is_empty() {
            for subject in &left {
                // Karapace lists a subject that ever had a level, until its last version is deleted.
                let versions = format!("/subjects/{subject}/versions");
                if registry.send(Method::GET, &format!("{versions}?deleted=true"), None).await.status == 404 {
                    registry.send(Method::POST, &versions, Some(json!({"schema": V1}))).await;
                }
                delete(format!("/subjects/{subject}")).await;
                delete(format!("/subjects/{subject}?permanent=true")).await;
            }
            let before = std::mem::replace(&mut left, remaining().await);
            assert_ne!(left, before, "the registry does not delete these subjects");
        }
    }

    async fn restore_config(&self, registry: &Plain) {
        let mut config = self.config.clone();
        let Some(settings) = config.as_object_mut() else { return };
        let level = settings.remove("compatibilityLevel").unwrap_or(json!("NONE"));
        settings.insert("compatibility".to_owned(), level);
        // Only a deletion removes the settings that the tests added. Not every registry has that route.
        registry.send(Method::DELETE, "/config", None).await;
        if registry.get("/config").await != self.config {
            registry.put("/config", config).await;
        }
    }
}

/// Live and soft-deleted subjects, of every context.
async fn subjects(registry: &Plain) -> Result<Vec<String>, String> {
    let answer = registry.send(Method::GET, "/subjects?deleted=true&limit=100000", None).await;
    serde_json::from_value(answer.body.clone()).map_err(|_| {
        format!("cannot list the subjects (status {}: {}); check REGISTRY_URL", answer.status, answer.body)
    })
}
