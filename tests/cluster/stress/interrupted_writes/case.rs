//! One run of a scenario, with its own namespace and proxy.

use std::cell::RefCell;
use std::panic::AssertUnwindSafe;
use std::time::{Duration, Instant};

use futures::FutureExt;
use kube::api::{DeleteParams, Patch, PatchParams};
use serde_json::{Value, json};
use test_support::harness::{TIMEOUT, until};

use super::backend::{Backend, PREFIX};
use super::log::Log;
use super::outcome::{self, Expected};
use super::proxy::{Progress, Proxy};
use super::scenarios::Scenario;
use super::steps::{NAME, Step};
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

/// A client timeout, in seconds, that a loaded machine does not reach by accident.
const LONG_TIMEOUT: u64 = 120;
/// The client timeout during recovery. The operator's wait after an unconfirmed write includes it.
pub const SHORT_TIMEOUT: u64 = 5;
/// Shorter than the real one, and still far longer than any write is late here.
const LATE_WRITE_WINDOW: Duration = Duration::from_secs(30);
/// An outcome must last for two drift checks.
const STABLE_FOR: Duration = Duration::from_secs(12);
/// The polling interval, which is long because a hundred cases run at once.
const PAUSE: Duration = Duration::from_millis(250);

/// One run of a scenario. After a failure its remaining actions do nothing, so that it never ends the other cases.
pub struct Case<'world> {
    pub proxy: Proxy,
    title: String,
    scenario: Scenario,
    stage: Stage<'world>,
    failure: RefCell<Option<String>>,
    _backend: Backend,
}

impl<'world> Case<'world> {
    /// Takes the scenario's setup steps. `fault` describes the case in its report.
    pub async fn prepare(world: &'world World, scenario: &Scenario, fault: &str) -> Case<'world> {
        let backend = Backend::start().await;
        // Random, because a real registry keeps the subjects of earlier runs.
        let namespace = format!("{PREFIX}{:012x}", fastrand::u64(..1 << 48));
        let stage = Stage::bare(world, &namespace, &backend.url()).await.with_real_timings();
        stage.set_timings(|timings| timings.late_write_window = LATE_WRITE_WINDOW);
        let case = Case {
            proxy: Proxy::start(&backend.url(), &stage.subject(NAME)),
            title: format!("{}: {fault}", scenario.name),
            scenario: scenario.clone(),
            stage,
            failure: RefCell::default(),
            _backend: backend,
        };
        case.attempt(case.set_up()).await;
        case.proxy.log(|log| *log = Log::new());
        case
    }

    async fn set_up(&self) {
        let spec = json!({
            "urls": [self.proxy.url()],
            // Without an identity, all cases would count as one registry, because they report one cluster id.
            "identity": self.stage.namespace,
            "driftCheckSeconds": 5,
            "limits": {"requestsPerSecond": 1000, "timeoutSeconds": LONG_TIMEOUT},
        });
        self.stage.connect(spec).await;
        self.stage.until_registry_is("default", "True", "Connected").await;
        for step in &self.scenario.setup {
            step.complete(&self.stage).await;
        }
    }

    /// Sets the client timeout, without waiting for the operator.
    pub async fn set_timeout(&self, seconds: u64) {
        let patch = json!({"spec": {"limits": {"timeoutSeconds": seconds}}});
        self.attempt(self.stage.patch("SchemaRegistry", "default", patch)).await;
    }

    pub async fn until_connected(&self) {
        self.attempt(self.stage.until_registry_is("default", "True", "Connected")).await;
    }

    /// Makes the scenario's change, and waits until the injected fault has reached `progress`.
    pub async fn change_until(&self, progress: Progress) {
        self.attempt(async {
            self.scenario.change.begin(&self.stage).await;
            let is_reached = async || (self.proxy.progress() >= progress).then_some(()).ok_or("it did not happen");
            until("the write to be interrupted", limit(), is_reached).await;
        })
        .await;
    }

    /// Takes a step that is not part of the scenario.
    pub async fn take(&self, step: &Step) {
        self.proxy.note(&format!("{step:?}"));
        self.attempt(step.begin(&self.stage)).await;
    }

    /// Requires the registry to match a pattern right now.
    pub async fn expect_now(&self, pattern: Value) {
        let Some(actual) = self.attempt(self.registry_state()).await else { return };
        let expected = Expected::AnyOf(std::slice::from_ref(&pattern));
        if !expected.accepts(&actual) {
            self.failure.replace(Some(expected.compare(&actual)));
        }
    }

    /// Waits for a stable, expected outcome and cleans up. Returns the outcome and the writes, or a report.
    pub async fn finish(self, expected: Expected<'_>) -> Result<(Value, Vec<String>), String> {
        let outcome = self.attempt(self.converge(expected)).await.flatten();
        let (kind, name) = self.resource();
        let result = match outcome {
            Some(outcome) => Ok((outcome, self.proxy.log(|log| log.writes()))),
            None => Err(format!(
                "{}\n{}\n{kind} {}/{name}: {}\nrequests:{}",
                self.title,
                self.failure.take().unwrap_or_default(),
                self.stage.namespace,
                self.stage.record.newest(kind, name).map_or("gone".to_owned(), |it| it.message().to_owned()),
                self.proxy.log(|log| log.to_string()),
            )),
        };
        // Drop the proxy first, so that a deletion policy cannot write to a registry that the next case uses.
        drop(self.proxy);
        remove_resources(&self.stage).await;
        self.stage.end_without_vetting().await;
        result
    }

    async fn converge(&self, expected: Expected<'_>) -> Option<Value> {
        let (started, (kind, name)) = (Instant::now(), self.resource());
        let (mut stored, mut actual, mut since) = (None, Value::Null, started);
        loop {
            self.stage.world.assert_operator_runs().await;
            // Only a write changes the registry, so it is read again only after one.
            let now_stored = Some(self.proxy.log(|log| log.stored()));
            if now_stored != stored {
                (stored, actual, since) = (now_stored, self.registry_state().await, Instant::now());
            }
            let resource = outcome::of_resource(self.stage.record.newest(kind, name).as_deref());
            if actual["resource"] != resource || self.proxy.progress() != Progress::Done {
                since = Instant::now();
            }
            actual["resource"] = resource;
            let is_expected = expected.accepts(&actual);
            if is_expected && since.elapsed() >= STABLE_FOR {
                return Some(actual);
            }
            if started.elapsed() >= limit() + if is_expected { STABLE_FOR * 2 } else { Duration::ZERO } {
                let problem = if is_expected { "the outcome is not stable" } else { "the outcome differs" };
                let waited = started.elapsed();
                self.failure.replace(Some(format!("{problem} after {waited:.0?}\n{}", expected.compare(&actual))));
                return None;
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    async fn registry_state(&self) -> Value {
        outcome::of_registry(&self.stage.registry, &self.stage.subject(NAME)).await
    }

    fn resource(&self) -> (&'static str, &'static str) {
        (self.scenario.kind, if self.scenario.kind == "SchemaRegistry" { "default" } else { NAME })
    }

    /// Runs an action unless the case has failed, and turns a panic into the case's failure.
    async fn attempt<T>(&self, action: impl Future<Output = T>) -> Option<T> {
        if self.failure.borrow().is_some() {
            return None;
        }
        let result = AssertUnwindSafe(Box::pin(action)).catch_unwind().await;
        let message =
            |panic: Box<dyn std::any::Any + Send>| panic.downcast().map_or("it panicked".to_owned(), |it| *it);
        result.map_err(|panic| self.failure.replace(Some(message(panic)))).ok()
    }
}

/// Removes the resources and their finalizers. Without the proxy no finalizer can finish, and its retries would slow
/// the other cases.
async fn remove_resources(stage: &Stage<'_>) {
    for kind in ["Schema", "SubjectConfig"].into_iter().filter(|kind| stage.record.newest(kind, NAME).is_some()) {
        let (api, patch) = (stage.api(kind), Patch::Merge(json!({"metadata": {"finalizers": null}})));
        // Either call fails if the resource is already gone.
        let _ = api.delete(NAME, &DeleteParams::default()).await;
        let _ = api.patch(NAME, &PatchParams::default(), &patch).await;
    }
}

fn limit() -> Duration {
    let seconds = std::env::var("INTERRUPT_SECONDS").ok();
    seconds.map_or(TIMEOUT, |it| Duration::from_secs(it.parse().expect("INTERRUPT_SECONDS is a number")))
}
