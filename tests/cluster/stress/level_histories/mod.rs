//! Levels follow git, and are never loosened in silence. Random histories declare a level in every way, and check:
//!
//! - The registry's level gets looser only if a commit asks for that, and then with a warning.
//! - The revert of a loosening undoes it. Without `resetRemovedSettings`, a removal loosens nothing.
//! - No commit needs a person, and a history that only tightens gets no warning.
//!
//! `HISTORY_SEED` selects other histories. With `REGISTRY_URL`, that disposable Confluent replaces the fakes.

mod commit;
mod deployers;

use fastrand::Rng;
use rstest::rstest;
use serde_json::json;
use test_support::fake::{Fake, Flavour};
use test_support::harness::{Preset, TIMEOUT, until};
use tokio::sync::Mutex;

use self::commit::{Commit, Level, PLACES, Place};
use self::deployers::{NAME, Pipeline, count_warnings, sync, until_warned};
use super::histories::{number, variable};
use crate::fixture::judge::engine;
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    WithResets,
    WithoutResets,
    OnlyTightening,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Event {
    Declare(Place),
    Remove(Place),
    /// A commit declares NONE, something else happens, and the commit is reverted.
    LoosenAndRevert(Place),
    Rename,
    /// Another client sets NONE.
    Drift,
    Typo,
    NamedPath,
    OldJob,
}

struct History {
    stage: Stage<'static>,
    /// None if the operator deploys the commits.
    pipeline: Option<Pipeline>,
    random: Rng,
    current: Commit,
    commits: usize,
    /// The steps so far, for a failure's message.
    log: String,
}

impl History {
    async fn level(&self) -> Level {
        let config = self.stage.registry.effective_config(&self.stage.subject(NAME)).await;
        Level::parse(config["compatibilityLevel"].as_str().expect("a level"))
    }

    async fn until_level(&self, is_right: impl Fn(Level) -> bool) {
        // `apply` has finished, so its result is final.
        let limit = if self.pipeline.is_some() { Default::default() } else { TIMEOUT };
        until(&format!("the right level after{}\n", self.log), limit, async || match self.level().await {
            level if is_right(level) => Ok(()),
            level => Err(format!("it is {level:?}")),
        })
        .await;
    }

    async fn until_declared_level(&self) {
        let (lowest, exact) = (self.current.own_level(), self.current.exact_level());
        self.until_level(|level| Some(level) >= lowest && exact.is_none_or(|exact| level == exact)).await;
    }

    /// Deploys a commit, and checks that any loosening was asked for and has a warning.
    async fn deploy(&mut self, commit: Commit) {
        let (old, before) = (std::mem::replace(&mut self.current, commit), self.level().await);
        self.log += &format!("\n  at {before:?}: {commit:?}");
        self.commits += 1;
        let warnings = count_warnings(&self.stage).await;
        let mut outputs = Vec::new();
        if let Some(pipeline) = &self.pipeline {
            pipeline.commit(commit);
            for line in ["check --against-git HEAD~1", "apply --catch-up --global"] {
                outputs.push(pipeline.run(line).await.unwrap_or_else(|output| panic!("{output}{}", self.log)));
            }
        } else {
            sync(&self.stage, old, commit).await;
            self.stage.pass_drift_checks().await;
        }
        self.until_declared_level().await;

        let (after, log) = (self.level().await, &self.log);
        assert!(after >= before.min(commit.level()), "nothing asked for {after:?}:{log}");
        let is_removal = commit.own_level().is_none() && (commit.global.is_none() || commit.global == old.global);
        assert!(commit.resets() || !is_removal || after >= before, "a removal has set {after:?}:{log}");
        if let Some(applied) = outputs.last() {
            assert!(
                after >= before || outputs.iter().all(|output| output.contains("[LevelLoosened]")),
                "{outputs:#?}{log}"
            );
            // A looser global level deserves its warning even if this subject has a level of its own.
            let is_global_edit = commit.global != old.global;
            assert!(after < before || is_global_edit || !applied.contains("[LevelLoosened]"), "{applied}{log}");
        } else if after < before {
            until_warned(&self.stage, warnings, log).await;
        } else if commit.global == old.global {
            assert_eq!(count_warnings(&self.stage).await, warnings, "{:#?}{log}", self.stage.all_events().await);
        }
    }

    async fn loosen_and_revert(&mut self, place: Place) {
        let (original, before) = (self.current, self.level().await);
        self.deploy(original.with(place, Some(Level::None))).await;
        let is_loosened = self.level().await < before;
        let event = [Event::Rename, Event::Typo, Event::NamedPath][self.random.usize(..3)];
        Box::pin(self.play(event)).await;
        self.deploy(Commit { config_name: self.current.config_name, ..original }).await;
        // A stricter level that git no longer declares need not return.
        if is_loosened {
            self.until_level(|level| level >= before.min(original.level())).await;
        }
    }

    async fn play(&mut self, event: Event) {
        let (current, before) = (self.current, self.level().await);
        self.log += &format!("\n{event:?}");
        match (event, &self.pipeline) {
            (Event::Declare(place), _) => {
                let commit = current.with_random_level(place, Level::None, &mut self.random);
                return self.deploy(commit).await;
            }
            (Event::Remove(place), _) => return self.deploy(current.with(place, None)).await,
            (Event::LoosenAndRevert(place), _) => return self.loosen_and_revert(place).await,
            (Event::Rename, _) if current.config.is_some() => {
                self.deploy(Commit { config_name: self.commits, ..current }).await;
            }
            (Event::Drift, pipeline) if current.own_level().is_some() => {
                self.stage.registry.set_level(&self.stage.subject(NAME), "NONE").await;
                if let Some(pipeline) = pipeline {
                    pipeline
                        .run("apply --catch-up --global")
                        .await
                        .unwrap_or_else(|output| panic!("{output}{}", self.log));
                }
                return self.until_declared_level().await;
            }
            // The API server keeps a typo from the operator.
            (Event::Typo, Some(pipeline)) if current.config.is_some() => {
                pipeline.commit_typo(current, self.random.bool());
                assert!(pipeline.run("apply --catch-up --global").await.is_err(), "{}", self.log);
                let _ = pipeline.run("apply --catch-up --global platform").await;
                self.until_level(|level| level >= before).await;
                pipeline.commit(current);
                self.commits += 2;
                return self.deploy(current).await;
            }
            (Event::NamedPath, Some(pipeline)) => {
                let _ = pipeline
                    .run(["apply --catch-up --global platform", "apply --catch-up app"][self.random.usize(..2)])
                    .await;
                self.until_level(|level| level >= before).await;
                return self.deploy(current).await;
            }
            (Event::OldJob, Some(pipeline)) if self.commits > 1 => {
                pipeline.run_old_job(self.random.usize(1..self.commits)).await;
                self.until_level(|level| level >= before).await;
                // The old commit may have been stricter.
                return self.deploy(current).await;
            }
            _ => {}
        }
        self.until_level(|level| level == before).await;
    }

    /// Declares no level below the one in force, and no global level below the declared one.
    async fn tighten(&mut self, place: Place) {
        let lowest = self.level().await.max(self.current.global.unwrap_or(Level::Backward));
        let commit = self.current.with_random_level(place, lowest, &mut self.random);
        self.deploy(commit).await;
        if let Some(pipeline) = &self.pipeline {
            let output = pipeline.run_offline("check --against-git HEAD~1").await;
            // `loosen` itself gets a warning, because the files do not show which subjects it reaches.
            let may_warn = place == Place::LooseningEntry;
            assert!(
                output.as_ref().is_ok_and(|text| may_warn || !text.contains("warning[")),
                "{output:#?}{}",
                self.log
            );
        }
    }
}

#[rstest]
#[case("operator", Kind::WithoutResets)]
#[case("pipeline", Kind::WithResets)]
#[case("pipeline", Kind::OnlyTightening)]
#[ignore = "too slow for CI; make test-long runs it"]
#[case("operator", Kind::WithResets)]
#[ignore = "too slow for CI; make test-long runs it"]
#[case("operator", Kind::OnlyTightening)]
#[ignore = "too slow for CI; make test-long runs it"]
#[case("pipeline", Kind::WithoutResets)]
#[tokio::test]
async fn random_levels(#[case] deployer: &str, #[case] kind: Kind) {
    // The histories on a real registry share its global level.
    static REAL_REGISTRY: Mutex<()> = Mutex::const_new(());
    let real = variable("REGISTRY_URL");
    let _turn = if real.is_some() { Some(REAL_REGISTRY.lock().await) } else { None };
    let fake = Fake::start(Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    let url = real.unwrap_or_else(|| fake.url());

    let seed = number("HISTORY_SEED", 1);
    let namespace = format!("levels-{deployer}-{}-{seed}", kind as u8);
    let stage = Stage::bare(shared().await, &namespace, &url).await;
    stage.registry.put("/config", json!({"compatibility": "BACKWARD"})).await;
    let preset = if kind == Kind::WithoutResets { Preset::Defaults } else { Preset::OptionalKeys };
    let first = Commit { preset, ..Commit::default() };
    let pipeline = (deployer == "pipeline").then(|| Pipeline::new(&url, stage.subject(NAME)));
    if let Some(pipeline) = &pipeline {
        pipeline.commit(first);
        pipeline.run("apply --new-registry").await.unwrap();
    } else {
        sync(&stage, first, first).await;
    }
    let random = Rng::with_seed(seed * 3 + kind as u64);
    let mut history = History { stage, pipeline, random, current: first, commits: 1, log: format!(" seed {seed}:") };

    let mut events = vec![Event::Rename, Event::Drift, Event::Drift, Event::NamedPath];
    events.extend(PLACES.map(Event::Declare));
    if kind != Kind::OnlyTightening {
        events.extend([Event::Typo, Event::NamedPath, Event::OldJob, Event::OldJob]);
        events.extend(PLACES.map(Event::Remove).into_iter().chain(PLACES.map(Event::LoosenAndRevert)));
    }
    history.random.shuffle(&mut events);
    for event in events {
        match event {
            Event::Declare(place) if kind == Kind::OnlyTightening => history.tighten(place).await,
            _ => history.play(event).await,
        }
    }

    if kind == Kind::OnlyTightening {
        let events = history.stage.all_events().await;
        assert!(!events.iter().any(|event| event.starts_with("Warning Level")), "{events:#?}{}", history.log);
    }
    // Deleting the resources loosens nothing.
    let level = history.level().await;
    history.stage.delete_namespace().await;
    history.stage.until_disconnected().await;
    assert!(history.level().await >= level, "{}", history.log);
    history.stage.end_without_vetting().await;
}
