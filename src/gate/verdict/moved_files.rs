//! Rejects a schema file that has moved away from the rule in registrar.yaml that gave it its subject. No IO.
//!
//! It would be registered under its new path, and the subject that clients use would get no more edits.

use super::change::{Action, Change};
use super::producers::is_referenced;
use crate::api::Reason;
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::reconcile::producer::running_builds::is_import_path;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::paths;
use crate::repository::project::Place;

/// Whether a file's history is worth reading for [`reject_if_it_left_its_rule`].
pub fn may_have_left_a_rule(placed: &PlacedSchema) -> bool {
    let source = &placed.resource.source;
    source.project.as_ref().zip(source.plain.as_ref()).is_some_and(|(project, file)| project.may_lack_its_rule(file))
}

/// `old` is the same file in an earlier revision. Only an entry that would create its subject is rejected.
pub fn reject_if_it_left_its_rule(old: &PlacedSchema, new: &PlacedSchema, head: &Revision, entry: &mut Change) {
    let (before, now) = (&old.resource.source, &new.resource.source);
    let (Some(old_project), Some(old_file)) = (&before.project, &before.plain) else { return };
    let (Some(project), Some(file)) = (&now.project, &now.plain) else { return };
    if entry.action != Action::Create || head.schemas_of_subject(&old.subject).next().is_some() {
        return;
    }
    let Some(rule) = project.rule_left_by(file, old_project, old_file) else { return };
    // Serializers look up a Protobuf import by its path, so moving that file has to change its subject.
    let is_import = is_import_path(&old.subject) && is_import_path(&new.subject) && is_referenced(new);
    if is_import || project.acknowledgements_of(&new.subject).any(|known| known.code == codes::SUBJECT_CHANGED) {
        return;
    }

    let message = format!(
        "this file has moved away from the rule for {rule:?}, so it would be registered as {:?}, and subject {:?} would \
         get no more edits",
        new.subject, old.subject
    );
    let mut path = paths::with_slashes(file.path.strip_prefix(project.directory()).unwrap_or(&file.path));
    // Each record of an IDL file has a rule of its own.
    path.extend(file.part.iter().map(|record| format!("#{record}")));
    let hint = format!(
        "to keep the subject, let a rule with files: {path:?} name it; to start the new one, remove the old rule or \
         acknowledge SubjectChanged"
    );
    entry.action = Action::Rejected;
    entry.summary = "moved away from its rule".to_owned();
    entry.findings.retain(|finding| finding.code != codes::SUBJECT_CHANGED);
    let error = Diagnostic::error(Reason::InvalidSubject, message, project.places().of(Place::Rule(rule.to_owned())));
    entry.findings.push(Diagnostic { hint: Some(hint), ..error });
}
