//! Reads what earlier runs of `apply` may have written, from git history or from the manifests of `--against`.

use std::cell::OnceCell;
use std::path::PathBuf;

use super::applied::{Applied, Claim};
use super::commits::CommitGraph;
use crate::api::Reason;
use crate::findings::HistoryGap;
use crate::gate::input::needed;
use crate::gate::input::options::Options;
use crate::gate::input::units::ReviewUnit;
use crate::reconcile::interface::RepositoryLevels;
use crate::repository::error::CommandError;
use crate::repository::past::ancestry::Ancestry;
use crate::repository::past::checkout;
use crate::repository::past::history::{HistoryDepth, never_enough};
use crate::repository::past::levels::assumed_global;
use crate::repository::past::lineage::Version;
use crate::repository::past::removed_settings::{RemovedSetting, keep_later_modes, removed_settings};
use crate::repository::past::revision::{PlacedSchema, Revision, RevisionPair};
use crate::repository::tree::disk::Disk;
use crate::repository::tree::git;
use crate::repository::tree::unread::Unread;

/// The versions of each Schema that was asked for, in the same order. Each list starts with the newest version.
pub type VersionHistories = Vec<Vec<Version>>;

/// A chain of revisions. The main line leads to HEAD, and each merged branch has its own.
#[derive(Clone)]
pub enum Line {
    /// Only the files of `--against`.
    Directory,
    /// A commit and its first parents.
    From(String),
}

/// What git or `--against` shows of the runs before this one.
pub struct EarlierRuns<'a> {
    /// The input: `head` is the working tree, and `base` has the files of `--against`.
    pub(super) unit: &'a ReviewUnit,
    pub applied: Applied,
    /// None if the files have no git history, or `--against` stands in for it. The error says why it cannot be read.
    pub(super) history: Result<Option<Ancestry>, String>,
    /// Caches the result of `applied_revision`.
    applied_revision: OnceCell<Revision>,
}

impl<'a> EarlierRuns<'a> {
    /// Fails if the claim names a revision that cannot be compared with HEAD.
    pub fn open(unit: &'a ReviewUnit, options: &Options, claim: &Claim) -> Result<EarlierRuns<'a>, CommandError> {
        let history = match claim {
            Claim::Files => Ok(None),
            _ => Ancestry::open(&options.first_file(), &unit.loader)
                .inspect_err(|error| unit.loader.unread.note(error))
                .map_err(|error| error.to_string()),
        };
        let applied = match (&history, claim) {
            (Err(why), Claim::Revision(_)) => return Err(CommandError::Usage(why.clone())),
            (history, _) => Applied::resolve(claim, history.as_ref().ok().and_then(Option::as_ref))?,
        };
        Ok(EarlierRuns { unit, applied, history, applied_revision: OnceCell::new() })
    }

    /// Returns git history if it is the source and can be read.
    pub fn git_history(&self) -> Option<&Ancestry> {
        self.history.as_ref().ok()?.as_ref()
    }

    /// Like [`git_history`](Self::git_history), but fails if there is one that cannot be read.
    fn required_history(&self) -> Result<Option<&Ancestry>, CommandError> {
        self.history.as_ref().map(Option::as_ref).map_err(|why| unreadable_history(why))
    }

    /// `reason` is NotAdopted or NotLatest.
    pub fn gap(&self, reason: Reason) -> HistoryGap {
        if let (Applied::Replaced(commit), Reason::NotLatest) = (&self.applied, reason) {
            return HistoryGap::Hotfix(commit.clone());
        }
        if let Some(unread) = self.unread_former_submodule() {
            return HistoryGap::UnreadSubmodule(unread.error().to_string());
        }
        match (&self.history, &self.applied) {
            (_, Applied::Files) => HistoryGap::NotInFiles,
            (Err(why), _) => HistoryGap::Unreadable(why.clone()),
            (Ok(None), _) => HistoryGap::NoHistory,
            (Ok(Some(ancestry)), _) if ancestry.is_shallow => HistoryGap::Shallow,
            _ if let Ok(Some((branch, _))) = self.branch_ahead() => HistoryGap::BehindBranch(branch),
            (_, Applied::Later { commit, .. }) => HistoryGap::LacksApplied(commit.clone()),
            _ => HistoryGap::NotFound,
        }
    }

    /// The name and the hash of the default branch, if this checkout is behind it. Fails if git cannot tell.
    pub fn branch_ahead(&self) -> Result<Option<(String, String)>, CommandError> {
        let Some(ancestry) = self.required_history()? else { return Ok(None) };
        ancestry.branch_ahead().map_err(|error| unreadable_history(&error.to_string()))
    }

    /// The hash of the default branch or of the applied commit, if this checkout is behind it.
    pub fn later_commit(&self) -> Result<Option<String>, CommandError> {
        Ok(match (self.branch_ahead()?, &self.applied) {
            (Some((_, hash)), _) => Some(hash),
            (None, Applied::Later { commit, .. }) => Some(commit.clone()),
            _ => None,
        })
    }

    /// The versions that only the commit has which this checkout is behind.
    pub fn later_versions(&self, schemas: &[&PlacedSchema]) -> Result<VersionHistories, CommandError> {
        let (Some(hash), Some(ancestry)) = (self.later_commit()?, self.git_history()) else {
            return Ok(VersionHistories::new());
        };
        let shared = self.versions(&Line::From(ancestry.merge_base(&hash)?), schemas, never_enough)?;
        let mut later = self.versions(&Line::From(hash), schemas, never_enough)?;
        for (versions, shared) in later.iter_mut().zip(shared) {
            // The list ends with the versions that HEAD has too. Keep only the newer ones.
            versions.truncate(versions.len().saturating_sub(shared.len()));
        }
        Ok(later)
    }

    /// None if the files have no history.
    pub fn main_line(&self) -> Result<Option<Line>, CommandError> {
        if self.applied == Applied::Files {
            return Ok(Some(Line::Directory));
        }
        Ok(self.required_history()?.map(|ancestry| Line::From(ancestry.head.clone())))
    }

    /// The commits that start further lines of history, because they were merged.
    pub fn merged_commits(&self, schemas: &[&PlacedSchema]) -> Result<Vec<String>, CommandError> {
        match self.git_history() {
            Some(ancestry) if !schemas.is_empty() => ancestry.merged_commits(schemas),
            _ => Ok(Vec::new()),
        }
    }

    /// The revision that was last applied, if that is known.
    pub fn applied_revision(&self) -> Result<Option<&Revision>, CommandError> {
        if self.applied == Applied::Files {
            return Ok(self.unit.base.as_ref().map(|base| &base.tip));
        }
        let Some((ancestry, commit)) = self.git_history().zip(self.applied.commit()) else { return Ok(None) };
        if let Some(known) = self.applied_revision.get() {
            return Ok(Some(known));
        }
        let revision = ancestry.revision(commit)?;
        Ok(Some(self.applied_revision.get_or_init(|| revision)))
    }

    /// A submodule of the last applied commit that cannot be read any more. It may have had the registered texts.
    fn unread_former_submodule(&self) -> Option<Unread> {
        let (ancestry, applied) = (self.git_history()?, &self.applied_revision().ok()??.inventory);
        if !applied.lacks_a_submodule() {
            return None;
        }
        let (index, commit) = (git::Index::read(&ancestry.top).ok()?, ancestry.commit(self.applied.commit()?).ok()?);
        checkout::unread_former_state(&index, &commit, &applied.projects)
    }

    /// Fails if the checkout lacks a submodule, or leaves out a file, that this run would have to write.
    pub fn require_whole_input(&self, named: &[PathBuf]) -> Result<(), CommandError> {
        let head = &self.unit.head;
        let (mut commit, mut files) = (None, Disk::default().logging_to(&self.unit.loader.unread));
        if let Some(ancestry) = self.git_history() {
            let top = &ancestry.top;
            files = files.with_absent_files(top)?;
            commit = self.applied.commit().map(|hash| (top.as_path(), hash));
            if top.join(".gitmodules").exists() {
                let base = commit.as_ref().map(|(_, hash)| ancestry.commit(hash)).transpose()?;
                checkout::missing_submodules(
                    &git::Index::read(top)?,
                    base.as_ref(),
                    named,
                    &head.inventory.projects,
                    ancestry.unread(),
                )?;
            }
        }
        let Some(applied) = self.applied_revision()? else { return Ok(()) };
        needed::require_included(&applied.inventory, head, &files, commit)
    }

    /// The settings that earlier runs may have written, and that the working tree no longer declares.
    pub fn removed_settings(&self, others: &RepositoryLevels) -> Result<Vec<RemovedSetting>, CommandError> {
        let head = &self.unit.head;
        let applied = self.applied_revision()?;
        let (mut around, mut older) = (Vec::new(), Vec::new());
        if let Some(ancestry) = self.git_history() {
            around = ancestry.revisions_around(self.applied.commit().zip(applied), head)?;
            let newest = self.applied.commit().unwrap_or(&ancestry.head);
            older = ancestry.revisions_with_weaker_levels(newest, assumed_global(head))?;
        }
        let earlier: Vec<_> = around.iter().chain(applied).collect();
        let mut removed = removed_settings(&earlier, &older, head, &|subject| others.may_declare_level_of(subject));
        if removed.iter().any(|setting| setting.record.applied.mode.is_some())
            && let (Some(hash), Some(ancestry)) = (self.later_commit()?, self.git_history())
        {
            keep_later_modes(&mut removed, &ancestry.revision(&hash)?);
        }
        Ok(removed)
    }

    /// A note if there is no earlier revision in which to look for removed levels.
    pub fn note_on_resets(&self) -> Option<String> {
        let is_cut_off = self.git_history()?.is_shallow && self.applied.commit().is_none();
        is_cut_off
            .then(|| format!("{}, so removed levels are not reset; run git fetch --unshallow", HistoryGap::SHALLOW))
    }

    /// The versions that each Schema's file has along a line, at least until `is_enough` holds for its position in
    /// `schemas` and its versions.
    pub fn versions(
        &self,
        line: &Line,
        schemas: &[&PlacedSchema],
        is_enough: impl Fn(usize, &[Version]) -> bool,
    ) -> Result<VersionHistories, CommandError> {
        match (line, self.git_history()) {
            (Line::Directory, _) => Ok(self.in_base(schemas)),
            (Line::From(commit), Some(git)) => {
                git.versions(commit, &self.unit.head, schemas, HistoryDepth::File, is_enough)
            }
            (Line::From(_), None) => Ok(VersionHistories::new()),
        }
    }

    /// Like [`versions`](Self::versions), for one Schema.
    pub fn versions_of(
        &self,
        line: &Line,
        placed: &PlacedSchema,
        is_enough: impl Fn(&[Version]) -> bool,
    ) -> Result<Vec<Version>, CommandError> {
        Ok(self.versions(line, &[placed], |_, versions| is_enough(versions))?.pop().unwrap_or_default())
    }

    /// Returns the version that `--against` has of each Schema, as a list of at most one version.
    pub(super) fn in_base(&self, schemas: &[&PlacedSchema]) -> VersionHistories {
        let Some(base) = &self.unit.base else { return Vec::new() };
        let pair = RevisionPair { earlier: &base.tip, later: &self.unit.head, later_tree: None };
        let mut lines = VersionHistories::new();
        let follows_moves = |_: &PlacedSchema| false;
        for (placed, relatives) in schemas.iter().zip(pair.relatives(schemas, follows_moves)) {
            let version = relatives.predecessors.first().and_then(|old| Version::declared_by(old, placed, "--against"));
            lines.push(Vec::from_iter(version));
        }
        lines
    }

    /// Whether `commit` came after the last applied one. If that is unknown, only HEAD is known to be new.
    pub fn is_new(&self, commit: usize, graph: &CommitGraph) -> Result<bool, CommandError> {
        let Some(ancestry) = self.git_history() else { return Ok(false) };
        let Some(applied) = self.applied.commit() else { return Ok(graph.position(&ancestry.head) == Some(commit)) };
        let position = match graph.position(applied) {
            None => graph.position(&ancestry.merge_base(applied)?),
            known => known,
        };
        Ok(position.is_none_or(|applied| !graph.contains(applied, commit)))
    }

    /// Reads the commit that `--applied-ref` records.
    pub fn recorded_revision(&self, commit: &str) -> Result<Revision, CommandError> {
        let ancestry = self.git_history().ok_or_else(|| CommandError::Usage(HistoryGap::NO_HISTORY.to_owned()))?;
        ancestry.revision_by_itself(commit).map_err(|error| {
            ancestry.unread().note(&error);
            CommandError::Usage(format!(
                "cannot read the last applied commit {commit:.8} ({error}); if the registry has lost no data, add \
                 --new-registry once"
            ))
        })
    }

    /// The versions of each Schema from the last applied revision backwards. Empty if that is not known.
    pub fn last_applied(
        &self,
        schemas: &[&PlacedSchema],
        depth: HistoryDepth,
        is_enough: impl Fn(usize, &[Version]) -> bool,
    ) -> Result<VersionHistories, CommandError> {
        match self.git_history().zip(self.applied.commit()) {
            Some((ancestry, commit)) => ancestry.versions(commit, &self.unit.head, schemas, depth, is_enough),
            None => Ok(self.in_base(schemas)),
        }
    }

    /// The version of each Schema in the last applied revision, or else in HEAD's parent.
    pub fn previous_versions(&self, schemas: &[&PlacedSchema]) -> Result<VersionHistories, CommandError> {
        if let (Applied::Unknown, Some(ancestry)) = (&self.applied, self.git_history())
            && let Some(parent) = ancestry.parent()?
        {
            return ancestry.versions(&parent, &self.unit.head, schemas, HistoryDepth::Latest, never_enough);
        }
        self.last_applied(schemas, HistoryDepth::Latest, never_enough)
    }
}

fn unreadable_history(why: &str) -> CommandError {
    CommandError::Usage(format!(
        "this checkout may be behind, and git history cannot be read ({why}); correct that, or name the last applied \
         files with --against"
    ))
}
