//! Finds the loosenings that only an old checkout asks for.
//!
//! For example, main tightens BACKWARD to FULL, and then the pipeline of an older commit runs again. That commit's own
//! history cannot show the problem, so the later commits are read. `a.implies(b)` means that `a` is at least as strict.

use std::path::Path;
use std::sync::Arc;

use super::ownership::Ownership;
use crate::api::Level;
use crate::gate::facts::resource::{Loosening, ResourceFacts};
use crate::gate::history::applied::Applied;
use crate::gate::history::deployed::DeployedRefs;
use crate::gate::history::earlier_runs::EarlierRuns;
use crate::gate::input::units::ReviewUnit;
use crate::reconcile::interface::{Declarer, LevelChange, Manifests};
use crate::reconcile::key_of;
use crate::repository::error::CommandError;
use crate::repository::past::ancestry::Ancestry;
use crate::repository::past::levels::declared_in;
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::resources::resource::Resource;
use crate::repository::tree::git;

/// A level that stays in force, although a resource declares a looser one.
pub struct KeptLevel {
    pub resource: std::rc::Rc<Resource>,
    /// None stands for the global level.
    pub subject: Option<String>,
    pub change: LevelChange,
    pub cause: KeptBecause,
}

pub enum KeptBecause {
    /// The name of a later commit that no longer declares the looser level.
    LaterCommit(String),
    /// Why the later commits are unknown, and what to do.
    Unknown(String),
}

impl KeptLevel {
    /// Leaves the level in force to a Schema or SubjectConfig, and makes changes pass the declared one too.
    pub fn keep_in(&self, manifests: &mut Manifests) {
        let (Some(subject), Some(_)) = (&self.subject, self.resource.managed_kind()) else { return };
        let LevelChange { from, to, was_inherited } = self.change;
        let level = if was_inherited { None } else { Some(from) };
        let key = &self.resource.key;
        let declarer = if self.resource.schema().is_some() {
            let schemas = manifests.schemas.iter_mut().filter(|schema| key_of(*schema) == *key);
            schemas.for_each(|schema| schema.spec.compatibility = level);
            Declarer::Schema
        } else {
            let configs = manifests.configs.iter_mut().filter(|config| key_of(*config) == *key);
            configs.for_each(|config| config.spec.compatibility = level);
            Declarer::Config(key.clone())
        };
        if to != Level::None {
            Arc::make_mut(&mut manifests.repository_levels).unwritten.insert(subject.clone(), (to, declarer));
        }
    }

    pub fn warning(&self) -> Option<String> {
        let KeptBecause::LaterCommit(name) = &self.cause else { return None };
        let LevelChange { from, to, .. } = self.change;
        let what = self.subject.as_ref().map_or("the global level".to_owned(), |name| format!("the level of {name:?}"));
        Some(format!("{what} stays {from}, because this checkout is behind {name}, which no longer declares {to}"))
    }
}

/// The input of a run, and where it stands in git.
pub struct Checkout<'a> {
    pub unit: &'a ReviewUnit,
    pub earlier: &'a EarlierRuns<'a>,
    /// None for input from outside git.
    pub deployed: Option<&'a DeployedRefs<'a>>,
    /// Whether the ref records an ancestor of HEAD.
    pub is_in_order: bool,
}

impl Checkout<'_> {
    /// Returns the levels that must stay. `first_file` locates the repository.
    pub fn kept_levels(
        &self,
        resources: &[ResourceFacts<'_>],
        first_file: &Path,
    ) -> Result<Vec<KeptLevel>, CommandError> {
        let mut loosenings = Vec::new();
        for facts in resources {
            for loosening in facts.loosenings() {
                if !self.is_next_edit(&loosening)? {
                    loosenings.push((facts, loosening));
                }
            }
        }
        if loosenings.is_empty() {
            return Ok(Vec::new());
        }
        // `--against` stands in only for the earlier commits.
        let has_history = self.unit.environment.is_some() || git::has_history(&paths::real(first_file));
        let ancestry = if has_history { Ancestry::open(first_file, &self.unit.loader)? } else { None };
        let later = LaterCommits::find(self, ancestry.as_ref())?;
        let mut kept = Vec::new();
        for (facts, loosening) in loosenings {
            let mut cause = later.unknown.clone().map(KeptBecause::Unknown);
            for commit in &later.known {
                if commit.outdates(&loosening, &facts.resource, &self.unit.head)? {
                    cause = Some(KeptBecause::LaterCommit(commit.name.clone()));
                }
            }
            let (subject, change) = loosening;
            kept.extend(cause.map(|cause| KeptLevel { resource: facts.resource.clone(), subject, change, cause }));
        }
        Ok(kept)
    }

    /// Whether the ref shows that this level was declared after the last applied commit. Then its job is in order,
    /// whatever has been merged since.
    fn is_next_edit(&self, (subject, _): &Loosening) -> Result<bool, CommandError> {
        if !self.is_in_order {
            return Ok(false);
        }
        let declared = |revision: &Revision| declared_in(revision, subject.as_deref());
        Ok(self.earlier.applied_revision()?.is_some_and(|applied| declared(applied) != declared(&self.unit.head)))
    }
}

#[derive(Default)]
struct LaterCommits<'a> {
    known: Vec<LaterCommit<'a>>,
    /// Why there may be more.
    unknown: Option<String>,
}

/// A commit that HEAD lacks, and that was applied or is deployed.
struct LaterCommit<'a> {
    ancestry: &'a Ancestry,
    name: String,
    hash: String,
    revision: Revision,
    counts: Counts,
}

/// Where a commit stands in relation to HEAD.
#[derive(Clone, Copy, PartialEq)]
enum Place {
    Ahead,
    /// It is the default branch or was applied, and each has commits that the other lacks.
    Diverged,
    /// The same, for a branch that `--branch` names.
    SideBranch,
}

/// When the level of another commit outranks HEAD's. The revision is the one where the two have parted.
enum Counts {
    Always,
    /// HEAD is the newer one.
    UnlessHeadHasEdited(Revision),
    /// It is a newer hotfix.
    IfItHasEdited(Revision),
}

impl<'a> LaterCommits<'a> {
    /// `ancestry` is None if git does not have the input.
    fn find(
        &Checkout { earlier, deployed, .. }: &Checkout<'_>,
        ancestry: Option<&'a Ancestry>,
    ) -> Result<LaterCommits<'a>, CommandError> {
        let mut later = LaterCommits::default();
        let mut commits = Vec::new();
        if let Some(deployed) = deployed
            && let Some(head) = git::resolve_revision(&deployed.top, "HEAD")?
        {
            match deployed.fetch_tips(&head) {
                Ok(tips) => {
                    for tip in tips {
                        let is_ahead = git::contains(&deployed.top, &tip.hash, &head)?;
                        if is_ahead || !git::contains(&deployed.top, &head, &tip.hash)? {
                            let beside = if tip.is_default { Place::Diverged } else { Place::SideBranch };
                            commits.push((tip.name, tip.hash, if is_ahead { Place::Ahead } else { beside }));
                        }
                    }
                }
                Err(error) => {
                    later.unknown = Some(format!(
                        "the remote cannot be asked ({error}); apply the newest commit with --applied-ref, or from a job \
                         that can read the remote"
                    ))
                }
            }
        }
        commits.extend(earlier.branch_ahead()?.map(|(name, hash)| (name, hash, Place::Ahead)));
        if let Applied::Later { commit, .. } | Applied::Replaced(commit) = &earlier.applied {
            let place = if matches!(earlier.applied, Applied::Later { .. }) { Place::Ahead } else { Place::Diverged };
            commits.push((format!("commit {commit:.8}"), commit.clone(), place));
        }

        for (name, hash, place) in commits {
            if place == Place::SideBranch && ancestry.is_none() {
                continue;
            }
            let Some(ancestry) = ancestry else {
                let step = if place == Place::Ahead { "apply the newest commit" } else { "merge it into this branch" };
                later.unknown = Some(format!("{name} cannot be compared with input that git does not have; {step}"));
                continue;
            };
            let Some(fork) = git::ask(&ancestry.top, &["merge-base", "HEAD", &hash])? else { continue };
            let age = ancestry.commit_time(&hash)?.cmp(&ancestry.commit_time(&ancestry.head)?);
            let counts = match place {
                Place::SideBranch if age.is_lt() => continue,
                Place::SideBranch => Counts::IfItHasEdited(ancestry.revision(&fork)?),
                _ if fork != ancestry.head && age.is_le() => Counts::UnlessHeadHasEdited(ancestry.revision(&fork)?),
                _ => Counts::Always,
            };
            later.known.push(LaterCommit { ancestry, name, revision: ancestry.revision(&hash)?, hash, counts });
        }
        Ok(later)
    }
}

impl LaterCommit<'_> {
    /// Whether it has given up the level that `resource` would bring back.
    fn outdates(&self, loosening: &Loosening, resource: &Resource, head: &Revision) -> Result<bool, CommandError> {
        let (subject, change) = loosening;
        let declared = |revision: &Revision| declared_in(revision, subject.as_deref());
        match &self.counts {
            Counts::UnlessHeadHasEdited(fork) if declared(fork) != declared(head) => return Ok(false),
            Counts::IfItHasEdited(fork) if declared(fork) == declared(&self.revision) => return Ok(false),
            _ => {}
        }
        let is_stricter = |newer: Level| !change.to.implies(newer);
        if declared(&self.revision).is_none_or(is_stricter) {
            return Ok(true);
        }
        // A pattern also reaches the subjects of files outside the paths.
        let is_pattern = resource.registry().is_some() && subject.is_some();
        Ok(is_pattern && declared(&self.ancestry.whole_revision(&self.hash)?).is_some_and(is_stricter))
    }
}

/// A looser level for a subject whose latest version is not in history, unless this change has edited that level.
///
/// `driftPolicy` and `adoption` let such a subject through, but its version and its level may both be from a later commit.
pub fn beside_foreign_version(
    facts: &ResourceFacts<'_>,
    head: &Revision,
    ownership: &Ownership,
    earlier: &EarlierRuns<'_>,
) -> Result<Option<LevelChange>, CommandError> {
    let (Some(subject), Some((_, change))) = (&facts.subject, facts.loosenings().into_iter().next()) else {
        return Ok(None);
    };
    let is_foreign = head.schemas_of_subject(subject).any(|placed| ownership.foreign.contains(&placed.resource.key));
    let is_outdated = is_foreign
        && !change.was_inherited
        && earlier.applied_revision()?.and_then(|revision| declared_in(revision, Some(subject))) != Some(change.from);
    Ok(is_outdated.then_some(change))
}
