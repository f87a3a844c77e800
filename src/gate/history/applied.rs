//! Tells `apply` what was applied before, from git history or from the manifests of `--against`.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::commits::CommitGraph;
use super::tags;
use super::tags::Tags;
use crate::api::Reason;
use crate::gate::input::needed;
use crate::gate::input::options::Options;
use crate::gate::input::units::ReviewUnit;
use crate::reconcile::interface::RepositoryLevels;
use crate::reconcile::is_paused;
use crate::repository::error::CommandError;
use crate::repository::formats::source::is_standard_input;
use crate::repository::past::ancestry::Ancestry;
use crate::repository::past::checkout;
use crate::repository::past::history::{HistoryDepth, never_enough};
use crate::repository::past::levels::assumed_global;
use crate::repository::past::lineage::Version;
use crate::repository::past::removed_settings::{RemovedSetting, keep_later_modes, removed_settings};
use crate::repository::past::revision::{PlacedSchema, Revision, RevisionPair};
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::resources::resource::Role;
use crate::repository::tree::commit::Commit;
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
    unit: &'a ReviewUnit,
    /// The first path of the command.
    path: PathBuf,
    source: HistorySource,
    /// Opened on first use.
    ancestry: OnceCell<Result<Option<Ancestry>, String>>,
    /// Caches the result of `applied_revision`.
    applied: OnceCell<Option<Revision>>,
    /// Caches the result of `applied_commit`.
    applied_hash: OnceCell<Option<String>>,
}

enum HistorySource {
    /// Git history, with the value of `--against-git`.
    Git(Option<String>),
    /// The files of `--against`, which are loaded as the unit's base.
    Directory,
}

/// The subjects that earlier revisions declared. A subject counts as new only if these are known, and lack it.
pub enum EarlierSubjects {
    /// Each subject with the revision that had it.
    Known(BTreeMap<String, String>),
    /// The reason, and what to do.
    Unknown(String),
}

const NO_HISTORY: &str = "these files have no git history; name the last applied ones with --against";
const SHALLOW: &str = "this shallow clone lacks the earlier commits";

impl<'a> EarlierRuns<'a> {
    /// `against_git` names the last applied commit.
    pub fn new(unit: &'a ReviewUnit, options: &Options, against_git: Option<String>) -> EarlierRuns<'a> {
        let path = options.paths.first().filter(|path| !is_standard_input(path));
        let path = path.map(|path| paths::absolute(path)).unwrap_or_default();
        let source = if options.against.is_some() { HistorySource::Directory } else { HistorySource::Git(against_git) };
        let (ancestry, applied, applied_hash) = Default::default();
        EarlierRuns { unit, path, source, ancestry, applied, applied_hash }
    }

    /// Reads the tags, and completes a shallow clone. Call it before anything else reads history.
    pub fn fetch_tags(&self) -> Option<Tags> {
        let patterns = tags::patterns_of(self.unit.head.inventory.projects.all());
        (!patterns.is_empty()).then(|| Tags::fetch(&self.path, &patterns))
    }

    /// Opens git history once. Returns None if the files have none.
    fn ancestry(&self) -> Result<Option<&Ancestry>, &str> {
        let open = || Ancestry::open(&self.path, &self.unit.loader).map_err(|error| error.to_string());
        self.ancestry.get_or_init(open).as_ref().map(Option::as_ref).map_err(String::as_str)
    }

    /// Returns git history if it is the source and can be read. Use `ancestry` where the error matters.
    pub fn git_history(&self) -> Option<&Ancestry> {
        match (&self.source, self.ancestry()) {
            (HistorySource::Git(_), Ok(ancestry)) => ancestry,
            (HistorySource::Directory, _) | (_, Err(_)) => None,
        }
    }

    /// Why a subject's latest version does not count as ours, and what to do. `reason` is NotAdopted or NotLatest.
    pub fn remedy(&self, reason: Reason) -> String {
        if reason == Reason::NotLatest
            && let Ok(Some(commit)) = self.applied_side_commit()
        {
            return format!("commit {commit:.8} was applied from another branch; merge or cherry-pick its changes");
        }
        if let Some(unread) = self.unread_former_submodule() {
            return unread.error().to_string();
        }
        let cause = match (&self.source, self.ancestry()) {
            (HistorySource::Directory, _) => "--against does not have that version; name what was last applied".into(),
            (_, Err(why)) => format!("git history cannot be read ({why}); correct that"),
            (_, Ok(None)) => NO_HISTORY.into(),
            (_, Ok(Some(ancestry))) if ancestry.is_shallow => format!("{SHALLOW}; run git fetch --unshallow"),
            (_, Ok(Some(ancestry))) => match (ancestry.branch_ahead(), self.later_commit()) {
                (Ok(Some((branch, _))), _) => {
                    return format!("this checkout is behind {branch}; apply the newest commit");
                }
                (_, Ok(Some((commit, _)))) => {
                    return format!(
                        "{commit} was applied, and this checkout lacks it; merge the two, and apply the result"
                    );
                }
                _ => "git history does not lead to that version; if this checkout is behind, update it; if it lacks a \
                      hotfix, merge that"
                    .into(),
            },
        };
        match reason {
            Reason::NotAdopted => format!(
                "{cause}; if another client registered it, commit its text first, and your edit after it; to \
                 overwrite it instead, add --adopt"
            ),
            _ => format!(
                "{cause}, or else commit the registry's text, apply that, and revert the commit; to leave an \
                 unedited file alone, set driftPolicy: Ignore or readyWhen: Registered, or on a laptop add --disposable"
            ),
        }
    }

    /// The name and the hash of the default branch, if this checkout is behind it. Fails if git cannot tell.
    fn branch_ahead(&self) -> Result<Option<(String, String)>, CommandError> {
        let found = match (&self.source, self.ancestry()) {
            (HistorySource::Directory, _) | (_, Ok(None)) => return Ok(None),
            (_, Ok(Some(ancestry))) => ancestry.branch_ahead().map_err(|error| error.to_string()),
            (_, Err(why)) => Err(why.to_owned()),
        };
        found.map_err(|why| unreadable_history(&why))
    }

    /// The name and the hash of the default branch or of the applied commit, if this checkout is behind it.
    pub fn later_commit(&self) -> Result<Option<(String, String)>, CommandError> {
        if let Some(ahead) = self.branch_ahead()? {
            return Ok(Some(ahead));
        }
        let (HistorySource::Git(Some(against_git)), Some(ancestry)) = (&self.source, self.git_history()) else {
            return Ok(None);
        };
        // HEAD supersedes a hotfix or a commit from before a rebase, so it is not behind that commit.
        if ancestry.replaced_commit(against_git)?.is_some() {
            return Ok(None);
        }
        Ok(ancestry.commit_outside_head(against_git)?.map(|hash| (format!("commit {hash:.8}"), hash)))
    }

    /// The versions that only the commit has which this checkout is behind.
    pub fn later_versions(&self, schemas: &[&PlacedSchema]) -> Result<VersionHistories, CommandError> {
        let (Some((_, hash)), Some(ancestry)) = (self.later_commit()?, self.git_history()) else {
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
        match (&self.source, self.ancestry()) {
            (HistorySource::Directory, _) => Ok(Some(Line::Directory)),
            (_, Ok(ancestry)) => Ok(ancestry.map(|ancestry| Line::From(ancestry.head.clone()))),
            (_, Err(why)) => Err(unreadable_history(why)),
        }
    }

    /// The commits that start further lines of history, because they were merged.
    pub fn merged_commits(&self, schemas: &[&PlacedSchema]) -> Result<Vec<String>, CommandError> {
        match self.git_history() {
            Some(ancestry) if !schemas.is_empty() => ancestry.merged_commits(schemas),
            _ => Ok(Vec::new()),
        }
    }

    /// The commit of `--against-git`, if it was applied from another branch.
    pub fn applied_side_commit(&self) -> Result<Option<String>, CommandError> {
        match (&self.source, self.git_history()) {
            (HistorySource::Git(Some(against_git)), Some(ancestry)) => ancestry.replaced_commit(against_git),
            _ => Ok(None),
        }
    }

    /// The revision that was last applied, if that is known.
    pub fn applied_revision(&self) -> Result<Option<&Revision>, CommandError> {
        let (HistorySource::Git(against_git), Some(ancestry)) = (&self.source, self.git_history()) else {
            return Ok(self.unit.base.as_ref().map(|base| &base.tip));
        };
        if let Some(known) = self.applied.get() {
            return Ok(known.as_ref());
        }
        let commit = self.applied_commit(ancestry, against_git.as_deref())?;
        let revision = commit.map(|commit| ancestry.revision(&commit)).transpose()?;
        Ok(self.applied.get_or_init(|| revision).as_ref())
    }

    /// A submodule of the last applied commit that cannot be read any more. It may have had the registered texts.
    fn unread_former_submodule(&self) -> Option<Unread> {
        let (ancestry, applied) = (self.git_history()?, &self.applied_revision().ok()??.inventory);
        if !applied.lacks_a_submodule() {
            return None;
        }
        let hash = self.applied_commit(ancestry, self.named_revision()).ok()??;
        let (index, commit) = (git::Index::read(&ancestry.top).ok()?, Commit::open(&ancestry.top, Some(&hash)).ok()?);
        checkout::unread_former_state(&index, &commit, &applied.projects)
    }

    /// Fails if the checkout lacks a submodule, or leaves out a file, that this run would have to write.
    pub fn require_whole_input(&self, named: &[PathBuf]) -> Result<(), CommandError> {
        let head = &self.unit.head;
        let (mut commit, mut files) = (None, Disk::default());
        if let (HistorySource::Git(against_git), Some(ancestry)) = (&self.source, self.git_history()) {
            let top = &ancestry.top;
            files = files.with_absent_files(top)?;
            commit = self.applied_commit(ancestry, against_git.as_deref())?.map(|hash| (top.as_path(), hash));
            if top.join(".gitmodules").exists() {
                let base = commit.as_ref().map(|(_, hash)| Commit::open(top, Some(hash))).transpose()?;
                checkout::missing_submodules(&git::Index::read(top)?, base.as_ref(), named, &head.inventory.projects)?;
            }
        }
        let Some(applied) = self.applied_revision()? else { return Ok(()) };
        needed::require_included(&applied.inventory, head, &files, commit.as_ref().map(|(top, hash)| (*top, &**hash)))
    }

    /// The settings that earlier runs may have written, and that the working tree no longer declares.
    pub fn removed_settings(&self, others: &RepositoryLevels) -> Result<Vec<RemovedSetting>, CommandError> {
        let head = &self.unit.head;
        let applied = self.applied_revision()?;
        let (mut around, mut older) = (Vec::new(), Vec::new());
        if let (HistorySource::Git(against_git), Some(ancestry)) = (&self.source, self.git_history()) {
            let commit = self.applied_commit(ancestry, against_git.as_deref())?;
            around = ancestry.revisions_around(commit.as_deref().zip(applied), head)?;
            let newest = commit.as_ref().unwrap_or(&ancestry.head);
            older = ancestry.revisions_with_weaker_levels(newest, assumed_global(head))?;
        }
        let earlier: Vec<_> = around.iter().chain(applied).collect();
        let mut removed = removed_settings(&earlier, &older, head, &|subject| others.may_declare_level_of(subject));
        if removed.iter().any(|setting| setting.record.applied.mode.is_some())
            && let (Some((_, hash)), Some(ancestry)) = (self.later_commit()?, self.git_history())
        {
            keep_later_modes(&mut removed, &ancestry.revision(&hash)?);
        }
        Ok(removed)
    }

    /// A note if there is no earlier revision in which to look for removed levels.
    pub fn note_on_resets(&self) -> Option<String> {
        let is_cut_off = self.git_history()?.is_shallow && matches!(self.applied_revision(), Ok(None));
        is_cut_off.then(|| format!("{SHALLOW}, so removed levels are not reset; run git fetch --unshallow"))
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
    fn in_base(&self, schemas: &[&PlacedSchema]) -> VersionHistories {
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

    /// Returns the subjects that the registry should have already: those of `missing` that the last applied revision
    /// declared, and the others that it declared in the same directories and projects.
    pub fn subjects(&self, missing: &[&PlacedSchema]) -> Result<EarlierSubjects, CommandError> {
        let unknown = |why: String| Ok(EarlierSubjects::Unknown(why));
        let (ancestry, against_git) = match (&self.source, self.ancestry()) {
            (HistorySource::Directory, _) => {
                return Ok(EarlierSubjects::Known(subjects_in(missing, &self.in_base(missing))));
            }
            (_, Err(why)) => return unknown(format!("git history cannot be read ({why}); correct that")),
            (_, Ok(None)) => return unknown(NO_HISTORY.to_owned()),
            (HistorySource::Git(against_git), Ok(Some(ancestry))) => (ancestry, against_git),
        };
        let directories: BTreeSet<_> = missing.iter().map(|placed| paths::parent(placed.path())).collect();
        if self.unit.environment.is_none() && directories.iter().any(|directory| git::is_ignored(directory)) {
            return unknown(NO_HISTORY.to_owned());
        }
        let Some(commit) = self.applied_commit(ancestry, against_git.as_deref())? else {
            if ancestry.is_shallow {
                return unknown(format!("{SHALLOW}; run git fetch --unshallow"));
            }
            return Ok(EarlierSubjects::Known(BTreeMap::new()));
        };

        let mut subjects = self.expected_after(ancestry, &commit, missing)?;
        if against_git.is_some() && !subjects.is_empty() {
            // A subject that was added and removed again before that commit may never have been applied.
            for placed in ancestry.absent_from(&commit, missing)? {
                subjects.remove(&placed.subject);
            }
        }
        Ok(EarlierSubjects::Known(subjects))
    }

    /// Returns the subjects that the registry has if `commit` was applied, among `missing` and the Schemas beside them.
    pub fn expected_after(
        &self,
        ancestry: &Ancestry,
        commit: &str,
        missing: &[&PlacedSchema],
    ) -> Result<BTreeMap<String, String>, CommandError> {
        let mut subjects = self.subjects_at(ancestry, commit, missing)?;
        if self.unit.environment.is_none() {
            // Include the other Schemas of these directories, so that `apply new.avsc` also notices a wiped registry.
            let directories: BTreeSet<_> = missing.iter().map(|placed| paths::parent(placed.path())).collect();
            let around = ancestry.revision_around(commit, directories.into_iter().map(Path::to_owned).collect())?;
            let registries: HashSet<_> = missing.iter().map(|placed| placed.resource.registry_key()).collect();
            for old in &around.schemas {
                if registries.contains(&old.resource.registry_key()) && is_still_declared(old) {
                    subjects.insert(old.subject.clone(), format!("commit {commit:.8}"));
                }
            }
        }
        Ok(subjects)
    }

    /// Returns the subjects of `schemas` that `commit` already declared, each with its revision.
    fn subjects_at(
        &self,
        ancestry: &Ancestry,
        commit: &str,
        schemas: &[&PlacedSchema],
    ) -> Result<BTreeMap<String, String>, CommandError> {
        let mut lines = ancestry.versions(commit, &self.unit.head, schemas, HistoryDepth::Latest, never_enough)?;
        for (placed, line) in schemas.iter().zip(&mut lines) {
            // A commit without registrar.yaml is read with today's file, so it seems to have had today's subjects.
            // Ignore such versions if `commit` does have the file.
            if let Some(project) = &placed.resource.source.project
                && line.iter().any(|version| is_named_by(project, version))
                && ancestry.has_file(commit, &project.file)?
            {
                line.retain(|version| !is_named_by(project, version));
            }
        }
        Ok(subjects_in(schemas, &lines))
    }

    /// The commit that was last applied, if there is an earlier one. Without `--against-git`, that is assumed to be
    /// HEAD if Schemas have uncommitted edits, and otherwise its parent.
    fn applied_commit(&self, ancestry: &Ancestry, against_git: Option<&str>) -> Result<Option<String>, CommandError> {
        if let Some(known) = self.applied_hash.get() {
            return Ok(known.clone());
        }
        let commit = match against_git {
            Some(revision) => match ancestry.replaced_commit(revision)? {
                Some(replaced) => Some(replaced),
                None => Some(ancestry.merge_base(revision)?),
            },
            None if ancestry.has_uncommitted_schemas(&self.unit.head)? => Some(ancestry.head.clone()),
            None => ancestry.parent(),
        };
        Ok(self.applied_hash.get_or_init(|| commit).clone())
    }

    /// Whether `commit` came after the last applied one, as far as that is known.
    pub fn is_new(&self, commit: usize, graph: &CommitGraph) -> Result<bool, CommandError> {
        let Some(ancestry) = self.git_history() else { return Ok(false) };
        let Some(applied) = self.applied_commit(ancestry, self.named_revision())? else { return Ok(true) };
        let position = match graph.position(&applied) {
            None => graph.position(&ancestry.merge_base(&applied)?),
            known => known,
        };
        Ok(position.is_none_or(|applied| !graph.contains(applied, commit)))
    }

    /// Reads the commit that `--applied-ref` records.
    pub fn recorded_revision(&self, commit: &str) -> Result<Revision, CommandError> {
        let ancestry = self.git_history().ok_or_else(|| CommandError::Usage(NO_HISTORY.to_owned()))?;
        ancestry.revision_by_itself(commit).map_err(|error| {
            CommandError::Usage(format!(
                "cannot read the last applied commit {commit:.8} ({error}); if the registry has lost no data, add \
                 --new-registry once"
            ))
        })
    }

    /// The value of `--against-git`.
    pub fn named_revision(&self) -> Option<&str> {
        if let HistorySource::Git(revision) = &self.source { revision.as_deref() } else { None }
    }

    /// Whether `--against` or `--against-git` names what was last applied.
    pub fn is_named(&self) -> bool {
        !matches!(self.source, HistorySource::Git(None))
    }

    /// The versions of each Schema from the last applied revision backwards. Empty if that is not known.
    pub fn last_applied(
        &self,
        schemas: &[&PlacedSchema],
        depth: HistoryDepth,
        is_enough: impl Fn(usize, &[Version]) -> bool,
    ) -> Result<VersionHistories, CommandError> {
        let history = self.git_history();
        let HistorySource::Git(against_git) = &self.source else { return Ok(self.in_base(schemas)) };
        let Some(ancestry) = history else { return Ok(self.in_base(schemas)) };
        let Some(commit) = self.applied_commit(ancestry, against_git.as_deref())? else {
            return Ok(VersionHistories::new());
        };
        ancestry.versions(&commit, &self.unit.head, schemas, depth, is_enough)
    }

    /// Fails if `--against-git` names no revision that shares history with HEAD.
    pub fn require_named_revision(&self) -> Result<(), CommandError> {
        let HistorySource::Git(Some(revision)) = &self.source else { return Ok(()) };
        match self.ancestry() {
            Err(why) => Err(CommandError::Usage(why.to_owned())),
            Ok(None) => Err(CommandError::Usage("these paths have no git history; remove --against-git".into())),
            Ok(Some(ancestry)) => ancestry.merge_base(revision).map(drop),
        }
    }
}

fn unreadable_history(why: &str) -> CommandError {
    CommandError::Usage(format!(
        "this checkout may be behind, and git history cannot be read ({why}); correct that, or name the last applied \
         files with --against"
    ))
}

/// Whether an earlier version has its subject only from a rule of the working tree's `project`.
fn is_named_by(project: &Rc<Project>, version: &Version) -> bool {
    let source = &version.placed.resource.source;
    let has_own_name =
        source.has_default_subject || source.path.file_stem().is_some_and(|stem| *stem == *version.placed.subject);
    !has_own_name && source.project.as_ref().is_some_and(|used| Rc::ptr_eq(used, project))
}

/// The subjects of those Schemas that have an earlier version, each with its revision.
fn subjects_in(schemas: &[&PlacedSchema], lines: &VersionHistories) -> BTreeMap<String, String> {
    let declared = schemas.iter().zip(lines).filter_map(|(placed, versions)| {
        let version = versions.iter().find(|version| version.placed.subject == placed.subject)?;
        Some((placed.subject.clone(), version.label.clone()))
    });
    declared.collect()
}

/// Whether `apply` would have registered a Schema of an earlier revision, and its file still exists.
fn is_still_declared(old: &PlacedSchema) -> bool {
    let source = &old.resource.source;
    let is_paused = old.resource.schema().is_some_and(is_paused);
    let is_applied = !(source.is_unnamed() || source.is_only_inlined() || source.role == Role::Incidental || is_paused);
    let has_valid_text = || Version::declared_by(old, old, "").is_some();
    is_applied && source.path.exists() && has_valid_text()
}
