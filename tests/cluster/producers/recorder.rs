//! Runs producers on a real registry, and writes the recording.

use std::collections::BTreeMap;

use reqwest::Method;
use serde_json::{Value, json};
use test_support::fake::session::Exchange;

use super::programs;
use super::recording::{self, Build, Line, Production, decisive};
use crate::fixture::plain::Plain;
use crate::qualify::cleanup::Initial;
use crate::qualify::proxy::Proxy;

/// The tests have the same subjects, so they take turns.
static REGISTRY: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());

pub struct Recorder {
    name: String,
    /// Every request of the test passes through it.
    pub proxy: Proxy,
    initial: Initial,
    lines: Vec<Line>,
    _turn: tokio::sync::MutexGuard<'static, ()>,
}

impl Recorder {
    pub async fn start(name: &str, url: &str) -> Recorder {
        let turn = REGISTRY.lock().await;
        let initial = Initial::of_empty(&Plain::new(url)).await.expect("an empty registry");
        let proxy = Proxy::start(url, true).await.expect("a proxy");
        Recorder { name: name.to_owned(), proxy, initial, lines: Vec::new(), _turn: turn }
    }

    pub async fn produce(&mut self, build: &Build) -> Value {
        let own_proxy = Proxy::start(&self.proxy.url(), true).await.expect("a proxy");
        let result = programs::produce(build, &own_proxy.url(), &self.proxy.url()).await;

        let mut exchanges = exchanges_of(&own_proxy).await;
        // The fake has no associations, and nothing here creates one.
        exchanges.retain(|Exchange(_, path, ..)| !path.starts_with("/associations"));
        // Streams reads its own state back by an id, which differs between runs.
        exchanges.retain(|Exchange(_, path, ..)| !(path.starts_with("/schemas/ids/") && path.contains("-changelog-")));
        for Exchange(_, path, _, _, answer) in &mut exchanges {
            *path = path.replace(&format!("/ids/{}", build.id), "/ids/{id}");
            *answer = decisive(answer.take());
        }
        // The record has an id, which differs between runs.
        let mut recorded = result.clone();
        recorded.as_object_mut().expect("an object").remove("result");
        self.lines.push(Line::Production(Production { build: build.digest(), result: recorded, exchanges }));
        result
    }

    pub async fn save(&mut self) {
        let mut submissions = BTreeMap::new();
        for Exchange(_, _, body, ..) in exchanges_of(&self.proxy).await {
            if let Some(text) = body["schema"].as_str() {
                submissions.insert(text.to_owned(), body);
            }
        }
        for (number, (sent, body)) in submissions.into_iter().enumerate() {
            let stored = self.spelling(number, &body, false).await;
            let normalized = self.spelling(number, &body, true).await;
            if let (Some(stored), Some(normalized)) = (stored, normalized) {
                self.lines.push(Line::Spelling { sent, stored, normalized });
            }
        }
        let text: String = self.lines.iter().map(|line| format!("{}\n", json!(line))).collect();
        std::fs::write(recording::path(&self.name), text).expect("the recording is written");
    }

    async fn spelling(&self, number: usize, sent: &Value, normalize: bool) -> Option<String> {
        let body =
            json!({"schema": sent["schema"], "schemaType": sent["schemaType"], "references": sent["references"]});
        let (registry, subject) = (Plain::new(&self.proxy.url()), format!("spelling-{number}-{normalize}"));
        let path = format!("/subjects/{subject}/versions?normalize={normalize}");
        let mut answer = registry.send(Method::POST, &path, Some(body)).await.body;
        // Karapace answers only with the id.
        if answer["id"].is_i64() && answer["schema"].is_null() && sent["schemaType"] == "PROTOBUF" {
            answer = registry.version(&subject, "latest").await?;
        }
        answer["schema"].as_str().map(str::to_owned)
    }

    pub async fn empty_the_registry(self) {
        self.initial.restore(&Plain::new(&self.proxy.url()), self.proxy.take_written()).await;
    }
}

async fn exchanges_of(proxy: &Proxy) -> Vec<Exchange> {
    proxy.recording().await.lines().map(|line| serde_json::from_str(line).expect("an exchange")).collect()
}
