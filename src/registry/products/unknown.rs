//! Another server with Confluent's API, or one that a gateway hides. The client corrects its capabilities from responses.

use super::dialect::{Capabilities, Contexts, Contracts, Dialect, ListingRules, Merging, Quirks};
use crate::registry::release::Release;

pub(super) fn dialect(release: Option<Release>) -> Dialect {
    let assumed = Dialect::assumed("Unknown");
    Dialect {
        capabilities: Capabilities { contexts: Contexts::Present, contracts: Contracts::All, ..assumed.capabilities },
        quirks: Quirks {
            unset_level_reads_none: true,
            may_be_cloud: release.is_none(),
            has_settings: true,
            merging: Merging::Unknown,
            may_force: true,
            ..assumed.quirks
        },
        // It may be an Apicurio whose URL does not show that.
        listing: ListingRules {
            has_modes: true,
            may_be_filtered: true,
            native_api: "v3",
            never_listed: Some(
                "whatever only its product stores; name that with spec.implementation or --implementation",
            ),
            ..assumed.listing
        },
        ..assumed
    }
}
