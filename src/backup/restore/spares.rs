//! Finds a place for a free id whose version number is taken. Pure.
//!
//! Such a version is imported into its subject under a *spare* number, and soft-deleted at once. Consumers then get its
//! schema by id, and producers see no change. Until that delete it is the subject's latest version.

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;

use crate::registry::archive::model::{ArchivedVersion, VersionKey};

/// The registry's next version needs a number too.
const HIGHEST_NUMBER: i64 = i32::MAX as i64 - 1;

#[derive(Clone, Debug, PartialEq)]
pub struct RenumberedVersion {
    /// The number that the version had.
    pub original: VersionKey,
    /// The version as it is imported.
    pub placed: Arc<ArchivedVersion>,
    /// The live versions of the subject that have the same schema, if they have to be written again afterwards.
    pub twins: Vec<Arc<ArchivedVersion>>,
}

impl fmt::Display for RenumberedVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "id {}: {} becomes the soft-deleted version {}", self.placed.id, self.original, self.placed.version)
    }
}

/// The highest number that is in use in each subject.
pub struct SpareNumbers(HashMap<String, i64>);

impl SpareNumbers {
    /// A number that is only referenced counts too: a spare there would change the referrer's meaning.
    pub fn above<'a>(versions: impl Iterator<Item = &'a Arc<ArchivedVersion>>) -> Self {
        let mut numbers = SpareNumbers(HashMap::new());
        versions.flat_map(|version| version.referenced().chain([version.key()])).for_each(|key| numbers.take(key));
        numbers
    }

    pub fn next(&self, subject: &str) -> Option<i64> {
        let highest = self.0.get(subject).copied().unwrap_or_default();
        (highest < HIGHEST_NUMBER).then(|| highest + 1)
    }

    pub fn take(&mut self, key: VersionKey) {
        let highest = self.0.entry(key.subject).or_default();
        *highest = key.version.max(*highest);
    }
}
