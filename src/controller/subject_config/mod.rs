//! The controller of `SubjectConfig`: observe, plan, apply, report.

mod reconciler;
mod released;
mod report;

pub use reconciler::reconcile;
pub use released::*;
