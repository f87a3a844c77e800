//! Levels, modes and other settings of a *scope*: a subject, a context or the whole registry.
//!
//! `found` reads a scope, `goal` works out the writes that it needs, and `plan` chooses the next one. `task` runs
//! these steps and sends the write, which `tracker` remembers until a read confirms it.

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
