//! Decides which inherited settings to copy into a subject's config, so that setting a level changes nothing else. Pure.

use serde_json::Value;

use crate::api::AdviceStatus;
use crate::registry::settings::{Scopes, Settings};

/// The advice code for settings that a subject no longer inherits.
pub const SETTINGS_LOST: &str = "InheritedSettingsLost";

/// The state of a subject's copies of inherited settings.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Inheritance {
    /// The names of the copies, for status. None if copies are not maintained.
    pub(crate) copies: Option<Vec<String>>,
    /// The settings to write with the level. Null removes a copy.
    pub(crate) changes: Settings,
    /// Settings that differ from the parent scope and will not be written.
    lost: Vec<String>,
}

impl Inheritance {
    /// `copies` is from status. `is_new` means that the resource has not reported a level yet.
    pub(crate) fn of(scopes: Option<Scopes>, copies: Option<&[String]>, is_new: bool) -> Inheritance {
        let Some(Scopes { own, parent }) = scopes else {
            return Inheritance { copies: copies.map(<[_]>::to_vec), ..Inheritance::default() };
        };
        // A recreated resource recognises its predecessor's copies by their values.
        let copies_all = own.as_ref().is_none_or(|own| is_new && *own == parent);
        let own = own.unwrap_or_default();
        let mut names: Vec<String> =
            parent.keys().filter(|name| copies_all || !own.contains_key(*name)).cloned().collect();
        // Producers may depend on the config as it is by now, so it is not changed.
        if !copies_all && copies.is_none() {
            return Inheritance { lost: names, ..Inheritance::default() };
        }
        names.extend(copies.into_iter().flatten().filter(|name| own.contains_key(*name)).cloned());
        names.sort();
        names.dedup();
        let differing = names.iter().filter(|name| own.get(*name) != parent.get(*name));
        let changes = differing.map(|name| (name.clone(), parent.get(name).cloned().unwrap_or(Value::Null))).collect();
        Inheritance { copies: Some(names), changes, lost: Vec::new() }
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

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::{from_value, json};

    use super::*;

    /// The parent scope has `a: 1`. Expected: copies, changes, lost.
    #[rstest]
    #[case::no_config(json!(null), json!(null), false, json!([["a"], {"a": 1}, []]))]
    #[case::in_sync(json!({"a": 1}), json!(["a"]), false, json!([["a"], {}, []]))]
    #[case::source_changed(json!({"a": 2}), json!(["a"]), false, json!([["a"], {"a": 1}, []]))]
    #[case::source_added(json!({}), json!([]), false, json!([["a"], {"a": 1}, []]))]
    #[case::source_removed(json!({"a": 1, "b": 1}), json!(["a", "b"]), false, json!([["a", "b"], {"b": null}, []]))]
    #[case::own_setting(json!({"a": 2}), json!([]), false, json!([[], {}, []]))]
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
        let copies: Option<Vec<String>> = from_value(copies).unwrap();
        let found = Inheritance::of(Some(scopes), copies.as_deref(), is_new);
        assert_eq!(json!([found.copies, found.changes, found.lost]), expected);
        assert_eq!(found.clone().unless_ignored(&mut found.changes.clone()).changes, Settings::new());
    }
}
