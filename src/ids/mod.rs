//! The ledger of schema ids: which ids are known, what became of each, and whether a registry is safe to write to.
//!
//! Pure. The operator, `backup`, `verify` and both restores decide with these functions.

pub mod account;
pub mod danger;
pub mod known;
pub mod loss;
pub mod meaning;
pub mod set;
pub mod snapshot;
#[cfg(test)]
pub mod test_data;
pub mod timeline;
#[cfg(test)]
mod timeline_tests;
