//! Schemas get random edits, reverts and temporary levels, while the registry queues writes and stores them later in
//! any order. Each ends with its text and its level, needs no person, and blames nobody.
//!
//! `HISTORY_SEED` selects other histories.

use std::collections::BTreeSet;
use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::record;
use test_support::harness::{Preset, TIMEOUT, until};

use super::histories::number;
use crate::fixture::stage::Stage;
use crate::fixture::timings::SHORTEST_DRIFT_CHECK;
use crate::fixture::world::shared;

const SCHEMAS: usize = 8;
const MIN_OUTAGES: usize = 3;
/// They pass every level in any order. With the levels, they fit into `status.unansweredWrites`.
const FIELDS: [&str; 4] = ["id:int", "id:int a:int=0", "id:int a:int=0 b:int=0", "id:int c:int=0"];
const LEVELS: [Option<&str>; 4] = [None, None, Some("NONE"), Some("FULL")];

struct Declared {
    name: String,
    text: String,
    level: Option<&'static str>,
}

impl Declared {
    fn edit(&mut self, random: &mut Rng) {
        if random.bool() {
            self.text = record(&self.name, FIELDS[random.usize(..FIELDS.len())]);
        } else {
            self.level = LEVELS[random.usize(..LEVELS.len())];
        }
    }

    async fn is_in_force(&self, stage: &Stage<'_>) -> Result<(), String> {
        let subject = stage.subject(&self.name);
        let status =
            stage.settled("Schema", &self.name, |snapshot| snapshot.is("Ready")).map_err(|why| why.to_string())?;
        let latest = stage.registry.version(&subject, "latest").await.unwrap_or_default();
        let parsed = |text: &str| text.parse::<Value>().ok();
        let has_text = latest["schema"].as_str().and_then(parsed) == parsed(&self.text);
        let level = stage.registry.level(&subject).await;
        if has_text && level.as_deref() == self.level { Ok(()) } else { Err(format!("{latest}, {level:?}: {status}")) }
    }
}

async fn commit(stage: &Stage<'_>, all: &[Declared]) {
    for Declared { name, text, level } in all {
        stage.apply_schema(name, text, level.map_or(json!({}), |level| json!({"compatibility": level}))).await;
    }
    for declared in all {
        stage.until("Schema", &declared.name, "tried", TIMEOUT, |snapshot| snapshot.reason() != "Progressing").await;
    }
}

async fn converge(stage: &Stage<'_>, all: &[Declared]) {
    for declared in all {
        until(&format!("{} to converge", declared.name), TIMEOUT, async || declared.is_in_force(stage).await).await;
    }
}

#[tokio::test]
async fn random_late_writes_are_undone() {
    let mut random = Rng::with_seed(number("HISTORY_SEED", 1));
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, "late-histories", &fake.url()).await.with_preset(Preset::OptionalKeys);
    stage.set_timings(|timings| timings.drift_check = Some(Duration::from_secs(3)));
    stage.connect_and_wait(json!({"identity": stage.namespace, "driftCheckSeconds": SHORTEST_DRIFT_CHECK})).await;
    let first = |name: String| Declared { text: record(&name, FIELDS[0]), name, level: None };
    let mut all: Vec<_> = (0..SCHEMAS).map(|number| first(format!("s{number}"))).collect();
    commit(&stage, &all).await;
    converge(&stage, &all).await;

    let mut late_methods = BTreeSet::new();
    for outage in 1.. {
        fake.queue_writes();
        for _ in 0..2 {
            all.iter_mut().for_each(|declared| declared.edit(&mut random));
            commit(&stage, &all).await;
        }
        fake.heal();
        // The queued writes race the retries, or follow them.
        if outage % 2 == 1 {
            converge(&stage, &all).await;
        }
        late_methods.extend(fake.store_queued(|queued| random.shuffle(queued)).into_iter().map(|write| write.method));
        converge(&stage, &all).await;
        if outage >= MIN_OUTAGES && late_methods.iter().eq(["DELETE", "POST", "PUT"]) {
            break;
        }
    }

    for snapshot in stage.record.all() {
        assert!(!snapshot.is("Stalled") && !snapshot.message().contains("another client"), "{snapshot}");
    }
    stage.end().await;
}
