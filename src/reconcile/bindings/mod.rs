//! Which rules apply to a Schema: levels, access rules, the rights to override and to block, and policies.
//!
//! Pure. The operator calls it with the resources in its caches, and the command line with those of one environment.

pub mod access;
pub mod entries;
pub mod floors;
pub mod levels;
pub mod none_access;
pub mod registries;
pub mod request;
pub mod subject_pattern;
