//! What a connection's background task shares with reconciles about `spec.levels`.

use std::collections::BTreeSet;
use std::sync::Mutex;

use tokio::sync::Notify;

use super::summary::Summary;
use crate::reconcile::Result;
use crate::schema::Subject;
use crate::sync::lock;

#[derive(Default)]
pub struct LevelsState {
    /// None until the first sweep has ended.
    pub last_sweep: Mutex<Option<Result<Summary>>>,
    /// Notified to start a sweep before the next drift check.
    pub sweep_requested: Notify,
    requested_subjects: Mutex<BTreeSet<String>>,
    subject_requested: Notify,
}

impl LevelsState {
    /// Asks for the level of one subject to be set now.
    pub fn request(&self, subject: &Subject) {
        lock(&self.requested_subjects).insert(subject.without_default_context().to_owned());
        self.subject_requested.notify_one();
    }

    /// Waits for the next requested subject.
    pub async fn next_request(&self) -> String {
        loop {
            if let Some(subject) = lock(&self.requested_subjects).pop_first() {
                return subject;
            }
            self.subject_requested.notified().await;
        }
    }
}
