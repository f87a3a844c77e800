//! Levels, modes and other settings, at every scope.

pub mod converge;
pub mod inheritance;
