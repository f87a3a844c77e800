//! Decides which objects to reconcile, and when.

pub mod consumer_triggers;
mod deleted_levels;
pub mod dispatch;
pub mod invalid_object;
pub mod kind;
pub mod lanes;
pub(super) mod loosened_subjects;
pub mod recounts;
pub mod triggers;
pub mod watches;
