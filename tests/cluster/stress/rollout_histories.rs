//! Seeded random rollouts that succeed, fail and are undone, while a producer adds and removes fields.
//!
//! No version may be registered that breaks a text which a running pod reads with. And a change that breaks none is
//! registered once its consumer is rolled out. That needs no person, also with an autoscaler or a crashing pod. A change
//! to a field that the application never read does not even wait for the rollout.
//!
//! `HISTORY_SEED` and `HISTORY_SECONDS` override the defaults.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use fastrand::Rng;
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::record;
use test_support::harness::{Preset, TIMEOUT};

use super::histories::number;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::pods::pods_of;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::World;

const APPLICATIONS: u64 = 6;
const MIN_RESTARTS: usize = 3;
/// Longer than the operator's grace period and its poll, so that it has the time to make a mistake.
const DWELL: Duration = Duration::from_millis(1500);

/// The numbers of a text's fields.
type Fields = BTreeSet<u32>;

#[derive(Clone, Copy, Debug)]
enum Step {
    AddField,
    RemoveField,
    RollOut,
    FailRollout,
    /// `kubectl rollout undo`, which leaves the consumer as it is.
    Undo,
    ScaleToZero,
    RollOutWithCrashLoop,
    RollOutWithAutoscaler,
    /// The consumer is edited while its workload has no pod.
    EditWhileIdle,
    /// The old and the new pods run side by side.
    PauseRollout,
}

const STEPS: [Step; 13] = {
    use Step::*;
    [
        AddField,
        RemoveField,
        RemoveField,
        RollOut,
        RollOut,
        FailRollout,
        FailRollout,
        Undo,
        ScaleToZero,
        RollOutWithCrashLoop,
        RollOutWithAutoscaler,
        EditWhileIdle,
        PauseRollout,
    ]
};

#[derive(Clone, Debug)]
struct Release {
    label: String,
    reads: Fields,
}

/// One application, and the producer of the subject that it reads.
struct Application<'a> {
    stage: &'a Stage<'a>,
    name: String,
    rng: Rng,
    serial: u32,
    /// The fields of the Schema's spec, and of each version so far.
    spec: Fields,
    versions: Vec<Fields>,
    declared: Release,
    previous: Option<Release>,
    pods: Vec<(String, Release)>,
    log: Vec<String>,
    releases_by_rollout: usize,
}

fn text(fields: &Fields) -> String {
    let fields: Vec<_> = fields.iter().map(|number| format!("f{number}:int=0")).collect();
    record("Event", &format!("id:string {}", fields.join(" ")))
}

fn fields_of(text: &str) -> Fields {
    let record: Value = text.parse().expect("JSON");
    let names = record["fields"].as_array().into_iter().flatten().filter_map(|field| field["name"].as_str());
    names.filter_map(|name| name.strip_prefix('f')?.parse().ok()).collect()
}

fn breaks(reads: &Fields, old: &Fields, new: &Fields) -> bool {
    !reads.is_disjoint(&(old - new))
}

impl<'a> Application<'a> {
    async fn start(stage: &'a Stage<'a>, name: String, seed: u64) -> Application<'a> {
        let spec = Fields::from([0, 1]);
        let declared = Release { label: "r0".to_owned(), reads: spec.clone() };
        stage.register(&name, &text(&spec), 1).await;
        let mut application = Application {
            stage,
            name,
            rng: Rng::with_seed(seed),
            serial: 1,
            versions: vec![spec.clone()],
            spec,
            declared: declared.clone(),
            previous: None,
            pods: Vec::new(),
            log: Vec::new(),
            releases_by_rollout: 0,
        };
        application.start_pod(&declared, true).await;
        application.declare(&declared).await;
        application.settle().await;
        application
    }

    fn next_serial(&mut self) -> u32 {
        self.serial += 1;
        self.serial
    }

    fn latest(&self) -> &Fields {
        self.versions.last().expect("it has a version")
    }

    async fn take(&mut self, step: Step) {
        self.log.push(format!("{step:?}"));
        match step {
            Step::AddField => {
                self.apply_with_new_field().await;
            }
            // The new field keeps the text from equalling an earlier version.
            Step::RemoveField => {
                let (removed, added) = (self.rng.choice(self.spec.clone()).expect("a field"), self.next_serial());
                self.spec.remove(&removed);
                self.spec.insert(added);
                self.stage.apply(&self.stage.schema(&self.name, &text(&self.spec))).await;
            }
            Step::RollOut => {
                let (next, count) = (self.next_release(), self.versions.len());
                self.previous = Some(self.declared.clone());
                self.deploy(&next, true).await;
                self.settle().await;
                self.releases_by_rollout += self.versions.len() - count;
            }
            Step::FailRollout => {
                let (next, current) = (self.next_release(), self.declared.clone());
                self.deploy(&next, false).await;
                self.deploy(&current, true).await;
            }
            Step::Undo => {
                if let Some(previous) = self.previous.clone().filter(|previous| previous.reads != self.declared.reads) {
                    self.start_pod(&previous, true).await;
                    self.stop_pods(self.pods.len() - 1).await;
                }
            }
            Step::ScaleToZero if self.runs_declared() => self.stop_pods(self.pods.len()).await,
            Step::ScaleToZero => {}
            Step::RollOutWithCrashLoop => {
                let next = self.start_rollout().await;
                self.start_pod(&next, false).await;
                self.stop_pods(self.pods.len() - 2).await;
            }
            Step::RollOutWithAutoscaler => {
                let next = self.start_rollout().await;
                self.start_pod(&next, false).await;
                self.stop_pods(self.pods.len() - 2).await;
                self.scale_up(&next).await;
            }
            Step::EditWhileIdle => {
                let (old, unread) = self.add_unread_field().await;
                self.stop_pods(self.pods.len()).await;
                self.declare_without(unread).await;
                self.remove_unread_field(unread).await;
                // The workload wakes up with its old template.
                self.start_pod(&old, true).await;
                self.finish_rollout(&old).await;
            }
            Step::PauseRollout => {
                let (old, unread) = self.add_unread_field().await;
                self.declare_without(unread).await;
                self.start_pod(&self.declared.clone(), true).await;
                self.remove_unread_field(unread).await;
                self.finish_rollout(&old).await;
            }
        }
        self.settle().await;
    }

    /// Adds a field to the Schema, and returns it.
    async fn apply_with_new_field(&mut self) -> u32 {
        let field = self.next_serial();
        self.spec.insert(field);
        self.stage.apply(&self.stage.schema(&self.name, &text(&self.spec))).await;
        field
    }

    /// Declares a release that reads the producer's newest text, and starts its first pod.
    async fn start_rollout(&mut self) -> Release {
        let next = Release { label: format!("r{}", self.next_serial()), reads: self.spec.clone() };
        self.previous = Some(self.declared.clone());
        self.declare(&next).await;
        self.start_pod(&next, true).await;
        next
    }

    /// Adds pods so that one is always starting.
    async fn scale_up(&mut self, release: &Release) {
        for _ in 0..self.rng.u8(1..4) {
            let (starting, _) = self.pods.last().expect("a pod").clone();
            self.start_pod(release, false).await;
            self.stage.make_pod_ready(&starting).await;
        }
    }

    /// Rolls a release out, and then registers a field that it does not read. Returns both.
    async fn add_unread_field(&mut self) -> (Release, u32) {
        let release = self.start_rollout().await;
        self.stop_pods(self.pods.len() - 1).await;
        let field = self.apply_with_new_field().await;
        self.settle().await;
        (release, field)
    }

    /// Declares a release that reads neither this field nor one of those that were read so far.
    async fn declare_without(&mut self, unread: u32) {
        let dropped = self.rng.choice(self.declared.reads.clone()).expect("a field");
        let reads = &self.spec - &Fields::from([unread, dropped]);
        let next = Release { label: format!("r{}", self.next_serial()), reads };
        self.previous = Some(self.declared.clone());
        self.declare(&next).await;
    }

    /// The opposite invariant: a change that breaks nothing is registered, although the rollout goes no further.
    async fn remove_unread_field(&mut self, unread: u32) {
        self.spec.remove(&unread);
        self.apply_with_new_field().await;
        let what = format!("registered without f{unread}, which nobody read, after\n{}", self.log.join("\n"));
        self.stage.until("Schema", &self.name, &what, TIMEOUT, |schema| schema.is("Ready")).await;
    }

    /// Removes the fields that only the `old` release reads while its pod still runs, and then replaces that pod.
    async fn finish_rollout(&mut self, old: &Release) {
        self.spec = &self.spec - &(&old.reads - &self.declared.reads);
        self.apply_with_new_field().await;
        self.settle().await;
        self.start_pod(&self.declared.clone(), true).await;
        self.stop_pods(self.pods.len() - 1).await;
    }

    /// A release that is built with the producer's newest text. Sometimes it still reads a field that is to go.
    fn next_release(&mut self) -> Release {
        let reads = if self.rng.u8(..4) == 0 { &self.spec | self.latest() } else { self.spec.clone() };
        Release { label: format!("r{}", self.next_serial()), reads }
    }

    /// Rolls a release out, with the strategy Recreate or RollingUpdate. An unhealthy one never becomes Ready.
    async fn deploy(&mut self, release: &Release, is_healthy: bool) {
        let (recreates, is_consumer_first) = (self.rng.u8(..3) == 0, self.rng.bool());
        if is_consumer_first {
            self.declare(release).await;
        }
        if recreates {
            self.stop_pods(self.pods.len()).await;
        }
        self.start_pod(release, is_healthy).await;
        if !is_consumer_first {
            self.declare(release).await;
        }
        tokio::time::sleep(DWELL).await;
        if is_healthy {
            self.stop_pods(self.pods.len() - 1).await;
        }
    }

    async fn declare(&mut self, release: &Release) {
        self.log.push(format!("  declare {release:?}"));
        let spec =
            json!({"subject": self.stage.subject(&self.name), "schema": text(&release.reads), "enforcement": "Block"});
        let consumer = self.stage.resource("SchemaConsumer", &self.name, spec);
        self.stage.apply(&with_spec(consumer, pods_of(&self.name, &release.label, 1))).await;
        self.declared = release.clone();
    }

    async fn start_pod(&mut self, release: &Release, is_healthy: bool) {
        let pod = format!("{}-{}", self.name.clone(), self.next_serial());
        self.log.push(format!("  start {pod} of {release:?}, healthy: {is_healthy}"));
        self.stage.create_pod(&pod, &self.name, &release.label).await;
        // A version from before this moment may break the new pod. That is what a late rollback does.
        self.check_new_versions().await;
        self.pods.push((pod.clone(), release.clone()));
        if is_healthy {
            self.stage.make_pod_ready(&pod).await;
        }
    }

    /// Stops the oldest pods.
    async fn stop_pods(&mut self, count: usize) {
        for _ in 0..count {
            self.check_new_versions().await;
            let (pod, _) = self.pods.remove(0);
            self.log.push(format!("  stop {pod}"));
            self.stage.delete_pod(&pod).await;
        }
    }

    async fn play_every_step(&mut self) {
        let mut steps = STEPS.to_vec();
        self.rng.shuffle(&mut steps);
        while let Some(step) = steps.pop() {
            self.take(step).await;
        }
    }

    async fn play_until_a_rollout_releases_a_change(&mut self) {
        for step in [Step::AddField, Step::RollOut, Step::RemoveField, Step::RollOut].repeat(20) {
            if self.releases_by_rollout > 0 {
                return;
            }
            self.take(step).await;
        }
    }

    /// The invariant. Every pod in the list has run since the last call.
    async fn check_new_versions(&mut self) {
        let texts = self.stage.registry.texts(&self.stage.subject(&self.name)).await;
        for new in texts.iter().skip(self.versions.len()).map(|text| fields_of(text)) {
            self.log.push(format!("  registered {new:?}"));
            let broken = self.pods.iter().find(|(_, release)| breaks(&release.reads, self.latest(), &new));
            assert!(broken.is_none(), "a version breaks {broken:?}:\n{}", self.log.join("\n"));
            self.versions.push(new);
        }
    }

    fn runs_declared(&self) -> bool {
        self.pods.iter().all(|(_, release)| release.reads == self.declared.reads)
    }

    /// Waits until the consumer and the Schema report what the pods call for.
    async fn settle(&mut self) {
        let (stage, log) = (self.stage, self.log.join("\n"));
        let is_rolled_out = self.runs_declared();
        let agrees = |consumer: &Snapshot| consumer.state("RolledOut") == if is_rolled_out { "True" } else { "False" };
        stage.until("SchemaConsumer", &self.name, &format!("as its pods are, after\n{log}"), TIMEOUT, agrees).await;
        self.check_new_versions().await;
        let is_harmless = self.spec.is_superset(self.latest());
        let may_register = is_harmless || (is_rolled_out && !breaks(&self.declared.reads, self.latest(), &self.spec));
        let is_held = |schema: &Snapshot| matches!(schema.reason(), "BreaksConsumers" | "WaitingForConsumers");
        let is_decided = |schema: &Snapshot| schema.is("Ready") || (!may_register && is_held(schema));
        stage.until("Schema", &self.name, &format!("decided, after\n{log}"), TIMEOUT, is_decided).await;
        self.check_new_versions().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn random_rollouts_never_break_a_running_pod() {
    let (seed, seconds) = (number("HISTORY_SEED", 1), number("HISTORY_SECONDS", 0));
    println!("HISTORY_SEED={seed}");
    let (world, fake) = (World::start("cluster-rollouts").await, Fake::start(Flavour::Confluent).await);
    let mut stages = Vec::new();
    for number in 0..2 {
        let stage = Stage::bare(&world, &format!("rollouts-{number}"), &fake.url()).await;
        let stage = stage.with_preset(Preset::alternating(number));
        stage.connect_and_wait(json!({})).await;
        stages.push(stage);
    }
    let start = Instant::now();
    let play = async |lane: u64| {
        let stage = &stages[lane as usize % stages.len()];
        let mut application = Application::start(stage, format!("app{lane}"), seed * APPLICATIONS + lane).await;
        application.play_every_step().await;
        while start.elapsed().as_secs() < seconds {
            application.play_every_step().await;
        }
        // A short random history may lack a change that waits for a rollout.
        if lane == 0 {
            application.play_until_a_rollout_releases_a_change().await;
        }
        application.releases_by_rollout
    };
    let restart = async {
        let mut rng = Rng::with_seed(seed);
        let mut restarts = 0;
        while restarts < MIN_RESTARTS || start.elapsed().as_secs() < seconds {
            restarts += 1;
            tokio::time::sleep(Duration::from_millis(rng.u64(8000..16_000))).await;
            world.restart_operator_with(&[], &[]).await;
        }
    };

    let (released, ()) = tokio::join!(futures::future::join_all((0..APPLICATIONS).map(play)), restart);

    println!("changes that a rollout released: {released:?}");
    assert!(released.iter().sum::<usize>() > 0, "no rollout released a change");
    for stage in stages {
        stage.end_without_vetting().await;
    }
}
