//! The controller of `Schema`: observe, plan, apply, report.

mod reconciler;
mod report;

#[doc(hidden)]
pub use crate::released::schema_controller::*;
pub use reconciler::reconcile;
