//! Finds out from one listing which subjects do not exist yet, to save the plan of a large `apply` a request for each.
//!
//! To answer 404 for a subject, Confluent scans all its versions. Access rules can hide a subject from a listing, so
//! this is only for a plan: each write reads its subject again, and stops at a version that the plan did not see.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use tokio::sync::OnceCell;

use crate::schema::Subject;

/// After this many absent subjects, a listing is cheaper than asking for more of them.
const MISSES_BEFORE_LISTING: usize = 100;

#[derive(Default)]
pub struct Absences {
    is_enabled: AtomicBool,
    misses: AtomicUsize,
    /// None if the registry gave no complete listing.
    listing: OnceCell<Option<BTreeSet<String>>>,
}

impl Absences {
    pub fn enable(&self) {
        self.is_enabled.store(true, Ordering::Relaxed);
    }

    pub fn record_miss(&self) {
        self.misses.fetch_add(1, Ordering::Relaxed);
    }

    /// Whether the listing shows that a subject does not exist. If not, the caller has to read the subject. Only the
    /// first call that needs the listing awaits `list`.
    pub async fn lacks(&self, subject: &Subject, list: impl Future<Output = Option<BTreeSet<String>>>) -> bool {
        let is_worth_it = self.misses.load(Ordering::Relaxed) >= MISSES_BEFORE_LISTING;
        // Not every registry lists the subjects of other contexts.
        if !self.is_enabled.load(Ordering::Relaxed) || !is_worth_it || subject.context().is_some() {
            return false;
        }
        let listing = self.listing.get_or_init(|| list).await;
        listing.as_ref().is_some_and(|names| !names.contains(subject.without_default_context()))
    }
}
