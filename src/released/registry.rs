//! The released paths in `registry`.

pub use crate::registry::Rejection as Refusal;
pub use crate::registry::ServerInfo as Facts;
