//! Every registry write is safe to interrupt: the registry and the resource end as they do without the fault.
//!
//! [`baseline`] runs each of the [`scenarios`] without a fault, to learn its writes and its outcome. [`every_write`]
//! repeats it for each write and fault. [`overrides`] adds SIGTERM and other clients, and [`reverted`] a revert of
//! the interrupted edit. A new kind of write needs a scenario.
//!
//! | Variable | Effect |
//! |---|---|
//! | `INTERRUPT_REGISTRY_URL` | Uses this empty, disposable Confluent instead of fakes. Its global settings are overwritten |
//! | `INTERRUPT_ONLY` | Runs only the scenarios whose name contains one of these comma-separated texts |
//! | `INTERRUPT_SECONDS` | How long a case may take to converge. A lower limit reports failures sooner |

mod backend;
mod baseline;
mod case;
mod every_write;
mod log;
mod outcome;
mod overrides;
mod proxy;
mod reverted;
mod scenarios;
mod steps;

use tokio::sync::OnceCell;

use crate::fixture::world::World;

/// The cluster for cases that leave the operator running. They are too many for the one that other tests share.
async fn running_world() -> &'static World {
    static WORLD: OnceCell<World> = OnceCell::const_new();
    WORLD.get_or_init(|| World::start("interrupted-writes")).await
}

/// Fails with the report of every failed case, followed by their titles.
#[track_caller]
fn assert_all_pass(results: impl IntoIterator<Item = Result<(), String>>) {
    let results: Vec<_> = results.into_iter().collect();
    let reports: Vec<&str> = results.iter().filter_map(|it| it.as_ref().err()).map(String::as_str).collect();
    let titles: Vec<&str> = reports.iter().filter_map(|report| report.lines().next()).collect();
    let (failed, all) = (reports.len(), results.len());
    assert!(failed == 0, "{}\n\n{failed} of {all} cases failed:\n  {}", reports.join("\n\n"), titles.join("\n  "));
}
