//! Plays the rounds of a history.

mod observe;
mod perform;

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use serde_json::json;
use test_support::harness::{TIMEOUT, until};

use super::actions::{Change, with};
use super::gateway::{Gateway, Write};
use super::invariants::plan::Prediction;
use super::invariants::{Fleet, Invariant, consumers, rounds, settings, status};
use super::journal::Journal;
use super::model::Model;
use super::registry::State;
use super::steps::{Kind, Round, Step};
use super::subjects::{Context, Resource, Scope, Subject};
use crate::fixture::plain::Plain;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

/// The shortest drift check interval that a SchemaRegistry allows.
const DRIFT_CHECK: Duration = Duration::from_secs(5);

pub struct Runner<'world> {
    pub journal: Journal,
    stage: Stage<'world>,
    gateway: Gateway,
    model: Model,
    /// The registry after the last write that was checked.
    state: State,
    settings: settings::Oracle,
    statuses: status::Oracle,
    steps: usize,
    round: Observed,
}

/// The observations of the current round.
#[derive(Default)]
struct Observed {
    is_storm: bool,
    /// The operator's writes.
    writes: Vec<Write>,
    /// The scopes that had a copy which differed from its source.
    lagging: BTreeSet<Scope>,
    /// How many versions another client registered during a storm.
    raced: BTreeMap<Subject, usize>,
}

impl<'world> Runner<'world> {
    pub async fn start(world: &'world World, url: &str, seed: u64) -> Runner<'world> {
        let registry = Plain::new(url);
        let subjects = registry.get("/subjects?deleted=true").await;
        assert!(subjects == json!([]), "a history needs an empty registry that nobody uses; this one has {subjects}");
        let stage = Stage::bare(world, "histories", url).await.with_real_timings();
        // No write arrives late here, so a round need not sit out the real wait for one.
        stage.set_timings(|timings| timings.late_write_window = timings.readback_timeout);
        // The model knows nothing of caches, so it must hold without them too.
        stage.set_timings(|timings| timings.keeps_caches = seed.is_multiple_of(2));
        let gateway = Gateway::start(registry).await;
        let (journal, model, state) = (Journal::new(seed), Model::new(seed), gateway.take_writes().await.1);
        let (settings, statuses, round) = Default::default();
        let mut runner = Runner { journal, stage, gateway, model, state, settings, statuses, steps: 0, round };
        runner.settings.converge(&runner.state);
        for context in Context::ALL {
            // A slow machine must not turn a write into a timeout.
            let limits = json!({"requestsPerSecond": 1000, "timeoutSeconds": 120});
            let spec =
                json!({"urls": [runner.gateway.url()], "limits": limits, "driftCheckSeconds": DRIFT_CHECK.as_secs()});
            let spec = runner.model.preset(context).spec("SchemaRegistry", spec);
            let name = (context != Context::Default).then(|| context.name());
            runner.apply(Resource::Registry(context), with(spec, "context", json!(name))).await;
        }
        runner.converge().await;
        runner
    }

    pub async fn play(&mut self, round: &Round) {
        self.journal.note(format_args!("{:?} round", round.kind));
        self.round = Observed { is_storm: round.kind == Kind::Storm, ..Observed::default() };
        self.note_lagging();
        let held = consumers::Held::of(self.fleet());
        match round.kind {
            Kind::Planned => self.play_planned(&round.steps).await,
            Kind::Quiet => self.play_quiet(&round.steps).await,
            Kind::Foreign | Kind::Storm => self.play_in_turn(&round.steps).await,
        }
        let fleet = Fleet { stage: &self.stage, model: &self.model, state: &self.state };
        rounds::check_stale(fleet, &mut self.journal);
        held.count_outcomes(fleet, &mut self.journal);
        self.model.converge(|it| self.stage.record.newest(it.kind(), &it.name()).is_some());
        self.settings.converge(&self.state);
    }

    /// Reads the registry afresh, in case a write changed a subject that it did not name.
    pub async fn end(mut self) {
        self.gateway.begin_outage();
        let (fresh, known) = (State::read(&self.stage.registry).await, self.state.clone());
        self.check_writes().await;
        for scope in Scope::all().filter(|it| known.at(*it) == self.state.at(*it)) {
            let (logged, found) = (known.at(scope), fresh.at(scope));
            self.journal.check(Invariant::VersionsAreKept, logged == found, || {
                format!("{scope} was {logged:?}, and is {found:?}")
            });
        }
        self.stage.end_without_vetting().await;
    }

    async fn play_planned(&mut self, steps: &[Step]) {
        let prepared: Vec<_> = steps.iter().map(|step| (*step, self.prepare(*step))).collect();
        let changes: Vec<_> = prepared.iter().flat_map(|(_, it)| it).collect();
        let prediction = Prediction::of(&changes, self.fleet(), &self.gateway.url()).await;
        let deleted = changes.iter().filter_map(|it| if let Change::Delete(it, _) = it { Some(*it) } else { None });
        let deleted: Vec<_> = deleted.filter(|it| !it.is_consumer() && self.fleet().is_in_sync(*it)).collect();
        let before = self.state.clone();
        for (step, changes) in prepared {
            self.perform(step, changes).await;
        }
        self.converge().await;
        let fleet = Fleet { stage: &self.stage, model: &self.model, state: &self.state };
        prediction.check(&self.round.writes, &self.round.lagging, fleet, &mut self.journal);
        for resource in deleted {
            rounds::check_deletion(resource, &before, fleet, &mut self.journal);
        }
    }

    async fn play_quiet(&mut self, steps: &[Step]) {
        let (start, reads, mut recreated) = (Instant::now(), self.gateway.reads(), Vec::new());
        for step in steps {
            let changes = self.prepare(*step);
            if let [Change::Recreate(resource, _)] = changes[..] {
                if !rounds::can_be_recreated_quietly(resource, self.fleet()) {
                    continue;
                }
                recreated.push(resource);
            }
            self.perform(*step, changes).await;
        }
        until("a drift check", TIMEOUT, async || {
            let is_over = start.elapsed() > DRIFT_CHECK.mul_f32(1.2) && self.gateway.reads() > reads;
            is_over.then_some(()).ok_or("the operator reads nothing")
        })
        .await;
        self.converge().await;
        let fleet = Fleet { stage: &self.stage, model: &self.model, state: &self.state };
        rounds::check_quiet(&self.round.writes, &recreated, &self.round.lagging, fleet, &mut self.journal);
    }

    async fn play_in_turn(&mut self, steps: &[Step]) {
        for step in steps {
            let changes = self.prepare(*step);
            self.perform(*step, changes).await;
            if self.round.is_storm {
                // A varying pause lets the next step hit the operator at any point of its work.
                tokio::time::sleep(Duration::from_millis(step.seed % 150)).await;
            }
        }
        self.gateway.heal().await;
        self.converge().await;
    }

    fn fleet(&self) -> Fleet<'_> {
        Fleet { stage: &self.stage, model: &self.model, state: &self.state }
    }
}
