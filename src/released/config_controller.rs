//! The released paths in `controller::subject_config`.

pub use crate::reconcile::subject_config::readiness::{
    declared_level as demanded_level, has_history_findings as tells_what_to_do, is_converged, is_unsettled,
    sets_its_level, waits_for_history, waits_for_schema,
};
pub use crate::reconcile::subject_config::state::ConfigState as ConfigMemory;

/// The planner.
pub mod plan {
    pub use crate::reconcile::subject_config::plan::Answer;
    pub use crate::reconcile::subject_config::plan::Blocked;
    pub use crate::reconcile::subject_config::plan::Observed;
    pub use crate::reconcile::subject_config::plan::PUT_BACKS_AN_HOUR;
    pub use crate::reconcile::subject_config::plan::Plan;
    pub use crate::reconcile::subject_config::plan::RegistryView as RegistrySeen;
    pub use crate::reconcile::subject_config::plan::Wait;
    pub use crate::reconcile::subject_config::plan::plan;
}
