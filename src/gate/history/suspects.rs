//! Finds the commits whose texts the registry has probably rejected.
//!
//! Git cannot prove a rejection, because somebody may have lowered the level by hand. So such a commit is only a
//! *suspect*. Lists of versions are oldest first.

use std::collections::HashSet;

use super::rejections::{Breaks, Rejection, is_transitive, replay};
use crate::gate::compare::drafts::has_todays_project;
use crate::repository::error::CommandError;
use crate::repository::past::history::{GitHistory, HistoryDepth, HistorySearch, ReadLimit};
use crate::repository::past::levels;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, Revision, is_same_version};
use crate::repository::past::schema_past::{SchemaPast, SuspectCommit};

/// Every changed Schema is searched, so an edit that passes must not read the whole history.
pub(super) const LIMIT: ReadLimit = ReadLimit { commits: 5_000, revisions: 30 };

/// Finds the suspects of each changed Schema.
pub fn find(
    history: &GitHistory<'_>,
    changed: &[(&PlacedSchema, &SchemaPast)],
    breaks: Breaks<'_>,
) -> Result<Vec<Vec<SuspectCommit>>, CommandError> {
    // A past with several versions was read from git already.
    let unread: Vec<_> = (0..changed.len()).filter(|index| changed[*index].1.versions().len() == 1).collect();
    let search_of =
        |(placed, past): (_, &SchemaPast)| HistorySearch::new(placed, past.predecessors.first(), HistoryDepth::Subject);
    let mut searches: Vec<_> = unread.iter().map(|index| search_of(changed[*index])).collect();
    let oldest_first = |search: &HistorySearch| search.versions.iter().rev().cloned().collect::<Vec<_>>();

    // A change that passes can only keep the break of the last edit, which may follow a revert. One that fails may
    // correct any earlier break.
    let fails = |(placed, past): (&PlacedSchema, &SchemaPast)| {
        placed.snapshot().is_some_and(|text| breaks(placed, &text, past.versions()))
    };
    let failing: Vec<_> = changed.iter().copied().map(fails).collect();
    let limit = if failing.contains(&true) { ReadLimit::NONE } else { LIMIT };
    history
        .extend_within(limit, &mut searches, |search_id, versions| !failing[unread[search_id]] && versions.len() > 2)?;
    // Only the edits before it show whether that is a break, or the end of one.
    let is_worth_reading =
        |(search, index): (_, &usize)| failing[*index] || !replay(&oldest_first(search), 0, breaks).is_empty();
    let has_break: Vec<_> = searches.iter().zip(&unread).map(is_worth_reading).collect();
    history.extend(&mut searches, |search_id, _| !has_break[search_id])?;

    let mut suspects = Vec::new();
    for (index, (placed, past)) in changed.iter().enumerate() {
        suspects.push(match unread.binary_search(&index) {
            Ok(search_id) if has_break[search_id] => suspects_in(&oldest_first(&searches[search_id]), placed, breaks),
            Ok(_) => Vec::new(),
            Err(_) => suspects_in(past.versions(), placed, breaks),
        });
    }
    clear_permitted(history, limit, changed, &mut suspects, breaks)?;

    let hashes: Vec<_> = suspects.iter().flatten().map(|suspect| suspect.hash.clone()).collect();
    for suspect in suspects.iter_mut().flatten() {
        suspect.is_shared = hashes.iter().filter(|hash| **hash == suspect.hash).count() > 1;
    }
    Ok(suspects)
}

fn suspects_in(versions: &[Version], current: &PlacedSchema, breaks: Breaks<'_>) -> Vec<SuspectCommit> {
    let suspect_of = |Rejection { positions, mut before }| {
        let hash = versions[positions.start].commit.clone();
        before.last_mut()?.label = format!("the commit before {hash:.8}");
        let predates_project = has_todays_project(&versions[positions.start].as_first_committed, current)
            && !has_todays_project(&versions.last()?.placed, current);
        let is_undone = positions.end < versions.len();
        let texts = versions[positions].to_vec();
        Some(SuspectCommit { hash, texts, before, is_undone, is_shared: false, predates_project })
    };
    let change = current.snapshot();
    let is_broken = |old: &[Version]| change.as_ref().is_some_and(|change| breaks(current, change, old));
    // A transitive level would reject a change that keeps a break.
    if is_transitive(current) && !is_broken(versions) {
        return Vec::new();
    }

    let mut undone = replay(versions, 0, breaks);
    let mut open: Vec<_> = undone.extract_if(.., |rejection| rejection.positions.end == versions.len()).collect();
    let corrected = open.iter().rposition(|rejection| !is_broken(&rejection.before)).filter(|_| is_broken(versions));
    if let Some(position) = corrected.or(open.len().checked_sub(1)) {
        return Vec::from_iter(suspect_of(open.swap_remove(position)));
    }
    // Such a level also holds the texts of undone breaks against the change. That only matters if it fits the base.
    if !is_transitive(current) || is_broken(&versions[versions.len() - 1..]) {
        return Vec::new();
    }
    undone.retain(|rejection| versions[rejection.positions.clone()].chunks(1).any(is_broken));
    undone.into_iter().filter_map(suspect_of).collect()
}

/// Clears each suspect whose break some commit has permitted, as with a SubjectConfig that was removed again. One that
/// lies beyond the limit is cleared too.
fn clear_permitted(
    history: &GitHistory<'_>,
    limit: ReadLimit,
    changed: &[(&PlacedSchema, &SchemaPast)],
    suspects: &mut [Vec<SuspectCommit>],
    breaks: Breaks<'_>,
) -> Result<(), CommandError> {
    let mut open: Vec<_> =
        changed.iter().map(|(current, _)| *current).zip(suspects).filter(|(_, own)| !own.is_empty()).collect();
    let schemas: Vec<_> = open.iter().map(|(current, _)| *current).collect();
    if schemas.is_empty() {
        return Ok(());
    }
    let mut passed = HashSet::new();
    history.visit_settings(limit, &schemas, |hash, states| {
        passed.insert(hash.to_owned());
        for (current, suspects) in &mut open {
            for old in states.iter().filter_map(|state| counterpart_in(state, current)) {
                suspects.retain(|suspect| !is_permitted_by(old, suspect, passed.contains(&suspect.hash), breaks));
            }
        }
        let mut remaining = open.iter().flat_map(|(_, suspects)| suspects.iter());
        remaining.any(|suspect| !passed.contains(&suspect.hash) || may_have_retained_level(suspect))
    })?;
    open.iter_mut().for_each(|(_, suspects)| suspects.retain(|suspect| passed.contains(&suspect.hash)));
    Ok(())
}

fn counterpart_in<'a>(state: &'a Revision, current: &PlacedSchema) -> Option<&'a PlacedSchema> {
    state.counterpart_in_same_file(current).or(state.schemas_of_subject(&current.subject).next())
}

fn may_have_retained_level(suspect: &SuspectCommit) -> bool {
    levels::declared_level(&suspect.texts[0].as_first_committed).is_none()
}

/// Whether the settings of `old` have let the suspect's break pass. `is_earlier` says whether `old` is from before it.
fn is_permitted_by(old: &PlacedSchema, suspect: &SuspectCommit, is_earlier: bool, breaks: Breaks<'_>) -> bool {
    let first = &suspect.texts[0];
    if is_earlier {
        return levels::undeclared_level(&first.as_first_committed, old, None).is_some()
            && !breaks(old, &first.snapshot, &suspect.before);
    }
    old.snapshot().is_some_and(|text| {
        suspect.texts.iter().any(|version| is_same_version(&version.snapshot, &text))
            && !breaks(old, &text, &suspect.before)
    })
}
