//! Deploys green pull requests with the jobs of the pipeline guide and with the Action, and requires:
//!
//! - The newest commit is applied without a person, whichever runs were dropped, cancelled, repeated or late.
//! - No job writes from a feature branch. Only the Action has the variables of a CI service.
//! - A job stops after a wipe, after a rollback that loses a subject or a version, and if another job moves its ref.

use std::sync::LazyLock;

use reqwest::Method;
use serde_json::Value;
use test_support::harness::Output;

use super::repository::{Texts, parsed, with_field};
use super::{APPLIED_REF, History};
use crate::cli::apply::drafts::shallow_checkout;
use crate::cli::cases::script_in;
use crate::fixture::shell::bash;

const GUIDE: &str = include_str!("../../../../docs/guides/pipeline.md");
const EMPTY_COMMIT: &str = "git -c user.name=ci -c user.email=ci@example.com commit -q --allow-empty -m empty";

static ACTION: LazyLock<String> = LazyLock::new(|| script_in("action.yml", "/runs/steps/4/run"));
static JOBS: LazyLock<[String; 3]> = LazyLock::new(|| {
    let github = job_in_guide(".github/workflows/schemas.yaml", "/jobs/apply/steps/1/run");
    let gitlab = job_in_guide(".gitlab-ci.yml", "/apply-schemas/script/0");
    let [github, gitlab] = [github, gitlab].map(|job| format!("unset GITHUB_EVENT_NAME GITHUB_REF\n{job} $HOTFIXES"));
    [github, gitlab, ACTION.clone()]
});

/// What follows the merge of a pull request.
#[derive(Clone, Copy, Debug)]
pub enum Incident {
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

pub const INCIDENTS: [Incident; 13] = {
    use Incident::*;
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

/// The command of a job in the guide. The job's first line is a comment with the name of its file.
fn job_in_guide(file: &str, pointer: &str) -> String {
    let block = GUIDE.split(&format!("# {file}\n")).nth(1).and_then(|rest| rest.split("```").next()).expect(file);
    let job: Value = serde_saphyr::from_str(block).expect(file);
    job.pointer(pointer).and_then(Value::as_str).expect(pointer).to_owned()
}

impl History {
    async fn shell(&self, script: &str) -> Output {
        let variables = [
            ("REGISTRY", self.registry.url()),
            ("APPLIED_REF", APPLIED_REF),
            ("GITHUB_ACTION_PATH", test_support::ROOT),
            ("GITHUB_EVENT_NAME", "push"),
            ("GITHUB_REF", "refs/heads/main"),
            ("DEFAULT_BRANCH", "main"),
            ("BRANCHES", "hotfix-*"),
            ("HOTFIXES", "--branch=hotfix-*"),
            ("PATHS", "."),
            ("FAIL_ON", "error"),
        ];
        bash(&self.repository.workspace, script, &variables).await
    }

    /// Runs a script in a shallow and detached checkout, as a runner does.
    async fn run_in_clone(&self, revision: &str, script: &str) -> Output {
        let clone = shallow_checkout(&self.repository.hash_of(".git/origin", revision));
        self.shell(&format!("{clone}\n{script}")).await
    }

    /// Runs the job whose turn it is, after the script `setup`.
    async fn run_job(&mut self, revision: &str, setup: &str) -> Output {
        self.jobs_run += 1;
        self.run_in_clone(revision, &format!("{setup}\n{}", JOBS[self.jobs_run % JOBS.len()])).await
    }

    /// Runs each job, for a situation in which none may write.
    async fn run_every_job(&mut self, revision: &str, setup: &str) -> Vec<Output> {
        let mut outputs = Vec::new();
        for _ in 0..JOBS.len() {
            outputs.push(self.run_job(revision, setup).await);
        }
        outputs
    }

    fn newest(&self) -> String {
        self.repository.main[self.repository.head()].hash.clone()
    }

    fn recorded(&self) -> String {
        self.repository.hash_of(".git/origin", APPLIED_REF)
    }

    /// The subject that every commit has.
    fn first_subject(&self) -> String {
        format!("{}a-value", self.prefix)
    }

    /// The newest texts, with a further field in the first subject.
    fn with_first_subject_edited(&mut self) -> Texts {
        let field = self.optional_field();
        with_field(self.repository.newest_texts(), &self.first_subject(), &field)
    }

    fn push_edit(&mut self) {
        let texts = self.with_first_subject_edited();
        self.repository.commit_to_main(texts);
    }

    fn add_subject(&mut self, texts: &mut Texts) -> String {
        let number = self.new_number();
        let subject = format!("{}c{number}-value", self.prefix);
        texts.insert(subject.clone(), "id:string".to_owned());
        subject
    }

    async fn apply_new_subject(&mut self) -> String {
        let mut texts = self.repository.newest_texts();
        let subject = self.add_subject(&mut texts);
        self.repository.commit_to_main(texts);
        self.expect_newest_is_applied().await;
        subject
    }

    /// Each commit adds a subject, adds a field, or returns to an earlier push. Any of these texts can follow any other.
    async fn merge_pull_request(&mut self) {
        self.repository.git("checkout -qB change");
        let base = self.repository.newest_texts();
        let mut texts = base.clone();
        for _ in 0..self.random.u8(1..=3) {
            match self.random.u8(..6) {
                0 | 1 => _ = self.add_subject(&mut texts),
                2 => texts = self.recent_commit(3).1,
                _ => {
                    let subject = self.any_subject(&texts);
                    texts = with_field(texts, &subject, &self.optional_field());
                }
            }
            // `check` would take a removed and a new file for a change of the subject, and fail.
            if texts.keys().any(|subject| !base.contains_key(subject)) {
                texts = base.clone().into_iter().chain(texts).collect();
            }
            self.repository.commit(&texts);
        }
        let ways =
            ["--ff-only change", "--no-ff -m merge change", "--squash change; git commit -q --allow-empty -m squash"];
        let way = self.random.choice(ways).expect("a way");
        let merge = format!("schema-registrar check --against-git main; git checkout -q main; git merge -q {way}");
        self.shell(&merge).await.ok();
        self.repository.push_main(texts);
    }

    /// The hash and the texts of one of the last `count` pushes.
    fn recent_commit(&mut self, count: usize) -> (String, Texts) {
        let commit = self.random.choice(self.repository.main.iter().rev().take(count)).expect("a push");
        (commit.hash.clone(), commit.texts.clone())
    }

    async fn expect_newest_is_applied(&mut self) {
        self.run_job(&self.newest(), "").await.ok();
        assert_eq!(self.recorded(), self.newest());
        for (subject, schema) in parsed(&self.repository.newest_texts()) {
            let latest: Value = self.registry.texts(&subject).await.last().expect(&subject).parse().expect("JSON");
            assert_eq!(latest, schema, "{subject}");
        }
    }

    /// Applies a fix from a tag. Main gets it together with another change.
    async fn hotfix(&mut self) -> String {
        self.expect_newest_is_applied().await;
        let (tag, fixed) = (format!("hotfix-{}", self.new_number()), self.with_first_subject_edited());
        self.repository.tag_beside_main(tag.clone(), self.repository.head(), fixed.clone());
        self.run_job(&tag, &format!("GITHUB_REF=refs/tags/{tag}")).await.ok();

        let texts = with_field(fixed, &self.first_subject(), &self.optional_field());
        self.repository.commit_to_main(texts);
        tag
    }

    async fn apply_and_revert_an_edit(&mut self) {
        self.expect_newest_is_applied().await;
        let original = self.repository.newest_texts();
        self.push_edit();
        self.expect_newest_is_applied().await;

        self.repository.commit_to_main(original);
        self.expect_newest_is_applied().await;
    }

    async fn expect_feature_branch_is_only_checked(&mut self) {
        let (subject, draft) = (self.first_subject(), self.with_first_subject_edited());
        let before = (self.recorded(), self.registry.versions(&subject).await);
        self.repository.git("checkout -qB draft");
        self.repository.commit(&draft);
        self.shell("git push -qf origin draft; git checkout -q main").await.ok();

        for output in self.run_every_job("draft", "GITHUB_REF=refs/heads/draft").await {
            let is_refused = output.code == 2 && output.stdout.contains("is not on origin/main");
            assert!(is_refused || (output.code == 0 && output.stdout.contains("only checked")), "{}", output.stdout);
        }

        assert_eq!((self.recorded(), self.registry.versions(&subject).await), before);
    }

    /// Expects that each job stops at the newest commit with this `cause`, and writes no version of `subject`.
    async fn expect_stop(&mut self, subject: &str, cause: &str) {
        let versions = self.registry.versions(subject).await;

        for output in self.run_every_job(&self.newest(), "").await {
            assert!(output.code == 2 && output.stdout.contains(cause), "{}", output.stdout);
        }

        assert_eq!(self.registry.versions(subject).await, versions);
    }

    /// Expects a stop at the next edit, and then lets the pipeline go on.
    async fn expect_stop_at_false_record(&mut self) {
        self.push_edit();
        self.expect_stop(&self.first_subject(), "lacks that commit's text").await;
        self.run_in_clone(&self.newest(), "sh ci/apply.sh --new-registry").await.ok();
    }

    async fn lose_a_version(&mut self) {
        // The version before the lost one must not be a hotfix, which main's history lacks.
        for _ in 0..2 {
            self.push_edit();
            self.expect_newest_is_applied().await;
        }
        let subject = self.first_subject();
        let latest = self.registry.versions(&subject).await.pop().expect("a version");
        for query in ["", "?permanent=true"] {
            let path = format!("/subjects/{subject}/versions/{latest}{query}");
            self.registry.send(Method::DELETE, &path, None).await.ok();
        }
        self.expect_stop_at_false_record().await;
    }

    /// A job for one other file moves the ref past an edit.
    async fn share_the_ref(&mut self) {
        let other = self.apply_new_subject().await;
        self.push_edit();
        self.run_in_clone(&self.newest(), &format!("sh ci/apply.sh schemas/{other}.avsc")).await.ok();
        self.expect_stop_at_false_record().await;
    }

    pub async fn play_pull_request(&mut self, incident: Incident) {
        self.merge_pull_request().await;
        match incident {
            Incident::Run => self.expect_newest_is_applied().await,
            Incident::Revert => self.apply_and_revert_an_edit().await,
            Incident::FeatureBranch => self.expect_feature_branch_is_only_checked().await,
            Incident::LostVersion => self.lose_a_version().await,
            Incident::SharedRef => self.share_the_ref().await,
            Incident::DroppedRun => {}
            Incident::CancelledRun => {
                let output = self.run_job(&self.newest(), "git remote set-url --push origin /dev/null").await;
                assert_ne!(output.code, 0, "{}", output.stdout);
            }
            Incident::OldRun => {
                let (before, (old, _)) = (self.recorded(), self.recent_commit(5));
                self.run_job(&old, "").await;
                let position = |hash: String| self.repository.main.iter().position(|commit| commit.hash == hash);
                assert!(position(self.recorded()) >= position(before), "the ref moved backwards");
            }
            Incident::Hotfix => _ = self.hotfix().await,
            Incident::RepeatedHotfix => {
                let tag = self.hotfix().await;
                self.expect_newest_is_applied().await;
                self.run_job(&tag, "").await;
                assert_eq!(self.recorded(), self.newest(), "a repeated hotfix moved the ref backwards");
            }
        }
    }

    /// The registry loses the newest subject, and then all of them.
    pub async fn end_with_losses(&mut self) {
        let newest_subject = self.apply_new_subject().await;

        // A hotfix of the release before must not make the record forget that subject.
        self.run_job(
            "main~1",
            &format!("git fetch -q --unshallow origin; {EMPTY_COMMIT}; git push -q origin HEAD:refs/tags/hotfix-0"),
        )
        .await
        .ok();
        self.run_in_clone("main", &format!("{EMPTY_COMMIT}\nGITHUB_EVENT_NAME=pull_request\n{}", *ACTION)).await.ok();
        assert_eq!(self.recorded(), self.newest());

        let texts = self.repository.newest_texts();
        for lost in [vec![newest_subject], texts.keys().cloned().collect()] {
            for subject in &lost {
                for query in ["", "?permanent=true"] {
                    self.registry.send(Method::DELETE, &format!("/subjects/{subject}{query}"), None).await;
                }
            }
            assert!(self.registry.versions(&lost[0]).await.is_empty());
            self.repository.commit_to_main(texts.clone());
            self.expect_stop(&lost[0], "restore that first").await;
        }
    }
}
