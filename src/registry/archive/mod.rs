//! Reads everything that a registry stores, for a backup or a restore.

pub mod apicurio;
pub mod model;
pub mod reader;
pub mod versions;
