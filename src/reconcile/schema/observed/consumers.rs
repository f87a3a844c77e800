//! What is known about the consumers of a Schema's subject.

use std::time::Duration;

use crate::reconcile::consumer::impact::{AffectedConsumer, Pods};
use crate::reconcile::consumer::rollout::RolloutDelay;

/// What is known about the consumers of a subject.
#[derive(Clone, Debug, Default)]
pub struct Consumers {
    /// None before the registry's identity is known.
    pub(crate) count: Option<usize>,
    /// Whether the stored status names consumers that hold a change.
    pub(crate) has_recorded_hold: bool,
    /// For the pending change or, when in sync, for the last one. None if it was not judged.
    pub(crate) verdicts: Option<ConsumerVerdicts>,
}

/// What one change does to the consumers of its subject.
#[derive(Clone, Debug, Default)]
pub struct ConsumerVerdicts {
    /// Blocking ones first.
    pub affected: Vec<AffectedConsumer>,
    /// Whether the change could break a consumer that reads every field.
    pub is_risky: bool,
    /// For how long a deleted blocking consumer may still be created again.
    pub(crate) replacement_wait: Option<Duration>,
    /// When the verdicts may change without any watch showing it.
    pub(crate) recheck_in: Option<Duration>,
    /// Whether a Schema that a consumer references is about to change.
    pub is_provisional: bool,
}

impl Consumers {
    /// The consumers that block the change, unless an override bypasses them.
    pub(crate) fn blocking(&self) -> impl Iterator<Item = &AffectedConsumer> + Clone {
        self.verdicts.iter().flat_map(|verdicts| &verdicts.affected).filter(|affected| affected.blocks())
    }

    /// Whether a consumer holds the change.
    pub(crate) fn holds_change(&self) -> bool {
        self.blocking().next().is_some()
    }

    /// The number of old pods whose end the change waits for. None if it waits for no rollout, or pods are unknown.
    pub(crate) fn old_pods(&self) -> Option<usize> {
        let mut total = None;
        for affected in self.blocking() {
            let count = match &affected.consumer.pods {
                Pods::Awaited(RolloutDelay::EarlierPods { pods, .. }) => pods.count,
                Pods::Awaited(RolloutDelay::Unknown(_)) => return None,
                Pods::Awaited(_) => 0,
                Pods::AsDeclared | Pods::Unassessed => continue,
            };
            *total.get_or_insert(0) += count;
        }
        total
    }

    /// The `minReadySeconds` that the change waits for. Zero if it also waits for something else.
    pub(crate) fn min_ready(&self) -> Duration {
        let min_ready = |affected: &AffectedConsumer| {
            let is_counting = matches!(
                affected.consumer.pods,
                Pods::Awaited(RolloutDelay::MinReady { .. } | RolloutDelay::Unrecorded)
            );
            is_counting.then_some(affected.consumer.min_ready)
        };
        let all: Option<Vec<_>> = self.blocking().map(min_ready).collect();
        all.into_iter().flatten().max().unwrap_or_default()
    }

    pub(crate) fn is_risky(&self) -> bool {
        self.verdicts.as_ref().is_some_and(|verdicts| verdicts.is_risky)
    }
}
