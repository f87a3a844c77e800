//! What the caller of a reconcile provides. Each decision asks for the one thing that it needs.

use std::time::Duration;

#[derive(Clone, Copy, Debug)]
pub struct RunSettings {
    /// Whether resources can arrive or change later. Otherwise nothing is worth waiting for.
    pub watches_resources: bool,
    /// Whether a status is stored for later reconciles, and so records losses, holds and advice.
    pub stores_statuses: bool,
    /// Whether the pods of consumers can be listed.
    pub lists_pods: bool,
    /// Whether planned steps are sent to the registry.
    pub carries_out_plans: bool,
    /// Whether a backup may be restored.
    pub restores_backups: bool,
    /// Whether the caller has already checked each resource against the access rules of its bindings.
    pub is_authorized: bool,
    /// Whether the caller needs the compared schemas, to show a violation in its source.
    pub returns_comparisons: bool,
    /// Whether the caller shows how a version that is in sync relates to the earlier ones. That costs requests.
    pub shows_history: bool,
}

impl RunSettings {
    pub const OPERATOR: RunSettings = RunSettings {
        watches_resources: true,
        stores_statuses: true,
        lists_pods: true,
        carries_out_plans: true,
        restores_backups: false,
        is_authorized: false,
        returns_comparisons: false,
        shows_history: true,
    };

    /// For `check`, `plan` and the webhook.
    pub const DRY_RUN: RunSettings = RunSettings {
        watches_resources: false,
        stores_statuses: false,
        lists_pods: false,
        carries_out_plans: false,
        restores_backups: false,
        is_authorized: true,
        returns_comparisons: true,
        shows_history: true,
    };

    pub const APPLY: RunSettings = RunSettings { carries_out_plans: true, ..RunSettings::DRY_RUN };

    /// The time that counts against a grace period. If nothing can change any more, every grace period is over.
    pub fn waited(self, elapsed: Duration) -> Duration {
        if self.watches_resources { elapsed } else { Duration::MAX }
    }
}
