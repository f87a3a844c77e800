//! For random histories of commits, `apply` leaves the registry that the operator leaves. That also holds if each of its
//! writes in turn is interrupted, if two run at once, and beside the operator.

mod model;

use std::collections::BTreeMap;
use std::process::Command;

use fastrand::Rng;
use futures::{StreamExt, stream};
use serde_json::{Value, json};
use test_support::fake::{Answer, Fake, Fault, Flavour, Store};
use test_support::harness::workspace::Workspace;
use test_support::harness::{Preset, Process, TIMEOUT};

use self::model::Repository;
use super::size;
use crate::backup::support::flags;
use crate::cli::apply::{registry, writes};
use crate::fixture::judge::engine;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::timings::SHORTEST_DRIFT_CHECK;

const COMMITS: u32 = 8;
/// Most cases wait for a read-back to time out.
const CASES_AT_ONCE: usize = 24;

fn apply_line(fake: &Fake) -> String {
    format!("apply --new-registry {}", flags(&fake.url()))
}

/// Every version and setting. Ids depend on the order of concurrent writes.
fn state(fake: &Fake) -> Value {
    let store = fake.backup();
    let versions = store.everything().map(|(subject, entry)| {
        json!({"subject": subject, "version": entry.version, "text": entry.text, "references": entry.references, "metadata": entry.metadata})
    });
    json!({"versions": versions.collect::<Vec<_>>(), "configs": store.configs})
}

/// Whether each subject has or inherits the level that it has in another state.
fn has_levels_of(state: &Value, other: &Value) -> bool {
    let level = |state: &Value, subject: &str| {
        let own_or_global =
            [subject, ""].into_iter().find_map(|scope| state["configs"][scope]["compatibility"].as_str());
        own_or_global.unwrap_or("BACKWARD").to_owned()
    };
    let mut subjects = other["configs"].as_object().into_iter().flat_map(|configs| configs.keys());
    subjects.all(|subject| level(state, subject) == level(other, subject))
}

/// One commit that `apply` has accepted.
struct Applied {
    checkout: Workspace,
    before: Store,
    writes: Vec<String>,
    after: Value,
}

#[derive(Clone, Copy, Debug)]
enum Disturbance<'a> {
    /// The route of a write, and the number of earlier writes on it.
    Fails(&'a str, usize),
    Forbidden(&'a str, usize),
    Sigkill(&'a str, usize),
    SecondApply,
}

impl Applied {
    /// Each write gets one fault, or at full size all three. `turns` counts each route's faults, which take turns.
    fn disturbances(&self, turns: &mut BTreeMap<String, usize>) -> Vec<Disturbance<'_>> {
        let faults = [Disturbance::Fails, Disturbance::Forbidden, Disturbance::Sigkill];
        let mut counts = BTreeMap::<_, usize>::new();
        let mut all = vec![Disturbance::SecondApply];
        for route in &self.writes {
            let earlier = counts.entry(route).or_default();
            let turn = turns.entry(route.clone()).or_default();
            for _ in 0..size(1, faults.len()) {
                all.push(faults[*turn % faults.len()](route, *earlier));
                *turn += 1;
            }
            *earlier += 1;
        }
        all
    }

    async fn assert_same_end_after(&self, disturbance: Disturbance<'_>, case: &str) {
        let fake = registry(Flavour::Confluent).await;
        fake.restore(self.before.clone());
        let line = apply_line(&fake);
        let inject = |route, earlier, fault| {
            fake.fail(route, earlier, Fault::Delay(Default::default()));
            fake.fail(route, 1, fault);
        };
        match disturbance {
            Disturbance::Fails(route, earlier) => {
                inject(route, earlier, Fault::Reply(Answer::error(500, 50001, "Error in the backend data store")));
                self.checkout.pipe(&line, "").await;
            }
            Disturbance::Forbidden(route, earlier) => {
                inject(route, earlier, Fault::Reply(Answer::error(403, 40301, "User is denied")));
                let output = self.checkout.pipe(&line, "").await;
                let now = state(&fake);
                // A level that the account may not set stops nothing. It gets a warning, unless it is in force anyway.
                let lacks_only_a_level = route.contains("/config/")
                    && now["versions"] == self.after["versions"]
                    && (output.stdout.contains("warning[LevelNotSet]") || has_levels_of(&now, &self.after));
                assert!(
                    output.code == 2 || now == self.after || lacks_only_a_level,
                    "{case}: {disturbance:?}\n{}",
                    output.stdout
                );
            }
            Disturbance::Sigkill(route, earlier) => {
                inject(route, earlier, Fault::DoneNeverAnswer);
                let log = self.checkout.0.join(".git/killed.log");
                let mut process = Process::start("apply", self.checkout.command(&line), &log);
                fake.until_count(route, earlier + 1).await;
                process.kill();
            }
            Disturbance::SecondApply => _ = tokio::join!(self.checkout.pipe(&line, ""), self.checkout.pipe(&line, "")),
        }
        let next = self.checkout.pipe(&line, "").await;
        assert_eq!(
            (next.code, state(&fake)),
            (0, self.after.clone()),
            "{case}: {disturbance:?}\n{}{}",
            next.stdout,
            next.stderr
        );
    }
}

struct History<'a> {
    stage: &'a Stage<'a>,
    workspace: Workspace,
    /// The registry that only `apply` writes to.
    fake: Fake,
    repository: Repository,
    random: Rng,
    rejections: usize,
}

impl History<'_> {
    /// Commits random edits. While one is rejected, a further commit overrides it or takes it back.
    async fn commit_and_apply(&mut self, number: u32) -> Applied {
        let (accepted, mut before) = (self.repository.clone(), self.fake.backup());
        self.repository.edit(&mut self.random, number);
        for attempt in 0.. {
            let items = self.repository.resources(self.stage);
            self.workspace.write("all.json", json!({"apiVersion": "v1", "kind": "List", "items": items}).to_string());
            self.workspace.commit();
            self.fake.clear_log();
            let report = self.workspace.report(&apply_line(&self.fake)).await;
            assert_eq!(report["totals"]["unknown"], 0, "{report:#}");
            let entries = report["resources"].as_array().expect("a list");
            let rejected: Vec<_> = entries.iter().filter(|entry| entry["action"] == "rejected").collect();
            if rejected.is_empty() {
                break;
            }
            let after = self.fake.backup();
            let is_edited = |subject: &&String| after.configs.get(*subject) != before.configs.get(*subject);
            let ended = before.configs.iter().filter(|(subject, config)| {
                is_edited(subject) && config.get("compatibility").is_some_and(|level| level == "NONE")
            });
            assert_eq!(writes(&self.fake), vec!["PUT /config/{}"; ended.count()], "{report:#}");
            assert!(attempt < 3, "{report:#}");
            before = after;
            self.rejections += 1;
            for entry in rejected.into_iter().filter(|_| attempt < 2) {
                let (position, offer) =
                    (Repository::position(entry["name"].as_str().expect("a name")), &entry["override"]);
                match &mut self.repository.0[position] {
                    Some(declared) if attempt == 0 && offer.is_object() && declared.level.is_some() => {
                        let (new, old) = (&offer["fingerprint"], &offer["replacesFingerprint"]);
                        declared.breaking_change =
                            Some(json!({"fingerprint": new, "replacesFingerprint": old, "reason": "a test"}));
                    }
                    declared => declared.clone_from(&accepted.0[position]),
                }
            }
            // A Schema that only follows a reference has no edit of its own to take back.
            if attempt == 2 {
                self.repository = accepted.clone();
            }
        }
        let checkout = Workspace::new();
        checkout.git(&format!("pull --quiet {}", self.workspace.0.path().display()));
        Applied { checkout, before, writes: writes(&self.fake), after: state(&self.fake) }
    }

    /// Lets the operator apply the same commit, and waits until it has. `beside` runs once the cluster has the commit.
    async fn deploy(&self, beside: Option<Command>) {
        let (resources, mut process) = (self.repository.resources(self.stage), None);
        // A Schema is edited before its reference, so that it never follows that under its old spec.
        let (mut schemas, configs): (Vec<_>, Vec<_>) =
            resources.iter().cloned().partition(|resource| resource["kind"] == "Schema");
        schemas.reverse();
        let start = async || {
            self.stage.apply_all(&configs).await;
            self.stage.apply_all(&schemas).await;
            process = beside.map(|command| Process::start("apply", command, &self.workspace.0.join(".git/beside.log")));
        };
        self.stage.as_one_apply(start).await;
        if let Some(process) = &mut process {
            process.exit(TIMEOUT).await;
        }
        let mut latest = None;
        for resource in &resources {
            let name = resource["metadata"]["name"].as_str().expect("a name");
            if resource["kind"] == "SubjectConfig" {
                self.stage.until_config_is(name, "True", "InSync").await;
                continue;
            }
            // A Schema references only the one before it.
            let wanted = json!(latest.filter(|_| resource["spec"]["references"].is_array()));
            let is_done =
                |schema: &Snapshot| schema.is("Ready") && schema.object["status"]["references"][0]["version"] == wanted;
            latest = self.stage.until("Schema", name, "in sync", TIMEOUT, is_done).await.latest();
        }
    }
}

#[rstest::rstest]
#[ignore = "too slow for CI; make test-long runs it"]
#[case::alone(1, false)]
#[case::beside_the_operator(2, true)]
#[tokio::test]
async fn apply_leaves_the_registry_that_the_operator_leaves(#[case] case: u64, #[case] is_beside_the_operator: bool) {
    let seed = std::env::var("PROPERTY_SEED").map_or(0, |seed| seed.parse().expect("a number")) + case;
    let (stage, of_operator) = Stage::with_fake(&format!("apply-{case}"), Flavour::Confluent).await;
    let stage = stage.with_preset(Preset::alternating(case));
    stage.connect_and_wait(json!({"driftCheckSeconds": SHORTEST_DRIFT_CHECK})).await;
    of_operator.judge(engine(Flavour::Confluent));
    of_operator.set_cluster_id(&stage.namespace);
    let mut history = History {
        stage: &stage,
        workspace: Workspace::new(),
        fake: registry(Flavour::Confluent).await,
        repository: Repository::default(),
        random: Rng::with_seed(seed),
        rejections: 0,
    };
    if stage.preset == Preset::OptionalKeys {
        history.workspace.write("registrar.yaml", stage.preset.project_file(""));
    }
    let mut commits = Vec::new();
    for number in 0..COMMITS {
        let applied = history.commit_and_apply(number).await;
        let (case, line) = (format!("seed {seed}, commit {number}"), apply_line(&of_operator));
        history.deploy(is_beside_the_operator.then(|| applied.checkout.command(&line))).await;
        assert_eq!(applied.after, state(&of_operator), "{case}");
        history.fake.clear_log();
        history.workspace.expect(&apply_line(&history.fake), 0, "").await;
        assert_eq!(writes(&history.fake), [""; 0], "{case}: the second run wrote");
        commits.push((case, applied));
    }

    let (mut cases, mut turns) = (Vec::new(), BTreeMap::new());
    for commit in &commits {
        cases.extend(commit.1.disturbances(&mut turns).into_iter().map(|how| (commit, how)));
    }
    println!("seed {seed}: {} rejected commits, {} disturbed runs", history.rejections, cases.len());
    let writes: usize = commits.iter().map(|(_, applied)| applied.writes.len()).sum();
    assert!(writes > 5, "the commits write too little");
    stream::iter(cases)
        .for_each_concurrent(CASES_AT_ONCE, |((case, applied), how)| applied.assert_same_end_after(how, case))
        .await;
    drop(history);
    stage.end_without_vetting().await;
}
