//! Keeps the inherited level of a subject that is restored without its parent scopes. Pure.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::loss::{Loss, Losses};
use super::target::Target;
use crate::backup::contents::{Contents, Scopes, config_in_force};
use crate::backup::placeholder::is_placeholder;
use crate::registry::admin::{LEVEL, level_of};
use crate::registry::archive::model::{describe_scope, id_space, matches_any};
use crate::registry::products::Merging;
use crate::registry::settings::Settings;

/// A subject for which the target does not have in force what it inherited in the source.
pub struct LostInheritance<'a> {
    pub subject: &'a str,
    /// The inherited settings that are not in force.
    lacking: Settings,
    in_force: Settings,
    merging: Merging,
}

impl LostInheritance<'_> {
    /// Unless scopes are merged, a subject with a config inherits nothing. That then has a copy of what is in force now.
    pub fn config(&self) -> Settings {
        if self.merging == Merging::Always {
            return self.lacking.clone();
        }
        self.in_force.clone().into_iter().chain(self.lacking.clone()).collect()
    }

    pub fn lines(&self) -> impl Iterator<Item = String> {
        self.lacking.iter().map(|(key, had)| {
            let found = self.in_force.get(key).map_or_else(|| "none".to_owned(), Value::to_string);
            format!("{} inherited {key} {had}, and has {found}", describe_scope(self.subject))
        })
    }
}

/// The subjects of a partial backup that have no config of their own, each with what it inherited.
pub fn inheriting_subjects<'a>(wanted: &'a Contents, target: &Target) -> BTreeMap<&'a str, &'a Settings> {
    let Some(inherited) = &wanted.summary.inherited else { return BTreeMap::new() };
    let versions = wanted.versions.iter().filter(|version| !is_placeholder(version));
    let can_have_level = versions.filter(|version| !version.deleted || !target.dialect.import.level_needs_live_version);
    let subjects: BTreeSet<_> = can_have_level.map(|version| version.subject.as_str()).collect();
    let mut all = BTreeMap::new();
    for subject in subjects {
        let context = id_space(subject, wanted.summary.has_contexts);
        let is_left_out = !context.is_empty() && !target.has_contexts;
        if own_config(&wanted.scopes, subject).is_none()
            && !is_left_out
            && let Some(config) = inherited.get(context)
        {
            all.insert(subject, config);
        }
    }
    all
}

pub fn lost<'a>(wanted: &'a Contents, target: &Target, losses: &mut Losses) -> Vec<LostInheritance<'a>> {
    let mut all = Vec::new();
    for (subject, inherited) in inheriting_subjects(wanted, target) {
        let mut lacking = target.storable_config(inherited.clone());
        if lacking != *inherited {
            losses.entry(Loss::Settings).or_default().push(describe_scope(subject));
        }
        let in_force = in_force(subject, target);
        let includes_level = level_of(&in_force).zip(level_of(inherited)).is_some_and(|(now, had)| now.implies(had));
        lacking.retain(|key, had| in_force.get(key) != Some(had) && !(key == LEVEL && includes_level));
        if !lacking.is_empty() {
            all.push(LostInheritance { subject, lacking, in_force, merging: target.dialect.quirks.merging });
        }
    }
    all
}

/// Whether a part may give a subject this config. One that it only references, and that the target has, is not the user's
/// choice. Its level may only tighten, which completes an interrupted move.
pub fn may_configure(subject: &str, config: &Settings, wanted: &Contents, target: &Target) -> bool {
    let patterns = wanted.summary.only.as_ref().filter(|_| wanted.summary.inherited.is_some());
    let is_only_referenced = patterns.is_some_and(|patterns| !matches_any(patterns, subject));
    if !is_only_referenced || target.versions.iter().all(|version| version.subject != subject) {
        return true;
    }
    level_of(config).zip(level_of(&in_force(subject, target))).is_some_and(|(new, now)| new != now && new.implies(now))
}

fn in_force(subject: &str, target: &Target) -> Settings {
    let mut config = config_in_force(&target.lineage(subject), &target.scopes, target.dialect.quirks.merging);
    config.entry(LEVEL.to_owned()).or_insert_with(|| json!(target.dialect.import.default_level));
    config
}

fn own_config<'a>(scopes: &'a Scopes, scope: &str) -> Option<&'a Settings> {
    scopes.get(scope).map(|own| &own.config).filter(|config| !config.is_empty())
}
