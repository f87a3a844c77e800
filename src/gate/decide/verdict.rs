//! The result for one resource.

use std::sync::Arc;

use serde::Serialize;

use super::diagnostic::Diagnostic;
use crate::api::{BrokenConsumer, Level};
use crate::compat::model::direction::Direction;
use crate::findings::Reader;
use crate::findings::Sentence;
use crate::reconcile::interface::{ComparisonInput, ExpectedAction};
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::Resource;
use crate::schema::Version;

/// What a command would do about one resource, and why. It is built in one piece, and never changed.
#[derive(Default)]
pub struct Verdict {
    pub kind: Kind,
    pub namespace: String,
    pub name: String,
    pub file: String,
    pub subject: Option<String>,
    /// Whether it stands for a plain file, whose subject says more than its derived name.
    pub is_plain: bool,
    pub action: Action,
    /// What the operator would do, or why it would not.
    pub summary: Sentence,
    /// Who reads the summary.
    pub reader: Reader,
    /// The structural diff, and then `writes`. Each line starts with +, - or ~.
    pub changes: Vec<String>,
    /// The writes that the summary does not name, such as a reset.
    pub writes: Vec<String>,
    pub findings: Vec<Diagnostic>,
    /// The sample records that could demonstrate a break.
    pub examples: Vec<WantedExample>,
    pub offer: Option<OverrideOffer>,
    pub broken_consumers: Vec<BrokenConsumer>,
    /// Set by `apply` for a resource that is in sync at its end.
    pub applied: Option<AppliedState>,
    /// Whether its own text is that of the latest version, so that only its references change it.
    pub has_same_text: bool,
    /// The subjects that it references, directly or not. Set only if it has findings.
    pub referenced_subjects: Vec<String>,
    /// The level that the change breaks, whether or not an override permits that.
    pub broken_level: Option<Level>,
    /// Whether it was compared at BACKWARD only because nothing names a level.
    pub is_level_assumed: bool,
    /// Whether its schema is an Avro union, whose producers often use the latest version.
    pub is_union: bool,
    /// Whether it is rejected without keeping `apply` from writing the other subjects.
    pub fails_alone: bool,
    /// Whether a comparison rejected it, as opposed to validation.
    pub(super) is_incompatible: bool,
}

/// What would happen to a resource.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Action {
    Create,
    Update,
    Unchanged,
    /// Validated, but not compared with anything.
    #[default]
    Valid,
    Rejected,
    /// No verdict could be determined.
    Unknown,
    /// Only in the list of removed resources.
    Remove,
}

/// The override that would permit a rejected change.
#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct OverrideOffer {
    pub fingerprint: String,
    pub replaces_fingerprint: String,
    /// Where the block belongs.
    pub instruction: String,
    /// One line of YAML.
    pub block: String,
    /// The level that `apply` needs beside the override, if none is declared.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub level: Option<Edit>,
}

/// One line of YAML, and where it belongs.
#[derive(Clone, Debug, Serialize)]
pub struct Edit {
    pub instruction: String,
    pub block: String,
}

/// What the registry holds for a resource after `apply`.
#[derive(Clone, Copy, Serialize)]
pub struct AppliedState {
    /// Whether the resource differed from the registry before.
    pub written: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<i64>,
}

/// A record to search for, between the candidate of an Avro comparison and one of its versions.
#[derive(Clone)]
pub struct WantedExample {
    pub work: Arc<ComparisonInput>,
    pub version: Version,
    /// The direction in which it fails to decode. None for a record that silently loses a value.
    pub direction: Option<Direction>,
}

impl Action {
    pub(super) fn of(expected: ExpectedAction) -> Action {
        match expected {
            ExpectedAction::Unchanged => Action::Unchanged,
            ExpectedAction::Create => Action::Create,
            ExpectedAction::Update => Action::Update,
            ExpectedAction::Incompatible | ExpectedAction::Invalid | ExpectedAction::Blocked => Action::Rejected,
            ExpectedAction::Unknown => Action::Unknown,
        }
    }

    pub fn writes(self) -> bool {
        matches!(self, Action::Create | Action::Update)
    }

    /// Whether it fails the command.
    pub fn stops(self) -> bool {
        matches!(self, Action::Rejected | Action::Unknown)
    }
}

impl OverrideOffer {
    /// Everything that has to be pasted.
    pub fn edits(&self) -> impl Iterator<Item = Edit> {
        let own = Edit { instruction: self.instruction.clone(), block: self.block.clone() };
        [own].into_iter().chain(self.level.clone())
    }
}

impl Verdict {
    /// Only the fields that name a resource.
    pub(super) fn about(resource: &Resource, subject: Option<&String>) -> Verdict {
        Verdict {
            kind: resource.kind.clone(),
            namespace: resource.key.namespace.clone(),
            name: resource.key.name.clone(),
            file: resource.document.file_name().to_owned(),
            subject: subject.cloned(),
            is_plain: resource.source.plain.is_some(),
            ..Verdict::default()
        }
    }

    /// A verdict that has this text as its summary, and as the message and the hint of an error.
    #[cfg(test)]
    pub fn with_text(text: &str) -> Verdict {
        let location = crate::repository::formats::pinpoint::Location::start_of("a");
        let error = Diagnostic::error(crate::api::Reason::InvalidSchema, text, location).with_remedies([text.into()]);
        Verdict { summary: text.into(), findings: vec![error], ..Verdict::default() }
    }

    /// Its name in messages, if it is shown in this namespace.
    pub fn name_in(&self, namespace: &str) -> String {
        let name = self.subject.as_ref().filter(|_| self.is_plain).unwrap_or(&self.name);
        if matches!(namespace, "" | "default") { name.clone() } else { format!("{namespace}/{name}") }
    }

    /// Whether it is a Schema whose change passes.
    pub fn writes_a_version(&self) -> bool {
        self.kind == Kind::Schema && self.action.writes()
    }

    pub fn has_error(&self) -> bool {
        self.findings.iter().any(Diagnostic::is_error)
    }

    /// The writes that the summary does not name. A Schema's other changes only retell the diff.
    pub fn further_writes(&self) -> &[String] {
        if self.kind == Kind::Schema { &self.writes } else { &self.changes }
    }
}
