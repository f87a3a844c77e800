//! Replays the versions of a Schema, to find those that a registry would have rejected. No IO.
//!
//! Lists of versions are oldest first.

use std::ops::Range;

use crate::repository::past::levels;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, is_same_version};
use crate::repository::resources::catalog::Snapshot;

/// A break that has lasted for more changes than this may well be registered.
pub const RECENT_CHANGES: usize = 3;

/// How many versions before a break show whether it is a revert or a correction.
pub const VERSIONS_AROUND_A_BREAK: usize = 12;

/// Whether a text certainly breaks the level that a revision gives it after some versions, and has no override.
pub type Breaks<'a> = &'a dyn Fn(&PlacedSchema, &Snapshot, &[Version]) -> bool;

/// A text that broke its level, and the following ones that kept its break.
pub struct Rejection {
    pub positions: Range<usize>,
    /// The versions that the registry had before it.
    pub before: Vec<Version>,
}

/// Finds the rejections from position `start` on. The versions before it count as registered.
pub fn replay(versions: &[Version], start: usize, breaks: Breaks<'_>) -> Vec<Rejection> {
    let start = start.max(1).min(versions.len());
    let mut registered = versions[..start].to_vec();
    let mut rejections = Vec::new();
    let mut open: Option<Rejection> = None;
    let mut is_latest_overridden = false;
    for (position, version) in versions.iter().enumerate().skip(start) {
        let is_same = |old: &Version| is_same_version(&old.snapshot, &version.snapshot);
        let has_override = version.own_override(&versions[position - 1]).is_some();
        let is_rejected = |before: &[Version]| {
            let newest = &before[before.len().saturating_sub(VERSIONS_AROUND_A_BREAK)..];
            !has_override && version.revisions().all(|placed| breaks(placed, &version.snapshot, newest))
        };

        if let Some(mut rejection) = open.take() {
            let keeps_break = !registered.iter().any(is_same) && is_rejected(&rejection.before);
            let is_old = rejection.positions.len() > RECENT_CHANGES;
            // An override shows that the text which it replaces was registered. A further break suggests it of an old one.
            if has_override || (keeps_break && is_old && is_rejected(&versions[position - 1..position])) {
                registered.extend_from_slice(&versions[rejection.positions]);
            } else if keeps_break {
                rejection.positions.end += 1;
                open = Some(rejection);
                continue;
            } else {
                rejections.push(rejection);
            }
        }

        let before = is_rejected(&registered).then(|| without_older_breaks(&registered, &version.placed, breaks));
        let is_registered = registered.iter().any(is_same);
        match before.filter(|before| is_rejected(before)) {
            // The later text stays the registry's latest version. A return across an override is rejected too.
            Some(_) if is_registered && !is_latest_overridden => {}
            Some(before) if is_registered || !versions[..position].iter().any(is_same) => {
                open = Some(Rejection { positions: position..position + 1, before });
            }
            _ => {
                registered.push(version.clone());
                is_latest_overridden = has_override;
            }
        }
    }
    rejections.extend(open);
    rejections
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
