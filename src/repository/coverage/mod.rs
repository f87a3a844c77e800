//! Finds what a check has not seen. It reads the files themselves, so it does not depend on what discovery found.

pub mod judged;
pub mod levels;
pub mod other_rules;
pub mod overlays;
pub mod policies;
pub mod revisions;
pub mod texts;
