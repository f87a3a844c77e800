//! The versions that a dry run takes for registered, because the same command would register them first.

use std::collections::HashMap;

use crate::registry::Stored;
use crate::registry::contract::Contract;
use crate::schema::Subject;

#[derive(Clone, Debug)]
pub struct AssumedVersion {
    pub stored: Stored,
    pub contract: Contract,
}

/// By subject, oldest first. They follow the subject's live versions.
#[derive(Clone, Debug, Default)]
pub struct AssumedVersions(HashMap<String, Vec<AssumedVersion>>);

impl AssumedVersions {
    pub fn add(&mut self, version: AssumedVersion) {
        self.0.entry(version.stored.subject.clone()).or_default().push(version);
    }

    pub fn of(&self, subject: &Subject) -> &[AssumedVersion] {
        self.0.get(subject.without_default_context()).map_or(&[], Vec::as_slice)
    }
}
