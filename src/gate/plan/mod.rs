//! The plan of a pipeline.

pub mod catch_up;
pub mod global;
pub mod levels;
pub mod new_registry;
pub mod old_levels;
pub mod ownership;
pub mod permissions;
pub mod planning;
pub mod predicted;
pub mod ref_proof;
pub mod refusals;
pub mod reporting;
pub mod selection;
pub mod unnamed;
