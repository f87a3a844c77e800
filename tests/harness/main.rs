//! Tests the harness: servers start, persist data and stop.

#[path = "mod.rs"]
mod harness;

mod cluster;
mod processes;
mod registries;
mod secured;
mod servers;
