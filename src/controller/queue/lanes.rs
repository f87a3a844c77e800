//! Limits the reconciles in flight per registry, with separate lanes for changes and for converged resources.
//!
//! kube's controller polls every running reconcile on each wake-up, so thousands that only wait cost quadratic time.
//! Its own limit is global, and would let one slow registry block the others.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::reconcile::ObjectKey;
use crate::sync::lock;

/// A reserved permit is released if no reconcile takes it within this time, because its object was deleted.
const RESERVATION_TIMEOUT: Duration = Duration::from_secs(2);

/// A group of reconciles that share one concurrency limit.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Lane {
    pub registry: ObjectKey,
    /// Whether the lane is for resources whose status shows nothing left to do.
    pub is_converged: bool,
    /// How many reconciles may run at once.
    pub width: usize,
}

/// The lanes of one kind.
#[derive(Default)]
pub struct Lanes(Arc<Mutex<LaneTable>>);

#[derive(Default)]
struct LaneTable {
    lanes: HashMap<Lane, Weak<Semaphore>>,
    /// The objects for which a task is waiting for a permit.
    waiting: HashSet<Waiter>,
    /// The permits that are kept for an object's next reconcile.
    reserved: HashMap<ObjectKey, OwnedSemaphorePermit>,
}

/// An object that waits for a permit. After an edit, it can wait in both lanes.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Waiter {
    key: ObjectKey,
    is_converged: bool,
}

impl LaneTable {
    /// Returns the lane's semaphore, and creates it if the lane is not in use.
    fn semaphore(&mut self, lane: Lane) -> Arc<Semaphore> {
        if let Some(semaphore) = self.lanes.get(&lane).and_then(Weak::upgrade) {
            return semaphore;
        }
        let semaphore = Arc::new(Semaphore::new(lane.width));
        self.lanes.retain(|_, other| other.strong_count() > 0);
        self.lanes.insert(lane, Arc::downgrade(&semaphore));
        semaphore
    }
}

impl Lanes {
    /// Returns a permit if one is free or reserved for this object. Otherwise returns None, and a background task
    /// reserves the next free permit and calls `enqueue`. That must return false for a deleted object.
    pub fn enter(
        &self,
        key: ObjectKey,
        lane: Lane,
        enqueue: impl FnOnce(&ObjectKey) -> bool + Send + 'static,
    ) -> Option<OwnedSemaphorePermit> {
        let mut state = lock(&self.0);
        let waiter = Waiter { key, is_converged: lane.is_converged };
        let semaphore = state.semaphore(lane);
        if let Some(permit) = state.reserved.remove(&waiter.key) {
            return Some(permit);
        }
        if let Ok(permit) = semaphore.clone().try_acquire_owned() {
            return Some(permit);
        }

        let is_new = state.waiting.insert(waiter.clone());
        if is_new {
            tokio::spawn(reserve_permit(self.0.clone(), semaphore, waiter, enqueue));
        }
        None
    }
}

/// Waits for a permit, keeps it for the object, and enqueues the object.
async fn reserve_permit(
    state: Arc<Mutex<LaneTable>>,
    semaphore: Arc<Semaphore>,
    waiter: Waiter,
    enqueue: impl FnOnce(&ObjectKey) -> bool,
) {
    let Ok(permit) = semaphore.acquire_owned().await else { return };
    lock(&state).waiting.remove(&waiter);
    lock(&state).reserved.insert(waiter.key.clone(), permit);
    if enqueue(&waiter.key) {
        tokio::time::sleep(RESERVATION_TIMEOUT).await;
    }
    lock(&state).reserved.remove(&waiter.key);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_full_lane_enqueues_in_order_and_skips_deleted_objects() {
        let lanes = Lanes::default();
        let (sender, mut enqueued) = tokio::sync::mpsc::unbounded_channel();
        let key = |name: &str| ObjectKey { namespace: String::new(), name: name.into() };
        let enter = |name, is_converged| {
            let sender = sender.clone();
            let lane = Lane { registry: key("r"), is_converged, width: 1 };
            lanes.enter(key(name), lane, move |key| key.name != "deleted" && sender.send(key.name.clone()).is_ok())
        };
        let first = enter("a", true).unwrap();
        assert!(["deleted", "b", "b", "c"].into_iter().all(|name| enter(name, true).is_none()));
        assert!(enter("edited", false).is_some());
        drop(first);
        for name in ["b", "c"] {
            assert_eq!(enqueued.recv().await.unwrap(), name);
            assert!(enter(name, true).is_some());
        }
    }
}
