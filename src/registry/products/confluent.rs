//! Confluent Schema Registry: Platform, and Cloud, which hides its release and is current.

use super::dialect::{
    Capabilities, Contexts, Contracts, Dialect, IdWithoutVersion, Import, ImportMethod, ListingRules, Merging, Quirks,
};
use crate::registry::release::Release;

const BEYOND_PLATFORM: &str = "exporters and topic associations";
const BEYOND_CLOUD: &str = "exporters, topic associations, business metadata and tag definitions; on Confluent Cloud, create the tags before a restore";

const MAY_BE_OLD: &str = "this Confluent reports no release, and one before 7.0 erases soft-deleted versions in a restore; \
    if it is Confluent Cloud, or 7.0 or newer, add --implementation Confluent";

pub(super) fn dialect(release: Option<Release>) -> Dialect {
    let assumed = Dialect::assumed("Confluent");
    let is_at_least = |first| release.is_none_or(|release| release >= first);
    let has_contracts = is_at_least(Release(7, 4, 0));
    // A gateway may hide an older release, and writing a version again does no harm.
    let may_have_older_lookup = release.is_none_or(has_older_lookup);
    Dialect {
        capabilities: Capabilities {
            make_latest: release.is_none_or(can_make_latest),
            contexts: Contexts::Present,
            contracts: if has_contracts { Contracts::All } else { Contracts::None },
            ..assumed.capabilities
        },
        quirks: Quirks {
            may_be_cloud: release.is_none(),
            has_settings: true,
            merging: match release {
                None => Merging::Unknown,
                Some(release) if merges_scopes(release) => Merging::Always,
                Some(_) => Merging::Never,
            },
            ignores_null_settings: release.is_some_and(ignores_null_settings),
            reports_read_only_mode: true,
            // LOGICAL and `force=true` came with the same releases.
            has_strict_logical: release.is_some_and(|release| !merges_scopes(release) || release == Release(8, 4, 0)),
            may_force: release.is_none_or(merges_scopes),
            lookup_miss_may_be_invalid: release.is_some_and(has_older_lookup),
            normalizes_like_confluent: true,
            resolves_references_in_context: true,
            // No route tells the community edition, which drops rules, from the other editions of Platform.
            stores_rules: release.is_none(),
            ..assumed.quirks
        },
        listing: ListingRules {
            is_cheap: true,
            lists_latest_versions: true,
            id_without_version: IdWithoutVersion::Forgotten,
            has_guids: is_at_least(Release(8, 0, 0)),
            has_modes: true,
            // Its access control is closed source, so nothing shows that its lists are whole.
            may_be_filtered: true,
            never_listed: Some(if release.is_some() { BEYOND_PLATFORM } else { BEYOND_CLOUD }),
            ..assumed.listing
        },
        import: Import {
            method: Ok(ImportMethod::ImportMode),
            unsafe_reason: release.is_none().then_some(MAY_BE_OLD),
            checks_imports: release.is_some_and(checks_imports),
            advice_if_mode_is_refused: Some(
                "Confluent Platform needs mode.mutability=true, and a gateway must pass /mode on",
            ),
            keeps_settings: has_contracts,
            unknown_settings: release.map_or(&[], unknown_settings),
            has_scope_above_contexts: release.is_none_or(has_scope_above_contexts),
            allows_deleted_references: true,
            purges_deleted_twins: true,
            has_stricter_lookups: !is_at_least(Release(8, 0, 0)),
            forgets_live_twins: may_have_older_lookup,
            finds_one_id_per_schema: may_have_older_lookup,
            ..assumed.import
        },
        ..assumed
    }
}

/// Whether a release has the fix of `version: -1`. Without it, producers cannot look the schema up afterwards.
/// The first two releases of 7.7 and of 7.8 do not have the fix, although 7.6.4 does.
fn can_make_latest(release: Release) -> bool {
    release >= Release(7, 6, 4) && !matches!(release, Release(7, 7 | 8, 0 | 1))
}

/// Whether a lookup uses only the index of contents, and does not compare the subject's versions.
fn has_older_lookup(release: Release) -> bool {
    release < Release(7, 6, 5) || matches!(release, Release(7, 7, ..3) | Release(7, 8, ..2))
}

/// Whether a config inherits each field that it lacks. The patch before these, and the newest ones of 7.6 to 7.9, merge
/// only with the global scope, and never the level, so they still need copies.
/// <https://github.com/confluentinc/schema-registry/blob/v8.4.2/core/src/main/java/io/confluent/kafka/schemaregistry/storage/AbstractSchemaRegistry.java#L1765>
fn merges_scopes(release: Release) -> bool {
    release >= Release(8, 3, 3) || matches!(release, Release(8, 0, 9..) | Release(8, 1, 7..) | Release(8, 2, 5..))
}

fn ignores_null_settings(release: Release) -> bool {
    release < Release(7, 7, 4) || matches!(release, Release(7, 8, ..3) | Release(7, 9, ..2))
}

fn unknown_settings(release: Release) -> &'static [&'static str] {
    const NEWEST_LAST: [&str; 4] = ["validateFields", "validateRules", "compatibilityPolicy", "provenanceAlgorithm"];
    let known = match release {
        _ if release < Release(7, 5, 3) => 0,
        Release(7, 5, 3) | Release(7, 6, 0) => 1,
        Release(7, ..) | Release(8, 0, ..3) | Release(8, 1, 0) => 2,
        Release(8, 0, _) | Release(8, 1, ..8) | Release(8, 2, ..6) | Release(8, 3, ..4) | Release(8, 4, ..2) => 3,
        _ => 4,
    };
    &NEWEST_LAST[known..]
}

fn has_scope_above_contexts(release: Release) -> bool {
    release >= Release(7, 9, 5) && !matches!(release, Release(8, 0, ..3) | Release(8, 1, 0))
}

fn checks_imports(release: Release) -> bool {
    matches!(release, Release(7, 0, ..7) | Release(7, 1, ..5) | Release(7, 2, ..3))
}

/// Whether a host is one of Confluent Cloud, which may not answer the routes that identify Confluent.
pub(in crate::registry) fn is_cloud(host: &str) -> bool {
    host.trim_end_matches('.').ends_with(".confluent.cloud")
}
