//! Levels, modes and other settings of a subject, a context or the whole registry.
//!
//! `found` reads a scope, `goal` works out the writes that it needs, and `record_plan` adds those for removed
//! declarations. `plan` chooses the next one, and `level` says whether it may loosen the level. `task` runs these steps
//! and sends the write, which `tracker` remembers until a read confirms it.

mod doubts;
pub mod found;
pub mod global;
pub mod goal;
pub mod inheritance;
pub mod level;
mod logged;
pub mod plan;
pub mod record;
mod record_plan;
pub mod task;
pub mod tracker;
pub(crate) mod unanswered;

pub use found::{FoundSettings, declared, differing, only_level};
pub use goal::{SettingsGoal, Step};
pub use inheritance::{CopyRecord, Inheritance};
pub use level::{LevelChange, describe_planned};
pub use plan::Decision;
pub use record::{Record, Removal, Resets};
pub use task::{Assessment, Task};
pub use tracker::Tracker;
