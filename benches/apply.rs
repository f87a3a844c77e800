//! Measures how the time and the requests of `apply` grow with a project. The registry is the emulated Confluent.

#[path = "common/timing.rs"]
mod timing;

use test_support::fake::{Fake, Flavour};
use test_support::workloads::Workload;
use timing::{medians, seconds};
use tokio::runtime::Runtime;

/// Prints a row for a change at this size, and at ten times it.
fn measure(runtime: &Runtime, change: &str, size: usize, prepare: impl AsyncFn(Fake, usize) -> Workload) {
    let workloads = [size, 10 * size]
        .map(|size| runtime.block_on(async { prepare(Fake::start(Flavour::Confluent).await, size).await }));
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

fn main() {
    const LAYERS: usize = 6;
    let runtime = &Runtime::new().expect("a runtime");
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
    measure(runtime, "edited Avro files", 30, Workload::edited_files);
    measure(runtime, "versions before one edit", 20, async |registry, versions| {
        Workload::edited_subject(registry, versions, 1)
    });
    measure(runtime, "versions before a stricter level", 20, async |registry, versions| {
        Workload::stricter_level(registry, versions)
    });
}
