//! The placeholder `{namespace}` in the subject patterns of access rules.

use std::borrow::Cow;

use crate::api::AccessRule;
use crate::matching::{ANY_NAME, PLACEHOLDER};

const WILDCARDS: [char; 2] = ['*', '?'];

/// A pattern that would give one subject to several namespaces. It grants nothing.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "spec.access[{rule}]: {pattern:?} grants nothing, because namespaces such as \"shop\" and \"shop-eu\" could claim \
     each other's subjects; separate {{namespace}} with a dot, slash or underscore, and put no wildcard before it, as in \
     \"{{namespace}}.*\""
)]
pub struct AmbiguousPattern {
    rule: usize,
    pattern: String,
}

/// The first pattern that grants nothing.
pub fn find_ambiguous(rules: &[AccessRule]) -> Option<AmbiguousPattern> {
    rules.iter().enumerate().find_map(|(index, rule)| {
        let pattern = rule.subjects.iter().flatten().find(|pattern| is_ambiguous(pattern))?;
        Some(AmbiguousPattern { rule: index, pattern: pattern.clone() })
    })
}

/// Whether a matching subject leaves open where the namespace's name starts or ends.
fn is_ambiguous(pattern: &str) -> bool {
    let continues_name = |next: char| matches!(next, 'a'..='z' | '0'..='9' | '-') || WILDCARDS.contains(&next);
    pattern.match_indices(PLACEHOLDER).any(|(start, _)| {
        let (before, after) = (&pattern[..start], &pattern[start + PLACEHOLDER.len()..]);
        before.contains(WILDCARDS)
            || before.ends_with(continues_name)
            || after.starts_with(continues_name)
            || after.starts_with(PLACEHOLDER)
    })
}

/// The pattern as it applies to a namespace, or as it is written if the name is unknown. None if it is ambiguous.
pub fn for_namespace<'a>(pattern: &'a str, namespace: Option<&str>) -> Option<Cow<'a, str>> {
    match namespace {
        _ if !pattern.contains(PLACEHOLDER) => Some(pattern.into()),
        _ if is_ambiguous(pattern) => None,
        Some(name) => Some(pattern.replace(PLACEHOLDER, name).into()),
        None => Some(pattern.into()),
    }
}

/// Like [`for_namespace`], but an unknown name matches any text, so that a denial is always certain.
pub fn glob<'a>(pattern: &'a str, namespace: Option<&str>) -> Option<Cow<'a, str>> {
    for_namespace(pattern, namespace.or(Some(ANY_NAME)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::matching::matches_subject;

    #[rstest::rstest]
    #[case::none("*.orders", Some("*.orders"))]
    #[case::alone("{namespace}", Some("shop"))]
    #[case::prefix("{namespace}.*", Some("shop.*"))]
    #[case::folder("{namespace}/*", Some("shop/*"))]
    #[case::middle("dlq_{namespace}_*", Some("dlq_shop_*"))]
    #[case::context(":.{namespace}:*", Some(":.shop:*"))]
    #[case::twice("{namespace}.{namespace}.*", Some("shop.shop.*"))]
    #[case::hyphen_after("{namespace}-*", None)]
    #[case::hyphen_before("team-{namespace}.*", None)]
    #[case::digit_after("{namespace}1.*", None)]
    #[case::asterisk_after("{namespace}*", None)]
    #[case::question_mark_after("{namespace}?orders", None)]
    #[case::wildcard_far_before("*.{namespace}.*", None)]
    #[case::wildcard_between("{namespace}.*.{namespace}", None)]
    #[case::doubled("{namespace}{namespace}.*", None)]
    fn placeholder_stands_for_the_namespace(#[case] pattern: &str, #[case] expected: Option<&str>) {
        assert_eq!(for_namespace(pattern, Some("shop")).as_deref(), expected);
    }

    /// Every text of up to `length` of these parts.
    fn texts(parts: &[&str], length: usize) -> Vec<String> {
        let mut all = vec![String::new()];
        for _ in 0..length {
            let longer = all.iter().flat_map(|text| parts.iter().map(move |part| format!("{text}{part}")));
            all = std::iter::once(String::new()).chain(longer).collect();
        }
        all
    }

    #[test]
    fn no_valid_pattern_gives_a_subject_to_two_namespaces() {
        let subjects = texts(&["a", "-", "."], 5);
        let mut patterns = texts(&[PLACEHOLDER, "a", "-", ".", "*", "?"], 4);
        patterns.retain(|pattern| pattern.contains(PLACEHOLDER) && !is_ambiguous(pattern));
        assert!(patterns.len() > 50, "{patterns:?}");
        for pattern in &patterns {
            let globs = ["a", "aa", "a-a"].map(|namespace| glob(pattern, Some(namespace)).unwrap());
            for subject in &subjects {
                let owners = globs.iter().filter(|glob| matches_subject(glob, None, subject));
                assert!(owners.count() <= 1, "{pattern} {subject}");
            }
        }
    }
}
