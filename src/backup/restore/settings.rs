//! Decides which of a backup's settings the target can hold, and which configs it lacks. Pure.

use serde_json::json;

use super::loss::{Loss, Losses};
use super::merged;
use super::target::{Method, Target};
use crate::backup::contents::{Contents, Scopes};
use crate::registry::admin::LEVEL;
use crate::registry::archive::model::{
    ALL_CONTEXTS, GLOBAL, OwnSettings, READWRITE, context_scope, describe_scope, is_subject,
};
use crate::registry::import::write::Write;
use crate::registry::settings::Settings;

/// The backup's settings, as far as the target can hold them.
pub fn fit(wanted: &Contents, target: &Target, losses: &mut Losses) -> Scopes {
    let mut fitted = Scopes::new();
    let mut wider = merged::wider_scopes_after(&fitted, target);
    // A scope comes after those that it inherits from.
    let mut scopes: Vec<_> = wanted.scopes.iter().collect();
    scopes.sort_by_key(|(scope, _)| (is_subject(scope), *scope != ALL_CONTEXTS));
    for (scope, settings) in scopes {
        let lose = |losses: &mut Losses, loss| losses.entry(loss).or_default().push(describe_scope(scope));
        if wanted.summary.has_contexts && !target.has_contexts && context_scope(scope) != GLOBAL {
            lose(losses, Loss::Context);
            continue;
        }
        if scope == ALL_CONTEXTS && !target.dialect.import.has_scope_above_contexts {
            lose(losses, Loss::Settings);
            continue;
        }
        let mut config = target.storable_config(settings.config.clone());
        let is_whole = config == settings.config;
        if let Some(inherited) = merged::inherited_in_source(scope, wanted) {
            config = merged::with_inherited(scope, config, inherited, &wider, target);
        }
        let mut mode = settings.mode.clone();
        let is_live = || wanted.versions.iter().any(|version| version.subject == *scope && !version.deleted);
        if target.dialect.import.level_needs_live_version && is_subject(scope) && !config.is_empty() && !is_live() {
            config.clear();
            let why =
                format!("{}, because only a subject with a live version has a level there", describe_scope(scope));
            losses.entry(Loss::Settings).or_default().push(why);
        } else if !is_whole {
            lose(losses, Loss::Settings);
        }
        if mode.take_if(|mode| !has_mode(target, mode)).is_some_and(|mode| mode != READWRITE) {
            lose(losses, Loss::Mode);
        }
        fitted.insert(scope.clone(), OwnSettings { config, mode });
        if !is_subject(scope) {
            wider = merged::wider_scopes_after(&fitted, target);
        }
    }
    fitted
}

fn has_mode(target: &Target, mode: &str) -> bool {
    target.method == Method::ImportMode && target.dialect.import.modes.is_none_or(|modes| modes.contains(&mode))
}

/// The configs to write, and the differences that stay.
pub fn configs(wanted: &Scopes, target: &Target) -> (Vec<Write>, Vec<String>) {
    let (mut writes, mut kept) = (Vec::new(), Vec::new());
    for (scope, OwnSettings { config, .. }) in wanted.iter().filter(|(_, settings)| !settings.config.is_empty()) {
        let found = target.scopes.get(scope).map(|settings| &settings.config);
        let write = Write::Config { scope: scope.clone(), config: config.clone() };
        match found {
            Some(found) if reads_as(scope, config, found, target) => {}
            Some(found) if !target.accepts_config(scope) => kept.push(format!(
                "{} had the config {}, and keeps {}",
                describe_scope(scope),
                json!(config),
                json!(found)
            )),
            _ if target.has_rejected(&write) => {}
            _ => writes.push(write),
        }
    }
    (writes, kept)
}

/// Whether a scope that has `config` is read as `found`. A registry may report an inherited level as the scope's own.
fn reads_as(scope: &str, config: &Settings, found: &Settings, target: &Target) -> bool {
    if config.contains_key(LEVEL) || !found.contains_key(LEVEL) {
        return found == config;
    }
    let mut filled = config.clone();
    filled.extend(merged::inherited_in_target(scope, &target.scopes, target).remove_entry(LEVEL));
    *found == filled
}
