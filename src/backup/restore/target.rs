//! The registry that is restored into: what it can hold, and what it has. Plain data.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde_json::{Value, json};

use crate::backup::compare::Index;
use crate::backup::contents::Scopes;
use crate::backup::placeholder::is_placeholder;
use crate::registry::admin::LEVEL;
use crate::registry::archive::model::{ALL_CONTEXTS, ArchivedVersion, GLOBAL, VersionKey, id_space};
use crate::registry::import::write::Write;
use crate::registry::products::Contracts;
use crate::registry::products::Dialect;
use crate::registry::settings::Settings;

/// How versions get into the registry with their ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    ImportMode,
    /// Apicurio's native import.
    Native,
    /// The user produces records to Karapace's topic.
    Topic,
}

#[derive(Clone, Debug)]
pub struct Target {
    pub dialect: Dialect,
    pub method: Method,
    pub has_contexts: bool,
    pub contracts: Contracts,
    /// Confluent's community edition accepts rules and drops them.
    pub is_known_to_store_rules: bool,
    pub versions: Vec<Arc<ArchivedVersion>>,
    /// The schemas that it serves for an id, although no version or not every version with that id has them.
    pub unlisted: Vec<Arc<ArchivedVersion>>,
    /// The versions in Apicurio that an interrupted restore has created, and not soft-deleted yet.
    pub awaiting_deletion: BTreeSet<VersionKey>,
    pub highest_ids: BTreeMap<String, i64>,
    /// The settings of the scopes that the restore concerns.
    pub scopes: Scopes,
    /// The writes that protected it while it was read. `scopes` and `versions` do not show them yet.
    pub sent_early: Vec<Write>,
    /// The versions whose import it has accepted in this run. No read shows that a twin was written again.
    pub imported: BTreeSet<VersionKey>,
    /// The registry's reason for each write of this run that it rejected, by the write's description.
    pub rejections: BTreeMap<String, String>,
}

impl Target {
    pub fn index(&self) -> Index {
        Index::new(&self.versions, &self.unlisted, self.has_contexts)
    }

    /// The scope of a subject's context.
    pub fn context_of<'a>(&self, subject: &'a str) -> &'a str {
        id_space(subject, self.has_contexts)
    }

    /// The scopes that a scope's settings come from, nearest first.
    pub fn lineage<'a>(&self, scope: &'a str) -> [&'a str; 3] {
        [scope, self.context_of(scope), if self.has_contexts { ALL_CONTEXTS } else { GLOBAL }]
    }

    /// The part of a config that the target can hold.
    pub fn storable_config(&self, mut config: Settings) -> Settings {
        let import = self.dialect.import;
        config.retain(|key, _| {
            key == LEVEL || (import.keeps_settings && !import.unknown_settings.contains(&key.as_str()))
        });
        config
    }

    /// Only a scope without a config of its own gets one. The global scope always reads as having a config, so its default
    /// counts as none.
    pub fn accepts_config(&self, scope: &str) -> bool {
        let default = Settings::from([(LEVEL.to_owned(), json!(self.dialect.import.default_level))]);
        self.scopes
            .get(scope)
            .is_none_or(|found| found.config.is_empty() || (scope == GLOBAL && found.config == default))
    }

    /// The part of a version's metadata that the product can hold.
    pub fn storable_metadata(&self, version: &ArchivedVersion) -> Option<Value> {
        let metadata = version.metadata.as_ref()?;
        match self.contracts {
            Contracts::All => Some(metadata.clone()),
            Contracts::Properties => metadata.get("properties").map(|properties| json!({"properties": properties})),
            Contracts::None => None,
        }
    }

    /// A version's rules, if some edition of the product can hold them.
    pub fn storable_rules(&self, version: &ArchivedVersion) -> Option<Value> {
        version.rule_set.clone().filter(|_| self.contracts == Contracts::All)
    }

    /// Whether it has soft-deleted versions other than placeholders.
    pub fn has_deleted_versions(&self) -> bool {
        self.versions.iter().any(|version| version.deleted && !is_placeholder(version))
    }

    pub fn has_rejected(&self, write: &Write) -> bool {
        !self.rejections.is_empty() && self.rejections.contains_key(&write.to_string())
    }
}
