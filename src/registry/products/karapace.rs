//! Karapace, which Aiven also runs.

use super::dialect::{
    BlockingReferrers, Capabilities, Dialect, FeatureProbe, Import, ImportMethod, ListMethod, ListingRules, Quirks,
};
use crate::registry::release::Release;

/// The first release with IMPORT mode. It also stopped inverting `deleted` in `GET /schemas`.
const WITH_MODES: Release = Release(6, 2, 4);

const IGNORES_IDS: &str =
    "this Karapace would ignore the ids; upgrade it to 6.2.4, or add -o topic and produce the records to its topic";

pub(super) fn dialect(release: Option<Release>) -> Dialect {
    let assumed = Dialect::assumed("Karapace");
    let has_modes = release >= Some(WITH_MODES);
    // If a gateway hides the release, a restore tries. The mode is its first write, and an older release refuses it.
    let may_have_modes = has_modes || release.is_none();
    Dialect {
        capabilities: Capabilities { check_all_versions: false, enforces_mode: has_modes, ..assumed.capabilities },
        quirks: Quirks {
            // A newer release may have contexts, each with its own ids.
            feature_probe: (release > Some(WITH_MODES)).then_some(FeatureProbe::ContextsRoute),
            serves_while_loading: true,
            // If a later release changed that order, every new subject would look hidden.
            invalid_version_shows_access: matches!(release, Some(Release(6, 2, _))),
            // Since 6.2.0. Earlier releases return 403.
            not_found_may_be_forbidden: true,
            one_type_per_text: true,
            may_freeze_on_protobuf: true,
            needs_ascii_in_protobuf: true,
            misses_avro_with_references: true,
            deletes_referenced_subjects: true,
            ..assumed.quirks
        },
        listing: ListingRules {
            method: ListMethod::Whole,
            is_cheap: true,
            // Only the release shows how to leave out deleted versions.
            lists_latest_versions: release.is_some(),
            inverts_deleted: !has_modes,
            lists_subjects_without_versions: true,
            ids_may_be_ambiguous: true,
            has_modes: may_have_modes,
            subjects_report_global_mode: true,
            may_be_filtered: true,
            ..assumed.listing
        },
        import: Import {
            method: if may_have_modes { Ok(ImportMethod::ImportMode) } else { Err(IGNORES_IDS) },
            advice_if_mode_is_refused: Some(
                "a Karapace before 6.2.4 has no IMPORT mode, and needs -o topic instead of --apply",
            ),
            accepts_topic_records: true,
            // It does not show whether READWRITE is a subject's own mode.
            modes: Some(&["IMPORT"]),
            has_json_references: false,
            // When it reads its compacted topic, it drops even a soft-deleted referrer of a soft-deleted version.
            blocking_referrers: BlockingReferrers::All,
            forgets_live_twins: true,
            ..assumed.import
        },
        ..assumed
    }
}
