//! Compares the effective settings of every scope before and after each write.
//!
//! The operator may set a declared value, carry out a Reset or `resetRemovedSettings`, suspend a level for an override,
//! and keep an inherited value equal to the parent's. Confluent does not merge scopes, so an inherited value may be
//! stored as a copy. Like any client, the oracle recognises a copy only by its having been equal to the parent's value.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::Invariant;
use crate::stress::histories::gateway::Write;
use crate::stress::histories::journal::Journal;
use crate::stress::histories::model::Model;
use crate::stress::histories::registry::{LEVEL, SETTINGS, State};
use crate::stress::histories::subjects::{Resource, Scope};

#[derive(Default)]
pub struct Oracle {
    settings: BTreeMap<(Scope, String), Setting>,
    /// The subjects whose level the operator copied from the parent, without any declaration.
    copied_levels: BTreeSet<Scope>,
    /// The scopes that another client changed while the operator was busy. The registry has no compare-and-set, so the
    /// operator may write back a value that it has just read.
    raced: BTreeSet<Scope>,
}

#[derive(Default)]
struct Setting {
    /// Every value so far.
    past: Vec<Value>,
    /// The values since the fleet last converged.
    recent: Vec<Value>,
    /// Those recent values that may be inherited.
    inherited: Vec<Value>,
    /// The value that must return after a temporary change.
    suspended: Option<Value>,
}

impl Oracle {
    pub fn suspended_level(&self, scope: Scope) -> Option<&str> {
        self.settings.get(&(scope, LEVEL.to_owned()))?.suspended.as_ref()?.as_str()
    }

    pub fn has_copied_level(&self, scope: Scope) -> bool {
        self.copied_levels.contains(&scope)
    }

    /// A temporary change that has not been undone.
    pub fn unrestored(&self, scope: Scope) -> Option<String> {
        let mut all = self.settings.iter().filter(|((it, _), _)| *it == scope);
        all.find_map(|((_, name), it)| Some(format!("{name} has not returned to {}", it.suspended.as_ref()?)))
    }

    /// Whether a scope has a copy that differs from its source, which the operator may update at any time.
    pub fn lags(&self, scope: Scope, state: &State) -> bool {
        let Some(parent) = scope.parent() else { return false };
        SETTINGS.iter().any(|name| {
            let value = state.at(scope).setting(name);
            value != state.at(parent).setting(name)
                && self.settings[&(scope, name.to_string())].inherited.contains(value)
        })
    }

    pub fn converge(&mut self, state: &State) {
        self.raced.clear();
        for ((scope, name), setting) in &mut self.settings {
            setting.recent.clear();
            setting.inherited.retain(|it| it == state.at(*scope).setting(name));
        }
        self.note_values(state);
    }

    pub fn check(&mut self, write: &Write, is_storm: bool, model: &Model, journal: &mut Journal) {
        // A change of the root can keep the operator busy with both contexts.
        let may_be_busy = is_storm || matches!(write.scope, Some(Scope::Context(_)));
        if !write.is_by_operator && write.is_of_settings() && may_be_busy {
            self.raced.extend(write.scope);
        }
        for scope in Scope::all() {
            let (before, after) = (write.before.at(scope), write.after.at(scope));
            let names: BTreeSet<_> = before.effective.keys().chain(after.effective.keys()).collect();
            for name in names.into_iter().filter(|it| before.setting(it) != after.setting(it)) {
                let (old, new) = (before.setting(name), after.setting(name));
                let change = Change { scope, name, old, new };
                // Without a config of its own, a scope changes with its parent, which is checked itself.
                let is_inherited = write.scope.is_some_and(|it| is_below(scope, it))
                    && scope.parent().is_some_and(|it| write.after.at(it).setting(name) == new);
                // A deleted subject takes its settings with it. The deletion is checked with the versions.
                let is_deleted = write.request.method == "DELETE" && !write.is_of_settings();
                if write.is_by_operator && !is_inherited && !is_deleted {
                    // The operator may have read the subject's config just before another client deleted it.
                    let lost_config =
                        matches!(scope, Scope::Subject(_)) && self.raced.contains(&scope) && !before.has_own_config();
                    let is_allowed = self.allows(&change, model) || lost_config;
                    journal.check(Invariant::OnlyDeclaredSettingsChange, is_allowed, || {
                        let declared: Vec<_> =
                            model.setters(scope).iter().map(|it| Value::from(it.settings()).to_string()).collect();
                        format!(
                            "{write} changed {name} of {scope} from {old} to {new}; declared: {}",
                            declared.join(", ")
                        )
                    });
                } else {
                    self.setting(scope, name).suspended = None;
                }
            }
            self.note_level_copy(write, scope, model);
        }
        self.note_values(&write.after);
    }

    fn allows(&mut self, change: &Change<'_>, model: &Model) -> bool {
        let Change { scope, name, new, .. } = *change;
        let suspended = self.setting(scope, name).suspended.take();
        let old = suspended.as_ref().unwrap_or(change.old);
        let setters = model.setters(scope);
        let declares = |value| setters.iter().filter(move |it| it.settings().get(name) == Some(value));
        let is_from_parent = scope.parent().is_some_and(|it| self.setting(it, name).recent.contains(new));
        let is_raced = self.raced.contains(&scope);
        let setting = self.setting(scope, name);
        // A Reset that removes the config also brings back the parent's settings that it was hiding.
        let is_reset =
            declares(old).chain(setters.iter().filter(|_| old.is_null())).any(|it| it.is_deleted_with("Reset"));
        let is_removed = model.resettable(scope, name).contains(&old);
        let was_hidden = old.is_null() && !model.resettable(scope, LEVEL).is_empty();
        let follows =
            is_from_parent && (setting.inherited.contains(old) || is_reset || is_removed || was_hidden || is_raced);
        if follows {
            setting.inherited.push(new.clone());
        }
        // An earlier level returns only if it is at least as strict as the inherited one.
        let is_earlier = setting.past.contains(new) && new != "NONE";
        let returns = (is_removed && is_earlier) || (is_raced && setting.recent.contains(new));
        let is_final = follows || returns || old == new || declares(new).next().is_some();
        let is_overridden = name == LEVEL && has_override(scope, model);
        let is_temporary = is_overridden && new == "NONE";
        if is_temporary && !is_final {
            setting.suspended = Some(old.clone());
        }
        // A NONE that is also declared or inherited may still be an override's, so the old level may return.
        let may_be_restore = is_overridden && change.old == "NONE" && setting.recent.contains(new);
        is_final || is_temporary || may_be_restore
    }

    fn note_level_copy(&mut self, write: &Write, scope: Scope, model: &Model) {
        let (before, after) = (write.before.at(scope), write.after.at(scope));
        let is_declared = model.setters(scope).iter().any(|it| it.level().is_some());
        let is_foreign = !write.is_by_operator && write.scope == Some(scope) && write.is_of_settings();
        if is_declared || is_foreign || !after.has_own_config() {
            self.copied_levels.remove(&scope);
        } else if !before.has_own_config() {
            self.copied_levels.insert(scope);
        }
    }

    /// A level that a resource has declared is no longer a copy, even if that took no write.
    pub fn note_declared_level(&mut self, scope: Scope) {
        self.copied_levels.remove(&scope);
    }

    fn note_values(&mut self, state: &State) {
        for (scope, name) in Scope::all().flat_map(|scope| SETTINGS.map(|name| (scope, name))) {
            let (value, setting) = (state.at(scope).setting(name), self.setting(scope, name));
            for values in [&mut setting.past, &mut setting.recent] {
                if !values.contains(value) {
                    values.push(value.clone());
                }
            }
            let is_equal = scope.parent().is_some_and(|it| state.at(it).setting(name) == value);
            if is_equal && !setting.inherited.contains(value) {
                setting.inherited.push(value.clone());
            }
        }
    }

    fn setting(&mut self, scope: Scope, name: &str) -> &mut Setting {
        self.settings.entry((scope, name.to_owned())).or_default()
    }
}

struct Change<'a> {
    scope: Scope,
    name: &'a str,
    old: &'a Value,
    new: &'a Value,
}

fn is_below(scope: Scope, ancestor: Scope) -> bool {
    scope.parent().is_some_and(|it| it == ancestor || is_below(it, ancestor))
}

fn has_override(scope: Scope, model: &Model) -> bool {
    let Scope::Subject(subject) = scope else { return false };
    model.recent(Resource::Schema(subject)).iter().any(|it| it.may_replace().is_some())
}
