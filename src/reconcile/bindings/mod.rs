//! Which rules apply to a Schema. Pure.

pub mod access;
