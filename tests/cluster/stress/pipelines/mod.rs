//! Random histories of a repository whose pipeline runs `apply`.
//!
//! A history plays a shuffled list of [`events`] in a [`repository`]. Its commits are deployed by the [`commands`] or by
//! the [`jobs`] of the pipeline guide, and each of those two modules lists what it requires of a run.
//!
//! `HISTORY_SEED` selects other histories, and further ones are played until `HISTORY_SECONDS` have passed. With
//! `REGISTRY_URL`, the jobs use that registry.

mod commands;
mod events;
mod jobs;
mod repository;

use std::time::Instant;

use fastrand::Rng;
use rstest::rstest;
use test_support::fake::{Fake, Flavour};
use test_support::harness::Preset;

use self::events::{CONFLICTS, Event, TAG_ACCIDENTS};
use self::repository::{Project, Repository};
use super::histories::{number, variable};
use super::size;
use crate::cli::apply::registry;
use crate::fixture::plain::Plain;

const APPLIED_REF: &str = "refs/applied/production";

/// How the commits reach the registry.
#[derive(Clone, Copy, PartialEq)]
enum Pipeline {
    /// `apply --catch-up`, which learns from the registry what it has applied.
    WithoutRef,
    /// `apply --applied-ref`.
    WithRef,
    /// The guide's jobs and the Action, in turn.
    Jobs,
}

struct History {
    random: Rng,
    repository: Repository,
    pipeline: Pipeline,
    fake: Fake,
    /// The fake, unless the jobs use a real registry.
    registry: Plain,
    /// Keeps the subjects apart from those of other histories on a real registry.
    prefix: String,
    /// The newest commit at which the commands have succeeded.
    applied: usize,
    jobs_run: usize,
    /// Makes the names of fields, tags and subjects unique.
    names: usize,
}

impl History {
    async fn start(seed: u64, pipeline: Pipeline, flavour: Flavour, project: Project) -> History {
        let fake = registry(flavour).await;
        let (url, prefix) = match variable("REGISTRY_URL") {
            Some(url) if pipeline == Pipeline::Jobs => (url, format!("pipeline-{}-", fastrand::u32(..))),
            _ => (fake.url(), String::new()),
        };
        let texts = ["a", "b"].map(|name| (format!("{prefix}{name}-value"), "id:string".to_owned()));
        let mut history = History {
            random: Rng::with_seed(seed),
            repository: Repository::new(project, texts.into()),
            pipeline,
            fake,
            registry: Plain::new(&url),
            prefix,
            applied: 0,
            jobs_run: 0,
            names: 0,
        };
        history.repository.tag_commit("v0".to_owned(), 0);
        history.apply_to_a_new_registry().await;
        history
    }

    fn new_number(&mut self) -> usize {
        self.names += 1;
        self.names
    }
}

async fn play_histories(case: u64, pipeline: Pipeline, flavour: Flavour, project: Project, events: &[Event]) {
    let start = Instant::now();
    for seed in number("HISTORY_SEED", 0).. {
        println!("HISTORY_SEED={seed}");
        let mut history = History::start(seed * 100 + case, pipeline, flavour, project.clone()).await;
        let mut events = events.repeat(size(1, 2));
        history.random.shuffle(&mut events);
        for event in events {
            println!("{event:?} at commit {}", history.repository.head());
            history.play(event).await;
        }
        if pipeline == Pipeline::Jobs {
            history.end_with_losses().await;
        } else {
            history.play(Event::ApplyMain).await;
            assert!(history.applied > 0, "every run was refused");
        }
        if pipeline == Pipeline::WithRef {
            history.end_with_skipped_releases().await;
        }
        if start.elapsed().as_secs() >= number("HISTORY_SECONDS", 0) {
            break;
        }
    }
}

#[rstest]
#[case(1, Flavour::Confluent, Preset::Defaults, None)]
#[ignore = "too slow for CI; make test-long runs it"]
#[case(2, Flavour::Karapace, Preset::OptionalKeys, None)]
#[ignore = "too slow for CI; make test-long runs it"]
#[case(3, Flavour::Confluent, Preset::OptionalKeys, Some(0))]
#[case(4, Flavour::Karapace, Preset::OptionalKeys, Some(0))]
#[tokio::test]
async fn apply_does_what_plan_has_shown(
    #[case] case: u64,
    #[case] flavour: Flavour,
    #[case] preset: Preset,
    #[case] releases_from: Option<usize>,
) {
    let project = Project { preset, releases_from, level: Some("FULL"), ..Project::default() };
    play_histories(case, Pipeline::WithoutRef, flavour, project, CONFLICTS).await;
}

#[rstest]
#[case(5, Flavour::Confluent, 0)]
#[ignore = "too slow for CI; make test-long runs it"]
#[case(6, Flavour::Karapace, 0)]
#[case(7, Flavour::Karapace, 5)]
#[tokio::test]
async fn each_release_is_registered_or_reported(
    #[case] case: u64,
    #[case] flavour: Flavour,
    #[case] releases_from: usize,
) {
    let project = Project { releases_from: Some(releases_from), ..Project::default() };
    play_histories(case, Pipeline::WithRef, flavour, project, TAG_ACCIDENTS).await;
}

#[tokio::test]
async fn newest_job_succeeds_unless_its_record_is_false() {
    let preset = Preset::alternating(number("HISTORY_SEED", 0));
    let project = Project { preset, level: Some("FULL_TRANSITIVE"), replaces_fields: true, ..Project::default() };
    play_histories(8, Pipeline::Jobs, Flavour::Confluent, project, &jobs::INCIDENTS.map(Event::PullRequest)).await;
}
