//! A short-lived cache of referenced versions, shared by all subjects of a registry.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use tokio::time::Instant;

use crate::registry::Stored;
use crate::schema::{Subject, Version};
use crate::sync::lock;

/// A version number is reused after a permanent delete, so entries must expire.
const MAX_AGE: Duration = Duration::from_secs(30);
const MAX_BYTES: usize = 8 << 20;

type Entries = HashMap<(Subject, Version), (Instant, Stored)>;

/// The entries, and the bytes of text added since they were last cleared.
#[derive(Default)]
pub struct VersionCache(Mutex<(Entries, usize)>);

impl VersionCache {
    pub fn get(&self, subject: &Subject, version: Version) -> Option<Stored> {
        let (entries, _) = &*lock(&self.0);
        let (read_at, stored) = entries.get(&(subject.clone(), version))?;
        (read_at.elapsed() < MAX_AGE).then(|| stored.clone())
    }

    pub fn insert(&self, subject: &Subject, stored: &Stored) {
        let (entries, bytes) = &mut *lock(&self.0);
        if *bytes > MAX_BYTES {
            (*entries, *bytes) = Default::default();
        }
        *bytes += stored.text.len();
        entries.insert((subject.clone(), stored.version), (Instant::now(), stored.clone()));
    }
}
