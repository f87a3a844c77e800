//! What a rule knows about one resource.

use std::rc::Rc;

use super::assessment::Assessment;
use super::verdict::{Action, AppliedState};
use crate::findings::Sentence;
use crate::gate::compare::engine::SchemaReview;
use crate::gate::compare::locations::location_in_text;
use crate::gate::facts::resource::{Loosening, ResourceFacts};
use crate::gate::facts::unit::Facts;
use crate::repository::formats::pinpoint::Location;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::Resource;

#[derive(Clone, Copy)]
pub struct Case<'a> {
    pub unit: &'a Facts<'a>,
    pub facts: &'a ResourceFacts<'a>,
    pub assessed: &'a Assessment,
    /// None for the rules that choose it.
    pub exception: Option<&'a Exception>,
}

/// Why a resource's action is not that of its assessment.
pub enum Exception {
    /// `apply` has carried the plan out, or has tried to.
    Written(Box<Written>),
    /// The file has moved away from the rule with these `files`, which gave it this subject.
    LeftItsRule { files: String, subject: String },
    /// Git history speaks against writing it.
    Hindered,
    /// A consumer would not be Ready, but this change is not to be stopped for that.
    ExpectedUnready,
    /// The operator never sees this file.
    Undeclared,
    /// It fails in the base in the same way.
    AlreadyInvalid,
    /// A file that may have rules for it has this error.
    UnreadRules(String),
}

/// What `apply` has done about a resource.
pub struct Written {
    pub action: Action,
    pub summary: Sentence,
    pub applied: Option<AppliedState>,
    /// Whether the diff of the plan still describes it.
    pub keeps_diff: bool,
    /// The writes that the summary does not name.
    pub lines: Vec<String>,
    pub loosenings: Vec<Loosening>,
}

impl<'a> Case<'a> {
    /// A case without an exception for each resource of the unit.
    pub fn all(unit: &'a Facts<'a>, assessments: &'a [Assessment]) -> Vec<Case<'a>> {
        unit.resources
            .iter()
            .zip(assessments)
            .map(|(facts, assessed)| Case { unit, facts, assessed, exception: None })
            .collect()
    }

    /// What the command would do. Most rules go by this one.
    pub fn action(&self) -> Action {
        match self.exception {
            None => self.assessed.action,
            Some(Exception::Written(written)) => written.action,
            Some(Exception::LeftItsRule { .. } | Exception::Hindered) => Action::Rejected,
            Some(Exception::ExpectedUnready | Exception::Undeclared) => Action::Valid,
            Some(Exception::AlreadyInvalid) => Action::Unchanged,
            Some(Exception::UnreadRules(_)) => Action::Unknown,
        }
    }

    /// The action of the change itself, whatever the command makes of it. Advice on the change goes by this one.
    pub fn own_action(&self) -> Action {
        match self.exception {
            Some(Exception::Undeclared | Exception::AlreadyInvalid | Exception::UnreadRules(_)) => self.assessed.action,
            _ => self.action(),
        }
    }

    pub fn summary(&self) -> Sentence {
        match self.exception {
            None | Some(Exception::ExpectedUnready) => self.assessed.summary.clone(),
            Some(Exception::Written(written)) => written.summary.clone(),
            Some(Exception::LeftItsRule { .. }) => "moved away from its rule".into(),
            Some(Exception::Hindered) => Sentence::default(),
            Some(Exception::Undeclared) => "no resource declares it".into(),
            Some(Exception::AlreadyInvalid) => "unchanged, and not valid in the base either".into(),
            Some(Exception::UnreadRules(_)) => "not checked".into(),
        }
    }

    pub fn loosenings(&self) -> &'a [Loosening] {
        match self.exception {
            Some(Exception::Written(written)) => &written.loosenings,
            Some(Exception::Hindered) => &[],
            _ => &self.assessed.loosenings,
        }
    }

    pub fn written(&self) -> Option<&'a Written> {
        if let Some(Exception::Written(written)) = self.exception { Some(written) } else { None }
    }

    /// Whether it is a Schema whose change passes. Against a registry, that change may only be its level.
    pub fn writes_a_version(&self) -> bool {
        self.resource().kind == Kind::Schema && self.action().writes()
    }

    pub fn resource(&self) -> &'a Rc<Resource> {
        &self.facts.resource
    }

    pub fn subject(&self) -> Option<&'a str> {
        self.facts.subject.as_deref()
    }

    /// None unless it is a Schema.
    pub fn placed(&self) -> Option<&'a PlacedSchema> {
        self.unit.placed(self.resource())
    }

    /// None unless it is a Schema, and there is a base.
    pub fn with_past(&self) -> Option<(&'a PlacedSchema, &'a SchemaPast)> {
        self.placed().zip(self.unit.past_of(self.resource()))
    }

    /// The Schema in the base that this one continues.
    pub fn predecessor(&self) -> Option<&'a PlacedSchema> {
        self.unit.past_of(self.resource())?.predecessors.first()
    }

    /// For further comparisons with the base.
    pub fn review(&self) -> Option<SchemaReview<'a>> {
        let (placed, past) = self.with_past()?;
        SchemaReview::new(placed, past, self.unit.assumptions)
    }

    /// The place of the field with this JSON pointer.
    pub fn at(&self, pointer: &str) -> Location {
        self.resource().document.locate_field(pointer)
    }

    /// The place of its schema text.
    pub fn at_text(&self) -> Location {
        location_in_text(&self.facts.catalog, self.resource(), None)
    }
}
