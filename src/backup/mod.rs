//! Backups of a whole registry with its ids, and their restore. May use `registry` and `reconcile`'s connections.

pub mod ambiguous;
pub mod capture;
pub mod compare;
pub mod contents;
pub mod file;
mod gaps;
mod placeholder;
pub mod restore;
pub mod store;
