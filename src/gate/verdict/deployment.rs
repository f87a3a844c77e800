//! The warnings that follow from what the two revisions deploy, and from what may deploy it. No IO.

use std::rc::Rc;

use super::levels;
use super::offline::{Assumptions, SchemaReview};
use super::preflight::CheckedResources;
use crate::gate::report::{Action, Diagnostic, Entry};
use crate::repository::codes;
use crate::repository::coverage::levels::UnreadLevel;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::resource::Resource;

/// Warns of each new Schema of an environment that is a removed one under another subject.
pub fn warn_of_moved_subjects(checked: &mut CheckedResources, removed: &CheckedResources) {
    for (new, entry) in checked.iter_mut().filter(|(new, entry)| new.kind == "Schema" && entry.action == Action::Create)
    {
        let is_same = |(old, _): &&(Rc<Resource>, Entry)| {
            let [one, other] = [old, &*new].map(|side| (&side.key.name, side.document.text("/spec/schema")));
            let has_same_name = one.0.contains(other.0) || other.0.contains(one.0);
            old.kind == "Schema" && old.source.path == new.source.path && (has_same_name || one.1 == other.1)
        };
        let former = removed.iter().find(is_same).and_then(|(_, old)| old.subject.as_ref());
        if let Some((from, to)) = former.zip(entry.subject.as_ref()).filter(|(from, to)| from != to) {
            let message = format!(
                "the subject changes from {from:?} to {to:?}, which starts without versions; to keep the old one, set spec.subject"
            );
            entry.warn(codes::SUBJECT_CHANGED, message, new.document.locate_field("/metadata/name"));
        }
    }
}

/// Only its folder says that a new, incompatible copy of a Schema goes to another registry.
pub fn warn_of_conflicting_copies(checked: &mut CheckedResources) {
    for (resource, entry) in
        checked.iter_mut().filter(|(_, entry)| entry.findings.iter().any(|found| found.code == codes::SUBJECT_SHARED))
    {
        let message = "this copy counts as new, because its folder is taken for another environment; if it is one, list it under environments in registrar.yaml";
        entry.warn(codes::FILE_SKIPPED, message.to_owned(), resource.document.locate_field("/metadata/name"));
    }
}

pub fn warn_of_undeployed_schema(resource: &Resource, entry: &mut Entry) {
    let message = "no kustomization lists this file and no deployer applies it, so this Schema will not be registered; add the file to resources";
    entry.warn(codes::NOT_DEPLOYED, message.to_owned(), resource.document.locate_field("/metadata/name"));
}

/// A warning for each level in an unread file at which a change that passed may be rejected.
pub fn stricter_unread_levels(
    placed: &PlacedSchema,
    past: &SchemaPast,
    assumptions: Assumptions,
    unread: &[UnreadLevel],
) -> Vec<Diagnostic> {
    let passed = levels::levels_to_pass(placed, past.predecessors.first(), assumptions.level);
    let has_history = passed.iter().any(|level| level.is_transitive());
    let warning = |UnreadLevel { level, location }: &UnreadLevel| {
        let result = match SchemaReview::new(placed, past, assumptions)?.first_violation(past.versions(), Some(*level))
        {
            Some(Some(violation)) => format!("it would reject the change of subject {:?}: {violation}", placed.subject),
            Some(None) if has_history || !level.is_transitive() => return None,
            _ => format!("the change of subject {:?} was not checked at it", placed.subject),
        };
        let message = format!(
            "no environment reads this level {level}, and {result}; if it applies, list its environment in registrar.yaml, and otherwise exclude this file"
        );
        Some(Diagnostic::warning(codes::FILE_SKIPPED, message, location.clone()))
    };
    unread.iter().filter(|unread| !passed.iter().any(|level| level.implies(unread.level))).filter_map(warning).collect()
}
