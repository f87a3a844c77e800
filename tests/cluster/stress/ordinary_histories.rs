//! In random histories without a loss or a break, every change is registered without a person, and nothing alarms.
//!
//! `HISTORY_SEED` selects another history. With `REGISTRY_URL`, it runs on that empty registry, without compactions.

use std::collections::BTreeMap;

use fastrand::Rng;
use serde_json::json;
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::record;
use test_support::harness::{Preset, S3, TIMEOUT, s3};

use super::histories::{number, variable};
use crate::backup::operator::spec;
use crate::backup::support::{add, hard_delete};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

#[derive(Clone, Copy, Debug)]
enum Event {
    Create,
    Edit,
    /// An application registers a transient subject, and purges it after a backup.
    Purge,
    /// A Schema is created, and deleted with `deletionPolicy: HardDelete`.
    HardDelete,
    Compact,
    Restart,
    /// All resources are created again with the other preset, and git is two fields ahead of the registry.
    Rebuild,
}

const EVENTS: [Event; 7] =
    [Event::Create, Event::Edit, Event::Purge, Event::HardDelete, Event::Compact, Event::Restart, Event::Rebuild];
const ROUNDS: usize = 4;

struct History<'a> {
    stage: Stage<'a>,
    store: S3,
    fake: Fake,
    random: Rng,
    /// The number of optional fields of each Schema.
    sizes: Vec<usize>,
    /// The number of versions that the Schemas have registered.
    versions: i64,
    registry_edits: u32,
    rebuilds: u64,
}

impl History<'_> {
    /// Edits the registry resource, which causes a backup, and waits for that.
    async fn back_up(&mut self, other_versions: i64) {
        self.registry_edits += 1;
        let mut fields = spec(&self.store, 2 + self.registry_edits % 2);
        fields["transientSubjects"] = json!(["*-changelog-*"]);
        self.stage.connect(fields).await;
        let versions = self.versions + other_versions;
        let is_done = |found: &Snapshot| found.object["status"]["backup"]["versions"] == versions || is_alarming(found);
        self.stage.until("SchemaRegistry", "default", "backed up", TIMEOUT, is_done).await;
    }

    async fn apply(&self, position: usize) {
        let name = format!("s{position}");
        let fields: String = (0..self.sizes[position]).map(|field| format!(" f{field}:int=0")).collect();
        let text = record(&name, &format!("id:int{fields}"));
        self.stage.apply_schema(&name, &text, json!({"adoption": "IfAdditive"})).await;
        let decided = self.stage.until_decided("Schema", &name).await;
        assert!(decided.is("Ready"), "{decided}");
    }

    /// Adds fields to one Schema in git, and returns its position.
    fn grow(&mut self, fields: usize) -> usize {
        let position = self.random.usize(..self.sizes.len());
        self.sizes[position] += fields;
        self.versions += 1;
        position
    }

    async fn play(&mut self, event: Event, name: &str) {
        match event {
            Event::Create => {
                self.sizes.push(0);
                self.versions += 1;
                self.apply(self.sizes.len() - 1).await;
            }
            Event::Edit => {
                let position = self.grow(1);
                self.apply(position).await;
            }
            Event::Purge => {
                let subject = format!("{name}-changelog-value");
                self.back_up(0).await;
                add(&self.stage.registry, &subject, name, "id:int").await;
                self.back_up(1).await;
                hard_delete(&self.stage.registry, &subject, 1).await;
                self.back_up(0).await;
            }
            Event::HardDelete => {
                self.stage.apply_schema(name, &record(name, "id:int"), json!({"deletionPolicy": "HardDelete"})).await;
                self.stage.until_version(name, 1).await;
                self.back_up(1).await;
                self.stage.delete("Schema", name).await;
            }
            Event::Compact => self.fake.compact(),
            Event::Restart => {
                self.stage.world.kill_operator().await;
                self.stage.world.start_operator_again().await;
            }
            Event::Rebuild => {
                self.stage.kubectl("delete rschema,rregistry --all").await;
                self.rebuilds += 1;
                self.stage.preset = Preset::alternating(self.rebuilds);
                self.back_up(0).await;
                self.grow(2);
                for position in 0..self.sizes.len() {
                    self.apply(position).await;
                }
            }
        }
    }
}

/// Whether a resource is in a state that one of the chart's alerts counts.
fn is_alarming(resource: &Snapshot) -> bool {
    resource.is("Stalled") || resource.state("IdsIntact") == "False"
}

#[tokio::test]
async fn ordinary_events_need_no_person() {
    let seed = number("HISTORY_SEED", 1);
    let Some(store) = S3::start("s3-ordinary").await else { return };
    let world = World::lease("ordinary").await;
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(&world, "ordinary", &variable("REGISTRY_URL").unwrap_or(fake.url())).await;
    let stage = stage.with_preset(Preset::alternating(0));
    stage.apply_secret("store", json!(BTreeMap::from(s3::KEYS))).await;
    let random = Rng::with_seed(seed);
    let mut history =
        History { stage, store, fake, random, sizes: Vec::new(), versions: 0, registry_edits: 0, rebuilds: 0 };
    history.back_up(0).await;
    let mut events = EVENTS.repeat(ROUNDS);
    history.random.shuffle(&mut events);

    for (step, event) in [&[Event::Create], &events[..], &[Event::Create]].concat().into_iter().enumerate() {
        println!("HISTORY_SEED={seed}, step {step}: {event:?}");
        history.play(event, &format!("step{step}")).await;
        for resource in history.stage.record.all() {
            assert!(!is_alarming(&resource), "{resource}");
        }
    }
    history.stage.end_without_vetting().await;
}
