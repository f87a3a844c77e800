//! Mistakes get merged over a red check, and are then repaired. The repository has what `init` writes, and its check is
//! the walkthrough's command.
//!
//! A commit that leaves every Schema Ready passes, at the latest once its advice is followed. A commit that stalls a
//! Schema fails or warns. `HISTORY_SEED` selects another history.

use std::collections::BTreeSet;

use fastrand::Rng;
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{Workspace, record};

use super::histories::number;
use super::is_full_size;
use crate::fixture::judge::engine;
use crate::fixture::shell::bash;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

const CHECK: &str = "schema-registrar check . .git/platform/shared-registry.yaml --render --against-git main";
const VISITS: &str = "schemas/Visit.proto";
const COUPON: &str = "schemas/Coupon.avsc";

#[derive(Clone, Copy, Debug)]
enum Mistake {
    BreakThenCorrection,
    BreakThenEditThenCorrection,
    BreakThenRevert,
    RevertOfOneCommitOfTwo,
    ForgottenGenerate,
    DeniedSubject,
    DeletedFile,
    UnusedFile,
    NumberOfARevertedField,
}

const MISTAKES: [Mistake; 9] = {
    use Mistake::*;
    [
        BreakThenCorrection,
        BreakThenEditThenCorrection,
        BreakThenRevert,
        RevertOfOneCommitOfTwo,
        ForgottenGenerate,
        DeniedSubject,
        DeletedFile,
        UnusedFile,
        NumberOfARevertedField,
    ]
};

/// A check renders the earlier commits, so a long history is slow. In CI, the two levels share the mistakes.
const AT_THE_LATEST_VERSION: [Mistake; 5] = {
    use Mistake::*;
    [
        BreakThenCorrection,
        BreakThenEditThenCorrection,
        RevertOfOneCommitOfTwo,
        ForgottenGenerate,
        NumberOfARevertedField,
    ]
};
const AT_A_TRANSITIVE_LEVEL: [Mistake; 5] = {
    use Mistake::*;
    [BreakThenEditThenCorrection, BreakThenRevert, DeniedSubject, DeletedFile, UnusedFile]
};

struct Service<'a> {
    stage: Stage<'a>,
    repository: Workspace,
    random: Rng,
    /// The names of the Schemas in the cluster, and of those that are stalled.
    deployed: BTreeSet<String>,
    stalled: BTreeSet<String>,
    /// Makes the names of new fields and files unique.
    edits: usize,
    faults: Vec<String>,
}

impl Service<'_> {
    fn replace(&self, file: &str, old: &str, new: &str) {
        let text = self.repository.read(file);
        assert!(text.contains(old), "{old} is not in {file}:\n{text}");
        self.repository.write(file, text.replacen(old, new, 1));
    }

    fn new_name(&mut self) -> String {
        self.edits += 1;
        format!("f{}", self.edits)
    }

    /// Adds a field to the file of a subject, or to a shared type. Returns that file, and the field's text.
    fn add_field(&mut self, file: Option<&'static str>) -> (&'static str, String) {
        let file = file.or(self.random.choice(["schemas/Order.avsc", "schemas/Money.avsc"])).expect("a file");
        let field = format!(r#"{{"name": "{}", "type": "int", "default": 0}}"#, self.new_name());
        self.replace(file, "\n]}", &format!(",\n  {field}\n]}}"));
        (file, field)
    }

    /// Returns the file and the text of a field that was an int.
    async fn merge_break(&mut self) -> (&'static str, String) {
        let (file, field) = self.add_field(None);
        self.merge("a new field").await;
        let broken = field.replace(r#""int", "default": 0"#, r#""string", "default": """#);
        self.replace(file, &field, &broken);
        self.merge("int to string").await;
        (file, broken)
    }

    async fn merge_correction(&mut self, (file, broken): (&str, String)) {
        self.replace(file, &broken, &broken.replace(r#""string", "default": """#, r#""long", "default": 0"#));
        self.merge("string to long").await;
    }

    async fn merge_edit(&mut self) {
        self.add_field(None);
        self.merge("another field").await;
    }

    async fn merge_revert(&mut self, commit: &str) {
        self.repository.git(&format!("revert --no-commit {commit}"));
        self.merge(&format!("the revert of {commit}")).await;
    }

    async fn play(&mut self, mistake: Mistake) {
        match mistake {
            Mistake::BreakThenCorrection => {
                let broken = self.merge_break().await;
                self.merge_correction(broken).await;
            }
            Mistake::BreakThenEditThenCorrection => {
                let broken = self.merge_break().await;
                self.merge_edit().await;
                self.merge_correction(broken).await;
            }
            Mistake::BreakThenRevert => {
                self.merge_break().await;
                self.merge_revert("HEAD").await;
            }
            Mistake::RevertOfOneCommitOfTwo => {
                self.merge_break().await;
                self.merge_edit().await;
                self.merge_revert("HEAD").await;
                self.merge_revert("HEAD~2").await;
            }
            Mistake::ForgottenGenerate => {
                self.add_field(None);
                self.merge_as_it_is("a field without generate").await;
                self.merge("the forgotten generate").await;
            }
            Mistake::DeniedSubject => self.play_denied_subject().await,
            Mistake::DeletedFile => {
                self.repository.remove("schemas/Refund.avsc");
                self.merge("a deleted file").await;
                self.merge_revert("HEAD").await;
            }
            Mistake::UnusedFile => self.play_unused_file().await,
            Mistake::NumberOfARevertedField => self.play_reused_number().await,
        }
        assert!(self.stalled.is_empty(), "{mistake:?} is not repaired: {:?}", self.stalled);
        self.merge_edit().await;
    }

    async fn play_denied_subject(&mut self) {
        let name = self.new_name();
        let wrong = format!("{}{name}-value", self.random.choice(["", "repair.", "repair-"]).expect("a prefix"));
        self.repository.write(&format!("schemas/{name}.avsc"), record(&name, "id:int"));
        self.replace("registrar.yaml", "rules:\n", &format!("rules:\n  - {{files: {name}.avsc, subject: {wrong}}}\n"));
        self.merge("a denied subject").await;
        self.replace("registrar.yaml", &wrong, &self.stage.subject(&format!("{name}-value")));
        self.merge("the right subject").await;
    }

    async fn play_unused_file(&mut self) {
        let field =
            format!(",\n  {{\"name\": \"{}\", \"type\": [\"null\", \"Coupon\"], \"default\": null}}", self.new_name());
        self.repository.write(COUPON, record("Coupon", "code:string"));
        self.replace("schemas/Order.avsc", "\n]}", &format!("{field}\n]}}"));
        self.merge("a shared type").await;
        self.replace("schemas/Order.avsc", &field, "");
        self.merge("the end of its last use").await;
        self.repository.remove(COUPON);
        self.merge("the removal of its file").await;
    }

    async fn play_reused_number(&mut self) {
        let (file, name) = (VISITS, self.new_name());
        let (message, number) = (format!("message M{name} {{ int32 a = 1; }}\n"), self.edits + 1);
        let with = |field: &str| format!("{field}\n  // more");
        self.replace(file, "// more", &with(&format!("M{name} {name} = {number};")));
        self.repository.write(file, self.repository.read(file) + &message);
        self.merge("a field with its message").await;
        self.merge_revert("HEAD").await;

        self.replace(file, "// more", &with(&format!("bool {name} = {number};")));
        let (code, output) = self.merge("its number for a bool").await;
        if code == 0 {
            self.faults.push(format!("the check passes a number that the registry rejects:\n{output}"));
        }
        self.replace(file, &format!("bool {name} = {number};"), &format!("reserved {number};"));
        self.repository.write(file, self.repository.read(file) + &message);
        self.merge("the message again, and the number reserved").await;
    }

    async fn check(&self) -> (i32, String) {
        let ran = bash(&self.repository, CHECK, &[]).await;
        (ran.code, ran.stdout)
    }

    /// Does what the output says to do. Returns whether it says anything that a program can follow.
    async fn follow_advice(&self, output: &str) -> bool {
        let lines: BTreeSet<_> = (output.split(" add {subject:").skip(1))
            .filter_map(|rest| Some(format!("  - {{subject:{}\n", rest.split_once(" to the list")?.0)))
            .collect();
        let mut project = self.repository.read("registrar.yaml");
        if !lines.is_empty() && !project.contains("\nacknowledge:") {
            project += "acknowledge:\n";
        }
        self.repository.write("registrar.yaml", project + &String::from_iter(lines.iter().map(String::as_str)));
        let asks_for_generate = output.contains("run schema-registrar generate");
        if asks_for_generate {
            self.repository.expect("generate", 0, "").await;
        }
        asks_for_generate || !lines.is_empty()
    }

    async fn merge(&mut self, what: &str) -> (i32, String) {
        self.repository.expect("generate", 0, "").await;
        self.merge_as_it_is(what).await
    }

    /// Checks the working tree, and deploys and commits it whatever the check says. Returns the check's result.
    async fn merge_as_it_is(&mut self, what: &str) -> (i32, String) {
        let (code, output) = self.check().await;
        let was_stalled = std::mem::take(&mut self.stalled);
        self.deploy().await;
        println!("{what}: exit code {code}, stalled {:?}", self.stalled);

        if self.stalled.is_empty() && code != 0 {
            self.repository.git("add --all");
            let has_advice = self.follow_advice(&output).await;
            let (code, again) = self.check().await;
            if !has_advice || code != 0 {
                self.faults.push(format!("{what}: all is Ready, but the advice does not pass:\n{output}\n{again}"));
            }
            // The author merges the line that acknowledges, but still forgets `generate`.
            self.repository.git("checkout --quiet -- manifests");
        }
        let is_silent = code == 0 && output.contains("; 0 warnings");
        // A text that changes while its Schema stays stalled is rejected anew.
        let is_changed = |name: &String| !was_stalled.contains(name) || output.contains(&format!("Schema {name}"));
        if is_silent && self.stalled.iter().any(is_changed) {
            self.faults.push(format!("{what}: {:?} is stalled, but the check is silent:\n{output}", self.stalled));
        }
        if !was_stalled.is_empty() && self.stalled.is_empty() && output.contains("help: keep") {
            self.faults.push(format!("{what}: the help leads back to the rejected text:\n{output}"));
        }
        self.repository.commit();
        (code, output)
    }

    /// Applies and prunes, as a GitOps tool does, and waits for the verdicts.
    async fn deploy(&mut self) {
        let rendered = bash(&self.repository, "kubectl kustomize kustomize/base", &[]).await.ok();
        let schemas: Vec<Value> = serde_saphyr::from_multiple(&rendered).expect("YAML");
        let name_of = |schema: &Value| schema["metadata"]["name"].as_str().expect("a name").to_owned();
        let before = std::mem::replace(&mut self.deployed, schemas.iter().map(name_of).collect());
        for name in before.difference(&self.deployed) {
            self.stage.delete("Schema", name).await;
        }
        self.stage.apply_all(&schemas).await;
        for name in &self.deployed {
            if !self.stage.until_decided("Schema", name).await.is("Ready") {
                self.stalled.insert(name.clone());
            }
        }
    }
}

/// The first steps of the walkthrough.
async fn repository(namespace: &str, platform: &Value) -> Workspace {
    let repository = Workspace::new();
    repository.git("checkout --quiet -b main");
    for (file, text) in [
        ("Dockerfile", "FROM scratch\n"),
        ("schemas/Order.avsc", &record("Order", "total:Money")),
        ("schemas/Refund.avsc", &record("Refund", "total:Money")),
        ("schemas/Money.avsc", &record("Money", "cents:long")),
        (VISITS, "syntax = \"proto3\";\nmessage Visit {\n  string id = 1;\n  // more\n}\n"),
    ] {
        repository.write(file, text);
    }
    repository.expect("init", 0, "").await;
    let mut project = repository.read("registrar.yaml").replace("# registryRef:", "registryRef:");
    for (file, topic) in [("Order.avsc", "orders"), ("Refund.avsc", "refunds"), ("Visit.proto", "visits")] {
        project = project.replace(&format!("subject: {file:?}"), &format!("subject: {namespace}.{topic}-value"));
    }
    repository.write("registrar.yaml", project);
    repository.expect("generate --kustomization", 0, "up to date: 3").await;
    repository
        .write("kustomize/base/kustomization.yaml", format!("namespace: {namespace}\nresources: [../../manifests]\n"));
    repository.write(".git/platform/shared-registry.yaml", platform.to_string());
    repository.git("init --quiet .git/platform");
    repository.commit();
    repository
}

#[rstest::rstest]
#[case::latest_version(1, "BACKWARD", &AT_THE_LATEST_VERSION)]
#[case::transitive(2, "BACKWARD_TRANSITIVE", &AT_A_TRANSITIVE_LEVEL)]
#[tokio::test]
async fn repair_of_a_merged_mistake_passes(#[case] case: u64, #[case] level: &str, #[case] usual: &[Mistake]) {
    let seed = number("HISTORY_SEED", 0) + case;
    let namespace = format!("repairs-{case}");
    let (world, fake) = (World::lease(&namespace).await, Fake::start(Flavour::Confluent).await);
    fake.judge(engine(Flavour::Confluent));
    let stage = Stage::bare(&world, &namespace, &fake.url()).await;
    let access = json!([{"namespaceSelector": {}, "subjects": ["{namespace}.*", "{namespace}/*"]}]);
    let spec = json!({"urls": [fake.url()], "global": {"compatibility": level}, "access": access});
    let mut platform = stage.resource("ClusterSchemaRegistry", "main", spec);
    platform["metadata"] = json!({"name": "main"});
    stage.apply(&platform).await;
    stage.kubectl("wait --timeout=150s --for=condition=Ready rcregistry/main").await;

    let (repository, mut random) = (repository(&namespace, &platform).await, Rng::with_seed(seed));
    let mut mistakes = if is_full_size() { MISTAKES.to_vec() } else { usual.to_vec() };
    random.shuffle(&mut mistakes);
    let (deployed, stalled, faults) = Default::default();
    let mut service = Service { stage, repository, random, deployed, stalled, edits: 0, faults };
    service.deploy().await;
    for mistake in mistakes {
        println!("{mistake:?}");
        service.play(mistake).await;
    }

    assert!(service.faults.is_empty(), "HISTORY_SEED={}:\n{}", seed - case, service.faults.join("\n"));
    service.stage.end_without_vetting().await;
}
