//! What depends on a product's release.

use rstest::rstest;

use super::{Capabilities, Dialect, Implementation};
use crate::api::VerdictChoice;
use crate::compat::model::profile::{CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_8_4, Profile};
use crate::registry::profile::ChosenProfile;

fn choose(implementation: Implementation, version: Option<&str>) -> ChosenProfile {
    Dialect::of(implementation, version).profile
}

#[rstest]
#[case::newest(Some("8.4.2"), &CONFLUENT_8_4, true)]
#[case::backported(Some("8.3.4"), &CONFLUENT_8_4, true)]
#[case::oldest_line_with_the_backport(Some("8.0.10"), &CONFLUENT_8_4, true)]
#[case::before_the_backport(Some("8.3.1"), &CONFLUENT_8_3, true)]
#[case::community_edition(Some("8.3.1-ccs"), &CONFLUENT_8_3, true)]
#[case::enterprise_edition(Some("8.4.2-ce"), &CONFLUENT_8_4, true)]
#[case::long_term(Some("7.9.9"), &CONFLUENT_7_9, true)]
#[case::long_term_before_its_fixes(Some("7.9.2"), &CONFLUENT_7_9, false)]
#[case::long_term_with_new_oneofs(Some("7.9.10"), &CONFLUENT_7_9, false)]
#[case::older_line_with_new_oneofs(Some("7.6.14"), &CONFLUENT_7_9, false)]
#[case::older(Some("7.4.0"), &CONFLUENT_7_9, false)]
#[case::before_8_3(Some("8.2.0"), &CONFLUENT_8_3, false)]
#[case::between_the_profiles(Some("8.3.2"), &CONFLUENT_8_4, false)]
#[case::first_of_8_4(Some("8.4.0"), &CONFLUENT_8_4, false)]
#[case::before_the_rules_for_required(Some("8.4.1"), &CONFLUENT_8_4, false)]
#[case::later_patch(Some("8.4.3"), &CONFLUENT_8_4, false)]
#[case::later_patch_of_an_older_line(Some("8.3.5"), &CONFLUENT_8_4, false)]
#[case::later_minor(Some("8.5.0"), &CONFLUENT_8_4, false)]
#[case::later_major(Some("9.0.0"), &CONFLUENT_8_4, false)]
#[case::build_before_the_release(Some("8.4.2-0"), &CONFLUENT_8_4, false)]
#[case::snapshot(Some("8.3.1-SNAPSHOT"), &CONFLUENT_8_3, false)]
#[case::without_its_patch(Some("8.3"), &CONFLUENT_8_3, false)]
#[case::hidden(None, &CONFLUENT_8_4, false)]
fn confluent_profile_is_chosen_by_release(
    #[case] version: Option<&str>,
    #[case] profile: &'static Profile,
    #[case] is_known: bool,
) {
    assert_eq!(choose(Implementation::Confluent, version), ChosenProfile { profile, is_known });
}

#[rstest]
#[case::karapace(Implementation::Karapace, Some("6.2.0"), true)]
#[case::later_karapace(Implementation::Karapace, Some("6.2.5"), false)]
#[case::development_build_of_karapace(Implementation::Karapace, Some("6.2.4.dev3+g1a2b3c"), false)]
#[case::older_karapace(Implementation::Karapace, Some("5.0.3"), false)]
#[case::apicurio(Implementation::Apicurio, Some("3.3.3"), true)]
#[case::final_apicurio(Implementation::Apicurio, Some("3.0.9.Final"), true)]
#[case::later_apicurio(Implementation::Apicurio, Some("3.4.2"), false)]
#[case::redpanda(Implementation::Redpanda, None, false)]
#[case::older_apicurio(Implementation::Apicurio, Some("2.6.5.Final"), false)]
#[case::hidden(Implementation::Apicurio, None, false)]
fn other_profiles_are_trusted_only_for_compared_releases(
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

#[rstest]
#[case::confluent(Implementation::Confluent, Some("8.3.1"), true)]
#[case::confluent_first_with_it(Implementation::Confluent, Some("7.6.4"), true)]
#[case::confluent_before(Implementation::Confluent, Some("7.6.3"), false)]
#[case::confluent_7_7_0(Implementation::Confluent, Some("7.7.0"), false)]
#[case::confluent_7_7_1(Implementation::Confluent, Some("7.7.1-ccs"), false)]
#[case::confluent_7_7_2(Implementation::Confluent, Some("7.7.2"), true)]
#[case::confluent_7_8_0(Implementation::Confluent, Some("7.8.0"), false)]
#[case::confluent_7_8_1(Implementation::Confluent, Some("7.8.1"), false)]
#[case::confluent_7_8_2(Implementation::Confluent, Some("7.8.2"), true)]
#[case::confluent_7_9_0(Implementation::Confluent, Some("7.9.0"), true)]
#[case::redpanda(Implementation::Redpanda, None, false)]
#[case::confluent_cloud_hides_its_release(Implementation::Confluent, None, true)]
#[case::karapace(Implementation::Karapace, Some("6.2.0"), false)]
#[case::apicurio(Implementation::Apicurio, Some("3.3.3"), false)]
#[case::unknown_might_append_a_version_instead(Implementation::Unknown, None, false)]
fn make_latest_is_enabled_only_for_releases_that_support_it(
    #[case] implementation: Implementation,
    #[case] version: Option<&str>,
    #[case] make_latest: bool,
) {
    assert_eq!(Capabilities::of(implementation, version).make_latest, make_latest);
}

#[rstest]
#[case::public("psrc-ab12c.eu-west-1.aws.confluent.cloud", true)]
#[case::private_link("lsrc-ab12c.eu-west-1.aws.private.confluent.cloud.", true)]
#[case::similar_name("notconfluent.cloud", false)]
#[case::in_another_domain("a.confluent.cloud.example.com", false)]
fn confluent_cloud_is_recognised_by_its_host(#[case] host: &str, #[case] expected: bool) {
    assert_eq!(super::is_cloud(host), expected);
}
