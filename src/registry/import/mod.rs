//! The writes of a restore. They keep ids and version numbers, which no other write does.

pub mod apicurio;
pub mod canonical;
pub mod write;
