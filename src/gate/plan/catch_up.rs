//! Finds out whether a registry that lacks an old subject could simply be behind, because some runs were skipped.
//!
//! A registry that was rolled back looks the same. Only a record of the last applied commit tells the two apart.

use std::collections::BTreeMap;

use crate::gate::history::earlier_runs::{EarlierRuns, Line};
use crate::repository::error::CommandError;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::catalog::Snapshot;

/// Where a registry stands in git history.
pub enum RegistryPosition {
    /// It has all subjects of `ancestor`, the newest such commit. None if even the first commit has a missing one.
    Behind {
        ancestor: Option<String>,
        /// The number of commits after it.
        distance: usize,
    },
    /// It has a text that was committed after a missing subject, so a run did get that far.
    HasLaterText { subject: String },
    /// There is not enough history.
    Unknown,
}

/// Finds the newest commit whose subjects the registry has.
///
/// `missing` are the Schemas whose subject the registry lacks. `registered` pairs other Schemas with their latest
/// version in the registry. `has_subjects` asks whether the registry has every subject that is a key of the map.
pub async fn position(
    missing: &[&PlacedSchema],
    registered: &[(&PlacedSchema, Snapshot)],
    earlier: &EarlierRuns<'_>,
    has_subjects: impl AsyncFn(BTreeMap<String, String>) -> Result<bool, CommandError>,
) -> Result<RegistryPosition, CommandError> {
    let Some(ancestry) = earlier.git_history() else { return Ok(RegistryPosition::Unknown) };
    let commits = ancestry.first_parents()?;

    // Bisect the commits, which start with HEAD. The registry lacks a subject of `commits[lacking]`, and has all those
    // of `commits[complete]`.
    let mut lacking = 0;
    let mut complete = commits.len();
    while lacking + 1 < complete {
        // The answer is usually near HEAD, so try the commits 1, 3, 7 and so on before halving.
        let next = lacking.midpoint(complete).min(2 * lacking + 1);
        if has_subjects(earlier.expected_after(ancestry, &commits[next], missing)?).await? {
            complete = next;
        } else {
            lacking = next;
        }
    }
    if complete == commits.len() && ancestry.is_shallow {
        return Ok(RegistryPosition::Unknown);
    }

    // A registry that is only behind has no text that is newer than the oldest commit that it lacks.
    let schemas: Vec<_> = registered.iter().map(|(placed, _)| *placed).collect();
    let has_latest = |index: usize, versions: &[Version]| {
        let (_, latest) = &registered[index];
        versions.iter().any(|version| version.snapshot.has_same_text(latest))
    };
    let histories = earlier.versions(&Line::From(commits[lacking].clone()), &schemas, has_latest)?;
    for (index, (placed, versions)) in schemas.iter().zip(histories).enumerate() {
        if !has_latest(index, &versions) {
            return Ok(RegistryPosition::HasLaterText { subject: placed.subject.clone() });
        }
    }
    Ok(RegistryPosition::Behind { ancestor: commits.get(complete).cloned(), distance: complete })
}
