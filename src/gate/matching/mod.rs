//! Finds a Schema of the files among the versions of a registry. Reads only.
//!
//! `comparison` decides whether one version is that Schema, and `search` goes through the versions of a subject.

mod comparison;
pub mod local;
pub mod outcome;
pub mod registered;
pub mod search;
