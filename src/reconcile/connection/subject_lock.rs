//! A mutex per subject, so that two resources that claim it cannot both find it empty.

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex};

use tokio::sync::OwnedMutexGuard;

use crate::schema::Subject;
use crate::sync::lock;

/// A server or identity of a registry, and a subject without the default context. Two registry resources for the same
/// registry have at least one server or identity in common.
type Key = (String, String);

#[derive(Debug, Default)]
pub struct SubjectLocks(Mutex<HashMap<Key, Arc<tokio::sync::Mutex<()>>>>);

/// Exclusive access to a subject until it is dropped.
#[derive(Debug)]
pub struct SubjectGuard(#[expect(dead_code, reason = "held, not read")] Vec<OwnedMutexGuard<()>>);

impl SubjectLocks {
    /// Locks the subject under each of the registry's keys, in sorted order to prevent deadlocks.
    pub async fn acquire(&self, registry_keys: BTreeSet<&str>, subject: &Subject) -> SubjectGuard {
        let mut guards = Vec::new();
        for registry_key in registry_keys {
            let mutex = self.mutex((registry_key.to_owned(), subject.without_default_context().to_owned()));
            guards.push(mutex.lock_owned().await);
        }
        SubjectGuard(guards)
    }

    fn mutex(&self, key: Key) -> Arc<tokio::sync::Mutex<()>> {
        let mut all = lock(&self.0);
        // Drops unused locks before the map would grow.
        if all.len() >= all.capacity() {
            all.retain(|_, mutex| Arc::strong_count(mutex) > 1);
        }
        all.entry(key).or_default().clone()
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[tokio::test]
    async fn lock_is_exclusive_per_registry_and_subject() {
        let subject_locks = SubjectLocks::default();
        let orders = Subject::parse("orders").unwrap();
        let first = subject_locks.acquire(["one"].into(), &orders).await;
        assert!(
            subject_locks.acquire(["one"].into(), &Subject::parse(":.:orders").unwrap()).now_or_never().is_none(),
            "the same subject"
        );
        assert!(subject_locks.acquire(["two"].into(), &orders).now_or_never().is_some(), "another registry");
        assert!(
            subject_locks.acquire(["one"].into(), &Subject::parse("payments").unwrap()).now_or_never().is_some(),
            "another subject"
        );
        drop(first);
        assert!(subject_locks.acquire(["one"].into(), &orders).now_or_never().is_some());
    }

    #[tokio::test]
    async fn unused_locks_are_dropped() {
        let subject_locks = SubjectLocks::default();
        for number in 0..10_000 {
            subject_locks.acquire(["one"].into(), &Subject::parse(&format!("s{number}")).unwrap()).await;
        }
        assert!(lock(&subject_locks.0).len() < 100, "{} are kept", lock(&subject_locks.0).len());
    }
}
