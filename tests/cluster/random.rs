//! Seeded random histories over 20 related subjects. `HISTORY_SEED` and `HISTORY_SECONDS` override the defaults.

use serde_json::{Value, json};

use super::fake::{Fake, Fault, Flavour};
use super::stage::Stage;
use super::world::{TIMEOUT, World};
use crate::harness::until;
use std::time::{Duration, Instant};

use std::collections::{BTreeMap, BTreeSet};

const SUBJECTS: usize = 20;
/// The first subjects are types that the others reference.
const SHARED: usize = 4;

/// Every text is unique through one field, so a repeated text is a doubled version.
struct History<'a> {
    stage: &'a Stage<'a>,
    fake: &'a Fake,
    rng: fastrand::Rng,
    edits: usize,
    /// The unique field of each existing Schema.
    declared: BTreeMap<usize, String>,
    /// Subjects whose Schema was deleted with SoftDelete in this round.
    released: BTreeSet<String>,
    seen: BTreeMap<(String, i64), (String, bool)>,
    is_down: bool,
}

fn name(at: usize) -> String {
    format!("s{at}")
}

fn is_soft_deleted(at: usize) -> bool {
    at >= SHARED && at.is_multiple_of(2)
}

impl History<'_> {
    fn text(&mut self, at: usize, kind: &str) -> (String, Value) {
        self.edits += 1;
        let marker = format!("{kind}_{}_", self.edits);
        let mut field = json!({"name": marker, "type": "int"});
        if kind != "breaking" {
            field["default"] = json!(0);
        }
        let mut fields = vec![field];
        if at >= SHARED && kind != "external" {
            fields.push(json!({"name": "shared", "type": ["null", name(at % SHARED)], "default": null}));
        }
        (marker, json!({"type": "record", "name": name(at), "fields": fields}))
    }

    async fn apply(&mut self, at: usize, kind: &str) {
        if !self.declared.contains_key(&at)
            && self.stage.api("Schema").get_opt(&name(at)).await.expect("a read").is_some()
        {
            return; // Still terminating.
        }
        let (marker, text) = self.text(at, kind);
        let policy = if is_soft_deleted(at) { "SoftDelete" } else { "Retain" };
        let mut fields = json!({"adoption": "Update", "compatibility": "BACKWARD", "deletionPolicy": policy});
        if at >= SHARED {
            fields["references"] = json!([{"name": name(at % SHARED), "schemaRef": {"name": name(at % SHARED)}}]);
        }
        self.stage.apply_schema(&name(at), &text.to_string(), fields).await;
        self.declared.insert(at, marker);
    }

    async fn step(&mut self, may_kill: bool) {
        let at = self.rng.usize(..SUBJECTS);
        let subject = self.stage.subject(&name(at));
        match self.rng.u8(..100) {
            0..50 => self.apply(at, "compatible").await,
            50..62 => self.apply(at, "breaking").await,
            62..74 if self.declared.remove(&at).is_some() => {
                self.released.extend(is_soft_deleted(at).then_some(subject));
                self.stage.api("Schema").delete(&name(at), &Default::default()).await.expect("it exists");
            }
            74..84 => {
                let body = json!({"schema": self.text(at, "external").1.to_string()});
                assert_eq!(self.fake.behind("POST", &format!("/subjects/{subject}/versions"), body).status, 200);
            }
            84..86 => drop(self.fake.behind("PUT", &format!("/config/{subject}"), json!({"compatibility": "NONE"}))),
            86..89 => self.fake.fail("POST /subjects/{}/versions", 1, Fault::DoneReset),
            89..91 if !self.is_down => {
                self.fake.stop();
                self.is_down = true;
            }
            91..94 if may_kill => self.stage.world.restart_operator_with(&[], &[]).await,
            _ => self.end_outage().await,
        }
        tokio::time::sleep(Duration::from_millis(self.rng.u64(..150))).await;
        self.check_versions();
    }

    async fn end_outage(&mut self) {
        if std::mem::take(&mut self.is_down) {
            self.fake.restart().await;
        }
    }

    fn check_versions(&mut self) {
        let store = self.fake.backup();
        let now: BTreeMap<_, _> = store
            .everything()
            .map(|(subject, it)| ((subject.clone(), it.version), (it.text.clone(), it.deleted)))
            .collect();
        for (key, before) in &self.seen {
            let is_kept = |it: &(String, bool)| it == before || it.0 == before.0 && self.released.contains(&key.0);
            assert!(now.get(key).is_some_and(is_kept), "{key:?} is lost");
        }
        let mut texts = BTreeSet::new();
        for (key, (text, _)) in &now {
            assert!(texts.insert(text), "{key:?} is doubled: {text}");
        }
        for subject in store.subjects.keys() {
            assert!(
                store.live(subject).skip(1).all(|it| !it.text.contains("breaking")),
                "{subject} has an incompatible version"
            );
        }
        self.seen = now;
    }

    /// Waits until every status is one that the registry's content explains.
    async fn converge(&mut self) {
        self.end_outage().await;
        self.fake.heal();
        until("convergence", TIMEOUT, async || (0..SUBJECTS).try_for_each(|at| self.is_converged(at))).await;
        self.check_versions();
        self.released.clear();
    }

    fn is_converged(&self, at: usize) -> Result<(), String> {
        let newest = |at| self.stage.record.newest("Schema", &name(at));
        let Some(marker) = self.declared.get(&at) else { return newest(at).map_or(Ok(()), |it| Err(it.to_string())) };
        let (store, subject) = (self.fake.backup(), self.stage.subject(&name(at)));
        let latest = store.latest(&subject).map_or("", |it| &it.text);
        let explained = self.stage.settled("Schema", &name(at), |it| match it.reason() {
            "InSync" => latest.contains(marker),
            "Incompatible" | "RefusedByEngine" => marker.starts_with("breaking"),
            "Drifted" | "NotLatest" => {
                latest.contains("external") && store.live(&subject).any(|it| it.text.contains(marker))
            }
            "DependencyNotReady" | "ReferenceNotFound" => newest(at % SHARED).is_none_or(|it| !it.is("Ready")),
            _ => false,
        });
        explained.map(drop).map_err(|it| format!("{it}\ndeclared {marker}, latest {latest}"))
    }
}

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |it| it.parse().expect("a number"))
}

async fn run(world: &World, seconds: u64, may_kill: bool, mut after_round: impl AsyncFnMut()) {
    let seed = setting("HISTORY_SEED", 1);
    println!("HISTORY_SEED={seed}");
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(world, "random", &fake.url()).await;
    stage.connect(json!({"driftCheckSeconds": 5})).await;
    let (edits, declared, released, seen, is_down) = Default::default();
    let mut history = History {
        stage: &stage,
        fake: &fake,
        rng: fastrand::Rng::with_seed(seed),
        edits,
        declared,
        released,
        seen,
        is_down,
    };
    let (start, mut rounds) = (Instant::now(), 0);
    while start.elapsed().as_secs() < setting("HISTORY_SECONDS", seconds) {
        for at in 0..SUBJECTS {
            history.apply(at, "compatible").await;
        }
        history.converge().await;
        for _ in 0..80 {
            history.step(may_kill).await;
        }
        history.converge().await;
        fake.clear_log();
        after_round().await;
        rounds += 1;
    }
    println!("{rounds} rounds, {} texts, {} versions", history.edits, history.seen.len());
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn random_histories_converge() {
    run(&World::start("cluster-random").await, 120, true, async || {}).await;
}

#[tokio::test]
#[ignore = "make test-soak"]
async fn memory_stays_flat() {
    let (world, mut samples) = (World::start("cluster-soak").await, Vec::new());
    world.restart_operator_with(&["--leader-elect"], &[("POD_NAMESPACE", crate::harness::chart::NAME)]).await;
    run(&world, 1200, false, async || samples.push(world.operator().await.memory() >> 10)).await;
    println!("resident KiB after each round: {samples:?}");
    assert!(
        samples[samples.len() - 1] * 100 <= samples[samples.len() / 2] * 110,
        "memory grew by more than 10% in the second half"
    );
}
