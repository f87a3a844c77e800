//! Runs `Producer.java` on a real Confluent, and writes the recording.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};
use std::sync::{LazyLock, Mutex};

use reqwest::Method;
use serde_json::{Value, json};
use test_support::fake::session::Exchange;
use test_support::harness::Scratch;

use super::DIRECTORY;
use super::recording::{self, Build, Line, Production, decisive};
use crate::fixture::plain::Plain;
use crate::qualify::cleanup::Initial;
use crate::qualify::proxy::Proxy;

/// The tests have the same subjects, so they take turns.
static REGISTRY: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());

/// It ends with this process, which closes its input.
static JAVA: LazyLock<Mutex<Child>> = LazyLock::new(|| {
    let mut java = Command::new("java");
    java.arg(format!("{DIRECTORY}/Producer.java")).stdin(Stdio::piped()).stdout(Stdio::piped());
    Mutex::new(java.spawn().expect("java starts"))
});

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
        let directory = Scratch::new("producer");
        for (name, text) in &build.files {
            let path = directory.join(name);
            std::fs::create_dir_all(path.parent().expect("a parent")).expect(name);
            std::fs::write(path, text).expect(name);
        }
        let own_proxy = Proxy::start(&self.proxy.url(), true).await.expect("a proxy");
        let mut job = json!(build);
        job["settings"] = build.settings.iter().map(|setting| setting.replace("{id}", &build.id.to_string())).collect();
        job["directory"] = json!(directory.path());
        job["producerUrl"] = json!(own_proxy.url());
        job["consumerUrl"] = json!(self.proxy.url());
        let result = tokio::task::spawn_blocking(move || run_job(&job)).await.expect("the job ends");

        let mut exchanges = exchanges_of(&own_proxy).await;
        // The fake has no associations, and nothing here creates one.
        exchanges.retain(|Exchange(_, path, ..)| !path.starts_with("/associations"));
        // Streams reads its own state back by an id, which differs between runs.
        exchanges.retain(|Exchange(_, path, ..)| !(path.starts_with("/schemas/ids/") && path.contains("-changelog-")));
        for Exchange(_, path, _, _, answer) in &mut exchanges {
            *path = path.replace(&format!("/ids/{}", build.id), "/ids/{id}");
            *answer = decisive(answer.take());
        }
        self.lines.push(Line::Production(Production { build: build.digest(), result: result.clone(), exchanges }));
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
        let path = format!("/subjects/spelling-{number}-{normalize}/versions?normalize={normalize}");
        let answer = Plain::new(&self.proxy.url()).send(Method::POST, &path, Some(body)).await;
        answer.body["schema"].as_str().map(str::to_owned)
    }

    pub async fn empty_the_registry(self) {
        self.initial.restore(&Plain::new(&self.proxy.url()), self.proxy.take_written()).await;
    }
}

async fn exchanges_of(proxy: &Proxy) -> Vec<Exchange> {
    proxy.recording().await.lines().map(|line| serde_json::from_str(line).expect("an exchange")).collect()
}

fn run_job(job: &Value) -> Value {
    let mut java = JAVA.lock().expect("no earlier job has crashed");
    writeln!(java.stdin.as_mut().expect("a pipe"), "{job}").expect("java reads");
    let mut line = String::new();
    BufReader::new(java.stdout.as_mut().expect("a pipe")).read_line(&mut line).expect("java answers");
    line.parse().unwrap_or_else(|_| panic!("Producer.java printed {line:?}; check CLASSPATH"))
}
