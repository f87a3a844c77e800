//! Re-exports that keep the released public paths under `controller::subject_config` working.

pub use crate::reconcile::subject_config::readiness::{
    declared_level as demanded_level, has_history_findings as tells_what_to_do, is_converged, is_unsettled,
    sets_its_level, waits_for_history, waits_for_schema,
};
pub use crate::reconcile::subject_config::state::ConfigState as ConfigMemory;

/// The planner.
pub mod plan {
    pub use super::super::config_plan::Answer;
    pub use super::super::config_plan::Blocked;
    pub use super::super::config_plan::Observed;
    pub use super::super::config_plan::PUT_BACKS_AN_HOUR;
    pub use super::super::config_plan::Plan;
    pub use super::super::config_plan::RegistryView as RegistrySeen;
    pub use super::super::config_plan::Wait;
    pub use super::super::config_plan::plan;
}
