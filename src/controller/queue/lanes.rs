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
const UNCLAIMED: Duration = Duration::from_secs(2);

#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Lane {
    pub registry: ObjectKey,
    pub is_converged: bool,
    pub width: usize,
}

/// The lanes of one kind.
#[derive(Default)]
pub struct Lanes(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    lanes: HashMap<Lane, Weak<Semaphore>>,
    waiting: HashSet<(ObjectKey, bool)>,
    granted: HashMap<ObjectKey, OwnedSemaphorePermit>,
}

impl Lanes {
    /// Returns a permit if one is free. Otherwise reserves the next one, and then calls `enqueue`, which returns false
    /// for a deleted object.
    pub fn enter(
        &self,
        key: ObjectKey,
        lane: Lane,
        enqueue: impl FnOnce(&ObjectKey) -> bool + Send + 'static,
    ) -> Option<OwnedSemaphorePermit> {
        let (mut state, shared, ticket) = (lock(&self.0), self.0.clone(), (key, lane.is_converged));
        let semaphore = state.lanes.get(&lane).and_then(Weak::upgrade).unwrap_or_else(|| {
            let new = Arc::new(Semaphore::new(lane.width));
            state.lanes.retain(|_, it| it.strong_count() > 0);
            state.lanes.insert(lane, Arc::downgrade(&new));
            new
        });
        let permit = state.granted.remove(&ticket.0).or_else(|| semaphore.clone().try_acquire_owned().ok());
        if permit.is_none() && state.waiting.insert(ticket.clone()) {
            tokio::spawn(async move {
                let Ok(permit) = semaphore.acquire_owned().await else { return };
                lock(&shared).waiting.remove(&ticket);
                lock(&shared).granted.insert(ticket.0.clone(), permit);
                if enqueue(&ticket.0) {
                    tokio::time::sleep(UNCLAIMED).await;
                }
                lock(&shared).granted.remove(&ticket.0);
            });
        }
        permit
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_full_lane_enqueues_in_order_and_skips_deleted_objects() {
        let (lanes, (sender, mut enqueued)) = (Lanes::default(), tokio::sync::mpsc::unbounded_channel());
        let key = |name: &str| ObjectKey { namespace: String::new(), name: name.into() };
        let enter = |name, is_converged| {
            let (sender, lane) = (sender.clone(), Lane { registry: key("r"), is_converged, width: 1 });
            lanes.enter(key(name), lane, move |it| it.name != "deleted" && sender.send(it.name.clone()).is_ok())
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
