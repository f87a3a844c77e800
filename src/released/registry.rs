//! Re-exports that keep the released public paths under `registry` working.

pub use crate::registry::Rejection as Refusal;
pub use crate::registry::ServerInfo as Facts;
