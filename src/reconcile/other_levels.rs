//! What a run knows about levels besides its resources: those that were just deleted, and files outside its input.

use std::collections::{HashMap, VecDeque};
use std::time::Duration;

use tokio::time::Instant;

use super::ObjectKey;
use super::bindings::levels::Declarer;
use super::bindings::none_access::NoneAccess;
use crate::api::{AppliedSettings, Level};
use crate::matching::has_word;
use crate::registry::settings::Settings;

/// For how long a deleted resource's record waits for a successor, as in a rename.
const KEPT_FOR: Duration = Duration::from_secs(120);

/// The level that a Schema or a SubjectConfig had in force when it was deleted.
#[derive(Clone, Debug)]
pub struct DeletedLevel {
    pub subject: String,
    pub registry: ObjectKey,
    pub level: Level,
    pub applied: AppliedSettings,
    /// False for a SubjectConfig with a deletion policy.
    pub may_reset: bool,
    pub grace_until: Instant,
}

/// The recently deleted levels, oldest first.
#[derive(Default)]
pub struct DeletedLevels(VecDeque<DeletedLevel>);

impl DeletedLevels {
    pub fn add(&mut self, deleted: DeletedLevel) {
        self.forget_old();
        self.0.push_back(deleted);
    }

    /// Those of a subject, newest first.
    pub fn of(&mut self, subject: &str) -> Vec<DeletedLevel> {
        self.forget_old();
        self.0.iter().rev().filter(|deleted| deleted.subject == subject).cloned().collect()
    }

    fn forget_old(&mut self) {
        while self.0.front().is_some_and(|oldest| oldest.grace_until.elapsed() > KEPT_FOR) {
            self.0.pop_front();
        }
    }
}

/// What the command line has found in the repository.
#[derive(Clone, Debug, Default)]
pub struct RepositoryLevels {
    /// By subject, the levels in files that are not part of the input, each with its file.
    pub outside: HashMap<String, Vec<(Level, String)>>,
    pub unreadable: Vec<UnreadableFile>,
    /// The settings that the same run resets first, by subject. None stands for the global scope.
    pub resets: HashMap<Option<String>, Settings>,
    /// By registry resource, the declared global levels that the run does not write.
    pub globals: HashMap<ObjectKey, Level>,
    /// By subject, the declared levels that the run does not write, and that a change must pass all the same.
    pub unwritten: HashMap<String, (Level, Declarer)>,
    /// The subjects for which the access rules do not allow NONE.
    pub none_access: HashMap<String, NoneAccess>,
}

impl RepositoryLevels {
    pub fn may_declare_level_of(&self, subject: &str) -> bool {
        self.outside.contains_key(subject) || self.unreadable.iter().any(|file| file.may_declare_level_of(subject))
    }
}

/// A file or a resource that cannot be read or is invalid.
#[derive(Clone, Debug)]
pub struct UnreadableFile {
    /// The error, which names the file.
    pub error: String,
    /// None if not even that is known.
    pub text: Option<String>,
}

impl UnreadableFile {
    /// Whether the text may have a subject's name, and one of these words.
    pub fn may_mention(&self, subject: &str, words: &[&str]) -> bool {
        let Some(text) = &self.text else { return true };
        // Strip the context: ":.shop:orders" becomes "orders".
        let name = subject.rsplit(':').next().unwrap_or_default();
        words.iter().any(|word| text.contains(word)) && has_word(text, name)
    }

    pub fn may_declare_level_of(&self, subject: &str) -> bool {
        self.may_mention(subject, &["SubjectConfig", "compatibility", "schemaregistrar.dev/"])
    }
}
