//! The in-memory state of one SchemaRegistry between reconciles.

use crate::api::SchemaRegistryStatus;
use crate::reconcile::written::Written;

/// What this process remembers of one SchemaRegistry.
#[derive(Debug, Default)]
pub struct RegistryMemory {
    pub(crate) written: Option<Written<SchemaRegistryStatus>>,
}
