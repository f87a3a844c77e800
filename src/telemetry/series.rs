//! Chooses the resources that get a series of their own. Pure.

use std::collections::HashMap;

/// Even with the longest names, these series take less than half a MiB.
const MAX_SERIES: usize = 1000;

/// A resource that needs attention.
#[derive(Clone, Debug, PartialEq)]
pub struct Series {
    pub kind: &'static str,
    pub namespace: String,
    pub name: String,
    pub reason: String,
    pub state: &'static str,
}

/// Keeps at most [`MAX_SERIES`]. The namespaces take turns, so that one team's failures cannot hide another's. The
/// choice does not depend on the input's order, because an alert needs the same series at each scrape.
pub fn within_limit(mut all: Vec<Series>) -> Vec<Series> {
    let urgency =
        |resource: &Series| ["stalled", "reconciling", "suspended"].iter().position(|state| *state == resource.state);
    all.sort_by(|a, b| (urgency(a), &a.namespace, a.kind, &a.name).cmp(&(urgency(b), &b.namespace, b.kind, &b.name)));

    let mut counts = HashMap::<String, usize>::new();
    let mut with_turns = Vec::new();
    for resource in all {
        let count = counts.entry(resource.namespace.clone()).or_default();
        *count += 1;
        with_turns.push((*count, resource));
    }
    with_turns.sort_by_key(|(turn, _)| *turn);
    with_turns.into_iter().take(MAX_SERIES).map(|(_, resource)| resource).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn schema(namespace: &str, number: usize, state: &'static str) -> Series {
        let (namespace, name) = (namespace.to_owned(), format!("s{number}"));
        Series { kind: "Schema", namespace, name, reason: "Incompatible".into(), state }
    }

    #[test]
    fn one_namespace_cannot_crowd_out_another_or_its_own_stalled_resources() {
        let mut all: Vec<_> = (0..10_000).map(|number| schema("a", number, "reconciling")).collect();
        let must_stay = [schema("a", 99_999, "stalled"), schema("z", 0, "reconciling")];
        all.extend(must_stay.clone());

        let kept = within_limit(all.clone());

        assert_eq!(kept.len(), MAX_SERIES);
        assert!(must_stay.iter().all(|resource| kept.contains(resource)));
        all.reverse();
        assert_eq!(within_limit(all), kept);
    }
}
