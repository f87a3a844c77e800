//! The slow tests: outages, crashes, random histories, generated repositories, chart upgrades and large fleets.
//!
//! `make test-stress` runs them.
//!
//! In CI, a large test runs just above the threshold that it exercises. Write such a number as `size(usual, full)`;
//! `FULL_SIZE=1` selects the second. A case that repeats a test with other settings may be left to `make test-long`.
//! A random history has a fixed seed in CI, and ends once it has played every kind of
//! event. `make test-random` plays longer ones with a new seed.
//!
//! The histories play every second case with the optional keys of `Preset::OptionalKeys`. `PRESET=defaults` or
//! `PRESET=keys` selects one set for a whole run.

mod apply_histories;
mod bindings;
mod chart_upgrades;
// Tests start in the order of their names, and these take minutes.
mod correction_histories;
mod crash;
mod duties;
mod gate;
mod histories;
mod id_histories;
mod idle;
mod interrupted_restores;
mod interrupted_writes;
mod late_histories;
mod layouts;
mod level_histories;
mod listings;
mod many_subjects;
mod new_policy;
mod ordinary_histories;
mod outage;
mod pipelines;
mod recreated_objects;
mod release_histories;
mod rollout_histories;
mod scale;

/// `make test-long` and `make test-random` set this variable.
fn is_full_size() -> bool {
    histories::variable("FULL_SIZE").is_some()
}

fn size(usual: usize, full: usize) -> usize {
    if is_full_size() { full } else { usual }
}
