//! A short-lived cache of referenced versions, shared by all subjects of a registry.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use tokio::time::Instant;

use crate::registry::Stored;
use crate::schema::{SchemaId, Subject, Version};
use crate::sync::lock;

/// A version number is reused after a permanent delete, so entries must expire.
const MAX_AGE: Duration = Duration::from_secs(30);
const MAX_BYTES: usize = 8 << 20;

/// The id of a version that a dry run would register.
pub const PLANNED_ID: SchemaId = SchemaId(-1);

#[derive(Debug, Default)]
pub struct VersionCache {
    read: Mutex<ReadVersions>,
    /// The versions that a dry run would register, by subject. They never expire.
    planned: Mutex<HashMap<String, Stored>>,
}

#[derive(Debug, Default)]
struct ReadVersions {
    entries: HashMap<(Subject, Version), CachedVersion>,
    /// The bytes of text added since the entries were last cleared.
    bytes: usize,
}

#[derive(Debug)]
struct CachedVersion {
    read_at: Instant,
    stored: Stored,
}

impl VersionCache {
    /// Records a version that a dry run would register, so that other schemas of that run can reference it.
    pub fn plan(&self, stored: Stored) {
        lock(&self.planned).insert(stored.subject.clone(), stored);
    }

    pub fn planned(&self, subject: &Subject) -> Option<Stored> {
        lock(&self.planned).get(subject.without_default_context()).cloned()
    }

    pub fn get(&self, subject: &Subject, version: Version) -> Option<Stored> {
        if let Some(planned) = self.planned(subject)
            && planned.version == version
        {
            return Some(planned);
        }
        let cache = lock(&self.read);
        let entry = cache.entries.get(&(subject.clone(), version))?;
        if entry.read_at.elapsed() < MAX_AGE { Some(entry.stored.clone()) } else { None }
    }

    pub fn insert(&self, subject: &Subject, stored: &Stored) {
        let mut cache = lock(&self.read);
        if cache.bytes > MAX_BYTES {
            *cache = ReadVersions::default();
        }
        cache.bytes += stored.text.len();
        let entry = CachedVersion { read_at: Instant::now(), stored: stored.clone() };
        cache.entries.insert((subject.clone(), stored.version), entry);
    }
}
