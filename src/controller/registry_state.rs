//! The in-memory state of one SchemaRegistry between reconciles.

use crate::api::SchemaRegistryStatus;
use crate::reconcile::settings::Unconfirmed;
use crate::reconcile::written::Written;

#[derive(Debug, Default)]
pub struct RegistryState {
    pub(crate) unconfirmed: Unconfirmed,
    pub(crate) written: Option<Written<SchemaRegistryStatus>>,
}
