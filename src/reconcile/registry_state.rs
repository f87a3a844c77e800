//! The in-memory state of one SchemaRegistry between reconciles.

use super::written::Written;
use crate::api::SchemaRegistryStatus;

/// What this process remembers of one SchemaRegistry.
#[derive(Debug, Default)]
pub struct RegistryMemory {
    pub(crate) written: Option<Written<SchemaRegistryStatus>>,
}
