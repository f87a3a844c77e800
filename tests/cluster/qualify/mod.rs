//! Runs the behaviour suite on an empty registry, and leaves it empty. `make test-registry` starts it.
//!
//! The tests run in child processes, so that the clean-up also follows a failure or an interruption.

pub mod cleanup;
pub mod proxy;
mod repeats;
mod restore;
mod runner;

use std::io::Write;
use std::path::Path;

use serde_json::json;
use test_support::fake::{Deployment, Fake, Flavour};

use crate::fixture::control_planes::ControlPlane;
use crate::fixture::judge::engine;
use crate::fixture::orders::V1;
use crate::fixture::plain::Plain;
use cleanup::Initial;
use proxy::Proxy;
use runner::Results;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make test-registry"]
async fn any_registry() {
    let variable = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
    let url = variable("REGISTRY_URL").expect("set REGISTRY_URL to the URL of an empty registry");
    let (filter, recording) = (variable("ONLY").unwrap_or_default(), variable("RECORD"));
    let mut tests = runner::behaviour_tests().await;
    tests.retain(|test| test.contains(&filter));
    match run(&url, tests, recording.as_deref().map(Path::new)).await {
        Ok(results) => results.assert_success(),
        Err(reason) => {
            say(&reason);
            std::process::exit(2);
        }
    }
}

#[rstest::rstest]
#[case::confluent(Flavour::Confluent84, None, "Confluent 8.4.2")]
#[case::karapace(Flavour::Karapace, Some([6, 2, 4]), "Karapace 6.2.4")]
#[case::redpanda(Flavour::Redpanda, None, "Redpanda 26.2, emulated")]
#[tokio::test(flavor = "multi_thread")]
#[ignore = "make test-fakes"]
async fn the_fake(#[case] flavour: Flavour, #[case] release: Option<[u32; 3]>, #[case] registry: &str) {
    let fake = Fake::start(flavour).await;
    fake.deploy(Deployment { release, ..Deployment::default() });
    fake.judge(engine(flavour));
    let all = runner::behaviour_tests().await;
    let (repeats, tests): (Vec<_>, Vec<_>) = all.into_iter().partition(|test| repeats::is_repeat(test));

    let results = run(&fake.url(), tests, None).await.unwrap();

    results.assert_success();
    let docs = include_str!("../../../docs/reference/registries.md");
    let row = docs.lines().find(|line| line.starts_with(&format!("| {registry} |"))).unwrap();
    let counts = format!("| {} | {} |", results.passed + repeats.len(), results.skipped);
    assert!(
        row.contains(&counts),
        "the docs have other counts than {counts}; run the suite on the real server again: {row}"
    );
}

#[tokio::test]
async fn behaviour_suite_refuses_a_non_empty_registry_without_writing() {
    for (subject, is_deleted) in [("orders", false), ("orders", true), (":.shop:orders", false)] {
        let fake = Fake::start(Flavour::Confluent).await;
        let registry = Plain::new(&fake.url());
        registry.register(subject, "AVRO", V1).await.ok();
        if is_deleted {
            registry.delete(subject).await;
        }
        fake.clear_log();

        let reason = run(&fake.url(), runner::behaviour_tests().await, None).await.unwrap_err();

        assert!(reason.contains("is not empty") && reason.contains(subject), "{reason}");
        assert!(fake.log().iter().all(|it| !it.request.is_write()));
    }
}

/// Runs these tests. Fails without a write if the registry cannot be used.
async fn run(url: &str, tests: Vec<String>, recording: Option<&Path>) -> Result<Results, String> {
    let proxy = Proxy::start(url, recording.is_some()).await?;
    let registry = Plain::new(&proxy.url());
    let initial = Initial::of_empty(&registry).await?;
    let mut results = Results::default();
    // A test that runs alone is shorter than the start of a control plane, so those tests take turns on one.
    let control_plane = ControlPlane::start("qualify").await;
    for batch in runner::batches(tests) {
        registry.put("/config", json!({"compatibility": "BACKWARD"})).await;
        let lent = (batch.len() == 1).then_some(&*control_plane);
        results.add(&batch, &proxy.url(), lent).await;
        initial.restore(&registry, proxy.take_written()).await;
        // Discard the clean-up's own writes, which need no clean-up.
        proxy.take_written();
        if results.is_interrupted {
            break;
        }
    }
    say(&format!("{} passed, {} failed, {} skipped", results.passed, results.failed, results.skipped));
    if let Some(path) = recording {
        std::fs::write(path, proxy.recording().await)
            .map_err(|error| format!("cannot write {}: {error}", path.display()))?;
    }
    Ok(results)
}

/// Prints a line past the test runner's capture.
fn say(line: &str) {
    let _ = writeln!(std::io::stderr(), "{line}");
}
