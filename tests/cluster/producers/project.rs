//! A repository, a registry, and the applications that are built from the repository.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, resume_unwind};

use futures::FutureExt;
use reqwest::Method;
use serde_json::Value;
use test_support::fake::Flavour;
use test_support::harness::workspace::Workspace;

use super::recorder::Recorder;
use super::recording::{Build, Client, Replay};
use crate::backup::support::flags;
use crate::fixture::plain::{Plain, encoded};

pub const LOOK_UP: &str = "auto.register.schemas=false";
pub const NORMALIZE: &str = "normalize.schemas=true";
pub const OWN_ID: &str = "use.schema.id={id}";

/// The registry of a test.
#[derive(Clone, Copy)]
pub enum Server<'a> {
    Confluent,
    Karapace,
    /// A real one at this URL, on which Java's requests are replayed.
    ApicurioForJava(&'a str),
    /// A real one at this URL, on which the real clients run.
    Apicurio(&'a str),
}

pub struct Project {
    pub workspace: Workspace,
    pub registry: Plain,
    files: BTreeMap<String, String>,
    /// None if the registry is a fake.
    recorder: Option<Recorder>,
    /// None if the clients are real.
    replay: Option<Replay>,
}

/// Runs a test whose recording has this name.
pub async fn with_project(name: &str, test: impl AsyncFnOnce(&mut Project)) {
    with_project_on(Server::Confluent, name, test).await;
}

pub async fn with_project_on(server: Server<'_>, name: &str, test: impl AsyncFnOnce(&mut Project)) {
    let real_confluent = std::env::var("PRODUCER_REGISTRY_URL").ok();
    let real_url = match server {
        Server::Confluent => real_confluent.clone(),
        Server::Karapace => std::env::var("PRODUCER_KARAPACE_URL").ok(),
        Server::ApicurioForJava(url) | Server::Apicurio(url) => Some(url.to_owned()),
    };
    let recorder = match real_url {
        Some(url) => Some(Recorder::start(name, &url).await),
        None => None,
    };
    let replay = match (server, &recorder) {
        (Server::Karapace, None) => Some(Replay::on_fake(name, Flavour::Karapace).await),
        (_, None) => Some(Replay::on_fake(name, Flavour::Confluent).await),
        (Server::ApicurioForJava(url), _) if real_confluent.is_none() => Some(Replay::new(name, url, None)),
        _ => None,
    };
    let url = recorder.as_ref().map(|recorder| recorder.proxy.url()).or(replay.as_ref().map(Replay::url));
    let registry = Plain::new(&url.expect("a registry"));
    let mut project = Project { workspace: Workspace::new(), registry, files: BTreeMap::new(), recorder, replay };
    project.workspace.commit();

    let result = AssertUnwindSafe(test(&mut project)).catch_unwind().await;
    if let Some(mut recorder) = project.recorder {
        if result.is_ok() && project.replay.is_none() && !matches!(server, Server::Apicurio(_)) {
            recorder.save().await;
        }
        recorder.empty_the_registry().await;
    }
    result.unwrap_or_else(|panic| resume_unwind(panic));
    assert!(project.replay.is_none_or(|replay| replay.remaining.is_empty()), "record it again");
}

/// The lines that `init` has printed for a language under the first heading that starts with `heading`.
pub fn printed_lines(printed: &str, language: &str, heading: &str) -> Vec<String> {
    let section = printed.lines().skip_while(|line| !line.starts_with(&format!("Settings for {language}"))).skip(1);
    let section = section.map_while(|line| line.strip_prefix("  "));
    let title = |line: &str| line.strip_prefix("# ").or(line.strip_prefix("// ")).map(str::to_owned);
    let from_heading = section.skip_while(|line| !title(line).is_some_and(|title| title.starts_with(heading)));
    let lines: Vec<_> = from_heading.skip(1).take_while(|line| title(line).is_none()).map(str::to_owned).collect();
    assert!(!lines.is_empty(), "{language} has no {heading:?} in\n{printed}");
    lines
}

impl Project {
    pub fn write_schema(&mut self, name: &str, text: &str) {
        self.workspace.write(&format!("schemas/{name}"), text);
        self.add_to_builds(name, text);
    }

    /// For a file that applications get from elsewhere.
    pub fn add_to_builds(&mut self, name: &str, text: &str) {
        self.files.insert(name.to_owned(), text.to_owned());
    }

    pub fn configure(&self, settings: &str) {
        self.workspace.write("registrar.yaml", format!("include: [schemas]\n{settings}\n"));
    }

    /// Runs a command with the registry, and expects it to pass and to print `part`.
    pub async fn run(&self, command: &str, part: &str) -> String {
        self.workspace.expect(&format!("{command} {}", flags(self.registry.url())), 0, part).await
    }

    /// Takes the working tree through a pull request and a pipeline. Each command must print all of `parts`.
    pub async fn merge(&self, parts: &[&str]) {
        for (command, output) in self.outputs_of_merge().await {
            assert!(parts.iter().all(|part| output.contains(part)), "{command} lacks one of {parts:?}:\n{output}");
        }
    }

    /// Like [`merge`](Self::merge), for a harmless edit of a JSON Schema. It may warn of the producers' setting.
    pub async fn merge_json(&self) {
        for (command, output) in self.outputs_of_merge().await {
            assert!(!output.replace("warning[LatestClients]", "").contains("warning["), "{command}:\n{output}");
        }
    }

    async fn outputs_of_merge(&self) -> [(&'static str, String); 3] {
        let offline = self.workspace.expect("check --against-git HEAD", 0, "").await;
        let with_registry = self.run("check --against-git HEAD", "").await;
        let applied = self.apply("").await;
        [("check", offline), ("check --registry", with_registry), ("apply", applied)]
    }

    pub async fn apply(&self, part: &str) -> String {
        self.workspace.commit();
        self.run("apply --new-registry", part).await
    }

    pub async fn latest(&self, subject: &str) -> Value {
        self.registry.send(Method::GET, &format!("/subjects/{}/versions/latest", encoded(subject)), None).await.body
    }

    /// An application that writes `post.Parcel` to the topic `parcels`.
    pub async fn build(&self, client: Client, settings: &[&str]) -> Build {
        Build {
            client,
            files: self.files.clone(),
            type_name: "post.Parcel".to_owned(),
            topic: "parcels".to_owned(),
            is_key: false,
            settings: settings.iter().map(|setting| (*setting).to_owned()).collect(),
            value: Value::Null,
            id: self.latest("parcels-value").await["id"].as_i64().unwrap_or_default(),
        }
    }

    pub async fn produce(&mut self, build: &Build) -> Value {
        match (&mut self.replay, &mut self.recorder) {
            (Some(replay), _) => replay.produce(build).await,
            (None, recorder) => recorder.as_mut().expect("a real registry").produce(build).await,
        }
    }

    pub async fn expect_right_values(&mut self, build: &Build) {
        let result = self.produce(build).await;
        let is_right = !result["read"].is_null() && result["read"] == result["written"];
        assert!(is_right, "{} with {:?}: {result}", build.topic, build.settings);
    }

    pub async fn expect_not_found(&mut self, build: &Build) {
        let result = self.produce(build).await;
        assert!(result["error"].as_str().is_some_and(|error| error.contains("error code: 4040")), "{result}");
    }
}
