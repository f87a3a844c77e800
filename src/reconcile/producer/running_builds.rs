//! Which earlier versions a producer still finds when it restarts. Pure.
//!
//! Confluent first looks for a text without a data contract, and then with the contract that a new version would get.

use serde_json::Value;

use crate::registry::settings::Settings;

/// The number of newest versions that are judged. Each costs requests, and older builds are unlikely to run.
pub const RECENT_VERSIONS: usize = 5;

pub const NORMALIZE: &str = "normalize";
/// The settings that add to the contract of each lookup.
pub const CONTRACT_SETTINGS: [&str; 4] = ["overrideMetadata", "overrideRuleSet", "defaultMetadata", "defaultRuleSet"];

/// A version, as a lookup compares it.
#[derive(Clone, Debug, PartialEq)]
pub struct ComparedVersion {
    /// Its name in messages.
    pub name: String,
    /// A hash of its text and of the referenced texts.
    pub content: u64,
    /// Null if it has none.
    pub contract: Value,
}

/// The names of the versions whose text no lookup finds. The last of `versions` is the latest.
pub fn hidden_versions(versions: &[ComparedVersion]) -> Vec<String> {
    let Some(latest) = versions.last() else { return Vec::new() };
    let is_found = |version: &&ComparedVersion| version.contract.is_null() || version.contract == latest.contract;
    let found: Vec<_> = versions.iter().filter(is_found).map(|version| version.content).collect();
    versions.iter().filter(|version| !found.contains(&version.content)).map(|version| version.name.clone()).collect()
}

/// The names of the versions that are found now, but no longer once `next` is registered.
pub fn newly_hidden_versions(versions: &[ComparedVersion], next: ComparedVersion) -> Vec<String> {
    let before = hidden_versions(versions);
    let mut after = hidden_versions(&[versions, &[next]].concat());
    after.retain(|name| !before.contains(name));
    after
}

pub fn normalizes(settings: &Settings) -> Option<bool> {
    settings.get(NORMALIZE).and_then(Value::as_bool)
}

/// The first of the [`CONTRACT_SETTINGS`] that is set.
pub fn contract_setting(settings: &Settings) -> Option<&'static str> {
    CONTRACT_SETTINGS.into_iter().find(|name| settings.get(*name).is_some_and(Value::is_object))
}

/// Whether serializers look up a subject as a Protobuf import.
pub fn is_import_path(subject: &str) -> bool {
    subject.ends_with(".proto")
}

/// Whether the lookup of a text returns `next` instead of the version that it returns now.
pub fn is_renumbered(versions: &[ComparedVersion], next: &ComparedVersion) -> bool {
    let mut with_text = versions.iter().filter(|version| version.content == next.content);
    let replaces_contract =
        |latest: &ComparedVersion| latest.content == next.content && latest.contract != next.contract;
    versions.last().is_some_and(replaces_contract) && with_text.all(|version| !version.contract.is_null())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A version is a digit for its text, and a letter for its contract if it has one.
    #[rstest::rstest]
    #[case::same_contract("1a 2a", "")]
    #[case::first_contract("1 2a", "")]
    #[case::same_text("1a 1b", "")]
    #[case::text_and_contract("1a 2b", "1a")]
    #[case::only_the_contract("1a 2a 2b", "1a")]
    #[case::cleared("1a 2", "1a")]
    #[case::also_stored_without("1 1a 2b", "")]
    #[case::hidden_before("1a 2b 3b", "")]
    fn a_new_contract_hides_the_other_texts_that_have_one(#[case] history: &str, #[case] expected: &str) {
        let version = |name: &str| ComparedVersion {
            name: name.to_owned(),
            content: name[..1].parse().unwrap(),
            contract: name.get(1..2).into(),
        };
        let mut versions: Vec<_> = history.split(' ').map(version).collect();
        let next = versions.pop().unwrap();
        assert_eq!(newly_hidden_versions(&versions, next).join(" "), expected);
    }
}
