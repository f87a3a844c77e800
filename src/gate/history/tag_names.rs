//! Tells from its name what a tag is. Pure.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use regex::Regex;
use wildmatch::WildMatch;

/// A label such as `rc1` or `.M2` that follows the version number without a dash.
const LABEL_WITHOUT_DASH: &str = r"\d[._]?(?:(?i:rc|alpha|beta|dev)|M)[._]?\d+(?:[._].*)?$";
/// The words by which a tag or a pattern plainly means a pre-release.
const PRE_RELEASE_WORD: &str = r"(?:^|[^A-Za-z])(?:(?i:rc|alpha|beta|dev|pre|preview|snapshot)|M)(?:[^A-Za-z]|$)";
/// The first group is what precedes the number.
const VERSION: &str = r"^((?:.*?[-_/@])??v?)\d+(?:\.\d+)+(?:[-+._A-Za-z].*)?$";

pub fn matches(tag: &str, pattern: &str) -> bool {
    WildMatch::new(pattern).matches(tag)
}

pub fn is_release(tag: &str, pattern: &str) -> bool {
    let wants_pre_releases = pattern
        .split_once(['*', '?', '.'])
        .is_some_and(|(_prefix, rest)| rest.contains('-') || has_pre_release_word(rest));
    matches(tag, pattern) && (wants_pre_releases || !is_pre_release(tag))
}

fn is_pre_release(tag: &str) -> bool {
    static LABEL: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(LABEL_WITHOUT_DASH).ok());
    let without_build = tag.split_once('+').map_or(tag, |(version, _build)| version);
    without_build.split_once('.').is_some_and(|(_, after_major)| after_major.contains('-'))
        || LABEL.as_ref().is_some_and(|label| label.is_match(without_build))
}

fn has_pre_release_word(text: &str) -> bool {
    static WORD: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(PRE_RELEASE_WORD).ok());
    WORD.as_ref().is_some_and(|word| word.is_match(text))
}

/// The pattern for the tags of the same family, if this one looks like the version of a release.
pub fn family_of(tag: &str) -> Option<String> {
    static PATTERN: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(VERSION).ok());
    let prefix = PATTERN.as_ref()?.captures(tag)?.get(1)?.as_str();
    let family = if prefix.is_empty() { "*.*".to_owned() } else { format!("{prefix}*") };
    (!has_pre_release_word(&tag[prefix.len()..])).then_some(family)
}

/// The values of `releases` under which some of these tags would count.
pub fn families<'a>(tags: impl Iterator<Item = &'a str>) -> BTreeSet<String> {
    tags.filter_map(|tag| family_of(tag).filter(|family| is_release(tag, family))).collect()
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case("v1.2.0", "v*", true)]
    #[case("latest", "v*", false)]
    #[case("v2.0.0-rc1", "v*", false)]
    #[case("v2.0.0-rc1", "v*-rc*", true)]
    #[case("schemas-v2.0.0-rc1", "schemas-v*", false)]
    #[case("v2027-01-03", "v*", true)]
    #[case("v1.1.0+build-7", "v*", true)]
    #[case("v1.1.0+dev1", "v*", true)]
    #[case("v1.1.0-rc1+7", "v*", false)]
    #[case("v1.1.0rc1", "v*", false)]
    #[case("v1.1.0rc1", "v*rc*", true)]
    #[case("1.1.0.M2", "*.*", false)]
    #[case("v1.1.dev3", "v*", false)]
    #[case("v1.1.0.Final", "v*", true)]
    #[case("dev1-v1.1.0", "dev1-v*", true)]
    fn pre_release_needs_a_pattern_that_asks_for_it(#[case] tag: &str, #[case] pattern: &str, #[case] expected: bool) {
        assert_eq!(is_release(tag, pattern), expected);
    }

    #[rstest]
    #[case("v1.2.0", Some("v*"))]
    #[case("1.2.0", Some("*.*"))]
    #[case("shop-1.2.0", Some("shop-*"))]
    #[case("shop-api-v1.2.0", Some("shop-api-v*"))]
    #[case("libs/schemas/v1.2.0", Some("libs/schemas/v*"))]
    #[case("v1.2.0+build-7", Some("v*"))]
    #[case("v1.2.0-rc1", None)]
    #[case("vendor", None)]
    fn family_is_what_precedes_the_number(#[case] tag: &str, #[case] expected: Option<&str>) {
        assert_eq!(family_of(tag).as_deref(), expected);
    }
}
