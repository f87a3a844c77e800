//! Generators of small schemas and changes for property tests.
//!
//! Each produces a shrinkable model that can be rendered in several equivalent ways.

#![allow(dead_code, reason = "each test uses a part")]

pub mod avro;
pub mod json;
pub mod protobuf;

use std::fmt::Debug;

use proptest::strategy::Strategy;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

/// Checks a property on `cases` generated values. PROPERTY_SEED overrides the fixed seed, and PROPERTY_TIMES multiplies
/// the count.
pub fn for_all<S>(cases: u32, values: S, property: impl Fn(&S::Value) -> Result<(), String>)
where
    S: Strategy,
    S::Value: Debug,
{
    let number = |name| std::env::var(name).ok().and_then(|value| value.parse::<u32>().ok());
    let mut seed = [7; 32];
    seed[..4].copy_from_slice(&number("PROPERTY_SEED").unwrap_or(1).to_le_bytes());
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &seed);
    let cases = cases * number("PROPERTY_TIMES").unwrap_or(1);
    let config = Config { cases, failure_persistence: None, max_shrink_iters: 4_000, ..Config::default() };
    let mut runner = TestRunner::new_with_rng(config, rng);
    let failed = runner.run(&values, |value| property(&value).map_err(proptest::test_runner::TestCaseError::fail));
    let reported = failed.err().map(|error| error.to_string());
    assert!(reported.is_none(), "{}", reported.unwrap_or_default());
}

/// The element at `at` modulo the length.
pub fn around<T>(all: &[T], at: u16) -> Option<&T> {
    all.get(usize::from(at).checked_rem(all.len())?)
}

/// `at` modulo the length.
pub fn place<T>(all: &[T], at: u16) -> Option<usize> {
    usize::from(at).checked_rem(all.len())
}

/// Shuffles a list deterministically, seeded by `order`.
pub fn shuffle<T>(all: &mut [T], order: u64) {
    fastrand::Rng::with_seed(order).shuffle(all);
}
