//! The in-memory state of one SchemaRegistry between reconciles.

use crate::api::SchemaRegistryStatus;
use crate::reconcile::written::Written;

#[derive(Debug, Default)]
pub struct RegistryMemory {
    pub(crate) written: Option<Written<SchemaRegistryStatus>>,
}
