//! What a backup does not hold. Pure.

use serde_json::Value;

use super::contents::Contents;
use crate::registry::products::Dialect;

const HIDDEN_SUBJECTS: &str = "subjects that ACLs hide from this account";
const ENCRYPTION_KEYS: &str = "the keys of encrypted fields, without which those can never be read again; \
    back up the DEK registry too, whose topic is _dek_registry_keys by default";

/// What the reading of a registry has shown.
pub struct Findings {
    pub knows_highest_ids: bool,
    pub has_encryption: bool,
    /// A global mode hid those of the subjects and contexts.
    pub are_modes_hidden: bool,
    pub has_versions_without_guids: bool,
    pub has_dangling_references: bool,
}

/// The gravest come first.
pub fn of(dialect: &Dialect, found: &Findings) -> Vec<String> {
    let listing = dialect.listing;
    let gaps = [
        (found.has_encryption, ENCRYPTION_KEYS),
        (listing.may_be_filtered, HIDDEN_SUBJECTS),
        (
            found.are_modes_hidden,
            "the modes of subjects and contexts, which this release hides while its global mode is READONLY_OVERRIDE",
        ),
        (!found.knows_highest_ids, "ids above the highest one in this backup that were permanently deleted"),
        (!listing.lists_subjects_without_versions, "settings and modes of subjects without versions, such as aliases"),
        (listing.has_guids && found.has_versions_without_guids, "GUIDs"),
        (found.has_dangling_references, "permanently deleted versions that soft-deleted ones reference"),
    ];
    let applying = gaps.into_iter().filter_map(|(applies, gap)| applies.then_some(gap));
    applying.chain(listing.never_listed).map(str::to_owned).collect()
}

/// Whether a rule set encrypts fields or whole messages.
pub fn encrypts(rule_set: &Value) -> bool {
    let lists = rule_set.as_object().into_iter().flat_map(|lists| lists.values());
    let mut rules = lists.filter_map(Value::as_array).flatten();
    rules.any(|rule| rule["type"].as_str().is_some_and(|name| name.starts_with("ENCRYPT")))
}

impl Contents {
    /// What the backup does not hold. Release 0.3.0 did not record the keys of encrypted fields as missing.
    pub fn gaps(&self) -> Vec<&str> {
        let recorded = self.summary.unknown.iter().map(String::as_str);
        let has_encryption = self.versions.iter().filter_map(|version| version.rule_set.as_ref()).any(encrypts);
        let keys = has_encryption.then_some(ENCRYPTION_KEYS);
        keys.into_iter().chain(recorded.filter(|gap| Some(*gap) != keys)).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[rstest::rstest]
    #[case::field(json!({"domainRules": [{"type": "CEL"}, {"type": "ENCRYPT"}]}), true)]
    #[case::payload(json!({"encodingRules": [{"type": "ENCRYPT_PAYLOAD"}]}), true)]
    #[case::other_rule(json!({"domainRules": [{"name": "ENCRYPT", "type": "CEL"}], "enableAt": "ALL"}), false)]
    fn encryption_is_found_in_every_list_of_rules(#[case] rule_set: Value, #[case] expected: bool) {
        assert_eq!(encrypts(&rule_set), expected);
    }
}
