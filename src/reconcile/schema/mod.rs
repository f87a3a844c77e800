//! Observes, plans and applies one `Schema`. Start with `drive`, then `plan`.

pub mod advice;
pub mod apply;
pub mod canonical;
pub mod contract;
pub mod decision;
pub mod dependents;
pub mod drive;
pub mod evaluate;
pub mod identify;
pub mod levels;
pub mod messages;
pub mod normalize;
pub mod observe;
pub mod observed;
pub mod overrides;
pub mod plan;
pub mod read_subject;
pub mod referents;
pub mod rejection;
pub mod resolve;
pub mod state;
pub mod status;
pub mod target;
