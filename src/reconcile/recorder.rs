//! Puts an edit's writes into `status.unansweredWrites` before they are sent.

use async_trait::async_trait;

use super::unanswered::UnansweredWrites;
use super::{RegistryFailure, Result, WrittenStatus};
use crate::api::{Reason, UnansweredWrite};

/// Stores the status of one resource in the middle of its reconcile. Only the operator has one.
#[async_trait]
pub trait StatusStore<S>: Sync {
    /// Returns false after an error, or if the resource was edited or deleted meanwhile. Updates `written`.
    async fn store(&self, status: S, written: &mut Option<WrittenStatus<S>>) -> bool;
}

/// The record of one reconcile.
pub struct Recorder<'a, S> {
    store: Option<&'a dyn StatusStore<S>>,
    stored: Vec<UnansweredWrite>,
}

impl<'a, S> Recorder<'a, S> {
    /// `stored` is the record in the current status.
    pub fn new(store: Option<&'a dyn StatusStore<S>>, stored: &[UnansweredWrite]) -> Recorder<'a, S> {
        Recorder { store, stored: stored.to_vec() }
    }

    /// Whether there is a status to record in.
    pub fn is_active(&self) -> bool {
        self.store.is_some()
    }

    /// Succeeds once status has the first of the `planned` writes. `status_with` adds a record to the current status.
    pub async fn record(
        &mut self,
        planned: &[UnansweredWrite],
        unanswered: &UnansweredWrites,
        written: &mut Option<WrittenStatus<S>>,
        status_with: impl FnOnce(Vec<UnansweredWrite>) -> S,
    ) -> Result<()> {
        let Some(store) = self.store else { return Ok(()) };
        let Some(record) = unanswered.before_sending(planned, &self.stored) else { return Ok(()) };
        if !store.store(status_with(record.clone()), written).await {
            return Err(not_recorded());
        }
        self.stored = record;
        Ok(())
    }

    /// The record that status has now.
    pub fn into_stored(self) -> Vec<UnansweredWrite> {
        self.stored
    }
}

/// The reason why a write waits.
pub fn not_recorded() -> RegistryFailure {
    RegistryFailure::transient(Reason::Progressing, "recording the change in status before it is sent".to_owned())
}
