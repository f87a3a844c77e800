//! The Schemas whose count of consumers may be outdated.

use std::collections::HashSet;
use std::sync::Mutex;

use tokio::sync::Notify;

use crate::reconcile::ObjectKey;
use crate::sync::lock;

#[derive(Default)]
pub struct RecountQueue {
    due: Mutex<HashSet<ObjectKey>>,
    added: Notify,
}

impl RecountQueue {
    pub fn enqueue(&self, schema: ObjectKey) {
        lock(&self.due).insert(schema);
        self.added.notify_one();
    }

    /// Waits until a Schema is enqueued, and takes all of them.
    pub async fn take(&self) -> HashSet<ObjectKey> {
        self.added.notified().await;
        std::mem::take(&mut *lock(&self.due))
    }
}
