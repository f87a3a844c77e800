//! `backup`, `verify` and `restore`.

mod cluster;
mod location;
mod missing;
mod outcome;
mod report;
pub mod restore;
mod shared;
pub mod take;
pub mod verify;
