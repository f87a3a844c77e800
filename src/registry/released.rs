//! Public names of release 0.1.0.

pub use super::rejection::Rejection as Refusal;
pub use super::server_info::ServerInfo as Facts;
