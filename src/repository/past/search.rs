//! Finds the past of each Schema in a base, and in its git history.

use std::cell::LazyCell;

use super::absence::{AbsenceCheck, is_uncommitted};
use super::base::Base;
use super::departures::Departures;
use super::lineage::{self, HistoryDepth, HistorySearch, Version};
use super::loader::Loader;
use super::origin::{Branch, Origin};
use super::relatives::Relatives;
use super::revision::{PlacedSchema, Revision, RevisionPair};
use super::schema_past::{Past, SchemaPast};
use crate::repository::error::CommandError;
use crate::repository::paths;
use crate::repository::resources::deployed;
use crate::repository::resources::resource::Role;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::git;

pub const SHALLOW_CLONE_ERROR: &str =
    "this shallow clone lacks the earlier versions; run git fetch --unshallow, or check out with depth 0";

impl Base {
    /// The past of each Schema in `head`. One that the base lacks may be among the `departures`, or anywhere else in the
    /// base. `allows_empty` is `--allow-empty-base`.
    pub fn schema_pasts(
        &self,
        head: &Revision,
        disk: &Disk,
        departures: &Departures,
        allows_empty: bool,
    ) -> Result<Vec<SchemaPast>, CommandError> {
        let wanted: Vec<_> = head.schemas.iter().collect();
        if let Some(error) = &self.failure {
            let why = format!("{}: {error}; check it with --registry", self.label);
            return Ok(wanted.iter().map(|_| SchemaPast::without_relatives(Past::Unknown(why.clone()))).collect());
        }
        let mut found = RevisionPair { earlier: &self.tip, later: head, later_tree: None }.relatives(&wanted, |_| true);
        for (placed, relatives) in wanted.iter().zip(&mut found).filter(|(_, found)| found.predecessors.is_empty()) {
            relatives.predecessors = departures.predecessors_of(placed, self.loader.reading.environment());
        }
        let missing: Vec<_> = (0..found.len()).filter(|at| found[*at].predecessors.is_empty()).collect();
        if let Some((tree, top)) =
            self.origin.tree_and_root().filter(|(_, top)| !missing.is_empty() && !self.loader.loads_everything_at(top))
        {
            let earlier = self.loader.load_all(tree, top)?;
            let wanted: Vec<_> = missing.iter().map(|at| wanted[*at]).collect();
            let pair = RevisionPair { earlier: &earlier, later: head, later_tree: Some(disk) };
            missing.iter().zip(pair.relatives(&wanted, |_| true)).for_each(|(at, relatives)| found[*at] = relatives);
        }
        let absence = AbsenceCheck::new(self, allows_empty, departures.failure.as_deref());
        let past = |(placed, relatives)| self.schema_past(placed, relatives, &absence);
        Ok(wanted.into_iter().zip(found).map(past).collect())
    }

    /// Fills in `pasts` from this base for the Schemas that the main base lacks.
    pub fn fill_missing_pasts(
        &self,
        head: &Revision,
        disk: &Disk,
        pasts: &mut [SchemaPast],
    ) -> Result<(), CommandError> {
        for (past, own) in pasts.iter_mut().zip(self.schema_pasts(head, disk, &Departures::default(), false)?) {
            if past.versions().is_empty() && !own.predecessors.is_empty() {
                *past = own;
            }
        }
        Ok(())
    }

    fn schema_past(&self, placed: &PlacedSchema, relatives: Relatives, absence: &AbsenceCheck<'_>) -> SchemaPast {
        let Relatives { mut predecessors, mut others } = relatives;
        // An uncommitted file may be rendered from a committed source, so treat that source as its predecessor.
        if predecessors.is_empty() && is_uncommitted(self, placed) {
            predecessors = paths::highest_scoring(std::mem::take(&mut others), |other| other.has_same_registry(placed));
        }
        others.retain(|other| {
            other.has_same_registry(placed)
                || other.resource.is_outside_project()
                || placed.resource.is_outside_project()
        });
        let versions = |all: &[PlacedSchema], is_named: bool| -> Vec<_> {
            let label = |old: &PlacedSchema| {
                if is_named {
                    format!("{} of {}", old.resource.document.file_name(), self.label)
                } else {
                    self.label.clone()
                }
            };
            all.iter().filter_map(|old| Version::declared_by(old, placed, &label(old))).collect()
        };
        let others = versions(&others, true);
        if let Some(past) = predecessors.first().and_then(past_of_outdated_text) {
            return SchemaPast { past, rivals: Vec::new(), predecessors, others };
        }
        let mut latest = versions(&predecessors, predecessors.len() > 1);
        let rivals = latest.split_off(latest.len().min(1));
        let past = match latest.is_empty() {
            true => absence.past_without_versions(placed, &predecessors),
            false => Past::Versions(latest),
        };
        SchemaPast { past, rivals, predecessors, others }
    }

    /// Adds versions from git history: all of them where `is_transitive`, and the last one of a Schema that the base lacks.
    /// Returns a note if the history is incomplete.
    pub fn add_history(
        &self,
        head: &Revision,
        pasts: &mut [SchemaPast],
        is_transitive: impl Fn(&PlacedSchema, &SchemaPast) -> bool,
    ) -> Result<Option<String>, CommandError> {
        if matches!(self.origin, Origin::Cluster)
            && head
                .schemas
                .iter()
                .zip(&*pasts)
                .any(|(placed, past)| !past.versions().is_empty() && is_transitive(placed, past))
        {
            return Ok(Some("the cluster has only the latest version of a subject; check a transitive level with --registry or --against-git".to_owned()));
        }
        let (Origin::Git(Branch { tip: commit, hash: Some(hash), .. }), None) = (&self.origin, &self.failure) else {
            return Ok(None);
        };
        let is_shallow = LazyCell::new(|| git::is_shallow(&commit.top));
        let (mut searches, mut owners) = (Vec::new(), Vec::new());
        for (at, (placed, past)) in head.schemas.iter().zip(&*pasts).enumerate() {
            let depth = if is_transitive(placed, past) { HistoryDepth::Subject } else { HistoryDepth::Latest };
            let is_unknown = past.versions().is_empty();
            let is_skipped =
                is_unknown && placed.resource.source.role == Role::Incidental && !past.predecessors.is_empty();
            // An invalid Schema is rejected whatever its history is. Parsing costs more than following a known one.
            let is_worth_a_search =
                || (!is_unknown && !*is_shallow) || Version::declared_by(placed, placed, "").is_some();
            if (depth == HistoryDepth::Subject || is_unknown) && !is_skipped && is_worth_a_search() {
                searches.push(HistorySearch::new(placed, past.predecessors.first(), depth));
                owners.push(at);
            }
        }
        if searches.is_empty() {
            return Ok(None);
        }
        let is_known =
            |at: &usize| !pasts[*at].predecessors.is_empty() || self.tip.inventory.has_failed(head.schemas[*at].path());
        if *is_shallow && owners.iter().any(is_known) {
            return Err(CommandError::Git(SHALLOW_CLONE_ERROR.into()));
        }
        let is_deployed_before = pasts.iter().any(|past| !past.predecessors.is_empty());
        let loader = Loader { follows_renamed_deployers: is_deployed_before, ..self.loader.clone() };
        lineage::follow_git_history(&mut searches, commit.clone(), hash, &self.tip, &loader)?;
        for (at, search) in owners.into_iter().zip(searches).filter(|(_, search)| !search.versions.is_empty()) {
            pasts[at].past = Past::Versions(search.versions.into_iter().rev().collect());
        }
        Ok(is_shallow.then(|| {
            "this shallow clone cannot show whether a new subject existed before; check out with depth 0".to_owned()
        }))
    }
}

/// The past that follows from a Schema of the cluster whose text may not be the latest version.
fn past_of_outdated_text(old: &PlacedSchema) -> Option<Past> {
    let doubt = deployed::why_text_may_be_outdated(&old.resource)?;
    let status = old.resource.schema()?.status.as_ref();
    // The operator has read the subject, and found no version.
    let is_new = status.is_some_and(|status| status.latest_version.is_none() && status.compatibility.is_some());
    Some(if is_new { Past::Absent } else { Past::Unknown(doubt) })
}
