//! Finds the rules, metadata and configs of a backup that a registry could hold, and lacks. Pure.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::{Value, json};

use super::loss::Losses;
use super::notices::Notice;
use super::plan::has_scope;
use super::target::Target;
use super::{inherited, merged, settings};
use crate::backup::compare::VersionState;
use crate::backup::contents::Contents;
use crate::registry::archive::model::{ArchivedVersion, describe_scope};

/// The scopes whose settings [`lost_settings`] needs.
pub fn configured_scopes(wanted: &Contents, target: &Target) -> BTreeSet<String> {
    let fitted = settings::fit(wanted, target, &mut Losses::new());
    let configured = fitted.into_iter().filter(|(_, settings)| !settings.config.is_empty()).map(|(scope, _)| scope);
    let inheriting = inherited::inheriting_subjects(wanted, target).into_keys();
    let merging = wanted
        .scopes
        .keys()
        .map(String::as_str)
        .filter(|scope| has_scope(wanted, target, scope) && merged::inherited_in_source(scope, wanted).is_some());
    configured.chain(inheriting.chain(merging).flat_map(|subject| target.lineage(subject)).map(str::to_owned)).collect()
}

/// One line for each loss. Modes are not compared, because a migration changes them on purpose.
pub fn lost_settings(wanted: &Contents, target: &Target) -> Vec<String> {
    let mut lost = lost_contracts(wanted, target);
    for (scope, settings) in settings::fit(wanted, target, &mut Losses::new()) {
        for (key, had) in &settings.config {
            let found = target.scopes.get(&scope).and_then(|found| found.config.get(key));
            if !contains(found, had) {
                let found = found.map_or_else(|| "none".to_owned(), Value::to_string);
                lost.push(format!("{} had {key} {had}, and has {found}", describe_scope(&scope)));
            }
        }
    }
    for inheritance in inherited::lost(wanted, target, &mut Losses::new()) {
        lost.extend(inheritance.lines());
    }
    lost
}

/// What the imports of a plan should have kept, and did not. A registry that hides its release may be older than assumed.
pub fn dropped_from(imports: &[Arc<ArchivedVersion>], target: &Target) -> Vec<String> {
    let stored = target.index();
    let mut dropped = Vec::new();
    for import in imports {
        let Some(found) = stored.get(&import.key()).filter(|found| found.id == import.id) else { continue };
        if import.metadata.as_ref().is_some_and(|had| !contains(found.metadata.as_ref(), had)) {
            dropped.push(format!("{} lacks metadata that it had", import.key()));
        }
        if target.dialect.listing.has_guids && import.guid.is_some() && found.guid.is_none() {
            dropped.push(format!("{} has no GUID, so messages that carry it cannot be read", import.key()));
        }
    }
    dropped
}

/// The live versions of a move whose number was taken. Consumers get such a spare, but no lookup finds it.
pub fn hidden_from_producers(wanted: &Contents, target: &Target) -> Vec<String> {
    if !wanted.summary.is_move_to(target.dialect.name) {
        return Vec::new();
    }
    let (stored, source) = (target.index(), wanted.index());
    let is_hidden = |version: &&Arc<ArchivedVersion>| {
        let VersionState::Present(found) = stored.state(version, &source) else { return false };
        let mut live = target.versions.iter().filter(|other| other.subject == version.subject && !other.deleted);
        found.deleted
            && found.version != version.version
            && !live.any(|other| stored.is_same_schema(version, &source, other))
    };
    let hidden = wanted.versions.iter().filter(|version| !version.deleted).filter(is_hidden);
    hidden.map(|version| Notice::OnlySpare(version.key()).to_string()).collect()
}

fn lost_contracts(wanted: &Contents, target: &Target) -> Vec<String> {
    let stored = target.index();
    let source = wanted.index();
    let mut lost = Vec::new();
    for version in wanted.versions.iter().filter(|version| version.metadata.is_some() || version.rule_set.is_some()) {
        let VersionState::Present(found) = stored.state(version, &source) else { continue };
        if target.storable_metadata(version).is_some_and(|had| !contains(found.metadata.as_ref(), &had)) {
            lost.push(format!("{} lacks metadata that it had", version.key()));
        }
        if target.storable_rules(version).is_some_and(|had| !contains(found.rule_set.as_ref(), &had)) {
            // No read tells the editions apart, and a lost rule may be the one that encrypts a field.
            let cause = if target.is_known_to_store_rules { "" } else { "; Confluent's community edition stores none" };
            lost.push(format!("{} lacks rules that it had{cause}", version.key()));
        }
    }
    lost
}

/// Whether `found` has all that `had` has. A registry may add keys.
fn contains(found: Option<&Value>, had: &Value) -> bool {
    match (found, had) {
        (_, Value::Object(had)) => had.iter().all(|(key, had)| contains(found.and_then(|found| found.get(key)), had)),
        (Some(Value::Array(found)), Value::Array(had)) => {
            had.iter().all(|had| found.iter().any(|found| contains(Some(found), had)))
        }
        (None, _) => had.is_null() || *had == json!([]),
        (Some(found), _) => found == had,
    }
}
