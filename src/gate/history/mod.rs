//! What was deployed before, as far as git shows it.
//!
//! `earlier_runs` reads it for `plan` and `apply`, and `pasts` for `check`. Both ask `repository::past::history`. Without a
//! registry, `check` has to infer which of those texts were registered, with `reverts`, `drafts` and `suspects`.

pub mod applied;
pub mod applied_ref;
pub mod commits;
pub mod deployed;
pub mod earlier_runs;
pub mod earlier_subjects;
pub mod job;
pub mod pasts;
pub mod rejections;
pub mod returns;
pub mod suspects;
pub mod tag_names;
pub mod tags;
