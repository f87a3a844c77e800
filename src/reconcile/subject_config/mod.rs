//! Observes, plans and applies one `SubjectConfig`. Start with `drive`, then `plan`.

pub mod audit_history;
pub mod drive;
mod hidden_versions;
pub mod observe;
pub mod plan;
pub mod readiness;
pub mod reset;
pub mod state;
pub mod status;
