//! Replays the versions of a Schema, to find those that a registry would have rejected. No IO.
//!
//! Lists of versions are oldest first.

use std::ops::Range;

use crate::repository::past::levels;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, is_same_version};
use crate::repository::resources::catalog::Snapshot;

/// How many versions each text is compared with at a transitive level. All of them would cost cubic time.
const MAX_COMPARED: usize = 12;

/// Whether a text certainly breaks the level that a revision gives it after some versions, and has no override.
pub type Breaks<'a> = &'a dyn Fn(&PlacedSchema, &Snapshot, &[Version]) -> bool;

/// A text that broke its level, and the following ones that kept its break.
pub struct Rejection {
    pub positions: Range<usize>,
    /// The versions that the registry had before it.
    pub before: Vec<Version>,
}

/// Whether a version breaks the level after the versions `before`, with each of the settings that it has had.
fn is_rejected(version: &Version, before: &[Version], breaks: Breaks<'_>) -> bool {
    version.revisions().all(|placed| {
        let compared = if is_transitive(placed) { MAX_COMPARED } else { 1 };
        breaks(placed, &version.snapshot, &before[before.len().saturating_sub(compared)..])
    })
}

fn is_among(version: &Version, versions: &[Version]) -> bool {
    versions.iter().any(|old| is_same_version(&old.snapshot, &version.snapshot))
}

fn keeps_break(version: &Version, before: &[Version], breaks: Breaks<'_>) -> bool {
    !is_among(version, before) && is_rejected(version, before, breaks)
}

/// Finds the rejections from position `start` on. The versions before it count as registered.
///
/// A break may have been registered after all. So a further break during it is a rejection of its own. Those that
/// reach the last version come last, and the newest of them is the very last.
pub fn replay(versions: &[Version], start: usize, breaks: Breaks<'_>) -> Vec<Rejection> {
    let start = start.max(1).min(versions.len());
    // The registry's versions, if none of the open rejections has happened.
    let mut registered = versions[..start].to_vec();
    let (mut undone, mut open) = (Vec::new(), Vec::<Rejection>::new());
    let mut is_latest_overridden = false;
    for (position, version) in versions.iter().enumerate().skip(start) {
        // An override shows that the text which it replaces was registered.
        if version.own_override(&versions[position - 1]).is_some() {
            open.clear();
            registered.push(version.clone());
            is_latest_overridden = true;
            continue;
        }
        if let Some(ended) = open.iter().position(|rejection| !keeps_break(version, &rejection.before, breaks))
            && let Some(rejection) = open.drain(ended..).next()
        {
            registered.clone_from(&rejection.before);
            undone.push(rejection);
        }
        open.iter_mut().for_each(|rejection| rejection.positions.end += 1);

        let before = is_rejected(version, &registered, breaks)
            .then(|| without_older_breaks(&registered, &version.placed, breaks));
        let is_registered = is_among(version, &registered);
        match before.filter(|before| before.len() == registered.len() || is_rejected(version, before, breaks)) {
            // The later text stays the registry's latest version. A return across an override is rejected too.
            Some(_) if is_registered && !is_latest_overridden => continue,
            Some(before) if is_registered || !is_among(version, &versions[..position]) => {
                open.push(Rejection { positions: position..position + 1, before });
            }
            _ => is_latest_overridden = false,
        }
        registered.push(version.clone());
    }
    undone.extend(open);
    undone
}

/// The positions from a version that broke its level up to the first one that fits again. None if it broke nothing.
pub fn rejected_from(versions: &[Version], start: usize, breaks: Breaks<'_>) -> Option<Range<usize>> {
    let first = versions.get(start).filter(|_| start > 0)?;
    let before = without_older_breaks(&versions[..start], &first.placed, breaks);
    let keeping = versions[start + 1..].iter().take_while(|version| keeps_break(version, &before, breaks));
    is_rejected(first, &before, breaks).then(|| start..start + 1 + keeping.count())
}

pub fn is_transitive(placed: &PlacedSchema) -> bool {
    levels::levels_to_pass(placed, None, None).iter().any(|level| level.is_transitive())
}

/// Leaves out the versions that the latest one breaks at the transitive level of `placed`.
fn without_older_breaks(versions: &[Version], placed: &PlacedSchema, breaks: Breaks<'_>) -> Vec<Version> {
    let Some((latest, older)) = versions.split_last() else { return Vec::new() };
    let is_transitive = is_transitive(placed);
    let is_broken = |old: &Version| is_transitive && breaks(placed, &latest.snapshot, std::slice::from_ref(old));
    older.iter().filter(|old| !is_broken(old)).chain([latest]).cloned().collect()
}
