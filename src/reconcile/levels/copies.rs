//! Recognises the subjects whose copies of inherited settings are outdated. Pure.
//!
//! A SubjectConfig lists its copies in its status. For thousands of subjects, status has only a digest of what they all
//! inherit. A subject holds copies if its settings, apart from the level, have a recorded digest.

use serde_json::Value;

use crate::reconcile::settings::CopyRecord;
use crate::reconcile::settings::inheritance::entry;
use crate::registry::settings::{INHERITABLE, Settings};

/// The CRD's limit on the length of `status.inheritedSettings`.
const MAX_DIGESTS: usize = 16;

#[derive(Default)]
pub struct CopiedSettings {
    /// The digest of the inherited settings. None if they cannot be read.
    current: Option<String>,
    /// Their earlier digests, newest first.
    earlier: Vec<String>,
}

impl CopiedSettings {
    pub fn new(parent: Option<&Settings>, mut recorded: Vec<String>) -> CopiedSettings {
        let current = parent.map(digest);
        recorded.retain(|digest| Some(digest) != current.as_ref());
        CopiedSettings { current, earlier: recorded }
    }

    /// Also treats the copies of these settings as outdated, unless they are the current ones.
    pub fn replacing(mut self, parent: Option<&Settings>) -> CopiedSettings {
        self.earlier.extend(parent.map(digest).filter(|digest| Some(digest) != self.current.as_ref()));
        self
    }

    pub fn may_be_outdated(&self) -> bool {
        !self.earlier.is_empty()
    }

    /// The copies in a subject's config, if they have to be updated.
    pub fn outdated(&self, own: &Settings) -> Option<CopyRecord> {
        let is_outdated = self.current.is_some() && !own.is_empty() && self.earlier.contains(&digest(own));
        if !is_outdated {
            return None;
        }
        let recorded = inheritable(own).map(|(name, value)| entry(name, value)).collect();
        Some(CopyRecord { recorded: Some(recorded), ..CopyRecord::default() })
    }

    /// The digests for status. The earlier ones stay until a sweep has updated every subject.
    pub fn record(&self, is_complete: bool) -> Vec<String> {
        let kept = if is_complete && self.current.is_some() { 1 } else { MAX_DIGESTS };
        self.current.iter().chain(&self.earlier).take(kept).cloned().collect()
    }
}

fn inheritable(config: &Settings) -> impl Iterator<Item = (&String, &Value)> {
    config.iter().filter(|(name, _)| INHERITABLE.contains(&name.as_str()))
}

fn digest(config: &Settings) -> String {
    entry("config", &inheritable(config).map(|(name, value)| (name.clone(), value.clone())).collect())
}
