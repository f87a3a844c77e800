//! Remembers how a subject's history fares under a new level, so that it is not read again at each pass.

use std::collections::HashMap;
use std::sync::Mutex;

use crate::api::Level;
use crate::findings::Warning;
use crate::reconcile::settings::LevelChange;
use crate::registry::settings::Settings;
use crate::schema::{Subject, Version};
use crate::sync::lock;

/// The subjects whose level is about to be tightened, or has been although their history fails it.
#[derive(Default)]
pub struct NewLevels(Mutex<HashMap<Subject, NewLevel>>);

#[derive(Clone)]
pub struct NewLevel {
    pub change: LevelChange,
    /// The versions and the declared settings for which `warning` holds.
    pub input: Option<(Vec<Version>, Settings)>,
    pub warning: Option<Warning>,
}

/// Whether the new level compares with versions that the old one did not.
pub fn depends_on_history(change: LevelChange) -> bool {
    change.to.is_transitive() && !change.from.implies(change.to)
}

impl NewLevels {
    /// Records a change, unless the history does not matter to it.
    pub fn expect(&self, subject: &Subject, change: LevelChange) {
        let mut all = lock(&self.0);
        let is_known = all.get(subject).is_some_and(|known| known.change == change);
        if depends_on_history(change) && !is_known {
            all.insert(subject.clone(), NewLevel { change, input: None, warning: None });
        }
    }

    pub fn has(&self, subject: &Subject, level: Level) -> bool {
        lock(&self.0).get(subject).is_some_and(|known| known.change.to == level)
    }

    pub fn get(&self, subject: &Subject) -> Option<NewLevel> {
        lock(&self.0).get(subject).cloned()
    }

    pub fn update(&self, subject: &Subject, current: NewLevel) {
        lock(&self.0).insert(subject.clone(), current);
    }

    pub fn forget(&self, subject: &Subject) {
        lock(&self.0).remove(subject);
    }

    pub fn inherit(&self, earlier: &NewLevels) {
        *lock(&self.0) = lock(&earlier.0).clone();
    }
}
