//! The operator's grace periods, time limits and polling intervals.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde::{Deserialize, Serialize};

/// The timings that apply to one resource.
///
/// Users always get [`Timings::REAL`]. With the feature `test-timings`, a test can replace them for each resource, so
/// that it decides when a wait ends, and the machine's speed does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Timings {
    /// How long the rest of an apply may take to arrive after an edit: a level, a consumer, or a consumer's replacement.
    pub grace: Duration,
    /// How long to wait for edits to referenced Schemas, because one apply may edit the referring Schema first.
    pub reference_grace: Duration,
    /// A missing registry resource is not reported for this long, because it may be applied last or deleted first.
    pub missing_registry_grace: Duration,
    /// A missing registry resource, Secret or input makes a resource Stalled after this long.
    pub missing_timeout: Duration,
    /// A write or a version that successful reads have not returned for this long counts as lost.
    pub readback_timeout: Duration,
    /// For how long a proxy or a registry may still apply a request after it has failed or timed out. While Kafka is
    /// down, Confluent queues writes for about a minute.
    pub late_write_window: Duration,
    /// How long versions must stay missing to count as a data loss. A lagging node catches up within this time.
    pub data_loss_confirmation: Duration,
    /// How long a consumer still holds a change after it has gone missing unseen. A restore may bring it back.
    pub missing_holder: Duration,
    /// A change that has waited for this long is Stalled, although the operator keeps trying.
    pub wait_deadline: Duration,

    /// How long a deletion waits for resources in the same deletion. Short enough for a namespace to terminate within
    /// a minute.
    pub deletion_short_wait: Duration,
    /// How long a deletion waits for a failing registry to recover.
    pub deletion_long_wait: Duration,
    /// The limit of one attempt to carry out a deletion policy.
    pub deletion_attempt: Duration,
    /// The same limit in a terminating namespace.
    pub terminating_attempt: Duration,
    /// A resource deleted within this time after its registry resource may still use that resource's connection.
    /// That connection may use a deleted Secret that a read still found within this time before. Exceeds `secret_poll`.
    pub deleted_together: Duration,
    /// How long the connection of a deleted registry resource is kept for finalizers.
    pub retired_connection: Duration,

    /// Replaces `spec.driftCheckSeconds`, whose minimum is five seconds.
    pub drift_check: Option<Duration>,
    /// The interval for reading a connection's Secrets again.
    pub secret_poll: Duration,
    /// The interval for checking a suspended connection again.
    pub hold_poll: Duration,
    /// An idle registry is pinged after this long, so that an outage is noticed before the next drift check.
    pub idle_ping: Duration,
    /// The interval for checking whether a backup is due, or a Schema has a new version.
    pub backup_poll: Duration,
    /// The interval for listing a consumer's pods during a rollout. At other times it is six times as long.
    pub pod_poll: Duration,

    /// False only in the tests which prove that no decision rests on a Schema's caches.
    pub keeps_caches: bool,
}

impl Timings {
    /// The documented values.
    pub const REAL: Timings = Timings {
        grace: Duration::from_secs(5),
        reference_grace: Duration::from_secs(3),
        missing_registry_grace: Duration::from_secs(5),
        missing_timeout: Duration::from_secs(30),
        readback_timeout: Duration::from_secs(10),
        late_write_window: Duration::from_secs(90),
        data_loss_confirmation: Duration::from_secs(10),
        missing_holder: Duration::from_secs(600),
        wait_deadline: Duration::from_secs(600),
        deletion_short_wait: Duration::from_secs(20),
        deletion_long_wait: Duration::from_secs(600),
        deletion_attempt: Duration::from_secs(30),
        terminating_attempt: Duration::from_secs(10),
        deleted_together: Duration::from_secs(10),
        retired_connection: Duration::from_secs(60),
        drift_check: None,
        secret_poll: Duration::from_secs(5),
        hold_poll: Duration::from_secs(2),
        idle_ping: Duration::from_secs(60),
        backup_poll: Duration::from_secs(20),
        pod_poll: Duration::from_secs(5),
        keeps_caches: true,
    };

    /// The annotation that holds a resource's timings, as JSON.
    pub const ANNOTATION: &str = "test.schemaregistrar.dev/timings";

    /// The timings of a resource.
    pub(crate) fn of(metadata: &ObjectMeta) -> Timings {
        if !cfg!(feature = "test-timings") {
            return Timings::REAL;
        }
        let annotation = metadata.annotations.as_ref().and_then(|all| all.get(Timings::ANNOTATION));
        annotation.and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default()
    }

    /// The time until the status for a missing registry resource next changes.
    pub(crate) fn until_next_report(&self, missed_for: Duration) -> Duration {
        let is_unreported = missed_for < self.missing_registry_grace;
        let next = if is_unreported { self.missing_registry_grace } else { self.missing_timeout };
        next.saturating_sub(missed_for)
    }
}

impl Default for Timings {
    fn default() -> Timings {
        Timings::REAL
    }
}
