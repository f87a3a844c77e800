//! Deploys a commit with `plan` and `apply`, and requires:
//!
//! - `apply` does what `plan` has shown, and a refused run writes nothing.
//! - The report has every write, also if a later one is denied. The next run then reaches the same state.
//! - No draft is written, also not from a working tree, or from a branch or tag that is neither merged nor named.
//! - With a ref, only a commit with a break is rejected, and each release is registered or reported.
//!
//! The oracles know the texts of the tags, and compare them with the registry's as JSON.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use test_support::fake::{Answer, Fault, Flavour, Store};

use super::events::{DraftPlace, Event};
use super::repository::{Texts, is_valid, parsed};
use super::{APPLIED_REF, History, Pipeline};
use crate::backup::support::flags;
use crate::cli::apply::{registry, writes};

const REGISTER: &str = "POST /subjects/{}/versions";

/// The result of a command.
struct Run {
    code: i32,
    /// Null if the command has printed none.
    report: Value,
    stderr: String,
}

impl std::fmt::Display for Run {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "exit code {}: {:#}\n{}", self.code, self.report, self.stderr)
    }
}

#[derive(Debug, PartialEq)]
struct SubjectState {
    versions: usize,
    level: Value,
}

type States = BTreeMap<String, SubjectState>;

impl History {
    async fn run(&self, command: &str) -> Run {
        let line = format!("{command} -o json {}", flags(self.registry.url()));
        let output = self.repository.workspace.pipe(&line, "").await;
        Run { code: output.code, report: output.stdout.parse().unwrap_or_default(), stderr: output.stderr }
    }

    fn apply_command(&self) -> String {
        match self.pipeline {
            Pipeline::WithoutRef => "apply --catch-up".to_owned(),
            Pipeline::WithRef | Pipeline::Jobs => format!("apply --applied-ref {APPLIED_REF}"),
        }
    }

    pub async fn apply_to_a_new_registry(&self) {
        let run = self.run(&format!("{} --new-registry", self.apply_command())).await;
        assert_eq!(run.code, 0, "{run}");
    }

    /// Runs `apply`, and asserts that its report has each write.
    async fn apply(&self) -> Run {
        let before = self.states();
        self.fake.clear_log();
        let run = self.run(&self.apply_command()).await;
        for (subject, after) in self.states() {
            let (before, text) = (&before[&subject], entry(&run.report, &subject).to_string());
            for version in before.versions + 1..=after.versions {
                assert!(text.contains(&format!("version {version}, id")), "{subject} got version {version}; {run}");
            }
            assert!(before.level == after.level || text.contains("changed the level"), "{subject}: {run}");
        }
        run
    }

    /// Only the flag makes `plan` the dry run of `apply`. For a pipeline without a ref, it names one that never exists.
    async fn plan(&self) -> Run {
        let flag = if self.pipeline == Pipeline::WithoutRef { " --catch-up" } else { "" };
        self.run(&format!("plan --applied-ref {APPLIED_REF}{flag}")).await
    }

    pub async fn deploy(&mut self, commit: usize) {
        let has_ref = self.pipeline == Pipeline::WithRef;
        if has_ref {
            self.repository.check_out(commit);
        }
        let (backup, before, old_texts) = (self.fake.backup(), self.states(), self.stored_texts());
        let (mut plan, mut run) = (self.plan().await, self.apply().await);
        if run.stderr.contains("only this clone has") {
            assert_eq!(self.stored_texts(), old_texts, "{run}");
            for tag in std::mem::take(&mut self.repository.unpushed_tags) {
                self.repository.git(&format!("tag --delete {tag}"));
            }
            (plan, run) = (self.plan().await, self.apply().await);
        }

        // The exit code 3 of `plan` means that there are changes.
        assert_eq!(plan.code % 3, run.code, "{plan}\n{run}");
        self.assert_no_draft(commit, &old_texts, &run);
        if has_ref {
            assert!(run.code == 0 || (run.code == 1 && !is_valid(&self.repository.texts(commit))), "{run}");
        }
        if has_ref && self.repository.project.has_releases(commit) {
            self.assert_releases_are_accounted_for(commit, &run);
            let planned = format!("{:?}", release_states(&plan)).replace("planned", "registered");
            assert_eq!(planned, format!("{:?}", release_states(&run)), "{plan}\n{run}");
        }

        if run.code == 0 {
            self.assert_plan_has_shown_each_write(&plan, &before);
            self.repeat_with_a_denied_write(backup).await;
            self.applied = self.applied.max(commit);
        } else {
            assert_eq!(writes(&self.fake), [""; 0], "{run}");
            if !has_ref {
                // A person takes over.
                self.fake.restore(registry(Flavour::Confluent).await.backup());
                self.apply_to_a_new_registry().await;
            }
        }
        self.repository.git("checkout --quiet main");
    }

    /// Runs `apply` in each form on a text that is not deployed. No variable says what kind of job that is.
    pub async fn try_to_apply_a_draft(&mut self, texts: &Texts, start: usize, place: DraftPlace) {
        let (repository, name) = (&self.repository, format!("draft-{}", self.names));
        repository.check_out(start);
        match place {
            DraftPlace::WorkingTree => repository.write(texts, start),
            DraftPlace::Commit | DraftPlace::Branch | DraftPlace::Tag => repository.commit(texts),
        }
        match place {
            DraftPlace::Branch => repository.git(&format!("push --quiet origin HEAD:refs/heads/{name}")),
            DraftPlace::Tag => repository.git(&format!("push --quiet origin HEAD:refs/tags/{name}")),
            DraftPlace::WorkingTree | DraftPlace::Commit => {}
        }
        self.fake.clear_log();

        for flags in
            [&format!("--applied-ref {APPLIED_REF}"), "--catch-up", "--against-git HEAD", "--new-registry --adopt"]
        {
            let run = self.run(&format!("apply --branch release/* {flags}")).await;
            assert!(run.code == 2 && run.stderr.contains("only a deployed commit"), "{flags}: {run}");
        }

        assert_eq!(writes(&self.fake), [""; 0]);
        ["checkout --quiet --force main", "clean --quiet --force -d"].into_iter().for_each(|line| repository.git(line));
    }

    /// The other oracles would accept an `apply` that reports every skipped release as missing.
    pub async fn end_with_skipped_releases(&mut self) {
        let applied = self.repository.head();
        // There are two subjects, so one of them changes twice.
        for event in [Event::Release, Event::Release, Event::Release, Event::ApplyMain] {
            self.play(event).await;
        }
        let stored = self.stored_texts();
        for commit in &self.repository.main[applied + 1..] {
            assert!(parsed(&commit.texts).iter().all(|text| stored.contains(text)), "{:?} is skipped", commit.texts);
        }
    }

    fn assert_plan_has_shown_each_write(&self, plan: &Run, before: &States) {
        for (subject, after) in self.states() {
            let (before, entry) = (&before[&subject], entry(&plan.report, &subject));
            // A late job reports on no subject, and a commit may not have this one.
            let is_unchanged = entry.is_null() || entry["action"] == "unchanged";
            assert_eq!(is_unchanged, *before == after, "{subject}: {plan}");
            let earlier_texts = entry["changes"].to_string().matches("would register it first").count();
            assert_eq!(earlier_texts, (after.versions - before.versions).saturating_sub(1), "{subject}: {plan}");
        }
    }

    /// Repeats the last run from its `start`. The registry accepts some of its versions, and then denies the others.
    async fn repeat_with_a_denied_write(&mut self, start: Store) {
        let (end, versions) = (self.states(), self.fake.count(REGISTER));
        if versions == 0 {
            return;
        }
        self.fake.restore(start);
        if self.pipeline == Pipeline::WithRef {
            let recorded = &self.repository.main[self.applied].hash;
            self.repository.git(&format!("--git-dir=.git/origin update-ref {APPLIED_REF} {recorded}"));
        }
        self.fake.fail(REGISTER, self.random.usize(..versions), Fault::Delay(Default::default()));
        self.fake.fail(REGISTER, usize::MAX, Fault::Reply(Answer::error(403, 40301, "denied")));
        self.apply().await;
        self.fake.heal();

        let run = self.apply().await;
        assert_eq!((run.code, self.states()), (0, end), "{run}");
    }

    /// A new version must have a text of this commit, or of a merged release.
    fn assert_no_draft(&self, commit: usize, old_texts: &[(String, Value)], run: &Run) {
        // The two texts that an override names are written even without a tag.
        if !self.repository.project.overrides.is_empty() {
            return;
        }
        let mut allowed = parsed(&self.repository.texts(commit));
        for (name, tag) in &self.repository.pushed_tags {
            if tag.is_merged && name.starts_with('v') && !name.contains("rc") {
                allowed.extend(parsed(&tag.texts));
            }
        }
        for text in self.stored_texts() {
            assert!(old_texts.contains(&text) || allowed.contains(&text), "a draft was written: {text:?}; {run}");
        }
    }

    fn assert_releases_are_accounted_for(&self, head: usize, run: &Run) {
        let (stored, states) = (self.stored_texts(), release_states(run));
        let is_rejected = !is_valid(&self.repository.texts(head));
        for (name, tag) in &self.repository.pushed_tags {
            let expected = if name.contains("rc") {
                "preRelease"
            } else if tag.commit > head || (tag.commit == head && !tag.is_merged) {
                "afterHead"
            } else if parsed(&tag.texts).iter().all(|text| stored.contains(text)) {
                "registered"
            } else {
                "missing"
            };
            assert_eq!(states.get(name.as_str()), Some(&expected), "{name}: {run}");
            if expected == "missing" && !is_rejected {
                let is_new = tag.is_merged && (tag.commit == head || tag.commit > self.applied);
                let sign = if is_new { "ReleaseSkipped" } else { "lacks" };
                assert!(run.report.to_string().contains(sign), "{name} is not named; {run}");
            }
        }
    }

    /// Every subject that main has had.
    fn subjects(&self) -> BTreeSet<&String> {
        self.repository.main.iter().flat_map(|commit| commit.texts.keys()).collect()
    }

    fn states(&self) -> States {
        let store = self.fake.backup();
        let state = |subject: &String| SubjectState {
            versions: store.live(subject).count(),
            level: json!(store.configs)[subject]["compatibility"].take(),
        };
        self.subjects().into_iter().map(|subject| (subject.clone(), state(subject))).collect()
    }

    /// Each live version's subject and schema.
    fn stored_texts(&self) -> Vec<(String, Value)> {
        let store = self.fake.backup();
        let mut texts = Vec::new();
        for subject in self.subjects() {
            texts.extend(store.live(subject).map(|entry| (subject.clone(), entry.text.parse().expect("JSON"))));
        }
        texts
    }
}

/// A subject's entry in a report, or null.
pub fn entry<'a>(report: &'a Value, subject: &str) -> &'a Value {
    let mut entries = report["resources"].as_array().into_iter().flatten();
    entries.find(|entry| entry["subject"] == subject).unwrap_or(&Value::Null)
}

/// By tag.
fn release_states(run: &Run) -> BTreeMap<&str, &str> {
    let rows = run.report["releases"].as_array().into_iter().flatten();
    rows.map(|row| (row["tag"].as_str().expect("a tag"), row["state"].as_str().expect("a state"))).collect()
}
