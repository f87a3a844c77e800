//! Consumers: whether one can read its subject (`drive`), and what a change does to them (`impact`). Never writes.

pub mod advice;
pub mod drive;
pub mod fault;
pub mod flagger;
pub mod impact;
pub mod impact_messages;
pub mod loader;
pub mod observed;
pub mod owner;
mod pins;
mod pods;
pub mod readability;
pub mod reader;
pub mod rollout;
mod rollout_fields;
mod rollout_messages;
pub mod source;
pub mod status;
pub mod subject;
