//! Apicurio Registry, through its `ccompat` API. Whole lists and imports need its native API.

use super::dialect::{
    BlockingReferrers, Capabilities, Dialect, IdWithoutVersion, Import, ImportMethod, ListMethod, ListingRules, Quirks,
};
use crate::api::Level;
use crate::registry::release::Release;

pub(super) fn dialect(release: Option<Release>) -> Dialect {
    let assumed = Dialect::assumed("Apicurio");
    let is_before = |first| release.is_some_and(|release| release < first);
    Dialect {
        capabilities: Capabilities { enforces_mode: false, ..assumed.capabilities },
        quirks: Quirks {
            unset_level_reads_none: true,
            unknown_level_is_500: is_before(Release(3, 3, 0)),
            check_gives_no_reasons: true,
            one_type_a_subject: true,
            ignores_default_to_global: is_before(Release(3, 0, 4)),
            check_of_all_ignores_level: true,
            check_fails_on_references: true,
            ignores_referenced_changes: true,
            rejects_dangling_urls: true,
            fails_on_newer_drafts: true,
            guesses_schema_type: true,
            deleted_referrer_blocks_subject: true,
            lists_purged_referrers: true,
            ..assumed.quirks
        },
        listing: ListingRules {
            method: ListMethod::Native,
            native_api: if is_before(Release(3, 0, 0)) { "v2" } else { "v3" },
            id_without_version: IdWithoutVersion::Orphaned,
            never_listed: Some("Apicurio's labels, and its rules other than the compatibility level"),
            ..assumed.listing
        },
        import: Import {
            method: Ok(ImportMethod::Native),
            default_level: Level::None,
            level_needs_live_version: true,
            keeps_texts: true,
            blocking_referrers: BlockingReferrers::None,
            allows_deleted_references: true,
            ..assumed.import
        },
        ..assumed
    }
}
