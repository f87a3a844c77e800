//! Finds the commits whose texts the registry has probably rejected.
//!
//! Git cannot prove a rejection, because somebody may have lowered the level by hand. So such a commit is only a
//! *suspect*. Lists of versions are oldest first.

use std::collections::HashSet;
use std::ops::Range;

use super::drafts::has_todays_project;
use crate::repository::error::CommandError;
use crate::repository::past::history::{GitHistory, HistoryDepth, HistorySearch, ReadLimit};
use crate::repository::past::levels;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, Revision, is_same_version};
use crate::repository::past::schema_past::{SchemaPast, SuspectCommit};
use crate::repository::resources::catalog::Snapshot;

/// How many of a Schema's last changes can be the suspect.
const RECENT_CHANGES: usize = 3;

/// How many versions are read to find out whether a recent break is a revert or a correction.
const VERSIONS_AROUND_A_BREAK: usize = 12;

/// Every changed Schema is searched, so an edit of many files must not read the whole history.
const LIMIT: ReadLimit = ReadLimit { commits: 5_000, revisions: 30 };

/// Whether a text certainly breaks the level that a revision gives it after some versions, and has no override.
pub type Breaks<'a> = &'a dyn Fn(&PlacedSchema, &Snapshot, &[Version]) -> bool;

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

    history.extend_within(LIMIT, &mut searches, |_, versions| versions.len() > RECENT_CHANGES)?;
    let has_break: Vec<_> = searches.iter().map(|search| position(&oldest_first(search), breaks).is_some()).collect();
    history.extend_within(LIMIT, &mut searches, |search_id, versions| {
        !has_break[search_id] || versions.len() > VERSIONS_AROUND_A_BREAK
    })?;

    let mut suspects = Vec::new();
    for (index, (placed, past)) in changed.iter().enumerate() {
        suspects.push(match unread.binary_search(&index) {
            Ok(search_id) if has_break[search_id] => suspects_in(&oldest_first(&searches[search_id]), placed, breaks),
            Ok(_) => Vec::new(),
            Err(_) => suspects_in(past.versions(), placed, breaks),
        });
    }
    clear_permitted(history, changed, &mut suspects, breaks)?;

    let hashes: Vec<_> = suspects.iter().flatten().map(|suspect| suspect.hash.clone()).collect();
    for suspect in suspects.iter_mut().flatten() {
        suspect.is_shared = hashes.iter().filter(|hash| **hash == suspect.hash).count() > 1;
    }
    Ok(suspects)
}

fn suspects_in(versions: &[Version], current: &PlacedSchema, breaks: Breaks<'_>) -> Vec<SuspectCommit> {
    let suspect_at = |range: Range<usize>| {
        let hash = versions[range.start].commit.clone();
        let mut before = registered_before(versions, range.start, breaks);
        before.last_mut()?.label = format!("the commit before {hash:.8}");
        let predates_project = has_todays_project(&versions[range.start].as_first_committed, current)
            && !has_todays_project(&versions.last()?.placed, current);
        let is_undone = range.end < versions.len();
        Some(SuspectCommit {
            hash,
            texts: versions[range].to_vec(),
            before,
            is_undone,
            is_shared: false,
            predates_project,
        })
    };
    // A transitive level would reject a change that keeps a break.
    if is_transitive(current) && current.snapshot().is_none_or(|change| !breaks(current, &change, versions)) {
        return Vec::new();
    }
    match position(versions, breaks) {
        Some(first) => Vec::from_iter(suspect_at(first..versions.len())),
        None => undone_breaks(versions, current, breaks).into_iter().filter_map(suspect_at).collect(),
    }
}

/// The breaks that were undone, and whose texts a transitive level would hold against the change.
fn undone_breaks(versions: &[Version], current: &PlacedSchema, breaks: Breaks<'_>) -> Vec<Range<usize>> {
    let mut found: Vec<Range<usize>> = Vec::new();
    let Some(change) = current.snapshot().filter(|_| is_transitive(current)) else { return found };
    for first in 1..versions.len() {
        if found.last().is_none_or(|known| known.end <= first) && breaks(current, &change, &versions[first..=first]) {
            let range = with_break_of(versions, first, breaks);
            // An override that replaces a text shows that it was registered.
            let is_undone = |next: &Version| next.own_override(&versions[range.end - 1]).is_none();
            if !range.is_empty() && versions.get(range.end).is_some_and(is_undone) {
                found.push(range);
            }
        }
    }
    found
}

fn is_transitive(placed: &PlacedSchema) -> bool {
    levels::levels_to_pass(placed, None, None).iter().any(|level| level.is_transitive())
}

/// The oldest of the recent versions that broke its level, is no revert or correction, and whose break the last one has.
fn position(versions: &[Version], breaks: Breaks<'_>) -> Option<usize> {
    let is_revert = |at: usize| versions[..at].iter().any(|old| is_same_version(&old.snapshot, &versions[at].snapshot));
    let is_correction = |at: usize| {
        position(&versions[..at], breaks).is_some_and(|earlier| with_break_of(versions, earlier, breaks).end == at)
    };
    let mut recent = versions.len().saturating_sub(RECENT_CHANGES).max(1)..versions.len();
    recent
        .find(|at| with_break_of(versions, *at, breaks).end == versions.len() && !is_revert(*at) && !is_correction(*at))
}

/// The versions from `first` on that break those before it. Empty if `first` broke nothing.
pub fn with_break_of(versions: &[Version], first: usize, breaks: Breaks<'_>) -> Range<usize> {
    let is_rejected = |at: usize, before: &[Version]| {
        let version = &versions[at];
        version.own_override(&versions[at - 1]).is_none()
            && version.revisions().all(|placed| breaks(placed, &version.snapshot, before))
    };
    if first == 0 || !is_rejected(first, &versions[..first]) {
        return first..first;
    }
    let before = registered_before(versions, first, breaks);
    first..(first..versions.len()).find(|at| !is_rejected(*at, &before)).unwrap_or(versions.len())
}

/// The versions before `first`, without those that the one before it breaks at a transitive level. Such a break is older.
fn registered_before(versions: &[Version], first: usize, breaks: Breaks<'_>) -> Vec<Version> {
    let Some((previous, older)) = versions[..first].split_last() else { return Vec::new() };
    let placed = &versions[first].placed;
    let is_transitive = is_transitive(placed);
    let is_broken = |old: &Version| is_transitive && breaks(placed, &previous.snapshot, std::slice::from_ref(old));
    older.iter().filter(|old| !is_broken(old)).chain([previous]).cloned().collect()
}

/// Clears each suspect whose break some commit has permitted, as with a SubjectConfig that was removed again. One that
/// lies beyond the limit is cleared too.
fn clear_permitted(
    history: &GitHistory<'_>,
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
    history.visit_settings(LIMIT, &schemas, |hash, states| {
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
