//! Decides which inherited settings to copy into a subject's config, so that setting a level changes nothing else. Pure.

use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::api::AdviceStatus;
use crate::registry::settings::{Scopes, Settings};

/// The advice code for settings that a subject no longer inherits.
pub const SETTINGS_LOST: &str = "InheritedSettingsLost";

/// The state of a subject's copies of inherited settings.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Inheritance {
    /// The copies as `name@digest`, for status. None if copies are not maintained.
    pub(crate) copies: Option<Vec<String>>,
    /// The settings to write with the level. Null removes a copy.
    pub(crate) changes: Settings,
    /// Settings that differ from the parent scope and will not be written.
    lost: Vec<String>,
}

impl Inheritance {
    /// Decides which inherited settings to copy to a subject. `copies` is from status. `is_new` means that the resource
    /// has not reported a level yet.
    pub(crate) fn of(scopes: Option<Scopes>, copies: Option<&[String]>, is_new: bool) -> Inheritance {
        let Some(Scopes { own, parent }) = scopes else {
            return Inheritance { copies: copies.map(<[_]>::to_vec), ..Inheritance::default() };
        };
        // A recreated resource recognises its predecessor's copies by their values.
        let has_copies = |own: &Settings| {
            *own == parent
                || parent.keys().all(|name| own.contains_key(name))
                    && parent.iter().any(|(name, value)| own.get(name) == Some(value))
        };
        let starts_copying = own.as_ref().is_none_or(|own| is_new && copies.is_none() && has_copies(own));
        let own = own.unwrap_or_default();
        let is_equal = |name: &str| own.get(name) == parent.get(name);
        let mut names: Vec<String> = parent
            .keys()
            .filter(|name| (starts_copying && is_equal(name)) || !own.contains_key(*name))
            .cloned()
            .collect();
        // Producers may depend on the config as it is by now, so it is not changed.
        if !starts_copying && copies.is_none() {
            return Inheritance { lost: names, ..Inheritance::default() };
        }
        // A copy that was changed on the subject has become the subject's own setting.
        names.extend(copies.into_iter().flatten().filter_map(|copy| {
            let name = copy.split('@').next()?;
            (entry(name, own.get(name)?) == *copy || is_equal(name)).then(|| name.to_owned())
        }));
        names.sort();
        names.dedup();
        let differing = names.iter().filter(|name| !is_equal(name));
        let changes = differing.map(|name| (name.clone(), parent.get(name).cloned().unwrap_or(Value::Null))).collect();
        let copies = names.iter().filter_map(|name| Some(entry(name, own.get(name).or(parent.get(name))?)));
        Inheritance { copies: Some(copies.collect()), changes, lost: Vec::new() }
    }

    /// Reports changes that the registry ignored instead of sending them again. Confluent before 7.7.4 ignores null.
    pub(crate) fn unless_ignored(mut self, last_sent: &mut Settings) -> Inheritance {
        if self.changes == *last_sent {
            self.lost.extend(std::mem::take(&mut self.changes).into_keys());
        } else {
            last_sent.clear();
        }
        self
    }

    pub(crate) fn advice(&self) -> Option<AdviceStatus> {
        let message = format!(
            "the subject has its own config, so it does not inherit {}; to inherit again, send DELETE /config/{{subject}} to the registry, and the operator recreates the config with copies (save it first: the subject's own settings are deleted too)",
            self.lost.join(", ")
        );
        (!self.lost.is_empty()).then(|| AdviceStatus { code: SETTINGS_LOST.to_owned(), message, path: None })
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

    /// The parent scope has `a: 1`. Expected: copies, changes, lost.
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
    fn copies_follow_their_source(
        #[case] own: Value,
        #[case] copies: Value,
        #[case] is_new: bool,
        #[case] expected: Value,
    ) {
        let scopes = Scopes { own: from_value(own).unwrap(), parent: from_value(json!({"a": 1})).unwrap() };
        let copies: Option<Vec<String>> =
            copies.as_object().map(|all| all.iter().map(|(name, value)| entry(name, value)).collect());
        let found = Inheritance::of(Some(scopes), copies.as_deref(), is_new);
        let names: Option<Vec<_>> = found.copies.as_ref().map(|all| all.iter().map(|it| &it[..1]).collect());
        assert_eq!(json!([names, found.changes, found.lost]), expected);
        assert_eq!(found.clone().unless_ignored(&mut found.changes.clone()).changes, Settings::new());
    }
}
