//! Decides which inherited settings to copy into a subject's config, so that setting a level changes nothing else. Pure.

use serde_json::Value;
use sha2::{Digest, Sha256};

use super::Found;
use crate::api::{AdviceStatus, Level};
use crate::registry::admin::{LEVEL, level_of};
use crate::registry::settings::Settings;

/// The advice code for settings that a subject no longer inherits.
pub const SETTINGS_LOST: &str = "InheritedSettingsLost";

/// The advice code for a level that no resource declares, and that does not follow the parent scope.
pub const LEVEL_PINNED: &str = "LevelPinned";

/// The CRD's limit on the length of `status.inheritedSettings`.
const MAX_COPIES: usize = 16;

/// What a resource knows about the inherited settings that were copied into its subject's config.
#[derive(Clone, Debug, Default)]
pub struct Copying {
    /// `status.inheritedSettings`.
    pub recorded: Option<Vec<String>>,
    /// Whether the resource has not reported its settings yet.
    pub is_new: bool,
    /// The settings that the subject's other resource (its Schema or SubjectConfig) declares. They are never copied.
    pub reserved: Settings,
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
    pub(crate) fn of(found: &Found, declared: &Settings, copying: &Copying) -> Inheritance {
        let copies = copying.recorded.as_deref();
        let Some(parent) = found.parent.clone().filter(|_| found.has_settings) else {
            return Inheritance { copies: copying.recorded.clone(), ..Inheritance::default() };
        };
        let undeclared = |mut all: Settings| {
            all.retain(|name, _| !declared.contains_key(name) && !copying.reserved.contains_key(name));
            all
        };
        let (own, parent, next) =
            (found.own.clone().map(undeclared), undeclared(parent), undeclared(found.next_parent()));
        // An undeclared level may have been set by hand, even if it equals the parent's.
        let is_new = copying.is_new && declared.contains_key(LEVEL);
        // A recreated resource recognises its predecessor's copies by their values.
        let has_copies = |own: &Settings| {
            *own == parent
                || parent.keys().all(|name| own.contains_key(name))
                    && parent.iter().any(|(name, value)| own.get(name) == Some(value))
        };
        let starts_copying = own.as_ref().is_none_or(|own| is_new && copies.is_none() && has_copies(own));
        let own = own.unwrap_or_default();
        let is_equal = |name: &str| own.get(name) == parent.get(name);
        let mut names: Vec<String> = next
            .keys()
            .filter(|name| (starts_copying && is_equal(name)) || !own.contains_key(*name))
            .cloned()
            .collect();
        let levels = level_of(&own).zip(level_of(&parent)).filter(|(own, parent)| own != parent);
        // The config has no known copies. Producers may depend on it as it is, so only report the difference.
        if !starts_copying && copies.is_none() {
            return Inheritance { lost: names, pinned: levels, ..Inheritance::default() };
        }
        // A copy that was changed on the subject has become the subject's own setting.
        names.extend(copies.into_iter().flatten().filter_map(|copy| {
            let name = copy.split('@').next()?;
            (entry(name, own.get(name)?) == *copy || is_equal(name)).then(|| name.to_owned())
        }));
        names.sort();
        names.dedup();
        let outdated = names.iter().filter(|name| own.get(*name) != next.get(*name));
        let changes: Settings =
            outdated.map(|name| (name.clone(), next.get(name).cloned().unwrap_or(Value::Null))).collect();
        // Until a write is read back, a copy may have the old value or the new one.
        let values = own.iter().filter(|(name, _)| names.contains(name)).chain(&changes).filter(|it| !it.1.is_null());
        let copies: Vec<_> = values.map(|(name, value)| entry(name, value)).take(MAX_COPIES).collect();
        let pinned = levels.filter(|_| !names.iter().any(|name| name == LEVEL));
        Inheritance { copies: Some(copies), changes, is_first: found.own.is_none(), lost: Vec::new(), pinned }
    }

    /// Whether the level is a copy that `recorded` does not list. Without that record it would look like the subject's
    /// own.
    pub(crate) fn has_unrecorded_level(&self, recorded: &Option<Vec<String>>) -> bool {
        let has_level = |all: &Option<Vec<String>>| all.iter().flatten().any(|it| it.split('@').next() == Some(LEVEL));
        has_level(&self.copies) && !has_level(recorded)
    }

    pub(crate) fn advice(&self) -> Vec<AdviceStatus> {
        let lost = Some(self.lost.join(", ")).filter(|names| !names.is_empty());
        let lost = lost
            .map(|names| (SETTINGS_LOST, format!("the subject has its own config, so it does not inherit {names}; ")));
        let pinned = self.pinned.map(|(own, parent)| {
            (
                LEVEL_PINNED,
                format!(
                    "the subject keeps its own level {own} instead of inheriting {parent}; set spec.compatibility, or "
                ),
            )
        });
        let remedy = "to inherit again, send DELETE /config/{subject} to the registry, and the operator recreates the config with copies (save it first: the subject's own settings are deleted too)";
        let advice = |(code, problem): (&str, String)| AdviceStatus {
            code: code.to_owned(),
            message: problem + remedy,
            path: None,
        };
        pinned.into_iter().chain(lost).map(advice).collect()
    }
}

/// Whether a setting is a copy that still has the value recorded in status.
pub fn is_unchanged_copy(copies: &[String], name: &str, value: &Value) -> bool {
    copies.contains(&entry(name, value))
}

/// The status entry for a copy. It holds a digest, because rule sets are large and may be confidential.
fn entry(name: &str, value: &Value) -> String {
    let mut value = value.clone();
    value.sort_all_objects();
    let digest: String = Sha256::digest(value.to_string()).iter().take(4).map(|byte| format!("{byte:02x}")).collect();
    format!("{name}@{digest}")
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
        let scopes = Found {
            own: from_value(own).unwrap(),
            parent: from_value(json!({"a": 1})).unwrap(),
            has_settings: true,
            ..Found::default()
        };
        let copies: Option<Vec<String>> =
            copies.as_object().map(|all| all.iter().map(|(name, value)| entry(name, value)).collect());
        let declared = crate::reconcile::settings::found::only_level(Level::Full);
        let found = Inheritance::of(&scopes, &declared, &Copying { recorded: copies, is_new, ..Copying::default() });
        let names: Option<std::collections::BTreeSet<_>> =
            found.copies.as_ref().map(|all| all.iter().map(|it| &it[..1]).collect());
        assert_eq!(json!([names, found.changes, found.lost]), expected);
    }

    #[test]
    fn copied_setting_follows_a_parent_that_changes_again_before_the_read_back() {
        let state = |own: i32, parent: i32| {
            let [own, parent] = [own, parent].map(|value| from_value(json!({"a": value})).unwrap());
            Found { own, parent, has_settings: true, ..Found::default() }
        };
        let after =
            |found, recorded| Inheritance::of(&found, &Settings::new(), &Copying { recorded, ..Copying::default() });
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
        let found = Found { own: from_value(own).unwrap(), parent, has_settings: true, ..Found::default() };
        let declared = from_value(json!({"normalize": true})).unwrap();
        let result = Inheritance::of(&found, &declared, &Copying { is_new, ..Copying::default() });
        let is_copy = result.copies.iter().flatten().any(|copy| copy.starts_with(LEVEL));
        assert_eq!((is_copy, result.advice().iter().any(|advice| advice.code == LEVEL_PINNED)), expected);
    }
}
