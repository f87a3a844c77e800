//! Decides which of a backup's settings the target can hold, and which configs it lacks. Pure.

use serde_json::json;

use super::loss::{Loss, Losses};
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
    for (scope, settings) in &wanted.scopes {
        let lose = |losses: &mut Losses, loss| losses.entry(loss).or_default().push(describe_scope(scope));
        if wanted.summary.has_contexts && !target.has_contexts && context_scope(scope) != GLOBAL {
            lose(losses, Loss::Context);
            continue;
        }
        if scope == ALL_CONTEXTS && !target.dialect.import.has_scope_above_contexts {
            lose(losses, Loss::Settings);
            continue;
        }
        let mut config = storable(settings.config.clone(), target);
        let mut mode = settings.mode.clone();
        let is_live = || wanted.versions.iter().any(|version| version.subject == *scope && !version.deleted);
        if target.dialect.import.level_needs_live_version && is_subject(scope) && !config.is_empty() && !is_live() {
            config.clear();
            let why =
                format!("{}, because only a subject with a live version has a level there", describe_scope(scope));
            losses.entry(Loss::Settings).or_default().push(why);
        } else if config != settings.config {
            lose(losses, Loss::Settings);
        }
        if mode.take_if(|mode| !has_mode(target, mode)).is_some_and(|mode| mode != READWRITE) {
            lose(losses, Loss::Mode);
        }
        fitted.insert(scope.clone(), OwnSettings { config, mode });
    }
    fitted
}

/// The part of a config that the target can hold.
pub fn storable(mut config: Settings, target: &Target) -> Settings {
    let import = target.dialect.import;
    config.retain(|key, _| key == LEVEL || (import.keeps_settings && !import.unknown_settings.contains(&key.as_str())));
    config
}

fn has_mode(target: &Target, mode: &str) -> bool {
    target.method == Method::ImportMode && target.dialect.import.modes.is_none_or(|modes| modes.contains(&mode))
}

/// The configs to write, and the differences that stay. Only a scope without a config of its own gets one.
pub fn configs(wanted: &Scopes, target: &Target) -> (Vec<Write>, Vec<String>) {
    // The global scope always reads as having a config, so its default counts as none.
    let default = Settings::from([(LEVEL.to_owned(), json!(target.dialect.import.default_level))]);
    let (mut writes, mut kept) = (Vec::new(), Vec::new());
    for (scope, OwnSettings { config, .. }) in wanted.iter().filter(|(_, settings)| !settings.config.is_empty()) {
        let found = target.scopes.get(scope).map(|settings| &settings.config).filter(|found| !found.is_empty());
        let write = Write::Config { scope: scope.clone(), config: config.clone() };
        match found {
            Some(found) if found == config => {}
            Some(found) if scope != GLOBAL || *found != default => kept.push(format!(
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
