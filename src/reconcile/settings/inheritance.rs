//! Decides which inherited settings to copy into a subject's config, so that a level changes nothing else. Pure.
//!
//! In an older Confluent, a subject with its own config inherits nothing. Setting its level would turn off a global
//! `normalize: true`, for example. So the operator writes a copy of each inherited setting, records the copies in status,
//! and updates them when the parent scope changes. Where scopes are merged, it only maintains the copies that exist.

use std::collections::BTreeSet;

use serde_json::Value;
use sha2::{Digest, Sha256};

use super::FoundSettings;
use crate::api::Level;
use crate::codes::Code;
use crate::findings::LevelToSet;
use crate::findings::Remedy;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::registry::admin::{LEVEL, level_of};
use crate::registry::settings::Settings;

/// The CRD's limit on the length of `status.inheritedSettings`.
const MAX_COPIES: usize = 16;

/// What a resource knows about the inherited settings that were copied into its subject's config.
#[derive(Clone, Debug, Default)]
pub struct CopyRecord {
    /// `status.inheritedSettings`.
    pub recorded: Option<Vec<String>>,
    /// Whether the resource has not written these settings to its status yet.
    pub is_new: bool,
    /// The settings that the subject's other resource (its Schema or SubjectConfig) declares. They are never copied.
    pub reserved: Settings,
}

impl CopyRecord {
    /// The entry of a copied level that the subject's Schema is about to replace. It tells that Schema that the level
    /// was inherited.
    fn replaced_level(&self, found: &FoundSettings) -> Option<String> {
        let own = found.own.as_ref()?.get(LEVEL)?;
        let is_replaced = self.reserved.get(LEVEL)? != own && is_unchanged_copy(self.recorded.as_ref()?, LEVEL, own);
        is_replaced.then(|| entry(LEVEL, own))
    }
}

/// The state of a subject's copies of inherited settings.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Inheritance {
    /// The copies as `name@digest`, for status. None if copies are not maintained.
    pub(crate) copies: Option<Vec<String>>,
    /// Whether the subject has no config yet, so that the copies exist only once they are sent.
    pub(crate) is_first: bool,
    /// The copies to write. Null removes a copy.
    pub(crate) changes: Settings,
    /// Settings that differ from the parent scope and will not be written.
    pub(crate) lost: Vec<String>,
    /// The subject's level and its parent's, if they differ and the subject's is neither declared nor a copy.
    pinned: Option<(Level, Level)>,
}

impl Inheritance {
    /// Decides which undeclared settings are copies of the parent's, and which of those copies to update.
    pub(crate) fn of(found: &FoundSettings, declared: &Settings, copying: &CopyRecord) -> Inheritance {
        let parent = match &found.parent {
            Some(parent) if found.has_settings => parent.clone(),
            // The parent cannot be read, or the registry has only levels, so keep the record as it is.
            _ => return Inheritance { copies: copying.recorded.clone(), ..Inheritance::default() },
        };
        let mut configs =
            Configs { own: found.own.clone().unwrap_or_default(), parent, next_parent: found.next_parent() };
        configs.remove_all(declared);
        configs.remove_all(&copying.reserved);
        if found.merges {
            configs.ignore_inherited();
        }

        let is_first = found.own.is_none();
        // A resource that was deleted and created again has lost its list of copies, so values that equal the parent's
        // count as copies. This applies only if it declares the level: an undeclared one may have been set by hand.
        // Where scopes are merged, such a value was more likely set on purpose.
        let may_be_recreated = copying.is_new && copying.recorded.is_none() && declared.contains_key(LEVEL);
        let starts_copying = !found.merges && (is_first || (may_be_recreated && configs.looks_copied()));
        if !starts_copying && copying.recorded.is_none() {
            // The config has no known copies. Producers may depend on it as it is, so only report the difference.
            let lost = configs.missing().map(str::to_owned).collect();
            return Inheritance { lost, pinned: configs.differing_levels(), ..Inheritance::default() };
        }

        let mut copied: BTreeSet<&str> = configs.missing().collect();
        if starts_copying {
            copied.extend(configs.next_parent.keys().map(String::as_str).filter(|name| configs.equals_parent(name)));
        }
        for copy in copying.recorded.iter().flatten() {
            if configs.is_still_a_copy(copy) {
                copied.insert(name_in_entry(copy));
            }
        }

        let changes = configs.updates_of(&copied);
        let mut copies = configs.status_entries(&copied, &changes);
        copies.extend(copying.replaced_level(found).filter(|_| copies.len() < MAX_COPIES));
        let pinned = if copied.contains(LEVEL) { None } else { configs.differing_levels() };
        Inheritance { copies: Some(copies), changes, is_first, lost: Vec::new(), pinned }
    }

    /// Whether the level is a copy that `recorded` does not list. Without that record it would look like the subject's
    /// own.
    pub(crate) fn has_unrecorded_level(&self, recorded: &Option<Vec<String>>) -> bool {
        let has_level = |all: &Option<Vec<String>>| all.iter().flatten().any(|copy| name_in_entry(copy) == LEVEL);
        has_level(&self.copies) && !has_level(recorded)
    }

    /// Accounts for a level whose declaration was removed. `copy` is the parent's level, if that replaces it.
    pub(crate) fn release_level(&mut self, copy: Option<&Value>) {
        self.pinned = None;
        if let Some(copies) = &mut self.copies {
            copies.extend(copy.map(|level| entry(LEVEL, level)));
        }
    }

    pub(crate) fn advice(&self) -> Vec<Warning> {
        let remedy = "to inherit again, send DELETE /config/{subject} to the registry, and the operator recreates the \
                      config with copies (save it first: the subject's own settings are deleted too)";
        let mut advice = Vec::new();
        if let Some((own, parent)) = self.pinned {
            let message = sentence!(
                "the subject keeps its own level {own} instead of inheriting {parent}; {}, or {remedy}",
                Remedy::SetLevel(LevelToSet::Any)
            );
            advice.push(Warning::new(Code::LevelPinned, message));
        }
        let lost = self.lost.join(", ");
        if !lost.is_empty() {
            let message = format!("the subject has its own config, so it does not inherit {lost}; {remedy}");
            advice.push(Warning::new(Code::InheritedSettingsLost, message));
        }
        advice
    }
}

/// The configs of a subject and its parent scope.
struct Configs {
    own: Settings,
    parent: Settings,
    /// The parent's config after the writes that a dry run has planned.
    next_parent: Settings,
}

impl Configs {
    fn remove_all(&mut self, settings: &Settings) {
        for config in [&mut self.own, &mut self.parent, &mut self.next_parent] {
            config.retain(|name, _| !settings.contains_key(name));
        }
    }

    /// Leaves out the parent's settings that reach the subject without a copy.
    fn ignore_inherited(&mut self) {
        for config in [&mut self.parent, &mut self.next_parent] {
            config.retain(|name, _| self.own.contains_key(name));
        }
    }

    fn equals_parent(&self, name: &str) -> bool {
        self.own.get(name) == self.parent.get(name)
    }

    /// Whether the subject's config equals the parent's, or has all its settings and at least one of its values.
    fn looks_copied(&self) -> bool {
        let has_all_names = self.parent.keys().all(|name| self.own.contains_key(name));
        let shares_a_value = self.parent.keys().any(|name| self.equals_parent(name));
        self.own == self.parent || (has_all_names && shares_a_value)
    }

    /// Returns the names of the parent's settings that the subject lacks.
    fn missing(&self) -> impl Iterator<Item = &str> {
        self.next_parent.keys().map(String::as_str).filter(|name| !self.own.contains_key(*name))
    }

    /// Whether a status entry still describes a copy. One that was changed on the subject has become its own setting.
    fn is_still_a_copy(&self, recorded: &str) -> bool {
        let name = name_in_entry(recorded);
        let Some(value) = self.own.get(name) else { return false };
        entry(name, value) == recorded || self.equals_parent(name)
    }

    /// Returns the subject's level and the parent's, if they differ.
    fn differing_levels(&self) -> Option<(Level, Level)> {
        let own = level_of(&self.own)?;
        let parent = level_of(&self.parent)?;
        if own == parent { None } else { Some((own, parent)) }
    }

    /// Returns the new values of the copies that are out of date. Null removes a copy.
    fn updates_of(&self, copied: &BTreeSet<&str>) -> Settings {
        let mut updates = Settings::new();
        for &name in copied {
            let inherited = self.next_parent.get(name);
            if self.own.get(name) != inherited {
                updates.insert(name.to_owned(), inherited.cloned().unwrap_or(Value::Null));
            }
        }
        updates
    }

    /// Lists both the old and the new value of each copy, because it may have either until a write is read back.
    fn status_entries(&self, copied: &BTreeSet<&str>, updates: &Settings) -> Vec<String> {
        let current = self.own.iter().filter(|(name, _)| copied.contains(name.as_str()));
        let values = current.chain(updates).filter(|(_, value)| !value.is_null());
        values.map(|(name, value)| entry(name, value)).take(MAX_COPIES).collect()
    }
}

/// Whether a setting is a copy that still has the value recorded in status.
pub fn is_unchanged_copy(copies: &[String], name: &str, value: &Value) -> bool {
    copies.contains(&entry(name, value))
}

/// The status entry for a copy. It holds a digest, because rule sets are large and may be confidential.
pub(crate) fn entry(name: &str, value: &Value) -> String {
    let mut value = value.clone();
    value.sort_all_objects();
    let digest = hex::encode(&Sha256::digest(value.to_string())[..4]);
    format!("{name}@{digest}")
}

fn name_in_entry(entry: &str) -> &str {
    entry.split_once('@').map_or(entry, |(name, _digest)| name)
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::{from_value, json};

    use super::*;

    /// The parent scope has `a: 1`. `expected` lists the copies, the changes to write and the lost settings.
    #[rstest]
    #[case::no_config(json!(null), json!(null), false, json!([["a"], {"a": 1}, []]))]
    #[case::in_sync(json!({"a": 1}), json!({"a": 1}), false, json!([["a"], {}, []]))]
    #[case::source_changed(json!({"a": 2}), json!({"a": 2}), false, json!([["a"], {"a": 1}, []]))]
    #[case::read_back(json!({"a": 1}), json!({"a": 2}), false, json!([["a"], {}, []]))]
    #[case::source_added(json!({}), json!({}), false, json!([["a"], {"a": 1}, []]))]
    #[case::source_removed(json!({"a": 1, "b": 1}), json!({"a": 1, "b": 1}), false, json!([["a", "b"], {"b": null}, []]))]
    #[case::own_setting(json!({"a": 2}), json!({}), false, json!([[], {}, []]))]
    #[case::overridden_on_the_subject(json!({"a": 2, "b": 2}), json!({"a": 1, "b": 1}), false, json!([[], {}, []]))]
    #[case::recreated_with_own_setting(json!({"a": 1, "b": 1}), json!(null), true, json!([["a"], {}, []]))]
    #[case::already_lost(json!({}), json!(null), true, json!([null, {}, ["a"]]))]
    #[case::recreated(json!({"a": 1}), json!(null), true, json!([["a"], {}, []]))]
    #[case::upgraded(json!({"a": 1}), json!(null), false, json!([null, {}, []]))]
    fn copied_settings_follow_the_parent_scope(
        #[case] own: Value,
        #[case] copies: Value,
        #[case] is_new: bool,
        #[case] expected: Value,
    ) {
        let scopes = FoundSettings {
            own: from_value(own).unwrap(),
            parent: from_value(json!({"a": 1})).unwrap(),
            has_settings: true,
            ..FoundSettings::default()
        };
        let copies: Option<Vec<String>> =
            copies.as_object().map(|all| all.iter().map(|(name, value)| entry(name, value)).collect());
        let declared = crate::reconcile::settings::found::only_level(Level::Full);
        let found =
            Inheritance::of(&scopes, &declared, &CopyRecord { recorded: copies, is_new, ..CopyRecord::default() });
        let names: Option<std::collections::BTreeSet<_>> =
            found.copies.as_ref().map(|all| all.iter().map(|copy| &copy[..1]).collect());
        assert_eq!(json!([names, found.changes, found.lost]), expected);
    }

    #[test]
    fn copied_setting_follows_a_parent_that_changes_again_before_the_read_back() {
        let state = |own: i32, parent: i32| {
            let [own, parent] = [own, parent].map(|value| from_value(json!({"a": value})).unwrap());
            FoundSettings { own, parent, has_settings: true, ..FoundSettings::default() }
        };
        let after = |found, recorded| {
            Inheritance::of(&found, &Settings::new(), &CopyRecord { recorded, ..CopyRecord::default() })
        };
        let sent = after(state(1, 2), Some(vec![entry("a", &json!(1))]));
        assert_eq!(json!(after(state(2, 3), sent.copies).changes), json!({"a": 3}));
    }

    /// The resource declares only `normalize: true`, and the parent's level is FULL. `expected` is whether the level is
    /// a copy, and whether it is reported as pinned.
    #[rstest]
    #[case::no_config(json!(null), true, (true, false))]
    #[case::recreated_or_set_by_hand(json!({"normalize": true, "compatibility": "FULL"}), true, (false, false))]
    #[case::recreated_after_the_parent_changed(json!({"normalize": true, "compatibility": "NONE"}), true, (false, true))]
    #[case::set_by_another_client(json!({"compatibility": "FULL"}), true, (false, false))]
    #[case::upgraded(json!({"normalize": true, "compatibility": "NONE"}), false, (false, true))]
    fn undeclared_level_follows_the_parent_scope_or_is_reported_as_pinned(
        #[case] own: Value,
        #[case] is_new: bool,
        #[case] expected: (bool, bool),
    ) {
        let parent = from_value(json!({"compatibility": "FULL"})).unwrap();
        let found =
            FoundSettings { own: from_value(own).unwrap(), parent, has_settings: true, ..FoundSettings::default() };
        let declared = from_value(json!({"normalize": true})).unwrap();
        let result = Inheritance::of(&found, &declared, &CopyRecord { is_new, ..CopyRecord::default() });
        let is_copy = result.copies.iter().flatten().any(|copy| copy.starts_with(LEVEL));
        assert_eq!((is_copy, result.advice().iter().any(|advice| advice.code == Code::LevelPinned)), expected);
    }
}
