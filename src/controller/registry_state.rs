//! The in-memory state of one SchemaRegistry between reconciles.

use crate::api::SchemaRegistryStatus;
use crate::reconcile::Written;
use crate::reconcile::settings::Tracker;

#[derive(Debug, Default)]
pub struct RegistryState {
    pub(crate) settings: Tracker,
    pub(crate) written: Option<Written<SchemaRegistryStatus>>,
}
