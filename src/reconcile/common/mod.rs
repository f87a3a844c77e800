//! The parts that all kinds share: identity, in-memory state, conditions and messages.

pub mod conditions;
pub mod deadline;
pub mod deletion;
pub(crate) mod force;
pub mod input_error;
pub mod messages;
pub mod missing_registry;
pub mod naming;
pub mod object;
pub mod rules;
pub mod state;
