//! Observes, plans and applies one `Schema`. Start with `drive`, then `plan`.

mod adoption;
pub mod apply;
pub mod blocking_consumers;
pub mod bulk;
pub mod canonical;
pub mod consumers;
pub mod contract;
pub mod decision;
pub mod deletion;
pub mod dependents;
pub mod drive;
pub mod evaluate;
mod evaluation;
mod level_alone;
mod level_denial;
pub mod observe;
pub mod observed;
mod override_pause;
pub mod overrides;
pub mod plan;
pub mod references;
pub mod rejection;
pub mod report;
mod shared_types;
pub mod state;
pub mod target;
pub mod timeouts;
pub mod update;

pub use super::bindings::levels::Declarer;
pub use canonical::{form_in, references_of, with_references};
pub use decision::{Blocked, Change, InSync, Plan, Refused, Step, Wait};
pub use evaluation::{Evaluation, Explained};
pub use observed::{Answer, Applied, ConfigView, EngineAnswer, Observed, RegistryView};
pub use state::SchemaState;
pub use target::{LevelTarget, Target};
pub use update::Update;
