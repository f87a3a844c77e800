//! Re-exports that keep the released public paths under `controller::schema` working.

pub use crate::reconcile::schema::report::status::is_converged;
pub use crate::reconcile::schema::state::SchemaState as SchemaMemory;

/// The planner's output.
pub mod decision {
    pub use crate::reconcile::schema::decision::Blocked;
    pub use crate::reconcile::schema::decision::Change;
    pub use crate::reconcile::schema::decision::InSync;
    pub use crate::reconcile::schema::decision::Plan;
    pub use crate::reconcile::schema::decision::Refused;
    pub use crate::reconcile::schema::decision::RevertHindrance;
    pub use crate::reconcile::schema::decision::Step;
    pub use crate::reconcile::schema::decision::Wait;
}

/// The planner's input.
pub mod observed {
    pub use crate::compat::verdicts::Answer as EngineAnswer;
    pub use crate::reconcile::schema::observed::Answer;
    pub use crate::reconcile::schema::observed::Applied;
    pub use crate::reconcile::schema::observed::ConfigView as ConfigSeen;
    pub use crate::reconcile::schema::observed::ContractState;
    pub use crate::reconcile::schema::observed::Evaluation as Judged;
    pub use crate::reconcile::schema::observed::Explained;
    pub use crate::reconcile::schema::observed::Inputs;
    pub use crate::reconcile::schema::observed::Latest;
    pub use crate::reconcile::schema::observed::Observed;
    pub use crate::reconcile::schema::observed::Provenance;
    pub use crate::reconcile::schema::observed::RegistryView as RegistrySeen;
    pub use crate::reconcile::schema::observed::Sameness;
    pub use crate::reconcile::schema::observed::SettingsState;
    pub use crate::reconcile::schema::observed::Spec;
    pub use crate::reconcile::schema::observed::SubjectSnapshot as Reading;
    pub use crate::reconcile::schema::observed::Unread;
}

/// The planner.
pub mod plan {
    use std::time::Duration;

    use crate::reconcile::Timings;
    pub use crate::reconcile::schema::plan::REVERTS_AN_HOUR;
    pub use crate::reconcile::schema::plan::plan;

    /// How long a missing registry resource is not reported.
    pub const MISSING_UNTOLD: Duration = Timings::REAL.missing_registry_grace;
    /// How long a registry resource may be missing before the Schema is Stalled.
    pub const MISSING_PATIENCE: Duration = Timings::REAL.missing_timeout;
    /// How long a write may be absent from reads before it counts as lost.
    pub const READBACK_PATIENCE: Duration = Timings::REAL.readback_timeout;

    /// The time until the status for a missing registry resource next changes.
    pub fn until_more_is_said(missed_for: Duration) -> Duration {
        Timings::REAL.until_next_report(missed_for)
    }
}

/// The status for a plan.
pub mod status {
    pub use crate::reconcile::schema::report::status::applied_from;
    pub use crate::reconcile::schema::report::status::is_ready;
    pub use crate::reconcile::schema::report::status::is_unsettled;
    pub use crate::reconcile::schema::report::status::status;
    pub use crate::reconcile::schema::report::status::verdict;
}

impl SchemaMemory {
    /// If the latest version is an unconfirmed write of an earlier spec, records it as last applied.
    #[doc(hidden)]
    pub fn take_in_earlier_write(
        &mut self,
        observed: &mut observed::Observed,
        latest: &crate::registry::Stored,
        form: Option<&crate::schema::CanonicalForm>,
    ) {
        observed.last_applied = self.confirm_earlier_write(latest, form).or(observed.last_applied.take());
    }
}
