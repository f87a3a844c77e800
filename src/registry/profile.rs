//! Chooses the engine's profile from the registry's product and release. Pure.

use super::server_info::Implementation;
use super::server_info::Release;
use crate::api::VerdictChoice;
use crate::compat::model::profile::{
    APICURIO_3, CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_NEXT, KARAPACE_6, Profile, REDPANDA_25,
};

/// The profile for a registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Chosen {
    pub profile: &'static Profile,
    /// Whether the profile is known to match this release.
    pub is_known: bool,
}

impl Chosen {
    /// Whether the engine may reject a change, rather than only explain.
    pub fn binds(self, choice: VerdictChoice) -> bool {
        match choice {
            VerdictChoice::Auto => self.is_known,
            VerdictChoice::Both => true,
            VerdictChoice::Registry => false,
        }
    }
}

pub fn choose(implementation: Implementation, version: Option<&str>) -> Chosen {
    let release = version.and_then(Release::parse).map(|Release(major, minor, patch)| (major, minor, patch));
    match implementation {
        Implementation::Confluent => confluent(release),
        // Measured on Karapace 6.2.0 and Apicurio 3.3.3. Apicurio 3.0 parses more leniently, but compares alike.
        Implementation::Karapace => Chosen { profile: &KARAPACE_6, is_known: matches!(release, Some((6, ..))) },
        Implementation::Redpanda => Chosen { profile: &REDPANDA_25, is_known: true },
        Implementation::Apicurio => Chosen { profile: &APICURIO_3, is_known: matches!(release, Some((3, ..))) },
        Implementation::Unknown => Chosen { profile: &CONFLUENT_8_3, is_known: false },
    }
}

/// The profile for a Confluent release. Each range starts at the first final release with a changed verdict.
fn confluent(release: Option<(u32, u32, u32)>) -> Chosen {
    let (profile, is_known) = match release {
        Some((7, 6, 0)) => (&CONFLUENT_7_9, false),
        Some((7, 6..=9, patch)) => (&CONFLUENT_7_9, patch < 10),
        Some((0..=7, ..)) => (&CONFLUENT_7_9, false),
        Some((8, 0, 6 | 7) | (8, 1, 4 | 5) | (8, 2, 2 | 3) | (8, 3, 0 | 1)) => (&CONFLUENT_8_3, true),
        Some((8, 0..=2, _)) => (&CONFLUENT_8_3, false),
        Some((8, 3..=5, _)) => (&CONFLUENT_NEXT, true),
        Some(_) => (&CONFLUENT_NEXT, false),
        None => (&CONFLUENT_8_3, false),
    };
    Chosen { profile, is_known }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case::released(Some("8.3.1"), &CONFLUENT_8_3, true)]
    #[case::with_a_suffix(Some("8.3.1-ccs"), &CONFLUENT_8_3, true)]
    #[case::long_term(Some("7.9.2"), &CONFLUENT_7_9, true)]
    #[case::older(Some("7.4.0"), &CONFLUENT_7_9, false)]
    #[case::upcoming(Some("8.5.0-0"), &CONFLUENT_NEXT, true)]
    #[case::before_the_package_rule(Some("7.6.0"), &CONFLUENT_7_9, false)]
    #[case::future(Some("9.0.0"), &CONFLUENT_NEXT, false)]
    #[case::between(Some("8.2.0"), &CONFLUENT_8_3, false)]
    #[case::hidden(None, &CONFLUENT_8_3, false)]
    fn confluent_profile_is_chosen_by_release(
        #[case] version: Option<&str>,
        #[case] profile: &'static Profile,
        #[case] is_known: bool,
    ) {
        assert_eq!(choose(Implementation::Confluent, version), Chosen { profile, is_known });
    }

    #[rstest]
    #[case::karapace(Implementation::Karapace, Some("6.2.0"), true)]
    #[case::older_karapace(Implementation::Karapace, Some("5.0.3"), false)]
    #[case::apicurio(Implementation::Apicurio, Some("3.3.3"), true)]
    #[case::older_apicurio(Implementation::Apicurio, Some("2.6.5.Final"), false)]
    #[case::hidden(Implementation::Apicurio, None, false)]
    fn other_profiles_are_trusted_only_for_measured_releases(
        #[case] of: Implementation,
        #[case] version: Option<&str>,
        #[case] is_known: bool,
    ) {
        assert_eq!(choose(of, version).is_known, is_known);
    }

    #[test]
    fn engine_does_not_reject_for_an_unknown_registry_by_default() {
        let chosen = choose(Implementation::Unknown, None);
        assert!(!chosen.binds(VerdictChoice::Auto));
        assert!(chosen.binds(VerdictChoice::Both));
        assert!(!choose(Implementation::Confluent, Some("8.3.1")).binds(VerdictChoice::Registry));
    }
}
