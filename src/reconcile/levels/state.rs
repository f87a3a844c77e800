//! What a connection's background task shares with reconciles about levels.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::sync::Mutex;

use tokio::sync::Notify;
use tokio::time::Instant;

use super::new_levels::NewLevels;
use super::summary::Summary;
use crate::api::LevelEntry;
use crate::findings::Warning;
use crate::reconcile::settings::{LevelChange, Record};
use crate::reconcile::{RegistryFailure, Result};
use crate::schema::Subject;
use crate::sync::lock;

#[derive(Default)]
pub struct LevelsState {
    /// None until the first sweep has ended.
    pub last_sweep: Mutex<Option<Result<Summary>>>,
    /// What the last sweep found of the removed entries. None until one has ended.
    pub removed_entries: Mutex<Option<RemovedEntries>>,
    /// Notified to start a sweep before the next drift check.
    pub sweep_requested: Notify,
    /// By subject, the writes of `spec.levels` that got no answer, and their times. They are reported once a read shows them.
    pub unanswered: Mutex<HashMap<String, (LevelChange, Instant)>>,
    pub new_levels: NewLevels,
    requested_subjects: Mutex<BTreeSet<String>>,
    subject_requested: Notify,
    deleted: Mutex<VecDeque<DeletedResource>>,
    resource_deleted: Notify,
}

/// A Schema or a SubjectConfig that is gone.
#[derive(Clone)]
pub struct DeletedResource {
    pub subject: Subject,
    pub record: Record,
    /// Until then, another resource may take its place.
    pub grace_until: Instant,
}

/// The result for the entries with `loosen` that are no longer in `spec.levels`.
#[derive(Clone, Debug, Default)]
pub struct RemovedEntries {
    /// Those of which a subject may still have the looser level.
    pub remaining: Vec<LevelEntry>,
    /// The subjects that inherit again, or would in a dry run.
    pub resets: Vec<(String, LevelChange)>,
    /// One warning for each remaining entry.
    pub advice: Vec<Warning>,
    /// The first error.
    pub failure: Option<RegistryFailure>,
}

impl LevelsState {
    /// Asks for the level of one subject to be set now.
    pub fn request(&self, subject: &Subject) {
        lock(&self.requested_subjects).insert(subject.without_default_context().to_owned());
        self.subject_requested.notify_one();
    }

    /// Asks for a look at the settings that a deleted resource has left.
    pub fn report_deleted(&self, resource: DeletedResource) {
        lock(&self.deleted).push_back(resource);
        self.resource_deleted.notify_one();
    }

    /// Takes over the deletions and writes that the connection of an earlier spec has not settled.
    pub fn inherit(&self, earlier: &LevelsState) {
        *lock(&self.deleted) = lock(&earlier.deleted).clone();
        *lock(&self.unanswered) = lock(&earlier.unanswered).clone();
        self.new_levels.inherit(&earlier.new_levels);
    }

    /// Removes the result of [`next_deleted`](Self::next_deleted) from the queue.
    pub fn settle_deleted(&self) {
        lock(&self.deleted).pop_front();
    }

    /// Waits for the oldest deletion that is not settled.
    pub async fn next_deleted(&self) -> DeletedResource {
        loop {
            if let Some(resource) = lock(&self.deleted).front().cloned() {
                return resource;
            }
            self.resource_deleted.notified().await;
        }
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
