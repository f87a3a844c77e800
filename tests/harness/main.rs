//! Tests the harness: servers start, persist data and stop.

#[path = "../support/harness/mod.rs"]
mod harness;

mod control_plane;
mod processes;
mod registries;
mod secured;
mod servers;
