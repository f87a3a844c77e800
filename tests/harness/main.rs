//! Proves the harness itself: the real servers start, keep what they hold, and end.

#[path = "mod.rs"]
mod harness;

mod cluster;
mod processes;
mod registries;
mod secured;
mod servers;
