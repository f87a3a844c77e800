//! The in-memory state of one SchemaRegistry between reconciles.

use crate::api::SchemaRegistryStatus;
use crate::reconcile::common::written::Written;
use crate::reconcile::settings::converge::Unconfirmed;

#[derive(Debug, Default)]
pub struct RegistryState {
    pub(crate) unconfirmed: Unconfirmed,
    pub(crate) written: Option<Written<SchemaRegistryStatus>>,
}
