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

type Entries = HashMap<(Subject, Version), (Instant, Stored)>;

/// The id of a version that a dry run would register.
pub const PLANNED_ID: SchemaId = SchemaId(-1);

#[derive(Debug, Default)]
pub struct VersionCache {
    /// The entries, and the bytes of text added since they were last cleared.
    read: Mutex<(Entries, usize)>,
    planned: Mutex<HashMap<String, Stored>>,
}

impl VersionCache {
    pub fn plan(&self, stored: Stored) {
        lock(&self.planned).insert(stored.subject.clone(), stored);
    }

    pub fn planned(&self, subject: &Subject) -> Option<Stored> {
        lock(&self.planned).get(subject.without_default_context()).cloned()
    }

    pub fn get(&self, subject: &Subject, version: Version) -> Option<Stored> {
        if let Some(planned) = self.planned(subject).filter(|it| it.version == version) {
            return Some(planned);
        }
        let (entries, _) = &*lock(&self.read);
        let (read_at, stored) = entries.get(&(subject.clone(), version))?;
        (read_at.elapsed() < MAX_AGE).then(|| stored.clone())
    }

    pub fn insert(&self, subject: &Subject, stored: &Stored) {
        let (entries, bytes) = &mut *lock(&self.read);
        if *bytes > MAX_BYTES {
            (*entries, *bytes) = Default::default();
        }
        *bytes += stored.text.len();
        entries.insert((subject.clone(), stored.version), (Instant::now(), stored.clone()));
    }
}
