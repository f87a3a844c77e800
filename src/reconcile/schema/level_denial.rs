//! Remembers that the account may not set a level, so that the write is not repeated at each drift check.

use std::time::Duration;

use tokio::time::Instant;

use crate::api::{RECONCILE_ANNOTATION, Schema};

/// A denied write of the level is repeated after this many drift checks.
const DRIFT_CHECKS_AFTER_DENIAL: u32 = 6;

/// When the account was not allowed to write a Schema's level.
#[derive(Debug)]
pub struct LevelDenial {
    at: Instant,
    /// The Schema's generation and its last requested reconcile. A change of either tries again.
    trigger: (Option<i64>, Option<String>),
}

impl LevelDenial {
    pub fn now(schema: &Schema) -> LevelDenial {
        let requested = schema.metadata.annotations.as_ref().and_then(|all| all.get(RECONCILE_ANNOTATION));
        LevelDenial { at: Instant::now(), trigger: (schema.metadata.generation, requested.cloned()) }
    }

    pub fn stands(&self, schema: &Schema, drift_check: Duration) -> bool {
        self.trigger == LevelDenial::now(schema).trigger && self.at.elapsed() < drift_check * DRIFT_CHECKS_AFTER_DENIAL
    }
}
