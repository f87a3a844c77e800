//! Tests the harness: servers start, persist data and stop.

mod control_plane;
mod downloads;
mod processes;
mod registries;
mod secured;
