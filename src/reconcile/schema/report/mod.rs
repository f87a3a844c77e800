//! Turns an observation and a plan into status. Pure.

pub mod advice;
pub mod compatibility;
pub mod consumers;
pub mod earlier_version;
pub mod external;
pub mod losses;
pub mod messages;
pub mod names;
pub mod policies;
pub mod status;
pub mod verdicts;
