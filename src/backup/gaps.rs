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
    /// The backup is a part, and the other subjects could not be read.
    pub lacks_other_ids: bool,
    pub has_encryption: bool,
    /// A global mode hid those of the subjects and contexts.
    pub are_modes_hidden: bool,
    pub lacks_config_route: bool,
    pub lacks_mode_route: bool,
    pub has_versions_without_guids: bool,
    pub has_dangling_references: bool,
}

/// The gravest come first.
pub fn of(dialect: &Dialect, found: &Findings) -> Vec<String> {
    let listing = dialect.listing;
    let gaps = [
        (found.has_encryption, ENCRYPTION_KEYS),
        (
            found.lacks_config_route,
            "the levels and settings of subjects, because the route /config/SUBJECT is missing; check the gateway",
        ),
        (
            found.lacks_mode_route,
            "modes, because the route /mode/SUBJECT is missing; check the gateway, if the registry has modes",
        ),
        (
            found.lacks_other_ids,
            "the highest id of the other subjects; restore with an --id-margin that reaches past it",
        ),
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
    /// Release 0.3.0 did not record the keys of encrypted fields as missing.
    pub fn with_unrecorded_gaps(mut self) -> Contents {
        let has_encryption = self.versions.iter().filter_map(|version| version.rule_set.as_ref()).any(encrypts);
        if has_encryption && !self.summary.unknown.iter().any(|gap| gap == ENCRYPTION_KEYS) {
            self.summary.unknown.insert(0, ENCRYPTION_KEYS.to_owned());
        }
        self
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::registry::archive::model::ArchivedVersion;

    #[test]
    fn older_backup_with_encrypted_fields_gets_the_gap_once() {
        let version = ArchivedVersion {
            rule_set: Some(json!({"domainRules": [{"type": "ENCRYPT"}]})),
            ..ArchivedVersion::default()
        };
        let contents = Contents { versions: vec![version.into()], ..Contents::default() };
        assert_eq!(contents.with_unrecorded_gaps().with_unrecorded_gaps().summary.unknown, [ENCRYPTION_KEYS]);
    }

    #[rstest::rstest]
    #[case::field(json!({"domainRules": [{"type": "CEL"}, {"type": "ENCRYPT"}]}), true)]
    #[case::payload(json!({"encodingRules": [{"type": "ENCRYPT_PAYLOAD"}]}), true)]
    #[case::other_rule(json!({"domainRules": [{"name": "ENCRYPT", "type": "CEL"}], "enableAt": "ALL"}), false)]
    fn encryption_is_found_in_every_list_of_rules(#[case] rule_set: Value, #[case] expected: bool) {
        assert_eq!(encrypts(&rule_set), expected);
    }
}
