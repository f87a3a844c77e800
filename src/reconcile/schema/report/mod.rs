//! Turns an observation and a plan into status. Pure.

pub mod advice;
pub mod messages;
pub mod status;
