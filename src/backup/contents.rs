//! What a backup holds, and how a part of it is selected. Pure.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::registry::archive::model::{Archived, OwnSettings, matches_any};

/// The settings of each scope that has any.
pub type Scopes = BTreeMap<String, OwnSettings>;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Summary {
    /// An RFC 3339 time.
    pub created_at: String,
    /// The source's product. Empty if the texts do not come from a registry.
    pub product: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub release: Option<String>,
    /// Whether a prefix like `:.eu:` selects a context with its own ids, or is just part of a name.
    pub has_contexts: bool,
    /// The patterns that selected a part of the registry. None for all of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub only: Option<Vec<String>>,
    pub subjects: usize,
    pub versions: usize,
    /// The highest id that each context is known to have issued, by the context's scope.
    pub highest_ids: BTreeMap<String, i64>,
    /// What the source could not tell.
    #[serde(default)]
    pub unknown: Vec<String>,
}

impl Summary {
    pub fn highest_id(&self) -> i64 {
        self.highest_ids.values().copied().max().unwrap_or_default()
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Contents {
    pub summary: Summary,
    pub versions: Vec<Arc<Archived>>,
    pub scopes: Scopes,
}

impl Contents {
    /// The versions with one of these ids or of a matching subject, and all that they reference. Only the matching
    /// subjects keep their settings, and no id is reserved.
    pub fn select(self, ids: &[i64], patterns: &[String]) -> Contents {
        let by_key: HashMap<_, _> = self.versions.iter().map(|version| (version.key(), version)).collect();
        let is_named = |version: &&Arc<Archived>| ids.contains(&version.id) || matches_any(patterns, &version.subject);
        let mut pending: Vec<_> = self.versions.iter().filter(is_named).map(|version| version.key()).collect();
        let mut selected = BTreeMap::new();
        while let Some(key) = pending.pop() {
            if let Some(version) = by_key.get(&key).filter(|_| !selected.contains_key(&key)) {
                pending.extend(version.referenced());
                selected.insert(key, Arc::clone(version));
            }
        }
        let subjects: BTreeSet<_> = selected.keys().map(|key| &key.subject).collect();
        let mut scopes = self.scopes;
        scopes.retain(|scope, _| subjects.contains(scope) && matches_any(patterns, scope));
        let summary = Summary {
            only: Some(patterns.to_vec()),
            subjects: subjects.len(),
            versions: selected.len(),
            highest_ids: BTreeMap::new(),
            ..self.summary
        };
        Contents { summary, versions: selected.into_values().collect(), scopes }
    }
}
