//! Rejects a schema file that has moved away from the rule in registrar.yaml that gave it its subject.
//!
//! It would be registered under its new path, and the subject that clients use would get no more edits.

use super::case::{Case, Exception};
use super::diagnostic::Diagnostic;
use super::producers::is_referenced;
use super::verdict::Action;
use crate::api::Reason;
use crate::codes::Code;
use crate::findings::Remedy;
use crate::reconcile::interface::is_import_path;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::paths;
use crate::repository::project::Place;

/// Only a Schema that would create its subject is rejected.
pub fn left_rule(case: &Case<'_>) -> Option<Exception> {
    let new = case.placed().filter(|_| case.action() == Action::Create)?;
    let mut earlier = case.predecessor().into_iter().chain(&case.facts.history.earlier_places);
    earlier.find_map(|old| {
        Some(Exception::LeftItsRule {
            files: rule_left(old, new, case.unit.head)?.to_owned(),
            subject: old.subject.clone(),
        })
    })
}

/// `old` is the same file in an earlier revision.
fn rule_left<'a>(old: &'a PlacedSchema, new: &'a PlacedSchema, head: &Revision) -> Option<&'a str> {
    let (before, now) = (&old.resource.source, &new.resource.source);
    let project = now.project.as_ref().filter(|_| head.schemas_of_subject(&old.subject).next().is_none())?;
    let rule = project.rule_left_by(now.plain.as_ref()?, before.project.as_ref()?, before.plain.as_ref()?)?;
    let is_acknowledged =
        project.acknowledgements_of(&new.subject).any(|known| known.code() == Some(Code::SubjectChanged));
    (!is_moved_import(old, new) && !is_acknowledged).then_some(rule)
}

/// Serializers look up a Protobuf import by its path, so moving that file has to change its subject.
pub fn is_moved_import(old: &PlacedSchema, new: &PlacedSchema) -> bool {
    is_import_path(&old.subject) && is_import_path(&new.subject) && is_referenced(new)
}

pub fn error(new: &PlacedSchema, rule: &str, old_subject: &str) -> Option<Diagnostic> {
    let (project, file) = new.resource.source.project.as_ref().zip(new.resource.source.plain.as_ref())?;
    let message = format!(
        "this file has moved away from the rule for {rule:?}, so it would be registered as {:?}, and subject \
         {old_subject:?} would get no more edits",
        new.subject
    );
    let mut path = paths::with_slashes(file.path.strip_prefix(project.directory()).unwrap_or(&file.path));
    // Each record of an IDL file has a rule of its own.
    path.extend(file.part.iter().map(|record| format!("#{record}")));
    let hint = format!(
        "to keep the subject, let a rule with files: {path:?} name it; to start the new one, remove the old rule or \
         acknowledge SubjectChanged"
    );
    Some(
        Diagnostic::error(Reason::InvalidSubject, message, project.places().of(Place::Rule(rule.to_owned())))
            .with_remedies([Remedy::edit(hint)]),
    )
}
