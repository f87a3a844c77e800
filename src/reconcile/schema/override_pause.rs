//! Pauses `spec.override` after a failure that a user has to fix, such as a missing permission.
//!
//! Each attempt sets the subject's level to NONE for a moment, so frequent retries would leave it unprotected.

use std::time::Duration;

use tokio::time::Instant;

use crate::api::RECONCILE_ANNOTATION;
use crate::findings::Field;
use crate::findings::sentence;
use crate::reconcile::RegistryFailure;

const PAUSE: Duration = Duration::from_secs(3600);

/// An override whose register request failed after the level was lowered.
#[derive(Debug)]
pub struct OverridePause {
    generation: i64,
    since: Instant,
    failure: RegistryFailure,
}

impl OverridePause {
    pub fn after(failure: RegistryFailure, generation: i64) -> OverridePause {
        let message = sentence!(
            "{}; {} waits an hour before it lowers the level again, unless you set the annotation \
             {RECONCILE_ANNOTATION}",
            failure.message,
            Field::Override
        );
        OverridePause { generation, since: Instant::now(), failure: RegistryFailure { message, ..failure } }
    }

    /// An edit ends the pause early.
    pub fn is_over(&self, generation: i64) -> bool {
        self.generation != generation || self.since.elapsed() >= PAUSE
    }

    pub fn failure(&self) -> RegistryFailure {
        self.failure.clone()
    }
}
