//! Keeps in force what a config has inherited, where the source merged its scopes. Pure.

use serde_json::json;

use super::target::Target;
use crate::backup::contents::{Contents, Scopes, config_in_force, inherited_configs};
use crate::registry::admin::{LEVEL, level_of};
use crate::registry::archive::model::{ALL_CONTEXTS, GLOBAL, id_space, is_subject};
use crate::registry::own_config::FILLED_LEVEL;
use crate::registry::products::Merging;
use crate::registry::settings::{INHERITABLE, Settings};

/// What a scope with a config has inherited in the source. None if it has inherited nothing, or that is not recorded.
pub fn inherited_in_source(scope: &str, wanted: &Contents) -> Option<Settings> {
    let summary = &wanted.summary;
    let own = &wanted.scopes.get(scope)?.config;
    let merging = summary.merging();
    if own.is_empty() || scope == ALL_CONTEXTS || merging == Merging::Never {
        return None;
    }
    let parent = if is_subject(scope) { id_space(scope, summary.has_contexts) } else { ALL_CONTEXTS };
    let mut inherited = match &summary.only {
        Some(_) => summary.inherited.as_ref()?.get(parent)?.clone(),
        None => {
            inherited_configs([parent].into_iter(), &wanted.scopes, summary.has_contexts, merging).remove(parent)?
        }
    };

    let may_be_filled = scope != GLOBAL && own.len() > 1 && level_of(own) == Some(FILLED_LEVEL);
    let inherits_level = !own.contains_key(LEVEL) || (may_be_filled && level_of(&inherited) == Some(FILLED_LEVEL));
    let merges = merging == Merging::Always || !own.contains_key(LEVEL);
    inherited.retain(|name, _| match name.as_str() {
        LEVEL => inherits_level,
        name => merges && !own.contains_key(name) && INHERITABLE.contains(&name),
    });
    if inherited.is_empty() { None } else { Some(inherited) }
}

/// The config that gives a scope in the target the same settings in force. `own` is the part of its config that the target
/// can hold, and `wider` has the wider scopes as they will be after the restore.
pub fn with_inherited(
    scope: &str,
    mut own: Settings,
    inherited: Settings,
    wider: &Scopes,
    target: &Target,
) -> Settings {
    own.retain(|name, _| !inherited.contains_key(name));
    let mut inherited = target.storable_config(inherited);
    let found = inherited_in_target(scope, wider, target);
    let mut lacking = inherited.clone();
    lacking.retain(|name, had| found.get(name) != Some(had));
    // A stricter level stays, unless the source's may have been the scope's own.
    if let Some((now, had)) = level_of(&found).zip(level_of(&inherited))
        && now.implies(had)
        && had != FILLED_LEVEL
    {
        lacking.remove(LEVEL);
        inherited.insert(LEVEL.to_owned(), json!(now));
    }
    own.extend(lacking);
    if target.dialect.quirks.merging != Merging::Always && !own.is_empty() {
        own.extend(inherited);
    }
    own
}

/// What a scope inherits from these `scopes` of the target.
pub fn inherited_in_target(scope: &str, scopes: &Scopes, target: &Target) -> Settings {
    let wider: Vec<_> = target.lineage(scope).into_iter().filter(|wider| *wider != scope).collect();
    let mut config = config_in_force(&wider, scopes, target.dialect.quirks.merging);
    config.entry(LEVEL.to_owned()).or_insert_with(|| json!(target.dialect.import.default_level));
    config
}

/// The global scope and the contexts as they will be once the target has the `fitted` configs that it accepts.
pub fn wider_scopes_after(fitted: &Scopes, target: &Target) -> Scopes {
    let found = target.scopes.iter().filter(|(scope, _)| !is_subject(scope));
    let written = fitted.iter().filter(|(scope, own)| !own.config.is_empty() && target.accepts_config(scope));
    found.chain(written).map(|(scope, own)| (scope.clone(), own.clone())).collect()
}
