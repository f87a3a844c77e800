//! The plan of a pipeline: `plan --applied-ref` shows it, and `apply` carries it out. Reads only.
//!
//! `request` collects the registry's answers and git's history, as the facts on which `decide` rules.

mod catch_up;
mod deleted_texts;
pub mod errors;
mod global;
mod hindrances;
pub mod levels;
mod new_registry;
mod old_levels;
mod ownership;
pub mod permissions;
mod planning;
pub mod ref_proof;
pub mod releases;
pub mod request;
mod stepwise;
pub mod unrendered;

use self::levels::PlannedLevels;
use self::releases::Releases;
use crate::gate::decide::refusals::Refusal;
use crate::gate::decide::unit::Decision;
use crate::gate::facts::unit::Facts;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::{Manifests, Planned};

pub struct Plan<'a> {
    pub facts: Facts<'a>,
    /// The decision before any write.
    pub decision: Decision,
    /// Unless this is empty, a run writes nothing but the end of a looser setting.
    pub refusals: Vec<Refusal>,
    /// What the writes would undo or assume.
    pub warnings: Vec<String>,
    pub steps: Steps,
}

/// What has to be written, apart from the resets in the facts. The global settings are in `manifests`, and come first.
pub struct Steps {
    pub remote: RegistryConnection,
    pub levels: PlannedLevels,
    pub releases: Releases,
    pub manifests: Manifests,
    /// The dry run of `manifests`.
    pub planned: Planned,
}
