//! The facts about one unit: a rendered environment, or the files outside all of them.

use std::collections::{HashMap, HashSet};
use std::rc::Rc;

use super::fail_on::FailOn;
use super::pipeline::Pipeline;
use super::removals::Removal;
use super::resource::ResourceFacts;
use super::settings::Reset;
use crate::gate::compare::engine::Assumptions;
use crate::gate::compare::text::TextComparison;
use crate::reconcile::interface::{ApplyResult, JobOutcome, Registration, UnreadableFile};
use crate::repository::inventory::Inventory;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::resource::{Resource, ResourceId, Usage};

/// Whose rules give the verdicts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Command {
    Check,
    /// The operator's dry run.
    Plan,
    /// Also its dry run, `plan --applied-ref`.
    Apply,
}

pub struct Facts<'a> {
    pub command: Command,
    pub assumptions: Assumptions,
    /// Whether a registry has been asked.
    pub is_live: bool,
    pub fail_on: FailOn<'a>,
    /// None for the files outside all environments.
    pub environment: Option<UnitEnvironment<'a>>,
    /// The resources after the change.
    pub head: &'a Revision,
    /// What the change is compared with.
    pub base: Option<BaseRevision<'a>>,
    /// The past of each Schema of `head`. Empty without a base.
    pub pasts: Vec<SchemaPast>,
    pub resources: Vec<ResourceFacts<'a>>,
    pub removals: Vec<Removal>,
    pub resets: Vec<Reset>,
    pub surroundings: Surroundings<'a>,
    /// Set for `apply` and its dry run.
    pub pipeline: Option<Pipeline<'a>>,
    /// What the reading had to assume or leave out.
    pub notes: Vec<String>,
    /// The index of each Schema in `head`.
    positions: HashMap<ResourceId, usize>,
}

#[derive(Clone, Copy)]
pub struct UnitEnvironment<'a> {
    pub name: &'a str,
    /// Whether it is a plain folder that is only an environment because another one has the same resource.
    pub is_guessed_from_copies: bool,
}

#[derive(Clone, Copy)]
pub struct BaseRevision<'a> {
    pub tip: &'a Revision,
    pub label: &'a str,
    /// None if the base is a cluster.
    pub files: Option<&'a Inventory>,
}

/// What the rest of the repository, and git, say about a unit.
#[derive(Default)]
pub struct Surroundings<'a> {
    /// The files that may have rules, and cannot be read.
    pub unreadable: &'a [UnreadableFile],
    pub flux_kustomizations: &'a [Rc<Resource>],
    pub flux_kustomizations_in_base: Vec<Rc<Resource>>,
    /// The subjects of the environments.
    pub rendered_subjects: Vec<String>,
    /// The stale files of the branch alone. None unless it lacks commits of the base.
    pub stale_in_branch: Option<HashSet<String>>,
    /// Whether the command reads a cluster.
    pub has_cluster: bool,
    /// Whether a policy could block a change.
    pub has_blocking_policy: bool,
    /// Whether the first incompatible change undoes the base's last edit of its file.
    pub is_rejected_revert: bool,
}

impl<'a> Facts<'a> {
    /// The facts of a `check` without a base, before any resource is examined.
    pub fn new(head: &'a Revision, assumptions: Assumptions) -> Facts<'a> {
        Facts {
            command: Command::Check,
            assumptions,
            is_live: false,
            fail_on: FailOn::default(),
            environment: None,
            head,
            base: None,
            pasts: Vec::new(),
            resources: Vec::new(),
            removals: Vec::new(),
            resets: Vec::new(),
            surroundings: Surroundings::default(),
            pipeline: None,
            notes: Vec::new(),
            positions: head.schemas.iter().map(|placed| placed.resource.id).zip(0..).collect(),
        }
    }

    /// The index in `head.schemas`. None for other kinds, and for a Schema that is only context.
    pub fn position_of(&self, resource: &Resource) -> Option<usize> {
        self.positions.get(&resource.id).copied()
    }

    pub fn placed(&self, resource: &Resource) -> Option<&'a PlacedSchema> {
        self.head.schemas.get(self.position_of(resource)?)
    }

    pub fn past_of(&self, resource: &Resource) -> Option<&SchemaPast> {
        self.pasts.get(self.position_of(resource)?)
    }

    /// The files without the change.
    pub fn files_before(&self) -> Option<&'a Inventory> {
        self.base?.files
    }

    /// Whether a file is only inlined in others, and is judged there. Access rules and policies must not judge a subject
    /// that will never exist.
    ///
    /// A file that has just lost its subject is judged itself. So is one that breaks a level of its own, because it may
    /// have a subject from earlier.
    pub fn is_judged_in_its_users(&self, resource: &Resource, is_incompatible: bool) -> bool {
        let mut predecessors = self.past_of(resource).into_iter().flat_map(|past| &past.predecessors);
        let of_project = resource.source.project.as_ref().and_then(|project| project.compatibility);
        resource.source.usage == Usage::Part
            && predecessors.all(|old| old.resource.source.has_default_subject)
            && !(is_incompatible && resource.level() != of_project)
    }

    /// Compares a valid Schema with its past.
    pub fn comparison_of(&self, facts: &ResourceFacts<'_>) -> Option<TextComparison> {
        let placed = self.placed(&facts.resource).filter(|_| facts.is_valid() && facts.denied_setting.is_none())?;
        TextComparison::of(placed, self.past_of(&facts.resource), self.assumptions)
    }

    /// What `apply` has done about a Schema or a SubjectConfig. None if it has not begun with it.
    pub fn write_of(&self, facts: &ResourceFacts<'_>) -> Option<&ApplyResult> {
        self.pipeline.as_ref()?.writes()?.resources.get(&facts.key()?)
    }

    /// None unless such a write has succeeded.
    pub fn registration_of(&self, facts: &ResourceFacts<'_>) -> Option<&Registration> {
        if let JobOutcome::InSync(registration) = &self.write_of(facts)?.ending { Some(registration) } else { None }
    }

    /// The base's Schemas that have a successor here.
    pub fn continued_schemas(&self) -> impl Iterator<Item = ResourceId> {
        self.pasts.iter().flat_map(|past| &past.predecessors).map(|old| old.resource.id)
    }
}
