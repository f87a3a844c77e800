//! Measures `apply` of a few edits, and how its time and its requests grow with a project.
//! The registry is the emulated Confluent.

#[path = "common/timing.rs"]
mod timing;

use std::time::{Duration, Instant};

use futures::{StreamExt, stream};
use reqwest::header::CONTENT_TYPE;
use serde_json::{Value, json};
use test_support::fake::{Fake, Fault, Flavour};
use test_support::harness;
use test_support::workloads::Workload;
use timing::{medians, seconds};
use tokio::runtime::Runtime;

/// Prints a row for a change at this size, and at ten times it.
fn measure(runtime: &Runtime, change: &str, size: usize, prepare: impl AsyncFn(Fake, usize) -> Workload) {
    let workloads = [size, 10 * size]
        .map(|size| runtime.block_on(async { prepare(Fake::start(Flavour::Confluent84).await, size).await }));
    let [run_small, run_large] = workloads.each_ref().map(|workload| {
        let before = workload.registry.backup();
        move || {
            workload.registry.restore(before.clone());
            workload.registry.clear_log();
            seconds(workload.command(), &workload.summary)
        }
    });
    let [small, large] = medians(3, [&run_small, &run_large]);
    let [few, many] = workloads.each_ref().map(|workload| workload.registry.routes().len());
    println!(
        "{change}, {size} and {}: {small:.2} s and {large:.2} s, ratio {:.1}; {few} and {many} requests",
        10 * size,
        large / small
    );
}

/// Compares a few edits among many files with a loop that posts every file, and sets every level, 16 at a time.
fn everyday_job(runtime: &Runtime, edits: usize, level: Option<&str>, is_throttled: bool) {
    const FILES: usize = 500;
    let workload = Workload::few_edits(runtime.block_on(Fake::start(Flavour::Confluent84)), "", FILES, edits, level);
    let Workload { workspace, registry, .. } = &workload;
    if is_throttled {
        registry.fail("*", usize::MAX, Fault::Throttle { delay: Duration::from_millis(50), per_second: 25 });
    }
    let (before, http, url) = (registry.backup(), harness::http(), registry.url());
    let send = async |request: reqwest::RequestBuilder, body: Value| {
        let request = request.header(CONTENT_TYPE, "application/json").body(body.to_string());
        request.send().await.and_then(reqwest::Response::error_for_status).expect("the registry accepts it");
    };
    let post = async |number: usize| {
        let text = workspace.read(&format!("schemas/s{number}-value.avsc"));
        send(http.post(format!("{url}/subjects/s{number}-value/versions")), json!({"schema": text})).await;
        if let Some(level) = level {
            send(http.put(format!("{url}/config/s{number}-value")), json!({"compatibility": level})).await;
        }
    };
    let run_loop = || {
        registry.restore(before.clone());
        let start = Instant::now();
        runtime.block_on(stream::iter(0..FILES).for_each_concurrent(16, post));
        start.elapsed().as_secs_f64()
    };
    let run_apply = || {
        registry.restore(before.clone());
        registry.clear_log();
        seconds(workload.command(), &workload.summary)
    };
    let [of_loop, of_apply] = medians(if is_throttled { 1 } else { 5 }, [&run_loop, &run_apply]);
    println!(
        "{edits} of {FILES} files edited, {} levels, {}: {of_apply:.2} s and {} requests, {:.1} times as fast as the loop",
        if level.is_some() { "with" } else { "without" },
        if is_throttled { "behind 50 ms and 25 requests a second" } else { "on loopback" },
        registry.routes().len(),
        of_loop / of_apply
    );
}

fn main() {
    const LAYERS: usize = 6;
    let runtime = &Runtime::new().expect("a runtime");
    for is_throttled in [false, true] {
        for (edits, level) in [(1, None), (10, None), (1, Some("FULL")), (10, Some("FULL"))] {
            everyday_job(runtime, edits, level, is_throttled);
        }
    }
    measure(runtime, "unchanged Protobuf files in six layers", 30, async |registry, files| {
        Workload::unchanged_imports(registry, LAYERS, files / LAYERS).await
    });
    measure(runtime, "unchanged Protobuf files in a chain", 3, async |registry, files| {
        Workload::unchanged_imports(registry, files, 1).await
    });
    measure(runtime, "new Protobuf files in a chain", 3, async |registry, files| {
        Workload::new_imports(registry, files, 1)
    });
    measure(runtime, "importers of an edited type", 10, Workload::edited_import);
    measure(runtime, "edited Avro files", 30, async |registry, files| {
        Workload::few_edits(registry, "", files, files, None)
    });
    measure(runtime, "versions before one edit", 20, async |registry, versions| {
        Workload::edited_subject(registry, versions, 1)
    });
    measure(runtime, "versions before a stricter level", 20, async |registry, versions| {
        Workload::stricter_level(registry, versions)
    });
}
