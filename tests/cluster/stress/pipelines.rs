//! For random histories of green pull requests, the pipeline guide's job applies the newest commit without a person,
//! whichever runs were dropped, cancelled, repeated or late. It never writes from a feature branch. It stops after a wipe, after a
//! rollback that loses a subject or a version, and if another job moves its ref.
//!
//! With `REGISTRY_URL`, the histories run on that registry. `HISTORY_SECONDS` makes them longer.

use std::collections::BTreeMap;
use std::time::Instant;

use fastrand::Rng;
use reqwest::Method;
use serde_json::Value;
use test_support::fake::Flavour;
use test_support::harness::workspace::{Workspace, record};
use test_support::harness::{Output, Preset};

use super::histories::number;
use crate::cli::apply::registry;
use crate::cli::cases::script_in;
use crate::fixture::plain::Plain;
use crate::fixture::shell::bash;

const GUIDE: &str = include_str!("../../../docs/guides/pipeline.md");
const SCRIPT: &str = include_str!("../../../examples/ci/apply.sh");
const EMPTY_COMMIT: &str = "git -c user.name=ci -c user.email=ci@example.com commit -q --allow-empty -m empty";

/// What follows the merge of a pull request.
#[derive(Clone, Copy, Debug)]
enum Event {
    Run,
    /// The run is dropped, or nobody approves it.
    DroppedRun,
    CancelledRun,
    /// The run of an earlier commit is late or repeated.
    OldRun,
    /// An edit is applied, and then reverted.
    Revert,
    Hotfix,
    RepeatedHotfix,
    FeatureBranch,
    LostVersion,
    SharedRef,
}

const EVENTS: [Event; 13] = {
    use Event::*;
    [
        Run,
        DroppedRun,
        DroppedRun,
        DroppedRun,
        CancelledRun,
        OldRun,
        OldRun,
        Revert,
        Hotfix,
        RepeatedHotfix,
        FeatureBranch,
        LostVersion,
        SharedRef,
    ]
};

/// The optional fields of each subject.
type Schemas = BTreeMap<String, Vec<u32>>;

/// The command of a job in the guide. The job's first line is a comment with the name of its file.
fn job_in_guide(file: &str, pointer: &str) -> String {
    let block = GUIDE.split(&format!("# {file}\n")).nth(1).and_then(|rest| rest.split("```").next()).expect(file);
    let job: Value = serde_saphyr::from_str(block).expect(file);
    job.pointer(pointer).and_then(Value::as_str).expect(pointer).to_owned()
}

struct Pipeline {
    /// A developer's clone. The bare repository is `.git/origin`.
    workspace: Workspace,
    registry: Plain,
    job: String,
    prefix: String,
    random: Rng,
    /// Each commit that was pushed to main.
    pushed: Vec<(String, Schemas)>,
    schemas: Schemas,
    edits: u32,
}

impl Pipeline {
    async fn shell(&self, script: &str) -> Output {
        let variables = [
            ("REGISTRY", self.registry.url()),
            ("APPLIED_REF", "refs/applied/production"),
            ("GITHUB_ACTION_PATH", test_support::ROOT),
            ("GITHUB_EVENT_NAME", "push"),
            ("GITHUB_REF", "refs/heads/main"),
            ("PATHS", "."),
            ("FAIL_ON", "error"),
        ];
        bash(&self.workspace, script, &variables).await
    }

    /// Runs a command in a fresh checkout, as a runner does.
    async fn run(&self, commit: &str, command: &str) -> Output {
        let checkout =
            format!("rm -rf .git/job; git clone -q .git/origin .git/job; cd .git/job; git checkout -q {commit}");
        self.shell(&format!("{checkout}\n{command}")).await
    }

    async fn recorded(&self) -> String {
        self.shell("git -C .git/origin rev-parse $APPLIED_REF").await.ok().trim().to_owned()
    }

    fn commit(&self, schemas: &Schemas) {
        self.workspace.git("rm -rq --ignore-unmatch schemas");
        for (subject, fields) in schemas {
            self.workspace.write(&format!("schemas/{subject}.avsc"), text(fields));
        }
        self.workspace.commit();
    }

    /// Adds a subject, adds a field, or returns to an earlier push. Any of these texts can follow any other.
    fn edit(&mut self) {
        self.edits += 1;
        match self.random.u8(..6) {
            0 | 1 => _ = self.schemas.insert(format!("{}-{}-value", self.prefix, self.edits), Vec::new()),
            2 => self.schemas = self.random.choice(self.pushed.iter().rev().take(3)).expect("a push").1.clone(),
            _ => self.random.choice(self.schemas.values_mut()).expect("a subject").push(self.edits),
        }
        self.commit(&self.schemas);
    }

    async fn push(&mut self) -> String {
        let commit = self.shell("git push -q origin main; git rev-parse HEAD").await.ok().trim().to_owned();
        self.pushed.push((commit.clone(), self.schemas.clone()));
        commit
    }

    async fn merge_pull_request(&mut self) -> String {
        self.workspace.git("checkout -qB change");
        for _ in 0..self.random.u8(1..=3) {
            self.edit();
        }
        let ways =
            ["--ff-only change", "--no-ff -m merge change", "--squash change; git commit -q --allow-empty -m squash"];
        let way = self.random.choice(ways).expect("a way");
        self.shell(&format!("schema-registrar check --against-git main; git checkout -q main; git merge -q {way}"))
            .await
            .ok();
        self.push().await
    }

    async fn expect_newest_is_applied(&self) {
        let (commit, schemas) = self.pushed.last().expect("a push");
        self.run(commit, &self.job).await.ok();
        assert_eq!(&self.recorded().await, commit);
        for (subject, fields) in schemas {
            let latest: Value = self.registry.texts(subject).await.last().expect(subject).parse().expect("JSON");
            assert_eq!(latest, text(fields).parse::<Value>().expect("JSON"), "{subject}");
        }
    }

    /// Applies a fix from a tag. Main gets it together with another change.
    async fn hotfix(&mut self) -> String {
        self.expect_newest_is_applied().await;
        self.edits += 2;
        let tag = format!("hotfix-{}", self.edits);
        self.workspace.git("checkout -q --detach");
        self.schemas.values_mut().next().expect("a subject").push(self.edits - 1);
        self.commit(&self.schemas);
        self.shell(&format!("git tag {tag}; git push -q origin {tag}; git checkout -q main")).await.ok();
        self.run(&tag, &format!("GITHUB_REF=refs/tags/{tag}\n{}", self.job)).await.ok();

        self.schemas.values_mut().next().expect("a subject").push(self.edits);
        self.commit(&self.schemas);
        self.push().await;
        tag
    }

    /// Commits an edit of the first subject, and returns its name.
    fn add_field(&mut self) -> String {
        self.edits += 1;
        let (subject, fields) = self.schemas.iter_mut().next().expect("a subject");
        fields.push(self.edits);
        let subject = subject.clone();
        self.commit(&self.schemas);
        subject
    }

    async fn apply_and_revert_an_edit(&mut self) {
        self.expect_newest_is_applied().await;
        let original = self.schemas.clone();
        self.add_field();
        self.push().await;
        self.expect_newest_is_applied().await;

        self.schemas = original;
        self.commit(&self.schemas);
        self.push().await;
        self.expect_newest_is_applied().await;
    }

    async fn expect_feature_branch_is_only_checked(&mut self) {
        let (before, schemas) = (self.recorded().await, self.schemas.clone());
        self.workspace.git("checkout -qB draft");
        let subject = self.add_field();
        self.schemas = schemas;
        self.shell("git push -qf origin draft; git checkout -q main").await.ok();
        let versions = self.registry.versions(&subject).await;

        let output = self.run("draft", &format!("GITHUB_REF=refs/heads/draft\n{}", self.job)).await;

        assert!(output.stdout.contains("only checks"), "{}", output.stdout);
        assert_eq!((self.recorded().await, self.registry.versions(&subject).await), (before, versions));
    }

    /// Expects that the job stops at the newest commit without a write, and then lets it go on.
    async fn expect_stop_at_false_record(&mut self, subject: &str) {
        let versions = self.registry.versions(subject).await;
        self.add_field();
        let commit = self.push().await;

        let output = self.run(&commit, &self.job).await;

        assert!(output.code == 2 && output.stdout.contains("lacks that commit's text"), "{}", output.stdout);
        assert_eq!(self.registry.versions(subject).await, versions);
        self.run(&commit, "sh ci/apply.sh --new-registry").await.ok();
    }

    async fn lose_a_version(&mut self) {
        // The version before the lost one must not be a hotfix, which main's history lacks.
        let mut subject = String::new();
        for _ in 0..2 {
            subject = self.add_field();
            self.push().await;
            self.expect_newest_is_applied().await;
        }
        let latest = self.registry.versions(&subject).await.pop().expect("a version");
        for query in ["", "?permanent=true"] {
            self.registry
                .send(Method::DELETE, &format!("/subjects/{subject}/versions/{latest}{query}"), None)
                .await
                .ok();
        }
        self.expect_stop_at_false_record(&subject).await;
    }

    /// A job for one other file moves the ref past an edit.
    async fn share_the_ref(&mut self) {
        let other = format!("{}-other-value", self.prefix);
        self.schemas.entry(other.clone()).or_default();
        self.commit(&self.schemas);
        self.push().await;
        self.expect_newest_is_applied().await;
        let subject = self.add_field();
        let commit = self.push().await;
        self.run(&commit, &format!("sh ci/apply.sh schemas/{other}.avsc")).await.ok();
        self.expect_stop_at_false_record(&subject).await;
    }

    async fn play_every_event(&mut self) {
        let mut events = EVENTS.to_vec();
        self.random.shuffle(&mut events);
        for event in events {
            println!("{event:?}");
            self.play(event).await;
        }
    }

    async fn play(&mut self, event: Event) {
        let commit = self.merge_pull_request().await;
        match event {
            Event::Run => self.expect_newest_is_applied().await,
            Event::Revert => self.apply_and_revert_an_edit().await,
            Event::FeatureBranch => self.expect_feature_branch_is_only_checked().await,
            Event::LostVersion => self.lose_a_version().await,
            Event::SharedRef => self.share_the_ref().await,
            Event::DroppedRun => {}
            Event::CancelledRun => {
                let cancelled = format!("git remote set-url --push origin /dev/null\n{}", self.job);
                assert_ne!(self.run(&commit, &cancelled).await.code, 0);
            }
            Event::OldRun => {
                let before = self.recorded().await;
                let old = self.random.choice(self.pushed.iter().rev().take(5)).expect("a push").0.clone();
                self.run(&old, &self.job).await;
                let position = |wanted: String| self.pushed.iter().position(|(commit, _)| *commit == wanted);
                assert!(position(self.recorded().await) >= position(before), "the ref moved backwards");
            }
            Event::Hotfix => _ = self.hotfix().await,
            Event::RepeatedHotfix => {
                let tag = self.hotfix().await;
                self.expect_newest_is_applied().await;
                let before = self.recorded().await;
                self.run(&tag, &self.job).await;
                assert_eq!(self.recorded().await, before, "a repeated hotfix moved the ref backwards");
            }
        }
    }

    async fn expect_stop_after_losing(&mut self, subjects: &[String]) {
        for subject in subjects {
            for query in ["", "?permanent=true"] {
                self.registry.send(Method::DELETE, &format!("/subjects/{subject}{query}"), None).await;
            }
        }
        self.workspace.commit();
        let commit = self.push().await;

        let output = self.run(&commit, &self.job).await;

        assert!(output.code == 2 && output.stdout.contains("restore that first"), "{}", output.stdout);
        assert!(self.registry.versions(&subjects[0]).await.is_empty());
    }
}

fn text(fields: &[u32]) -> String {
    let optional: String = fields.iter().map(|number| format!(" f{number}:int=0")).collect();
    record("Event", &format!("id:string{optional}"))
}

#[rstest::rstest]
#[case::github(1, job_in_guide(".github/workflows/schemas.yaml", "/jobs/apply/steps/1/run"))]
#[case::gitlab(2, job_in_guide(".gitlab-ci.yml", "/apply-schemas/script/0"))]
#[case::action(3, script_in("action.yml", "/runs/steps/4/run"))]
#[tokio::test]
async fn newest_run_succeeds_unless_its_record_is_false(#[case] case: u64, #[case] job: String) {
    let seed = std::env::var("PROPERTY_SEED").map_or(0, |seed| seed.parse().expect("a number")) + case;
    let fake = registry(Flavour::Confluent).await;
    let url = std::env::var("REGISTRY_URL").ok().filter(|url| !url.is_empty()).unwrap_or(fake.url());
    let prefix = format!("pipeline-{}", fastrand::u32(..));
    let mut pipeline = Pipeline {
        workspace: Workspace::new(),
        registry: Plain::new(&url),
        schemas: [(format!("{prefix}-0-value"), Vec::new())].into(),
        random: Rng::with_seed(seed),
        pushed: Vec::new(),
        edits: 0,
        prefix,
        job,
    };
    pipeline
        .shell("git checkout -qb main; git init -q --bare -b main .git/origin; git remote add origin .git/origin")
        .await
        .ok();
    pipeline.workspace.write("ci/apply.sh", SCRIPT);
    let project = Preset::alternating(seed).project_file("include: [schemas]\ncompatibility: FULL_TRANSITIVE\n");
    pipeline.workspace.write("registrar.yaml", project);
    pipeline.commit(&pipeline.schemas);
    let first = pipeline.push().await;
    pipeline.run(&first, "sh ci/apply.sh --new-registry").await.ok();

    println!("seed {seed}");
    let start = Instant::now();
    pipeline.play_every_event().await;
    while start.elapsed().as_secs() < number("HISTORY_SECONDS", 0) {
        pipeline.play_every_event().await;
    }
    let newest = format!("{}-newest-value", pipeline.prefix);
    pipeline.schemas.insert(newest.clone(), Vec::new());
    pipeline.commit(&pipeline.schemas);
    pipeline.push().await;
    pipeline.expect_newest_is_applied().await;

    // A hotfix of the release before must not make the record forget the newest subject.
    pipeline.run("main~1", &format!("{EMPTY_COMMIT}\n{}", pipeline.job)).await.ok();
    let action = script_in("action.yml", "/runs/steps/4/run");
    pipeline.run("main", &format!("{EMPTY_COMMIT}\nGITHUB_EVENT_NAME=pull_request\n{action}")).await.ok();
    assert_eq!(pipeline.recorded().await, pipeline.pushed.last().unwrap().0);

    pipeline.expect_stop_after_losing(&[newest]).await;
    pipeline.expect_stop_after_losing(&Vec::from_iter(pipeline.schemas.keys().cloned())).await;
}
