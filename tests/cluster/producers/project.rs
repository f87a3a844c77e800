//! A repository, a registry, and the applications that are built from the repository.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, resume_unwind};

use futures::FutureExt;
use reqwest::Method;
use serde_json::Value;
use test_support::harness::workspace::Workspace;

use super::recorder::Recorder;
use super::recording::{Build, Client, Replay};
use crate::backup::support::flags;
use crate::fixture::plain::{Plain, encoded};

pub const LOOK_UP: &str = "auto.register.schemas=false";
pub const NORMALIZE: &str = "normalize.schemas=true";
pub const OWN_ID: &str = "use.schema.id={id}";

enum Producers {
    Real(Box<Recorder>),
    Recorded(Replay),
}

pub struct Project {
    pub workspace: Workspace,
    pub registry: Plain,
    files: BTreeMap<String, String>,
    producers: Producers,
}

/// Runs a test whose recording has this name.
pub async fn with_project(name: &str, test: impl AsyncFnOnce(&mut Project)) {
    let producers = match std::env::var("PRODUCER_REGISTRY_URL") {
        Ok(url) => Producers::Real(Box::new(Recorder::start(name, &url).await)),
        Err(_) => Producers::Recorded(Replay::start(name).await),
    };
    let registry = Plain::new(&match &producers {
        Producers::Real(recorder) => recorder.proxy.url(),
        Producers::Recorded(replay) => replay.fake.url(),
    });
    let mut project = Project { workspace: Workspace::new(), registry, files: BTreeMap::new(), producers };
    project.workspace.commit();
    let result = AssertUnwindSafe(test(&mut project)).catch_unwind().await;
    match project.producers {
        Producers::Real(mut recorder) => {
            if result.is_ok() {
                recorder.save().await;
            }
            recorder.empty_the_registry().await;
        }
        Producers::Recorded(replay) => assert!(result.is_err() || replay.remaining.is_empty(), "record it again"),
    }
    result.unwrap_or_else(|panic| resume_unwind(panic));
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
        let offline = self.workspace.expect("check --against-git HEAD", 0, "").await;
        let with_registry = self.run("check --against-git HEAD", "").await;
        let applied = self.apply("").await;
        for (command, output) in [("check", offline), ("check --registry", with_registry), ("apply", applied)] {
            assert!(parts.iter().all(|part| output.contains(part)), "{command} lacks one of {parts:?}:\n{output}");
        }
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
            id: self.latest("parcels-value").await["id"].as_i64().unwrap_or_default(),
        }
    }

    pub async fn produce(&mut self, build: &Build) -> Value {
        match &mut self.producers {
            Producers::Real(recorder) => recorder.produce(build).await,
            Producers::Recorded(replay) => replay.produce(build),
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
