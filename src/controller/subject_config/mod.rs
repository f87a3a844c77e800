//! The controller of `SubjectConfig`: observe, plan, apply, report.

mod reconciler;
mod report;

#[doc(hidden)]
pub use crate::released::config_controller::*;
pub use reconciler::reconcile;
