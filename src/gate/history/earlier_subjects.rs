//! Finds the subjects that the registry must have, if the last applied revision was applied to it.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::path::Path;
use std::rc::Rc;

use super::applied::Applied;
use super::earlier_runs::{EarlierRuns, VersionHistories};
use crate::findings::HistoryGap;
use crate::reconcile::is_paused;
use crate::repository::error::CommandError;
use crate::repository::past::ancestry::Ancestry;
use crate::repository::past::history::{HistoryDepth, never_enough};
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::resources::resource::Role;
use crate::repository::tree::git;

/// The subjects that earlier revisions declared. A subject counts as new only if these are known, and lack it.
pub enum EarlierSubjects {
    /// Each subject with the revision that had it.
    Known(BTreeMap<String, String>),
    /// The reason, and what to do.
    Unknown(String),
}

impl EarlierRuns<'_> {
    /// Returns the subjects that the registry should have already: those of `missing` that the last applied revision
    /// declared, and the others that it declared in the same directories and projects.
    pub fn subjects(&self, missing: &[&PlacedSchema]) -> Result<EarlierSubjects, CommandError> {
        let unknown = |why: String| Ok(EarlierSubjects::Unknown(why));
        let ancestry = match &self.history {
            _ if self.applied == Applied::Files => {
                return Ok(EarlierSubjects::Known(subjects_in(missing, &self.in_base(missing))));
            }
            Err(why) => return unknown(format!("git history cannot be read ({why}); correct that")),
            Ok(None) => return unknown(HistoryGap::NO_HISTORY.to_owned()),
            Ok(Some(ancestry)) => ancestry,
        };
        let directories: BTreeSet<_> = missing.iter().map(|placed| paths::parent(placed.path())).collect();
        for directory in directories.iter().filter(|_| self.unit.environment.is_none()) {
            if git::is_ignored(directory)? {
                return unknown(HistoryGap::NO_HISTORY.to_owned());
            }
        }
        let commit = match self.applied.commit() {
            Some(commit) => commit,
            None if self.applied == Applied::Unknown => {
                return unknown("name the last applied commit with --against-git".to_owned());
            }
            None if ancestry.is_shallow => {
                return unknown(format!("{}; run git fetch --unshallow", HistoryGap::SHALLOW));
            }
            None => return Ok(EarlierSubjects::Known(BTreeMap::new())),
        };

        let mut subjects = self.expected_after(ancestry, commit, missing)?;
        if self.applied.is_named() && !subjects.is_empty() {
            // A subject that was added and removed again before that commit may never have been applied.
            for placed in ancestry.absent_from(commit, missing)? {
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
