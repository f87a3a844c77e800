//! For random histories with reverts, hotfixes, overrides, levels and another client's versions, `apply` does what its
//! dry run has shown. Its report has every write, also if a later one fails.
//!
//! `PROPERTY_SEED` selects other histories.

use std::collections::BTreeMap;

use fastrand::Rng;
use serde_json::{Value, json};
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::Preset;
use test_support::harness::workspace::{Workspace, record};

use super::histories::number;
use crate::backup::support::flags;
use crate::cli::apply::{as_dry_run, end_dry_run, registry, writes};

const SUBJECTS: [&str; 2] = ["a-value", "b-value"];
const REGISTER: &str = "POST /subjects/{}/versions";

#[derive(Clone, Copy, Debug)]
enum Event {
    Edit,
    Revert,
    Hotfix,
    Override,
    Level,
    ForeignVersion,
}

struct History {
    workspace: Workspace,
    fake: Fake,
    random: Rng,
    settings: String,
    level: &'static str,
    overrides: BTreeMap<&'static str, String>,
    /// The fields of each text that a subject has had on the main branch.
    texts: BTreeMap<&'static str, Vec<String>>,
    events: Vec<Event>,
}

impl History {
    fn write(&self, subject: &str, fields: &str) {
        self.workspace.write(&format!("schemas/{subject}.avsc"), record(&subject[..1], fields));
    }

    fn commit(&self, tag: &str) {
        let overrides = Vec::from_iter(self.overrides.values().cloned()).join(", ");
        let text = format!("{}compatibility: {}\noverrides: [{overrides}]\n", self.settings, self.level);
        self.workspace.write("registrar.yaml", text);
        self.workspace.commit();
        self.workspace.git(&format!("tag {tag}{}", self.events.len()));
    }

    async fn play(&mut self, event: Event) {
        let subject = SUBJECTS[self.random.usize(..SUBJECTS.len())];
        let earlier = self.texts[subject].clone();
        let current = &earlier[earlier.len() - 1];
        self.events.push(event);
        let field = format!("f{}:int", self.events.len());
        let mut next = format!("{current} {field}=0");
        match event {
            Event::Edit => {}
            Event::Revert => next.clone_from(&earlier[earlier.len().saturating_sub(2)]),
            Event::Hotfix => {
                self.workspace.git("checkout --quiet -B fix v0");
                self.write(subject, &format!("{} {field}=0", earlier[0]));
                self.commit("v0.");
                self.workspace.git("checkout --quiet -");
                self.workspace.git("merge --quiet --no-commit --no-ff --strategy=ours fix");
            }
            Event::Override => {
                next = format!("{current} {field}");
                self.write(subject, &next);
                let report = self.workspace.report("check --against-git HEAD").await;
                let block = entry(&report, subject)["override"]["block"].as_str();
                self.overrides.extend(block.map(|block| (subject, block[2..].replace("WHY THIS", "it"))));
            }
            Event::Level => self.level = if self.level == "FULL" { "BACKWARD" } else { "FULL" },
            Event::ForeignVersion => {
                let body = json!({"schema": record(&subject[..1], &next)});
                self.fake.behind("POST", &format!("/subjects/{subject}/versions"), body);
                next += &format!(" own_{field}=0");
            }
        }
        self.write(subject, &next);
        self.texts.entry(subject).or_default().push(next);
        let tag = if self.random.u8(..4) > 0 { "v" } else { "build" };
        self.commit(tag);
    }

    async fn run(&self, command: &str) -> (i32, Value) {
        let output = self.workspace.pipe(&format!("{command} -o json {}", flags(&self.fake.url())), "").await;
        (output.code, output.stdout.parse().unwrap_or(Value::String(output.stderr)))
    }

    /// The number of versions, and the level.
    fn state(&self, subject: &str) -> (usize, Value) {
        let store = self.fake.backup();
        (store.live(subject).count(), json!(store.configs)[subject]["compatibility"].take())
    }

    /// Runs `apply`, and asserts that its report has each write.
    async fn apply(&self, case: &str) -> i32 {
        let before = SUBJECTS.map(|subject| self.state(subject));
        self.fake.clear_log();
        let (code, report) = self.run("apply").await;
        for (subject, (versions, level)) in SUBJECTS.into_iter().zip(before) {
            let (now, new_level) = self.state(subject);
            let text = entry(&report, subject).to_string();
            let has_versions = (versions + 1..=now).all(|version| text.contains(&format!("version {version}, id")));
            assert!(has_versions && (level == new_level || text.contains("changed the level")), "{case}\n{report:#}");
        }
        code
    }

    /// Returns whether the commit was applied.
    async fn deploy(&mut self, seed: u64) -> bool {
        let (planned, plan) = self.run(&as_dry_run(&self.workspace, "apply")).await;
        end_dry_run(&self.workspace);
        let case = format!("seed {seed} after {:?}: {plan:#}", self.events);
        let (backup, before) = (self.fake.backup(), SUBJECTS.map(|subject| self.state(subject)));
        let code = self.apply(&case).await;
        assert_eq!(code, planned % 3, "{case}");
        if code != 0 {
            assert_eq!(writes(&self.fake), [""; 0], "{case}");
            // A person takes over.
            self.fake.restore(registry(Flavour::Confluent).await.backup());
            assert_eq!(self.run("apply --new-registry").await.0, 0, "{case}");
            return false;
        }
        let after = SUBJECTS.map(|subject| self.state(subject));
        for ((subject, before), after) in SUBJECTS.into_iter().zip(before).zip(&after) {
            let entry = entry(&plan, subject);
            let steps = entry["changes"].to_string().matches("would register it first").count();
            assert_eq!(entry["action"] == "unchanged", before == *after, "{subject}: {case}");
            assert_eq!(steps, (after.0 - before.0).saturating_sub(1), "{subject}: {case}");
        }

        let accepted = self.random.usize(..self.fake.count(REGISTER).max(1));
        self.fake.restore(backup);
        self.fake.fail(REGISTER, accepted, Fault::Delay(Default::default()));
        self.fake.fail(REGISTER, usize::MAX, Fault::Reply(Answer::error(403, 40301, "denied")));
        self.apply(&case).await;
        self.fake.heal();
        assert_eq!((self.apply(&case).await, SUBJECTS.map(|subject| self.state(subject))), (0, after), "{case}");
        true
    }
}

fn entry<'a>(report: &'a Value, subject: &str) -> &'a Value {
    report["resources"]
        .as_array()
        .into_iter()
        .flatten()
        .find(|entry| entry["subject"] == subject)
        .unwrap_or(&Value::Null)
}

#[rstest::rstest]
#[case(1, Flavour::Confluent, Preset::Defaults, "")]
#[case(2, Flavour::Karapace, Preset::OptionalKeys, "")]
#[case(3, Flavour::Confluent, Preset::OptionalKeys, "releases: 'v*'")]
#[case(4, Flavour::Karapace, Preset::OptionalKeys, "releases: 'v*'")]
#[tokio::test]
async fn apply_does_what_plan_has_shown(
    #[case] case: u64,
    #[case] flavour: Flavour,
    #[case] preset: Preset,
    #[case] key: &str,
) {
    use Event::*;
    let seed = number("PROPERTY_SEED", 0) + case;
    let mut history = History {
        workspace: Workspace::new(),
        fake: registry(flavour).await,
        random: Rng::with_seed(seed),
        settings: preset.project_file(&format!("include: [schemas]\n{key}\n")),
        level: "FULL",
        overrides: BTreeMap::new(),
        texts: SUBJECTS.map(|subject| (subject, vec!["id:string".to_owned()])).into(),
        events: Vec::new(),
    };
    SUBJECTS.into_iter().for_each(|subject| history.write(subject, "id:string"));
    history.commit("v");
    assert_eq!(history.run("apply --new-registry").await.0, 0);

    let mut events = [Edit, Edit, Edit, Revert, Hotfix, Override, Level, ForeignVersion].repeat(3);
    history.random.shuffle(&mut events);
    let mut applied = 0;
    for event in events {
        history.play(event).await;
        if history.random.bool() {
            applied += usize::from(history.deploy(seed).await);
        }
    }
    assert!(applied > 0, "seed {seed}: every run was refused");
}
