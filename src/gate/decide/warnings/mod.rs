//! The rules for changes that break nothing by themselves, but that a reviewer has to see.

pub mod deployment;
pub mod levels;
pub mod subjects;
