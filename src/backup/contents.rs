//! What a backup holds, and how a part of it is selected. Pure.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::ids::set::{Id, IdSet};
use crate::ids::timeline::Declarations;
use crate::registry::admin::LEVEL;
use crate::registry::archive::model::{
    ALL_CONTEXTS, ArchivedVersion, GLOBAL, IMPORT, OwnSettings, VersionKey, context_scope, id_space, matches_any,
};
use crate::registry::products::{Dialect, Merging};
use crate::registry::settings::Settings;

/// The warning for a backup that [lacks the inherited level](Summary::lacks_inherited_level).
pub const UNKNOWN_LEVEL: &str = "this partial backup does not say which level its subjects inherited, so they get that of the \
    target, and it may lack the highest id of the others; back up again with an account that may read the global config, \
    or else set their levels yourself, and restore with an --id-margin that reaches past every id of the source";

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
    /// For a part: the config that a subject without one inherited, by its context's scope. None before release 0.9.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inherited: Option<BTreeMap<String, Settings>>,
    pub subjects: usize,
    pub versions: usize,
    /// The highest id that each context is known to have issued, by the context's scope.
    pub highest_ids: BTreeMap<String, i64>,
    /// For a part of an Apicurio: the highest global id of all subjects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub highest_global_id: Option<i64>,
    /// What the source could not tell.
    #[serde(default)]
    pub unknown: Vec<String>,
    /// The ids that had more than one schema in the source.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ambiguous_ids: Vec<AmbiguousId>,
    /// None in a backup of release 0.3.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ledger: Option<Declarations>,
    /// Whether its writer found that it holds, or declares as deleted, every id of the earlier backups of its prefix.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accounts_for_earlier: bool,
}

/// An id whose versions have different schemas.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AmbiguousId {
    pub id: i64,
    /// The schema that consumers got for the id. If no version had it, it is marked as deleted, and is named like the
    /// first shadowed version.
    pub served: ArchivedVersion,
    /// The versions that have this id and another schema.
    pub shadowed: Vec<VersionKey>,
}

impl Summary {
    pub fn highest_id(&self) -> i64 {
        self.highest_ids.values().copied().max().unwrap_or_default()
    }

    /// Whether restoring it into this product moves subjects, so that their producers still use the backup's versions.
    pub fn is_move_to(&self, product: &str) -> bool {
        let has_subjects = self.only.as_ref().is_some_and(|patterns| !patterns.is_empty()) && self.inherited.is_some();
        !self.product.is_empty() && (has_subjects || self.product != product)
    }

    /// Whether the source merged its scopes.
    pub(crate) fn merging(&self) -> Merging {
        Dialect::of(self.product.parse().unwrap_or_default(), self.release.as_deref()).quirks.merging
    }

    /// Whether it is a part that does not say which level its subjects inherited.
    pub fn lacks_inherited_level(&self) -> bool {
        self.only.is_some() && self.inherited.is_none()
    }
}

/// The config in force in the first scope of `lineage`, which continues with the scopes that it inherits from.
pub(crate) fn config_in_force(lineage: &[&str], scopes: &Scopes, merging: Merging) -> Settings {
    let mut in_force = Settings::new();
    let configs = lineage.iter().filter_map(|scope| scopes.get(*scope)).filter(|own| !own.config.is_empty());
    for OwnSettings { config, .. } in configs {
        in_force = config.clone().into_iter().chain(in_force).collect();
        // A config without a level shows that a hidden release merges.
        if merging != Merging::Always && config.contains_key(LEVEL) {
            break;
        }
    }
    in_force
}

/// The config that a subject without one has in each of these contexts. `scopes` must have their parents too.
pub(crate) fn inherited_configs<'a>(
    contexts: impl Iterator<Item = &'a str>,
    scopes: &Scopes,
    has_contexts: bool,
    merging: Merging,
) -> BTreeMap<String, Settings> {
    let top = if has_contexts { ALL_CONTEXTS } else { GLOBAL };
    let config_of = |context: &str| {
        let mut config = config_in_force(&[context, top], scopes, merging);
        // A backup leaves out the scope above all contexts while that has only its default.
        if has_contexts {
            config.entry(LEVEL.to_owned()).or_insert_with(|| "BACKWARD".into());
        }
        (context.to_owned(), config)
    };
    contexts.map(config_of).filter(|(_, config)| !config.is_empty()).collect()
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Contents {
    pub summary: Summary,
    /// Of several with the same subject and number, the first has the first right to that number.
    pub versions: Vec<Arc<ArchivedVersion>>,
    pub scopes: Scopes,
}

impl Contents {
    fn id_of<'a>(&self, version: &'a ArchivedVersion) -> Id<'a> {
        Id { context: id_space(&version.subject, self.summary.has_contexts), number: version.id }
    }

    pub fn ids(&self) -> IdSet {
        self.versions.iter().map(|version| self.id_of(version)).collect()
    }

    /// Removes the versions with these ids, unless another one references them.
    pub fn leave_out(&mut self, ids: &IdSet) {
        self.versions = self.with_references(|version| !ids.contains(self.id_of(version)));
        self.recount();
    }

    /// Adds the wanted versions of another backup with those that they reference, except for ids that are here already.
    /// Subjects and contexts that are new here bring their settings.
    pub fn add_from(&mut self, other: Contents, is_wanted: impl Fn(&ArchivedVersion) -> bool) {
        let scopes_of =
            |version: &Arc<ArchivedVersion>| [version.subject.clone(), context_scope(&version.subject).to_owned()];
        let own_ids = self.ids();
        let own_scopes: HashSet<_> = self.versions.iter().flat_map(scopes_of).collect();
        let other_ids: HashMap<_, _> = other.versions.iter().map(|version| (version.key(), version.id)).collect();
        for mut version in other.with_references(is_wanted) {
            if own_ids.contains(other.id_of(&version)) {
                continue;
            }
            for scope in scopes_of(&version).into_iter().filter(|scope| !own_scopes.contains(scope)) {
                let Some(mut settings) = other.scopes.get(&scope).cloned() else { continue };
                // That backup may be from during a restore.
                settings.mode.take_if(|mode| mode == IMPORT);
                self.scopes.entry(scope).or_insert(settings);
            }
            // Another schema may have the number of a referenced version by now.
            for position in 0..version.references.len() {
                let id = other_ids.get(&version.target_of(&version.references[position])).copied();
                Arc::make_mut(&mut version).references[position].id = id;
            }
            self.versions.push(version);
        }
        if let Some(patterns) = &mut self.summary.only {
            patterns.extend(other.summary.only.into_iter().flatten());
        }
        if let Some(inherited) = &mut self.summary.inherited {
            *inherited = other.summary.inherited.into_iter().flatten().chain(std::mem::take(inherited)).collect();
        }
        self.summary.highest_global_id = self.summary.highest_global_id.max(other.summary.highest_global_id);
        self.recount();
    }

    fn recount(&mut self) {
        self.summary.versions = self.versions.len();
        self.summary.subjects = self.versions.iter().map(|version| &version.subject).collect::<HashSet<_>>().len();
    }

    /// The named versions and all that they reference, in their order.
    fn with_references(&self, is_named: impl Fn(&ArchivedVersion) -> bool) -> Vec<Arc<ArchivedVersion>> {
        let mut by_key = HashMap::<_, Vec<_>>::new();
        for version in &self.versions {
            by_key.entry(version.key()).or_default().push(version);
        }
        let mut pending: Vec<_> = self.versions.iter().filter(|version| is_named(version)).collect();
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
        self.versions.iter().filter(|version| selected.contains(&(version.key(), version.id))).cloned().collect()
    }

    /// For a part, patterns that also match the subjects which it only references. A registry may have those without
    /// their referrers.
    pub fn patterns_with_references(&self) -> Option<Vec<String>> {
        let patterns = self.summary.only.as_ref()?;
        let subjects: BTreeSet<_> = self.versions.iter().map(|version| &version.subject).collect();
        let referenced = subjects.into_iter().filter(|subject| !matches_any(patterns, subject));
        Some(patterns.iter().chain(referenced).cloned().collect())
    }

    /// The matching subjects and all that they reference. Without its later versions, a shared type would have another latest one.
    fn with_referenced_subjects(&self, patterns: &[String]) -> HashSet<String> {
        let mut referenced = HashMap::<_, Vec<_>>::new();
        for version in &self.versions {
            referenced.entry(&version.subject).or_default().extend(version.referenced().map(|key| key.subject));
        }
        let mut pending: Vec<_> =
            referenced.keys().filter(|subject| matches_any(patterns, subject)).copied().cloned().collect();
        let mut selected = HashSet::new();
        while let Some(subject) = pending.pop() {
            pending.extend(referenced.remove(&subject).into_iter().flatten());
            selected.insert(subject);
        }
        selected
    }

    /// The versions with one of these ids or of a matching subject, and all that they reference. The ids of the other
    /// versions stay reserved. With patterns, each subject keeps its config, and a matching one also its mode.
    pub fn select(self, ids: &[i64], patterns: &[String]) -> Contents {
        let whole_subjects = self.with_referenced_subjects(patterns);
        let versions =
            self.with_references(|version| ids.contains(&version.id) || whole_subjects.contains(&version.subject));
        let subjects: BTreeSet<_> = versions.iter().map(|version| &version.subject).collect();
        let merging = self.summary.merging();
        let mut ambiguous_ids = self.summary.ambiguous_ids;
        ambiguous_ids.retain(|ambiguous| versions.iter().any(|version| version.id == ambiguous.id));
        // The statuses of a cluster have no settings.
        let has_settings = !patterns.is_empty() && !self.summary.product.is_empty();
        let inherited = match &self.summary.only {
            _ if !has_settings => Some(BTreeMap::new()),
            Some(_) => self.summary.inherited,
            None => {
                let contexts = subjects.iter().map(|subject| id_space(subject, self.summary.has_contexts));
                Some(inherited_configs(contexts, &self.scopes, self.summary.has_contexts, merging))
            }
        };
        let mut scopes = self.scopes;
        scopes.retain(|scope, own| {
            own.mode.take_if(|_| !matches_any(patterns, scope));
            !patterns.is_empty() && subjects.contains(scope) && *own != OwnSettings::default()
        });
        let global_ids = self.versions.iter().filter_map(|version| version.global_id);
        let summary = Summary {
            only: Some(patterns.to_vec()),
            subjects: subjects.len(),
            versions: versions.len(),
            ambiguous_ids,
            inherited,
            highest_global_id: global_ids.max().max(self.summary.highest_global_id),
            ..self.summary
        };
        Contents { summary, versions, scopes }
    }
}
