//! What was deployed before, as far as git shows it.
//!
//! `applied` reads it for `plan` and `apply`. Without a registry, `check` has to infer it, with `reverts` and `drafts`.

pub mod applied;
pub mod applied_ref;
pub mod commits;
pub mod drafts;
pub mod returns;
pub mod reverts;
pub mod tags;
pub mod trigger;
