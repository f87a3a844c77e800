//! Finds the past of each Schema: its latest version in the base.
//!
//! Lists of pasts and of relatives have the order of `head.schemas`.

use super::absence::{AbsenceCheck, is_uncommitted};
use super::base::Base;
use super::history::GitHistory;
use super::lineage::Version;
use super::origin::{BaseOrigin, Branch};
use super::relatives::RelatedSchemas;
use super::removed_schemas::RemovedSchemas;
use super::revision::{PlacedSchema, Revision, RevisionPair};
use super::schema_past::{EarlierSubject, SchemaPast};
use crate::repository::error::CommandError;
use crate::repository::paths;
use crate::repository::resources::deployed;
use crate::repository::tree::Tree;

impl Base {
    /// The past of each Schema in `head`. One that the base lacks may be in `removed_schemas`, or anywhere else in the
    /// base. `allows_empty` is `--allow-empty-base`.
    pub fn schema_pasts(
        &self,
        head: &Revision,
        disk: &dyn Tree,
        removed_schemas: &RemovedSchemas,
        allows_empty: bool,
    ) -> Result<Vec<SchemaPast>, CommandError> {
        let wanted: Vec<_> = head.schemas.iter().collect();
        if let Some(error) = &self.failure {
            let why = format!("{}: {error}; check it with --registry", self.label);
            return Ok(wanted
                .iter()
                .map(|_| SchemaPast::without_relatives(EarlierSubject::Unknown(why.clone())))
                .collect());
        }

        let pair = RevisionPair { earlier: &self.tip, later: head, later_tree: None };
        let mut found = pair.relatives(&wanted, always_follow_moves);
        for (placed, relatives) in wanted.iter().zip(&mut found) {
            if relatives.predecessors.is_empty() {
                relatives.predecessors = removed_schemas.predecessors_of(placed, self.loader.reading.environment());
            }
        }
        self.search_outside_scope(head, disk, &mut found)?;

        let absence = AbsenceCheck::new(self, allows_empty, removed_schemas.failure.as_deref());
        Ok(wanted.iter().zip(found).map(|(placed, relatives)| self.schema_past(placed, relatives, &absence)).collect())
    }

    /// Searches the whole base for the Schemas without a predecessor, which may have moved into the checked paths.
    fn search_outside_scope(
        &self,
        head: &Revision,
        disk: &dyn Tree,
        found: &mut [RelatedSchemas],
    ) -> Result<(), CommandError> {
        let Some((tree, top)) = self.origin.tree_and_root() else { return Ok(()) };
        let missing: Vec<_> = (0..found.len()).filter(|index| found[*index].predecessors.is_empty()).collect();
        if missing.is_empty() || self.loader.loads_everything_at(top) {
            return Ok(());
        }

        let earlier = self.loader.load_all(tree, top)?;
        let wanted: Vec<_> = missing.iter().map(|index| &head.schemas[*index]).collect();
        let pair = RevisionPair { earlier: &earlier, later: head, later_tree: Some(disk) };
        for (index, relatives) in missing.into_iter().zip(pair.relatives(&wanted, always_follow_moves)) {
            found[index] = relatives;
        }
        Ok(())
    }

    /// Uses this base as a fallback: fills in the `pasts` for which another base had no version.
    pub fn fill_missing_pasts(
        &self,
        head: &Revision,
        disk: &dyn Tree,
        pasts: &mut [SchemaPast],
    ) -> Result<(), CommandError> {
        let allows_empty = false;
        let own_pasts = self.schema_pasts(head, disk, &RemovedSchemas::default(), allows_empty)?;
        for (past, own) in pasts.iter_mut().zip(own_pasts) {
            if past.versions().is_empty() && !own.predecessors.is_empty() {
                *past = own;
            }
        }
        Ok(())
    }

    fn schema_past(&self, placed: &PlacedSchema, relatives: RelatedSchemas, absence: &AbsenceCheck<'_>) -> SchemaPast {
        let RelatedSchemas { mut predecessors, mut others } = relatives;
        // An uncommitted file may be rendered from a committed source, so treat that source as its predecessor.
        if predecessors.is_empty() && is_uncommitted(self, placed) {
            predecessors = paths::highest_scoring(std::mem::take(&mut others), |other| other.has_same_registry(placed));
        }
        // A schema file outside a project names no registry, so it may share one with any Schema.
        others.retain(|other| {
            other.has_same_registry(placed)
                || other.resource.is_outside_project()
                || placed.resource.is_outside_project()
        });
        let others =
            others.iter().filter_map(|old| Version::declared_by(old, placed, &self.label_with_file(old))).collect();

        if let Some(past) = predecessors.first().and_then(past_of_outdated_text) {
            return SchemaPast { predecessors, others, ..SchemaPast::without_relatives(past) };
        }

        let mut versions = predecessors.iter().filter_map(|old| {
            let label = if predecessors.len() > 1 { self.label_with_file(old) } else { self.label.clone() };
            Version::declared_by(old, placed, &label)
        });
        let past = match versions.next() {
            Some(latest) => EarlierSubject::Versions(vec![latest]),
            None => absence.past_without_versions(placed, &predecessors),
        };
        let other_latest_versions = versions.collect();
        SchemaPast { other_latest_versions, predecessors, others, ..SchemaPast::without_relatives(past) }
    }

    fn label_with_file(&self, old: &PlacedSchema) -> String {
        format!("{} of {}", old.resource.document.file_name(), self.label)
    }

    /// Whether git has the whole history of the base.
    pub fn has_full_history(&self) -> bool {
        matches!(&self.origin, BaseOrigin::Git(branch) if !branch.tip.is_in_shallow_clone())
    }

    pub fn is_cluster(&self) -> bool {
        matches!(self.origin, BaseOrigin::Cluster)
    }

    /// The commits that lead to the base. None unless it is a commit that could be read.
    pub fn history(&self) -> Option<GitHistory<'_>> {
        let BaseOrigin::Git(Branch { tip: commit, hash: Some(hash), .. }) = &self.origin else { return None };
        self.failure.is_none().then_some(GitHistory { hash, commit, tip: &self.tip, loader: &self.loader })
    }
}

/// Lets every moved or renamed schema file be matched with its former subject.
fn always_follow_moves(_: &PlacedSchema) -> bool {
    true
}

/// Returns the past if `old` is in the cluster and its text may not be the subject's latest version. Otherwise None.
fn past_of_outdated_text(old: &PlacedSchema) -> Option<EarlierSubject> {
    let why_unknown = deployed::why_text_may_be_outdated(&old.resource)?;
    let status = old.resource.schema()?.status.as_ref();
    // The operator has read the subject, and found no version.
    let is_new = status.is_some_and(|status| status.latest_version.is_none() && status.compatibility.is_some());
    Some(if is_new { EarlierSubject::Absent } else { EarlierSubject::Unknown(why_unknown) })
}
