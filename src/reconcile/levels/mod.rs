//! Applies `spec.levels` of a registry resource to every matching subject.
//!
//! `owner` finds who sets a subject's level, and `plan` whether an entry may. A `sweep` visits the subjects and writes
//! through `settings`, and `summary` counts the results. A Schema never writes an entry's level, because its account
//! may lack that right: it asks for it through `state`. `removed` deals with the entries and resources that are gone.

mod copies;
pub mod listing;
pub mod new_levels;
pub mod owner;
pub mod plan;
pub mod records;
pub mod removed;
pub mod state;
pub mod summary;
pub mod sweep;
