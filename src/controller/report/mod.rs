//! Writes to the API server: status, events and finalizers.

pub mod events;
pub mod finalizer;
pub mod level_events;
pub mod outcome;
pub mod state_event;
pub mod status_write;
pub mod termination;
pub mod unlisted;
