//! The plan of a pipeline: `plan --applied-ref` shows it, and `apply` carries it out. Reads only.
//!
//! `request` collects the registry's answers and git's history, and `refusals` lists why nothing may be written.

mod catch_up;
pub mod errors;
mod global;
pub mod levels;
mod new_registry;
mod old_levels;
mod ownership;
pub mod permissions;
mod planning;
pub mod ref_proof;
pub mod refusals;
pub mod releases;
mod remedies;
pub mod request;
mod result;
pub mod selection;
mod stepwise;
pub mod unnamed;
pub mod unrendered;
pub mod warnings;

use self::levels::PlannedLevels;
use self::refusals::Refusal;
use self::releases::Releases;
use crate::gate::remote::RegistryConnection;
use crate::gate::verdict::preflight::CheckedResources;
use crate::gate::verdict::resets::Resets;
use crate::gate::verdict::result::UnitResult;
use crate::reconcile::dry_run::manifests::Manifests;
use crate::reconcile::dry_run::one_shot::Planned;

pub struct Plan {
    /// Unless this is empty, a run writes nothing but the end of a looser setting.
    pub refusals: Vec<Refusal>,
    /// What the writes would undo or assume.
    pub warnings: Vec<String>,
    /// The result of a run that writes nothing.
    pub result: UnitResult,
    pub checked: CheckedResources,
    pub notes: Vec<String>,
    pub steps: Steps,
}

/// What has to be written. The global settings are in `manifests`, and come first.
pub struct Steps {
    pub remote: RegistryConnection,
    pub resets: Resets,
    pub levels: PlannedLevels,
    pub releases: Releases,
    pub manifests: Manifests,
    /// The dry run of `manifests`.
    pub planned: Planned,
}
