//! Which releases have the rules of which profile.
//!
//! A release is listed only if it is tagged, and the source of its checker was compared with that of a release that was
//! run. To add one, compare its tag with a listed one: in Confluent, the folders `diff` and `schema` of the providers,
//! their `*Schema.java`, and the versions of their libraries.

use std::ops::RangeInclusive;

use crate::compat::model::profile::{
    APICURIO_3, CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_8_4, DEFAULT_PROFILE, KARAPACE_6, Profile,
};
use crate::registry::profile::ChosenProfile;
use crate::registry::release::Release;

/// The major and minor number, the patches, and their rules.
type Row = (u32, u32, RangeInclusive<u32>, &'static Profile);

/// Confluent backports changes of its checkers, so each line has the rules of a profile for only a few patches.
const CONFLUENT: &[Row] = &[
    (7, 8, 9..=10, &CONFLUENT_7_9),
    (7, 9, 8..=9, &CONFLUENT_7_9),
    (8, 0, 6..=7, &CONFLUENT_8_3),
    (8, 1, 4..=5, &CONFLUENT_8_3),
    (8, 2, 2..=3, &CONFLUENT_8_3),
    (8, 3, 0..=1, &CONFLUENT_8_3),
    (8, 0, 10..=10, &CONFLUENT_8_4),
    (8, 1, 8..=8, &CONFLUENT_8_4),
    (8, 2, 6..=6, &CONFLUENT_8_4),
    (8, 3, 4..=4, &CONFLUENT_8_4),
    (8, 4, 2..=2, &CONFLUENT_8_4),
];

/// Release 6.0 does not resolve Avro's references.
const KARAPACE: &[Row] = &[(6, 1, 0..=4, &KARAPACE_6), (6, 2, 0..=4, &KARAPACE_6)];

/// All call the same checker of Java's Avro 1.12. Those before 3.3.2 parse more leniently, but compare alike.
const APICURIO: &[Row] = &[
    (3, 0, 0..=15, &APICURIO_3),
    (3, 1, 0..=7, &APICURIO_3),
    (3, 2, 0..=6, &APICURIO_3),
    (3, 3, 0..=7, &APICURIO_3),
    (3, 4, 0..=1, &APICURIO_3),
];

pub(super) fn confluent(version: Option<&str>) -> ChosenProfile {
    let nearest = match version.and_then(Release::parse) {
        Some(Release(..8, ..)) => &CONFLUENT_7_9,
        // The next patch of each line matches oneofs and recursion as 8.4 does.
        Some(Release(8, 0, ..8) | Release(8, 1, ..6) | Release(8, 2, ..4) | Release(8, 3, ..2)) => &CONFLUENT_8_3,
        _ => DEFAULT_PROFILE,
    };
    choose(CONFLUENT, version, nearest)
}

pub(super) fn karapace(version: Option<&str>) -> ChosenProfile {
    choose(KARAPACE, version, &KARAPACE_6)
}

pub(super) fn apicurio(version: Option<&str>) -> ChosenProfile {
    choose(APICURIO, version, &APICURIO_3)
}

/// The profile of a listed release. Any other gets the `nearest` one, which only explains.
fn choose(compared: &[Row], version: Option<&str>, nearest: &'static Profile) -> ChosenProfile {
    let listed = version.and_then(Release::parse_final).and_then(|Release(major, minor, patch)| {
        compared.iter().find(|row| (row.0, row.1) == (major, minor) && row.2.contains(&patch))
    });
    match listed {
        Some((.., profile)) => ChosenProfile { profile, is_known: true },
        None => ChosenProfile { profile: nearest, is_known: false },
    }
}
