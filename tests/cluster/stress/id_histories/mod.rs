//! Seeded random histories of lost and restored schema ids, in which a user follows the product's messages.
//!
//! [`steps`] draws independent episodes from the seed, and [`episode`] plays one. The operator and the commands reach the
//! registry through a [`gateway`], and losses happen in its [`storage`]. The [`oracle`] knows which ids must survive,
//! without using the product's code. [`journal::Invariant`] lists what is checked. Some episodes begin with a node that
//! lags, and then lose the respelled texts that were edited meanwhile.
//!
//! `HISTORY_SEED`, `HISTORY_SECONDS` and `HISTORY_EPISODE` override the defaults. `HISTORY_STORAGE` names a command
//! that controls a real Confluent, to use instead of the fake. No node lags then.
//!
//! A run lasts at least `HISTORY_SECONDS`, and until every action and invariant has been exercised. A failure prints
//! the episode's steps, and the variables that play only that episode.
//!
//! ```text
//! HISTORY_SEED=7 HISTORY_SECONDS=600 cargo test --test cluster random_id_histories -- --nocapture
//! ```

mod advice;
mod contents;
mod episode;
mod gateway;
mod journal;
mod oracle;
mod steps;
mod storage;
mod texts;

use std::time::Instant;

use test_support::harness::S3;

use super::histories::{number, variable};
use crate::fixture::world::World;
use episode::Episode;
use journal::Journal;
use steps::Generator;
use storage::Storage;

/// The run continues until everything is exercised, for at most this many episodes.
const EPISODES_TO_EXERCISE_ALL: usize = 60;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn random_id_histories_keep_the_invariants() {
    let seed = number("HISTORY_SEED", 1);
    let seconds = number("HISTORY_SECONDS", 0);
    let only_episode = variable("HISTORY_EPISODE").map(|_| number("HISTORY_EPISODE", 0));
    println!("HISTORY_SEED={seed}");
    let Some(store) = S3::start("s3-id-histories").await else { return };
    let world = World::start("cluster-id-histories").await;
    let mut storage = Storage::start(variable("HISTORY_STORAGE")).await;
    let mut journal = Journal::new(seed);
    let mut scripts = Generator::new(seed);

    if let Some(number) = only_episode {
        let script = scripts.find(|script| script.number == number).expect("the episodes never end");
        return Episode::play(&script, &world, &store, &mut storage, &mut journal).await;
    }
    let start = Instant::now();
    for (played, script) in scripts.enumerate() {
        let is_exercised = journal.unexercised().is_empty() || played >= EPISODES_TO_EXERCISE_ALL;
        if is_exercised && start.elapsed().as_secs() >= seconds {
            break;
        }
        Episode::play(&script, &world, &store, &mut storage, &mut journal).await;
    }
    println!("{}", journal.counts());
    let unexercised = journal.unexercised();
    assert!(unexercised.is_empty(), "never exercised: {unexercised:?}");
}
