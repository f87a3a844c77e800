//! In random histories of tags and accidents, each release is registered or reported, and `plan` says the same.
//!
//! The oracle knows the texts that it has tagged, and compares them with the registry's as JSON. `HISTORY_SEED` selects
//! other histories.

use std::collections::{BTreeMap, BTreeSet};

use fastrand::Rng;
use serde_json::Value;
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{Workspace, record};

use super::histories::number;
use crate::cli::apply::registry;

const HISTORIES: u64 = 8;
const EVENTS: usize = 24;

#[derive(Clone, Copy, Debug)]
enum Event {
    Release,
    Edit,
    Revert,
    /// The registry rejects it, and the next commit reverts it.
    RejectedRelease,
    PreRelease,
    LateTag,
    DeletedTag,
    UnpushedTag,
    MovedTag,
    UnmergedTag,
    SquashedHotfix,
    NewTopic,
    ApplyMain,
    PromoteTag,
}

const CHOICES: [Event; 19] = {
    use Event::*;
    [
        Release,
        Release,
        Release,
        Edit,
        Revert,
        RejectedRelease,
        PreRelease,
        LateTag,
        DeletedTag,
        UnpushedTag,
        MovedTag,
        UnmergedTag,
        SquashedHotfix,
        NewTopic,
        ApplyMain,
        ApplyMain,
        PromoteTag,
        PromoteTag,
        Revert,
    ]
};

/// The fields of each subject.
type Texts = BTreeMap<String, String>;

#[derive(Clone)]
struct Tag {
    texts: Texts,
    /// The commit of main that it names, or that its branch starts from.
    commit: usize,
    is_merged: bool,
}

struct History {
    random: Rng,
    repository: Workspace,
    fake: Fake,
    /// The commits of main. Each has a branch `at/NUMBER`.
    main: Vec<Texts>,
    /// The first commit with the key `releases`.
    key_from: usize,
    pushed: BTreeMap<String, Tag>,
    unpushed: BTreeSet<String>,
    /// The commit of the last run that succeeded.
    applied: usize,
    /// Makes names unique.
    counter: usize,
}

impl History {
    fn head(&self) -> usize {
        self.main.len() - 1
    }

    fn write(&self, texts: &Texts, commit: usize) {
        let key = if commit >= self.key_from { "releases: 'v*'" } else { "" };
        self.repository.write("registrar.yaml", format!("include: [schemas]\n{key}\n"));
        self.repository.git("rm -r --quiet --ignore-unmatch schemas");
        for (subject, fields) in texts {
            self.repository.write(&format!("schemas/{subject}.avsc"), text_of(subject, fields));
        }
        self.repository.commit();
    }

    fn commit(&mut self, texts: Texts) {
        self.write(&texts, self.main.len());
        self.repository.git(&format!("branch at/{}", self.main.len()));
        self.repository.git("push --quiet origin main");
        self.main.push(texts);
    }

    /// The texts of a commit, with a further field in one of them.
    fn edited(&mut self, commit: usize, default: &str) -> Texts {
        self.counter += 1;
        let mut texts = self.main[commit].clone();
        let chosen = self.random.usize(..texts.len());
        *texts.values_mut().nth(chosen).expect("a subject") += &format!(" f{}:int{default}", self.counter);
        texts
    }

    fn edit(&mut self, default: &str) {
        let texts = self.edited(self.head(), default);
        self.commit(texts);
    }

    fn new_name(&mut self, suffix: &str) -> String {
        self.counter += 1;
        format!("v1.{}{suffix}", self.counter)
    }

    fn push_tag(&mut self, name: String, revision: &str, tag: Tag) {
        self.repository.git(&format!("tag --force {name} {revision}"));
        self.repository.git(&format!("push --quiet --force origin {name}"));
        self.pushed.insert(name, tag);
    }

    fn tag_commit(&mut self, name: String, commit: usize) {
        self.push_tag(name, &format!("at/{commit}"), Tag { texts: self.main[commit].clone(), commit, is_merged: true });
    }

    fn release(&mut self, default: &str, suffix: &str) {
        self.edit(default);
        let name = self.new_name(suffix);
        self.tag_commit(name, self.head());
    }

    fn tag_on_a_branch(&mut self, commit: usize) -> Texts {
        let texts = self.edited(commit, "=0");
        self.repository.git(&format!("checkout --quiet --detach at/{commit}"));
        // Otherwise its squash would get the same hash.
        self.repository.write("branch.txt", "");
        self.write(&texts, commit);
        let name = self.new_name("");
        self.push_tag(name, "HEAD", Tag { texts: texts.clone(), commit, is_merged: false });
        self.repository.git("checkout --quiet main");
        texts
    }

    async fn play(&mut self, event: Event) {
        let (head, any_commit) = (self.head(), self.random.usize(..self.main.len()));
        let any_tag = self.random.choice(self.pushed.keys()).cloned();
        match (event, any_tag) {
            (Event::Release, _) => self.release("=0", ""),
            (Event::Edit, _) => self.edit("=0"),
            (Event::Revert, _) if is_valid(&self.main[head.saturating_sub(1)]) => {
                self.commit(self.main[head.saturating_sub(1)].clone())
            }
            (Event::RejectedRelease, _) => {
                self.release("", "");
                self.commit(self.main[head].clone());
            }
            (Event::PreRelease, _) => self.release("=0", ".0rc1"),
            (Event::LateTag, _) => {
                let name = self.new_name("");
                self.tag_commit(name, any_commit);
            }
            (Event::DeletedTag, Some(tag)) => {
                self.repository.git(&format!("push --quiet origin :refs/tags/{tag}"));
                self.pushed.remove(&tag);
                self.unpushed.insert(tag);
            }
            (Event::UnpushedTag, _) => {
                self.edit("=0");
                let name = self.new_name("");
                self.repository.git(&format!("tag {name}"));
                self.unpushed.insert(name);
            }
            (Event::MovedTag, Some(tag)) => self.tag_commit(tag, head),
            (Event::UnmergedTag, _) => drop(self.tag_on_a_branch(any_commit)),
            (Event::SquashedHotfix, _) => {
                let texts = self.tag_on_a_branch(head);
                self.commit(texts);
            }
            (Event::NewTopic, _) => {
                let mut texts = self.main[head].clone();
                let (subject, fields) = texts.pop_first().expect("a subject");
                texts.insert(format!("{}{head}-value", &subject[..1]), fields);
                self.commit(texts);
            }
            (Event::ApplyMain, _) => self.run_at(head).await,
            (Event::PromoteTag, Some(tag)) if self.pushed[&tag].is_merged => {
                self.run_at(self.pushed[&tag].commit).await
            }
            _ => {}
        }
    }

    async fn run_at(&mut self, commit: usize) {
        self.repository.git(&format!("checkout --quiet --detach at/{commit}"));
        let flags = format!("--registry {}", self.fake.url());
        let apply = format!("apply {flags} --applied-ref refs/applied/production");
        let before = self.stored_texts();
        let dry_run = format!("{} -o json", apply.replacen("apply", "plan", 1));
        let mut plan = self.repository.pipe(&dry_run, "").await;
        let mut run = self.repository.pipe(&format!("{apply} -o json"), "").await;
        if run.stderr.contains("only this clone has") {
            assert_eq!(self.stored_texts(), before);
            std::mem::take(&mut self.unpushed)
                .iter()
                .for_each(|tag| self.repository.git(&format!("tag --delete {tag}")));
            plan = self.repository.pipe(&dry_run, "").await;
            run = self.repository.pipe(&format!("{apply} -o json"), "").await;
        }
        let context = format!("commit {commit} after {}: {}{}", self.applied, run.stdout, run.stderr);
        assert!(run.code == 0 || (run.code == 1 && !is_valid(&self.main[commit])), "{context}");

        let merged = self.pushed.iter().filter(|(name, tag)| tag.is_merged && !name.contains("rc"));
        let allowed: Vec<_> = merged.map(|(_, tag)| &tag.texts).chain([&self.main[commit]]).flat_map(parsed).collect();
        for written in self.stored_texts().iter().filter(|text| !before.contains(text)) {
            assert!(allowed.contains(written), "a draft was written: {written:?}; {context}");
        }
        if commit >= self.key_from {
            let report: Value = run.stdout.parse().expect(&context);
            self.assert_accounted_for(commit, &report, &context);
            let planned =
                format!("{:?}", states_in(&plan.stdout.parse().expect(&context))).replace("planned", "registered");
            assert_eq!(
                (plan.code % 3, planned),
                (run.code, format!("{:?}", states_in(&report))),
                "{}\n{context}",
                plan.stdout
            );
        }
        if run.code == 0 {
            self.applied = self.applied.max(commit);
        }
        self.repository.git("checkout --quiet main");
    }

    fn assert_accounted_for(&self, head: usize, report: &Value, context: &str) {
        let (stored, states) = (self.stored_texts(), states_in(report));
        let mut expected = BTreeMap::new();
        for (name, tag) in &self.pushed {
            let state = if name.contains("rc") {
                "preRelease"
            } else if tag.commit > head || (tag.commit == head && !tag.is_merged) {
                "afterHead"
            } else if parsed(&tag.texts).iter().all(|text| stored.contains(text)) {
                "registered"
            } else {
                assert_eq!(states.get(name).map(String::as_str), Some("missing"), "{name} is lost; {context}");
                let is_new = tag.is_merged && (tag.commit == head || tag.commit > self.applied);
                let is_rejected = !is_valid(&self.main[head]);
                let sign = if is_new && !is_rejected { "ReleaseSkipped" } else { "lacks" };
                assert!(is_rejected || report.to_string().contains(sign), "{name} is not named; {context}");
                "missing"
            };
            expected.insert(name, state);
        }
        for (name, state) in expected {
            assert_eq!(states.get(name).map(String::as_str), Some(state), "{name}; {context}");
        }
    }

    fn stored_texts(&self) -> Vec<(String, Value)> {
        let backup = self.fake.backup();
        let subjects: BTreeSet<_> = self.main.iter().flat_map(Texts::keys).collect();
        let of_subject = |subject: &String| -> Vec<_> {
            backup.live(subject).map(|entry| (subject.clone(), entry.text.parse().expect("JSON"))).collect()
        };
        subjects.into_iter().flat_map(of_subject).collect()
    }
}

fn text_of(subject: &str, fields: &str) -> String {
    record(&subject[..1].to_uppercase(), fields)
}

fn parsed(texts: &Texts) -> Vec<(String, Value)> {
    texts.iter().map(|(subject, fields)| (subject.clone(), text_of(subject, fields).parse().expect("JSON"))).collect()
}

/// Whether every added field has a default.
fn is_valid(texts: &Texts) -> bool {
    texts.values().all(|fields| fields.split(' ').skip(1).all(|field| field.contains('=')))
}

fn states_in(report: &Value) -> BTreeMap<String, String> {
    let text = |value: &Value| value.as_str().expect("a string").to_owned();
    report["releases"].as_array().into_iter().flatten().map(|row| (text(&row["tag"]), text(&row["state"]))).collect()
}

#[tokio::test]
async fn each_release_is_registered_or_reported() {
    let first_seed = number("HISTORY_SEED", 1);
    for seed in first_seed..first_seed + HISTORIES {
        println!("HISTORY_SEED={seed}");
        let mut history = History {
            random: Rng::with_seed(seed),
            repository: Workspace::new(),
            fake: registry(if seed % 2 == 0 { Flavour::Confluent } else { Flavour::Karapace }).await,
            main: Vec::new(),
            key_from: if seed % 3 == 0 { 5 } else { 0 },
            pushed: BTreeMap::new(),
            unpushed: BTreeSet::new(),
            applied: 0,
            counter: 0,
        };
        history.repository.git("symbolic-ref HEAD refs/heads/main");
        history.repository.git("init --quiet --bare --initial-branch=main .git/origin");
        history.repository.git("remote add origin .git/origin");
        history.commit(["a-value", "b-value"].map(|subject| (subject.to_owned(), "id:string".to_owned())).into());
        let first_run = format!("apply --registry {} --applied-ref refs/applied/production", history.fake.url());
        history.repository.expect(&format!("{first_run} --new-registry"), 0, "2 new").await;

        for _ in 0..EVENTS {
            let event = history.random.choice(CHOICES).expect("an event");
            println!("{event:?} at {}", history.head());
            history.play(event).await;
        }
        history.play(Event::ApplyMain).await;
    }
}
