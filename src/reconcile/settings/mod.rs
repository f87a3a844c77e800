//! Levels, modes and other settings, at every scope.

pub mod found;
pub mod global;
pub mod goal;
pub mod inheritance;
pub mod plan;
pub mod task;
pub mod tracker;
