//! Decides which copy of a Schema a level, a registry resource or a consumer belongs to. No IO.
//!
//! If `orders/dev` and `orders/prod` each have a copy, a consumer in `billing/prod` belongs to the second, because
//! their paths share more words.

use std::collections::BTreeSet;
use std::path::Path;

use crate::repository::paths;

/// The words of the paths that say where something is deployed.
#[derive(Clone, Default)]
pub struct Place(BTreeSet<String>);

/// A resource's place, and the namespace that it names.
#[derive(Clone)]
pub struct ResourceSite<'a> {
    pub place: Place,
    pub namespace: &'a str,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum EnvironmentMatch {
    /// This copy matches it at least as well as any, and better than some.
    Here,
    Elsewhere,
    /// Nothing tells the copies apart.
    Unclear,
}

impl Place {
    /// Collects each path component, and its parts of two or more characters: `eu-prod` gives `eu-prod`, `eu` and
    /// `prod`.
    pub fn of_paths<'a>(all: impl IntoIterator<Item = &'a Path>) -> Place {
        let mut words = BTreeSet::new();
        for path in all {
            let shown = paths::display(path).to_lowercase();
            for name in shown.trim_end_matches(".yaml").trim_end_matches(".yml").split('/') {
                words.extend(
                    name.split(['-', '_', '.'])
                        .chain([name])
                        .filter(|word| word.len() > 1 || *word == name)
                        .map(str::to_owned),
                );
            }
        }
        Place(words)
    }

    /// Like [`shared_words`](Self::shared_words), but `prod` also matches `production`.
    pub fn similar_words(&self, other: &Place) -> usize {
        let is_short_for = |short: &str, long: &str| short == long || (short.len() > 2 && long.starts_with(short));
        self.0
            .iter()
            .filter(|own| other.0.iter().any(|word| is_short_for(own, word) || is_short_for(word, own)))
            .count()
    }

    pub fn shared_words(&self, other: &Place) -> usize {
        self.0.intersection(&other.0).count()
    }
}

/// Whether a candidate belongs to the copy `here`. The path and the namespace each have a vote.
pub fn belonging(
    candidate: &ResourceSite<'_>,
    here: &ResourceSite<'_>,
    others: &[ResourceSite<'_>],
) -> EnvironmentMatch {
    let by_path = vote(here, others, |copy| copy.place.shared_words(&candidate.place));
    let by_namespace = vote(here, others, |copy| {
        usize::from(!candidate.namespace.is_empty() && copy.namespace == candidate.namespace)
    });
    match (by_path, by_namespace) {
        (EnvironmentMatch::Unclear, vote) | (vote, EnvironmentMatch::Unclear) => vote,
        (one, other) if one == other => one,
        // The votes disagree. That is settled only if another copy matches on both path and namespace.
        _ if others.iter().any(|copy| is_better(copy, here, candidate)) => EnvironmentMatch::Elsewhere,
        _ => EnvironmentMatch::Unclear,
    }
}

/// Compares the score of the copy `here` with those of the other copies.
fn vote(
    here: &ResourceSite<'_>,
    others: &[ResourceSite<'_>],
    score: impl Fn(&ResourceSite<'_>) -> usize,
) -> EnvironmentMatch {
    let own = score(here);
    if others.iter().any(|other| score(other) > own) {
        EnvironmentMatch::Elsewhere
    } else if others.iter().any(|other| score(other) < own) {
        EnvironmentMatch::Here
    } else {
        EnvironmentMatch::Unclear
    }
}

/// Whether `copy` has the candidate's namespace, matches its path at least as well as `here`, and wins on one of them.
fn is_better(copy: &ResourceSite<'_>, here: &ResourceSite<'_>, candidate: &ResourceSite<'_>) -> bool {
    let words = |site: &ResourceSite<'_>| site.place.shared_words(&candidate.place);
    copy.namespace == candidate.namespace
        && words(copy) >= words(here)
        && (words(copy) > words(here) || here.namespace != copy.namespace)
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::EnvironmentMatch::*;
    use super::*;

    /// A path, and a namespace after a space.
    fn site(text: &str) -> ResourceSite<'_> {
        let (path, namespace) = text.split_once(' ').unwrap_or((text, ""));
        ResourceSite { place: Place::of_paths([Path::new(path)]), namespace }
    }

    #[rstest]
    #[case::cluster_first("clusters/a1/kafka", "clusters/a1/orders", "clusters/b2/orders", Here)]
    #[case::other_cluster("clusters/b2/kafka", "clusters/a1/orders", "clusters/b2/orders", Elsewhere)]
    #[case::application_first("billing/a1", "orders/a1", "orders/b2", Here)]
    #[case::values_file("billing/values-a1.yaml", "orders/a1", "orders/b2", Here)]
    #[case::shared("platform", "orders/a1", "orders/b2", Unclear)]
    #[case::namespace("platform shop", "orders/a1 shop", "orders/b2 test", Here)]
    #[case::same_namespace("kafka/b2 shop", "orders/a1 shop", "orders/b2 shop", Elsewhere)]
    #[case::path_against_namespace("kafka/a1 test", "orders/a1 shop", "orders/b2 test", Unclear)]
    fn the_best_match_wins(
        #[case] candidate: &str,
        #[case] here: &str,
        #[case] other: &str,
        #[case] expected: EnvironmentMatch,
    ) {
        assert_eq!(belonging(&site(candidate), &site(here), &[site(other)]), expected);
    }
}
