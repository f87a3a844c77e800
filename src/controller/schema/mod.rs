//! The controller of `Schema`: observe, plan, apply, report.

mod reconciler;
mod released;
mod report;

pub use reconciler::reconcile;
pub use released::*;
