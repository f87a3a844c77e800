//! The facts that only `apply` and its dry run have: what git says about earlier runs, and what this run has written.

use std::collections::HashMap;

use super::selection::Selection;
use crate::api::{Level, ManagedKind, Schema};
use crate::findings::HistoryGap;
use crate::gate::release_table::ReleaseTable;
use crate::reconcile::ObjectKey;
use crate::reconcile::interface::{ApplyResult, LevelChange};
use crate::registry::LevelSource;
use crate::repository::formats::pinpoint::Location;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::resources::resource::ResourceId;

pub struct Pipeline<'a> {
    pub selection: &'a Selection,
    /// The last applied revision, if it can be read.
    pub applied: Option<&'a Revision>,
    pub stage: Stage,
    pub releases: Option<ReleaseFacts>,
    /// Why a new version might skip a release.
    pub unknown_releases: Option<String>,
}

pub enum Stage {
    /// `plan --applied-ref` shows the plan.
    DryRun,
    /// `apply` has yet to write.
    Planned,
    /// The plan was refused, so at most the resets are written.
    Stopped,
    Written(Box<Writes>),
}

pub struct ReleaseFacts {
    pub table: ReleaseTable,
    pub ignored_tags: Vec<IgnoredTag>,
}

/// A tag that looks like a release, but does not match the pattern of its project.
pub struct IgnoredTag {
    pub name: String,
    pub pattern: String,
    /// The pattern that would match it. None for a pre-release.
    pub matching_pattern: Option<String>,
    /// The place of `releases` in the project file.
    pub location: Location,
}

/// What git history says about the plan for one resource.
#[derive(Default)]
pub struct AppliedHistory {
    /// The same file in the applied revisions, if it would create a subject.
    pub earlier_places: Vec<PlacedSchema>,
    pub hindrance: Option<Hindrance>,
    /// Why git history does not lead to the subject's latest version, if the subject is not adopted for that.
    pub gap: Option<HistoryGap>,
    /// The commit to apply first, if an incompatible change passes step by step.
    pub first_step: Option<FirstStep>,
    /// The releases that are registered first, each with the version that it would become.
    pub release_steps: Vec<(String, i64)>,
}

/// Why a resource must not be written, whatever the registry says.
pub enum Hindrance {
    /// It would loosen the level, although the subject's latest version is not in history.
    ForeignVersion(LevelChange),
    /// It would loosen the level, and it is unknown whether a later commit has tightened that. `why` ends with the remedy.
    UnknownLaterCommits { change: LevelChange, why: String },
    /// Its text was soft-deleted as this version, and no new commit is known to ask for it.
    DeletedText { version: i64, remedy: String },
}

impl Hindrance {
    /// Whether the other subjects can still be written.
    pub fn concerns_only_its_subject(&self) -> bool {
        !matches!(self, Hindrance::ForeignVersion(_))
    }
}

pub struct FirstStep {
    pub commit: String,
    pub has_override: bool,
}

/// What a run has written, even if it has then failed.
#[derive(Default)]
pub struct Writes {
    /// The state of each Schema's subject before the writes.
    pub before: HashMap<ObjectKey, SubjectInPlan>,
    pub global_levels: Vec<LevelChange>,
    pub has_global_settings: bool,
    /// The levels of `spec.levels`, each with its registry resource and its subject.
    pub entry_levels: Vec<(ResourceId, String, LevelChange)>,
    /// Whether the settings are written, so that the Schemas and SubjectConfigs could begin.
    pub has_all_settings: bool,
    /// For each Schema, a line about each release.
    pub releases: HashMap<ObjectKey, Vec<String>>,
    pub resources: HashMap<(ManagedKind, ObjectKey), ApplyResult>,
}

/// What the plan saw of a Schema's subject.
#[derive(Clone, Copy, Default)]
pub struct SubjectInPlan {
    pub version_and_id: Option<(i64, i64)>,
    /// The level in force, if the plan was only to set another one.
    pub replaced_level: Option<Level>,
    /// The level that was to be set before a new version.
    pub planned_level: Option<Level>,
}

impl SubjectInPlan {
    /// `schema` has the status of the dry run.
    pub fn of(schema: &Schema) -> Option<SubjectInPlan> {
        let status = schema.status.as_ref()?;
        let compatibility = status.compatibility.as_ref();
        let level = compatibility.and_then(|compatibility| compatibility.level);
        let source = compatibility.and_then(|compatibility| compatibility.level_source.clone());
        let is_planned = status.latest_version.is_some() && source == Some(LevelSource::Planned.to_string());
        Some(SubjectInPlan {
            version_and_id: status.version_in_use(),
            replaced_level: if status.candidate.is_none() { level } else { None },
            planned_level: if is_planned { level } else { None },
        })
    }
}

impl Pipeline<'_> {
    pub fn writes(&self) -> Option<&Writes> {
        if let Stage::Written(writes) = &self.stage { Some(writes) } else { None }
    }
}
