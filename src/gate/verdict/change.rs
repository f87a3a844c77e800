//! The result for one resource.

use serde::Serialize;

use crate::api::{BrokenConsumer, Level};
use crate::gate::diagnostic::{Diagnostic, Severity, environments_suffix};
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::settings::LevelChange;
use crate::repository::formats::pinpoint::Location;
use crate::repository::resources::kind::Kind;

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

impl OverrideOffer {
    /// Everything that has to be pasted.
    pub fn edits(&self) -> impl Iterator<Item = Edit> {
        let own = Edit { instruction: self.instruction.clone(), block: self.block.clone() };
        [own].into_iter().chain(self.level.clone())
    }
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

/// What a command would do about one resource, and why. It is that resource's entry in the results.
#[derive(Clone, Default)]
pub struct Change {
    pub kind: Kind,
    pub namespace: String,
    pub name: String,
    pub file: String,
    pub subject: Option<String>,
    /// The environments in which it has this result.
    pub environments: Vec<String>,
    pub action: Action,
    /// What the operator would do, or why it would not.
    pub summary: String,
    /// The structural diff; each line starts with +, - or ~.
    pub changes: Vec<String>,
    pub findings: Vec<Diagnostic>,
    /// Descriptions of sample records that demonstrate a break.
    pub counterexamples: Vec<String>,
    pub offer: Option<OverrideOffer>,
    pub broken_consumers: Vec<BrokenConsumer>,
    /// Set by `apply` for a resource that is in sync at its end.
    pub applied: Option<AppliedState>,
    /// Whether it stands for a plain file, whose subject says more than its derived name.
    pub is_plain: bool,
    /// Whether its own text is that of the latest version, so that only its references change it.
    pub has_same_text: bool,
    /// The subjects that it references, directly or not. Set only if it has findings.
    pub referenced_subjects: Vec<String>,
    /// Whether a comparison rejected it, as opposed to validation.
    pub is_incompatible: bool,
    /// The level that the change breaks, whether or not an override permits that.
    pub broken_level: Option<Level>,
    /// Whether it was compared at BACKWARD only because nothing names a level.
    pub is_level_assumed: bool,
    /// The lines of `changes` that are writes of their own, such as a reset.
    pub writes: Vec<String>,
    /// The levels that it would loosen in the registry, by subject. None stands for the global scope.
    pub loosenings: Vec<(Option<String>, LevelChange)>,
    /// Whether it is a valid consumer that would not be Ready.
    pub is_unready: bool,
    /// Whether its schema is an Avro union, whose producers often use the latest version.
    pub is_union: bool,
    /// Why producers may not find their version, if a registry has shown that. Each becomes a finding at the end.
    pub obstacles: Option<Vec<LookupProblem>>,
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

impl Change {
    pub fn title(&self) -> String {
        self.title_with_environments(&self.environments)
    }

    /// Its file, title and summary. The title is left out if it would only repeat the file's name.
    pub fn heading(&self) -> String {
        let is_named_by_file =
            self.is_plain && self.environments.is_empty() && self.subject.as_ref() == Some(&self.file);
        let title = if is_named_by_file { String::new() } else { self.title() };
        let parts: Vec<_> = [&*self.file, &title, &self.summary].into_iter().filter(|part| !part.is_empty()).collect();
        parts.join(": ")
    }

    pub fn name_with_environments(&self) -> String {
        self.shown_name() + &environments_suffix(&self.environments)
    }

    pub fn title_with_environments(&self, environments: &[String]) -> String {
        format!("{} {}{}", self.kind, self.shown_name(), environments_suffix(environments))
    }

    fn shown_name(&self) -> String {
        let namespace =
            if matches!(&*self.namespace, "" | "default") { String::new() } else { format!("{}/", self.namespace) };
        let name = match &self.subject {
            Some(subject) if self.is_plain => subject,
            _ => &self.name,
        };
        format!("{namespace}{name}")
    }

    pub fn reject(&mut self, code: impl ToString, message: impl ToString, location: Location) {
        self.action = Action::Rejected;
        self.findings.push(Diagnostic::error(code, message, location));
    }

    /// Whether it is a Schema whose change passes.
    pub fn writes_a_version(&self) -> bool {
        self.kind == Kind::Schema && matches!(self.action, Action::Create | Action::Update)
    }

    pub fn loses_data(&self) -> bool {
        self.findings.iter().any(|finding| finding.loss.is_some())
    }

    pub fn has_error(&self) -> bool {
        self.findings.iter().any(|finding| finding.severity == Severity::Error)
    }

    pub fn warn(&mut self, code: &str, message: String, location: Location) {
        self.findings.push(Diagnostic::warning(code, message, location));
    }

    pub fn warn_tentatively(&mut self, code: &str, message: String, location: Location) {
        self.findings.push(Diagnostic { is_tentative: true, ..Diagnostic::warning(code, message, location) });
    }

    /// Replaces the hints of the violations, whose edits would undo a change that has passed its own check.
    pub fn set_first_step(&mut self, advice: String) {
        for violation in self.findings.iter_mut().filter(|finding| finding.is_violation) {
            violation.hint = Some(advice.clone());
            violation.fix.clear();
        }
    }

    /// The writes that the summary does not name. A Schema's other changes only retell the diff.
    pub fn further_writes(&self) -> &[String] {
        if self.kind == Kind::Schema { &self.writes } else { &self.changes }
    }

    /// Lists a write that the summary does not name.
    pub fn add_write(&mut self, line: String) {
        self.changes.push(line.clone());
        self.writes.push(line);
    }
}
