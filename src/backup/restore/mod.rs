//! Restores versions with their ids: read the target, plan, write, and read back until nothing is left to do.

mod appended;
pub mod apply;
mod bundles;
mod inherited;
pub mod loss;
pub mod lost;
mod merged;
mod modes;
pub mod notices;
pub mod plan;
#[cfg(test)]
mod plan_tests;
pub mod protect;
pub mod read;
mod reserve;
pub mod send;
mod settings;
pub mod spares;
pub mod target;
pub mod topic;
mod triage;
mod unlock;
