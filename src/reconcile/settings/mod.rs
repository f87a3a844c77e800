//! Levels, modes and other settings, at every scope.

pub mod found;
pub mod global;
pub mod goal;
pub mod inheritance;
pub mod plan;
pub mod task;
pub mod tracker;

pub use found::{Found, declared, differing, only_level};
pub use goal::{Goal, Step};
pub use inheritance::{Copying, Inheritance};
pub use plan::Decision;
pub use task::{Assessment, Task};
pub use tracker::Tracker;
