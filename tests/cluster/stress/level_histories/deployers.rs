//! The two ways in which a commit reaches the registry: the operator, and a pipeline with `check` and `apply`.

use serde_json::{Value, json};
use test_support::harness::workspace::Workspace;
use test_support::harness::{TIMEOUT, until};

use super::commit::{Commit, level_field};
use crate::fixture::orders::V1;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::SHORTEST_DRIFT_CHECK;

pub const NAME: &str = "orders";
const CONFIG_FILE: &str = "app/level.yaml";

/// Applies the resources that differ, prunes afterwards, and waits until all are Ready.
pub async fn sync(stage: &Stage<'_>, old: Commit, new: Commit) {
    let subject = stage.subject(NAME);
    let mut fields = new.registry_fields(&subject);
    fields["driftCheckSeconds"] = json!(SHORTEST_DRIFT_CHECK);
    fields["identity"] = json!(stage.namespace);
    stage.connect(fields).await;
    stage.apply_schema(NAME, V1, new.schema_fields()).await;
    if new.config.is_some() {
        let config = stage.resource("SubjectConfig", &new.config_name(), json!({"subject": subject}));
        stage.apply(&with_spec(config, level_field(new.config))).await;
    }
    if old.config.is_some() && (new.config.is_none() || new.config_name != old.config_name) {
        stage.delete("SubjectConfig", &old.config_name()).await;
    }

    stage.until_registry_is("default", "True", "Connected").await;
    stage.until_schema_is(NAME, "True", "InSync").await;
    if new.config.is_some() {
        stage.until_config_is(&new.config_name(), "True", "InSync").await;
    }
    if new.entry.is_some() {
        stage.until("SchemaRegistry", "default", "applied", TIMEOUT, |registry| registry.is("LevelsApplied")).await;
    }
}

/// The number of Warning events about a loosening.
pub async fn count_warnings(stage: &Stage<'_>) -> usize {
    let is_about_loosening = |event: &&String| event.starts_with("Warning Level") && event.contains("Loosened: ");
    stage.all_events().await.iter().filter(is_about_loosening).count()
}

pub async fn until_warned(stage: &Stage<'_>, earlier: usize, label: &str) {
    let has_new = async || (count_warnings(stage).await > earlier).then_some(()).ok_or("there is none");
    until(&format!("a Warning for {label}"), TIMEOUT, has_new).await;
}

/// A repository without a `registrar.yaml`, so that a named path hides the other directory.
pub struct Pipeline {
    repository: Workspace,
    registry: String,
    subject: String,
}

impl Pipeline {
    pub fn new(url: &str, subject: String) -> Pipeline {
        let repository = Workspace::new();
        repository.git("symbolic-ref HEAD refs/heads/master");
        Pipeline { repository, registry: format!("--registry {url}"), subject }
    }

    fn write(&self, file: &str, kind: &str, name: &str, spec: Value, fields: Value) {
        let resource = json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec});
        self.repository.write(file, format!("{:#}\n", with_spec(resource, fields)));
    }

    fn write_config(&self, commit: Commit, fields: Value) {
        self.write(CONFIG_FILE, "SubjectConfig", &commit.config_name(), json!({"subject": self.subject}), fields);
    }

    pub fn commit(&self, commit: Commit) {
        let fields = commit.registry_fields(&self.subject);
        self.write("platform/registry.yaml", "SchemaRegistry", "default", json!({"urls": ["http://a"]}), fields);
        let spec = json!({"subject": self.subject, "schema": V1});
        self.write("app/orders.yaml", "Schema", NAME, spec, commit.schema_fields());
        self.write_config(commit, level_field(commit.config));
        if commit.config.is_none() {
            self.repository.remove(CONFIG_FILE);
        }
        self.repository.commit();
    }

    pub fn commit_typo(&self, commit: Commit, is_in_key: bool) {
        self.write_config(
            commit,
            if is_in_key { json!({"compatability": "FULL"}) } else { json!({"compatibility": "FUL"}) },
        );
        self.repository.commit();
    }

    /// Runs a command against the registry. Returns its output, unless it fails.
    pub async fn run(&self, line: &str) -> Result<String, String> {
        self.run_offline(&format!("{line} {}", self.registry)).await
    }

    pub async fn run_offline(&self, line: &str) -> Result<String, String> {
        let ran = self.repository.pipe(line, "").await;
        let output = format!("{line}:\n{}{}", ran.stdout, ran.stderr);
        if ran.code == 0 { Ok(output) } else { Err(output) }
    }

    /// Runs the job of an earlier commit again, whatever its result is.
    pub async fn run_old_job(&self, age: usize) {
        self.repository.git(&format!("checkout --quiet --detach master~{age}"));
        let _ = self.run("apply --catch-up --global").await;
        self.repository.git("checkout --quiet master");
    }
}
