//! The registry inside Redpanda. It reports no release.

use super::dialect::{
    Capabilities, Contexts, Contracts, Dialect, FeatureProbe, Import, ImportMethod, ListMethod, ListingRules, Quirks,
};
use crate::compat::model::profile::REDPANDA_25;
use crate::registry::profile::ChosenProfile;

const WITHOUT_CONTEXTS: &str = "this Redpanda has no contexts, or the account may not read its global level; \
    remove spec.global, or enable schema_registry_enable_qualified_subjects (26.1 or later)";

pub(super) fn dialect() -> Dialect {
    let assumed = Dialect::assumed("Redpanda");
    Dialect {
        profile: ChosenProfile { profile: &REDPANDA_25, is_known: false },
        capabilities: Capabilities {
            check_all_versions: false,
            contexts: Contexts::Unknown,
            contracts: Contracts::None,
            ..assumed.capabilities
        },
        quirks: Quirks {
            // Metadata and contexts came with 26.1, and a cluster property enables the latter.
            feature_probe: Some(FeatureProbe::MetadataAndContexts),
            advice_without_contexts: Some(WITHOUT_CONTEXTS),
            hides_level_of_deleted_subject: true,
            invalid_schema_is_500: true,
            one_type_a_subject: true,
            check_of_one_follows_level: true,
            single_message_is_parse_error: true,
            unfollowed_reference_error: Some("schema pointer not found"),
            ..assumed.quirks
        },
        listing: ListingRules {
            method: ListMethod::BySubject,
            unknown_id_may_be_forbidden: true,
            has_modes: true,
            may_be_filtered: true,
            ..assumed.listing
        },
        import: Import {
            method: Ok(ImportMethod::ImportMode),
            advice_if_mode_is_refused: Some("Redpanda has IMPORT mode since 25.3"),
            modes: Some(&["READWRITE", "READONLY", "IMPORT"]),
            // A soft delete also removes the subject's level.
            level_needs_live_version: true,
            ..assumed.import
        },
        ..assumed
    }
}
