//! Searches the live versions of one subject, and remembers those that need not be read again.

use std::collections::BTreeMap;

use super::comparison::{Match, VersionMatcher};
use super::local::LocalSchema;
use super::outcome::{FoundVersion, Likeness, LookupOutcome, Mismatch, Missing};
use crate::reconcile::{Connection, Result};
use crate::registry::Stored;
use crate::schema::{SchemaId, Version};

#[derive(Default)]
pub struct VersionSearch {
    /// The versions that did not match in an earlier pass.
    different: BTreeMap<Version, (SchemaId, Mismatch)>,
}

impl VersionSearch {
    /// Finds the newest version that equals the schema, or else the newest of those that are most like it.
    pub async fn run(&mut self, connection: &Connection, local: &LocalSchema) -> Result<LookupOutcome> {
        let versions = connection.versions(&local.subject).await?;
        // Only now, so that a wrong password costs one failed login.
        connection.identify().await;
        let last_compared = self.different.keys().next_back().copied();
        self.different.retain(|version, _| versions.binary_search(version).is_ok());
        let no_subject = Missing::Subject { may_be_hidden: connection.absence_may_be_a_denial() };
        let Some(&latest) = versions.last() else {
            connection.confirm_absence(&local.subject).await?;
            return Ok(Err(no_subject));
        };

        let mut comparison = VersionMatcher::new(connection, local);
        let mut similar = Vec::new();
        for &version in versions.iter().rev() {
            // A permanent delete frees version numbers. Reading the newest known one again shows whether that happened.
            let is_settled = version < latest && Some(version) < last_compared;
            if is_settled && self.different.get(&version).is_some_and(|(_, why)| !matches!(why, Mismatch::Unresolved)) {
                continue;
            }
            let Some(stored) = connection.version(&local.subject, version).await? else { continue };
            if self.different.get(&version).is_some_and(|(id, _)| *id != stored.id) {
                self.different.retain(|known, _| *known > version);
            }

            let found = |likeness| FoundVersion { version, id: stored.id, latest, likeness };
            match comparison.compare(&stored).await? {
                Match::Found(Likeness::Equal) => return Ok(Ok(found(Likeness::Equal))),
                Match::Found(likeness) => similar.push(found(likeness)),
                Match::Different(mismatch) => {
                    self.different.insert(version, (stored.id, mismatch));
                }
            }
        }
        if similar.is_empty() {
            comparison.confirm_mismatches().inspect_err(|_| self.different.clear())?;
        }
        Ok(similar.into_iter().min_by_key(|found| found.likeness).ok_or_else(|| self.closest().unwrap_or(no_subject)))
    }

    /// The newest version with the file's text, or else the latest.
    fn closest(&self) -> Option<Missing> {
        let closest = self.different.iter().max_by_key(|(version, (_, why))| (why.has_same_text(), **version));
        closest.map(|(&version, (_, mismatch))| Missing::Version { version, mismatch: mismatch.clone() })
    }
}

/// The latest version, if it equals the schema.
pub async fn as_latest(connection: &Connection, local: &LocalSchema) -> Result<Option<FoundVersion>> {
    let Some(stored) = connection.latest(&local.subject).await? else { return Ok(None) };
    let is_equal =
        matches!(VersionMatcher::new(connection, local).compare(&stored).await?, Match::Found(Likeness::Equal));
    let Stored { version, id, .. } = stored;
    Ok(is_equal.then_some(FoundVersion { version, id, latest: version, likeness: Likeness::Equal }))
}

/// Whether a soft-deleted version has the schema's text. Its references may be deleted too, and are not compared.
pub async fn is_soft_deleted(connection: &Connection, local: &LocalSchema) -> Result<bool> {
    let live = connection.versions(&local.subject).await?;
    let mut deleted = connection.versions_with_deleted(&local.subject).await?;
    deleted.retain(|number| live.iter().all(|version| version.number() != *number));
    Ok(newest_with_text(connection, local, deleted).await?.is_some())
}

/// The soft-deleted version with the schema's text that would be the latest one if it were live.
pub async fn deleted_successor(connection: &Connection, local: &LocalSchema) -> Result<Option<i64>> {
    let latest = connection.latest(&local.subject).await?.map_or(0, |latest| latest.version.number());
    let mut deleted = connection.versions_with_deleted(&local.subject).await?;
    deleted.retain(|number| *number > latest);
    newest_with_text(connection, local, deleted).await
}

async fn newest_with_text(connection: &Connection, local: &LocalSchema, deleted: Vec<i64>) -> Result<Option<i64>> {
    let mut comparison = VersionMatcher::new(connection, local);
    for number in deleted.into_iter().rev() {
        if let Some(stored) = connection.version_even_if_deleted(&local.subject, number).await?
            && !matches!(comparison.compare_text(&local.own, &stored).await?, Match::Different(_))
        {
            return Ok(Some(number));
        }
    }
    Ok(None)
}
