//! The registry behind a case's proxy: a fake of its own, or one real Confluent that all cases share.

use reqwest::Method;
use serde_json::json;
use test_support::fake::{Fake, Flavour};
use tokio::sync::RwLock;

use crate::fixture::plain::Plain;

/// Starts the name of every namespace, and so of every subject.
pub const PREFIX: &str = "interrupt-";

/// Locked exclusively while a case changes the real registry's global scope.
static GLOBAL_SCOPE: RwLock<()> = RwLock::const_new(());

pub enum Backend {
    Fake(Fake),
    Real(String),
}

impl Backend {
    pub async fn start() -> Backend {
        match real_url() {
            Some(url) => Backend::Real(url),
            None => Backend::Fake(Fake::start(Flavour::Confluent).await),
        }
    }

    pub fn url(&self) -> String {
        match self {
            Backend::Fake(fake) => fake.url(),
            Backend::Real(url) => url.clone(),
        }
    }
}

fn real_url() -> Option<String> {
    std::env::var("INTERRUPT_REGISTRY_URL").ok().map(|url| url.trim_end_matches('/').to_owned())
}

/// Runs all items as one batch, except that on a real registry each one that changes the global scope runs alone.
pub async fn in_batches<T, R>(
    items: Vec<T>,
    is_global: impl Fn(&T) -> bool,
    run: impl AsyncFn(Vec<T>) -> Vec<R>,
) -> Vec<R> {
    let Some(url) = real_url() else { return run(items).await };
    let registry = Plain::new(&url);
    assert_is_disposable(&registry).await;
    let (global, others): (Vec<_>, Vec<_>) = items.into_iter().partition(is_global);
    let mut results = Vec::new();
    if !others.is_empty() {
        let _shared = GLOBAL_SCOPE.read().await;
        results = run(others).await;
    }
    for item in global {
        let _exclusive = GLOBAL_SCOPE.write().await;
        reset_global_scope(&registry).await;
        results.extend(run(vec![item]).await);
        reset_global_scope(&registry).await;
    }
    results
}

async fn assert_is_disposable(registry: &Plain) {
    let subjects: Vec<String> = serde_json::from_value(registry.get("/subjects").await).expect("a list of subjects");
    let foreign = subjects.iter().find(|subject| !subject.starts_with(PREFIX));
    assert_eq!(foreign, None, "these tests overwrite global settings, so they need an empty registry");
}

async fn reset_global_scope(registry: &Plain) {
    registry.put("/mode", json!({"mode": "READWRITE"})).await;
    registry.send(Method::DELETE, "/config", None).await.ok();
}
