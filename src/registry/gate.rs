//! Permits writes only until a deadline, which the leader extends with its lease.

use std::sync::{Arc, Mutex};

use tokio::time::Instant;

use crate::sync::lock;

/// Starts closed. It compares clocks on every use, so a process that was suspended finds it closed.
#[derive(Clone, Debug, Default)]
pub struct WriteGate(Arc<Mutex<Option<Instant>>>);

impl WriteGate {
    pub fn open_until(&self, deadline: Option<Instant>) {
        *lock(&self.0) = deadline;
    }

    pub fn is_open(&self) -> bool {
        lock(&self.0).is_some_and(|deadline| Instant::now() < deadline)
    }
}
