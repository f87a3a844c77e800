//! Carries an override past a hotfix or a reverted text. No IO.
//!
//! An override names the text before it in git, but the registry may have one of those two as its latest version. It
//! still applies then, provided that the change breaks nothing further.

use std::collections::{HashMap, HashSet};

use super::order::{Candidate, HEAD, Role};
use super::timeline::Timeline;
use crate::api::Override;
use crate::compat::model::finding_id::FindingId;
use crate::compat::verdicts::Answer;
use crate::gate::compare::engine::{Assumptions, compare};
use crate::gate::compare::fingerprints::{fingerprints_of_change, override_names_change};
use crate::gate::history::commits::CommitGraph;
use crate::reconcile::interface::ComparisonInput;

/// By text, and then by the text that it replaces.
pub type CarriedOverrides = HashMap<usize, HashMap<usize, Override>>;

/// Also moves a hotfix before an override that it lacks, because it would be rejected afterwards.
pub fn carry(
    timeline: &Timeline<'_>,
    candidates: &mut Vec<Candidate>,
    graph: &CommitGraph,
    assumptions: Assumptions,
) -> CarriedOverrides {
    let history = &timeline.history;
    let breaks = |text, old| breaks(timeline, text, old, assumptions);
    let mut carried = CarriedOverrides::new();
    let mut all_permitted = HashSet::new();
    for pair in history.main_line.windows(2) {
        let replaced = pair[0].text;
        let edit = pair[1];
        let is_wanted = |own: &Candidate| own.text == edit.text && own.role != Role::Optional;
        let position = candidates.iter().position(is_wanted).or((edit.text == HEAD).then_some(candidates.len()));
        let Some(mut position) = position else { continue };
        let Some(request) = timeline.override_of(edit.text) else { continue };
        let Some((permitted, work)) = breaks(edit.text, replaced) else { continue };
        let snapshot = |text: usize| &timeline.texts[text].snapshot;
        if override_names_change(&request, snapshot(edit.text), snapshot(replaced), &work) != Some(true) {
            continue;
        }

        let is_beside = |text: &usize| history.first_commit(*text).is_some_and(|own| !graph.contains(own, edit.commit));
        let hotfixes: Vec<_> =
            candidates.iter().filter(|own| own.role != Role::Successor).map(|own| own.text).collect();
        for other in history.latest.into_iter().chain(hotfixes).filter(|other| *other != replaced && is_beside(other)) {
            let Some((_, work)) = breaks(edit.text, other).filter(|(found, _)| found.is_subset(&permitted)) else {
                continue;
            };
            let Some((fingerprint, replaces_fingerprint)) =
                fingerprints_of_change(snapshot(edit.text), snapshot(other), &work)
            else {
                continue;
            };
            carried
                .entry(edit.text)
                .or_default()
                .insert(other, Override { fingerprint, replaces_fingerprint, ..request.clone() });
            if let Some(later) = candidates.iter().position(|own| own.text == other).filter(|at| *at > position) {
                candidates[position..=later].rotate_right(1);
                position += 1;
            }
        }
        all_permitted.extend(permitted);
    }

    // After an applied hotfix, the main line hides no break if all those of the present text are permitted.
    if !all_permitted.is_empty()
        && let Some((found, _)) = history.latest.and_then(|latest| breaks(HEAD, latest))
        && found.is_subset(&all_permitted)
    {
        let is_on_main_line = |text: usize| history.main_line.iter().any(|edit| edit.text == text);
        for candidate in candidates.iter_mut().filter(|own| own.role == Role::Parallel && is_on_main_line(own.text)) {
            candidate.role = Role::Successor;
        }
    }
    if carried.contains_key(&HEAD) {
        candidates.push(Candidate::head());
    }
    carried
}

/// The violations. None unless `text` is known to break `old`.
fn breaks(
    timeline: &Timeline<'_>,
    text: usize,
    old: usize,
    assumptions: Assumptions,
) -> Option<(HashSet<FindingId>, ComparisonInput)> {
    let (work, evaluation) = compare(timeline.head, &timeline.texts[text].snapshot, &timeline.texts[old], assumptions)?;
    let violations = evaluation.violations.into_iter().filter_map(|violation| violation.id);
    (evaluation.answer == Answer::Incompatible).then(|| (violations.collect(), work))
}
