//! Compares the known ids with a connection's registry, and suspends the connection after a loss.
//!
//! `evidence` collects the ids, `read` asks the registry for one, `compare` for all, and `guard` for the few that a
//! write depends on. The decisions are those of `crate::ids`.

pub mod compare;
pub mod evidence;
pub mod guard;
pub mod read;
