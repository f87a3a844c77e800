//! What a backup holds, and how a part of it is selected. Pure.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::ambiguous::AmbiguousId;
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
    /// The ids that had more than one schema in the source.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ambiguous_ids: Vec<AmbiguousId>,
}

impl Summary {
    pub fn highest_id(&self) -> i64 {
        self.highest_ids.values().copied().max().unwrap_or_default()
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Contents {
    pub summary: Summary,
    /// Of several with the same subject and number, the first has the first right to that number.
    pub versions: Vec<Arc<Archived>>,
    pub scopes: Scopes,
}

impl Contents {
    /// The versions with one of these ids or of a matching subject, and all that they reference. Only the matching
    /// subjects keep their settings, and no id is reserved.
    pub fn select(self, ids: &[i64], patterns: &[String]) -> Contents {
        let mut by_key = HashMap::<_, Vec<_>>::new();
        for version in &self.versions {
            by_key.entry(version.key()).or_default().push(version);
        }
        let is_named = |version: &&Arc<Archived>| ids.contains(&version.id) || matches_any(patterns, &version.subject);
        let mut pending: Vec<_> = self.versions.iter().filter(is_named).collect();
        let mut selected = HashSet::new();
        while let Some(version) = pending.pop() {
            if !selected.insert((version.key(), version.id)) {
                continue;
            }
            for reference in &version.references {
                let mut candidates = by_key.get(&version.target_of(reference)).into_iter().flatten();
                pending.extend(candidates.find(|candidate| reference.id.is_none_or(|id| id == candidate.id)));
            }
        }
        let mut versions = self.versions;
        versions.retain(|version| selected.contains(&(version.key(), version.id)));
        let subjects: BTreeSet<_> = versions.iter().map(|version| &version.subject).collect();
        let mut ambiguous_ids = self.summary.ambiguous_ids;
        ambiguous_ids.retain(|ambiguous| versions.iter().any(|version| version.id == ambiguous.id));
        let mut scopes = self.scopes;
        scopes.retain(|scope, _| subjects.contains(scope) && matches_any(patterns, scope));
        let summary = Summary {
            only: Some(patterns.to_vec()),
            subjects: subjects.len(),
            versions: versions.len(),
            ambiguous_ids,
            highest_ids: BTreeMap::new(),
            ..self.summary
        };
        Contents { summary, versions, scopes }
    }
}
