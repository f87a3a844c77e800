//! Which releases have the rules of which profile.

use crate::compat::model::profile::{APICURIO_3, CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_NEXT, KARAPACE_6};
use crate::registry::profile::ChosenProfile;
use crate::registry::release::Release;

/// Each range starts at the first final release with a changed verdict.
pub(super) fn confluent(release: Option<Release>) -> ChosenProfile {
    let (profile, is_known) = match release.map(|Release(major, minor, patch)| (major, minor, patch)) {
        Some((7, 6, 0)) => (&CONFLUENT_7_9, false),
        Some((7, 6..=9, patch)) => (&CONFLUENT_7_9, patch < 10),
        Some((0..=7, ..)) => (&CONFLUENT_7_9, false),
        Some((8, 0, 6 | 7) | (8, 1, 4 | 5) | (8, 2, 2 | 3) | (8, 3, 0 | 1)) => (&CONFLUENT_8_3, true),
        Some((8, 0..=2, _)) => (&CONFLUENT_8_3, false),
        Some((8, 3..=5, _)) => (&CONFLUENT_NEXT, true),
        Some(_) => (&CONFLUENT_NEXT, false),
        None => (&CONFLUENT_8_3, false),
    };
    ChosenProfile { profile, is_known }
}

/// Measured on 6.2.0.
pub(super) fn karapace(release: Option<Release>) -> ChosenProfile {
    ChosenProfile { profile: &KARAPACE_6, is_known: matches!(release, Some(Release(6, ..))) }
}

/// Measured on 3.3.3. Release 3.0 parses more leniently, but compares alike.
pub(super) fn apicurio(release: Option<Release>) -> ChosenProfile {
    ChosenProfile { profile: &APICURIO_3, is_known: matches!(release, Some(Release(3, ..))) }
}
