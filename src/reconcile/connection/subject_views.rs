//! Recent reads of subjects. All consumers of a subject react to the same events, so one read can serve them all.

use std::collections::{BTreeMap, HashMap};
use std::sync::Mutex;
use std::time::Duration;

use tokio::time::Instant;

use crate::api::Level;
use crate::registry::Stored;
use crate::schema::{Subject, Version};
use crate::sync::lock;

const MAX_AGE: Duration = Duration::from_secs(30);
const MAX_BYTES: usize = 8 << 20;
/// The approximate size of a view without its texts.
const OVERHEAD: usize = 1024;

/// One read of a subject. Its parts are added as consumers need them.
#[derive(Debug)]
pub struct SubjectView {
    pub started: Instant,
    /// The live versions, oldest first.
    pub live: Vec<Version>,
    /// None until it is read. The inner value is None if the account may not read the level.
    pub level: Option<Option<Level>>,
    pub versions: BTreeMap<Version, Stored>,
}

impl SubjectView {
    /// Whether the read has not expired, and started at or after `since`.
    pub fn is_recent(&self, since: Option<Instant>) -> bool {
        self.started.elapsed() < MAX_AGE && since.is_none_or(|since| self.started >= since)
    }

    fn bytes(&self) -> usize {
        OVERHEAD + self.versions.values().map(|stored| stored.text.len()).sum::<usize>()
    }
}

/// A cache of views with a size limit. Callers hold the subject's lock from `take` to `put`.
#[derive(Debug, Default)]
pub struct SubjectViews(Mutex<Cache>);

#[derive(Debug, Default)]
struct Cache {
    views: HashMap<Subject, SubjectView>,
    /// The sum of the views' sizes.
    bytes: usize,
}

impl SubjectViews {
    /// Removes and returns a subject's view.
    pub fn take(&self, subject: &Subject) -> Option<SubjectView> {
        let mut cache = lock(&self.0);
        let view = cache.views.remove(subject)?;
        cache.bytes -= view.bytes();
        Some(view)
    }

    /// Stores a view, unless it alone exceeds the size limit. Clears the cache first if the view does not fit.
    pub fn put(&self, subject: &Subject, view: SubjectView) {
        let size = view.bytes();
        let mut cache = lock(&self.0);
        if cache.bytes + size > MAX_BYTES {
            *cache = Cache::default();
        }
        if size > MAX_BYTES {
            return;
        }

        cache.bytes += size;
        if let Some(replaced) = cache.views.insert(subject.clone(), view) {
            cache.bytes -= replaced.bytes();
        }
    }
}
