//! Warns of a Schema that gets another subject than its author may expect.

use crate::api::{Adoption, Reason};
use crate::codes::Code;
use crate::codes::Weight;
use crate::findings::sentence;
use crate::gate::compare::engine::Compatibility;
use crate::gate::decide::case::{Case, Exception};
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::moved_files::is_moved_import;
use crate::gate::decide::removed::destructive_policy;
use crate::gate::decide::rule::Rule;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::removals::keeps_subject;
use crate::gate::facts::validation::is_subject_denied;
use crate::repository::past::revision::{PlacedSchema, is_new_version};
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Role, Usage};

pub const RULES: &[Rule] = &[
    Rule::One(changed_subject),
    Rule::One(edited_rename),
    Rule::One(destructive_rename),
    Rule::One(unused_part),
    Rule::One(shared_subject),
    Rule::One(conflicting_copy),
    Rule::One(moved_subject),
];

/// A plain file's new name or rule gives it another subject.
fn changed_subject(case: &Case<'_>) -> Option<Diagnostic> {
    let ((placed, past), old) = case.with_past().zip(case.predecessor())?;
    // If the file was invalid since it was moved, its last version still has the old subject.
    let old = if old.subject == placed.subject { &past.latest()?.placed } else { old };
    let (from, to) = (&old.subject, &placed.subject);
    if keeps_subject(placed, past) || old.resource.source.usage == Usage::Part || has_left_its_rule(case) {
        return None;
    }
    let had_rule =
        |subject| old.resource.source.project.as_ref().is_some_and(|project| project.has_rule_for_subject(subject));
    let returns_to_its_rule = had_rule(to) && !had_rule(from);
    // Nobody can keep a subject that the access rules deny.
    if is_moved_import(old, placed) || returns_to_its_rule || is_subject_denied(&placed.catalog, &placed.resource, from)
    {
        return None;
    }

    let file = old.resource.document.file_name();
    let state = if past.has_returned { "it had before" } else { "starts without versions" };
    let message = format!(
        "the subject of this file changes from {from:?} (in {file}) to {to:?}, which {state}; to keep the old one, set it in a rule in registrar.yaml"
    );
    // A return is usually the revert of a mistake, which must pass.
    Some(Diagnostic::warning(Code::SubjectChanged, message, case.at_text()).tentative_if(past.has_returned))
}

/// That error says the same.
fn has_left_its_rule(case: &Case<'_>) -> bool {
    matches!(case.exception, Some(Exception::LeftItsRule { .. }))
}

/// A type that was only inlined has lost its last user, and so gains a subject which is only its path.
fn unused_part(case: &Case<'_>) -> Option<Diagnostic> {
    let source = &case.resource().source;
    let was_part = case.predecessor()?.resource.source.usage == Usage::Part;
    if !was_part
        || source.usage != Usage::Subject
        || !source.has_default_subject
        || source.role == Role::Incidental
        || has_left_its_rule(case)
    {
        return None;
    }
    // An IDL file has further records.
    let removal = match source.plain.as_ref().and_then(|plain| plain.part.as_ref()) {
        Some(record) => format!("delete the record {record:?}"),
        None => "delete this file, or list it under exclude in registrar.yaml".to_owned(),
    };
    let message = format!(
        "no other schema uses this type any more, so it would get the subject {:?} of its own; {removal}; if producers \
         write it, give it a subject in a rule",
        case.placed()?.subject
    );
    Some(Diagnostic::warning(Code::SubjectChanged, message, case.at_text()))
}

/// A renamed Schema is a new resource, which by default adopts its subject only with the latest text.
fn edited_rename(case: &Case<'_>) -> Option<Diagnostic> {
    let ((placed, past), old) =
        case.with_past().zip(case.predecessor()).filter(|_| case.own_action() == Action::Update)?;
    let PlacedSchema { resource, subject, .. } = placed;
    let is_renamed = past.predecessors.iter().all(|old| old.resource.key != resource.key) && old.subject == *subject;
    let are_manifests = [resource, &old.resource].iter().all(|resource| resource.source.role == Role::Manifest);
    if !is_renamed
        || !are_manifests
        || resource.schema()?.spec.adoption != Adoption::IfLatest
        || !is_new_version(&old.snapshot()?, &placed.snapshot()?)
    {
        return None;
    }
    let message = format!(
        "this Schema replaces {:?} and has another text, so the operator would not adopt subject {subject:?}; \
         rename it in one commit, and edit its text in a second one, once it is Ready",
        old.resource.key.name
    );
    Some(Diagnostic::warning(Reason::NotAdopted, message, case.at("/metadata/name")))
}

/// A deployer may prune the old Schema before it applies the new one, and the operator waits for no successor.
fn destructive_rename(case: &Case<'_>) -> Option<Diagnostic> {
    let subject = &case.placed()?.subject;
    let mut renamed = case.unit.removals.iter().filter(|old| old.is_renamed && old.subject.as_ref() == Some(subject));
    let (old, policy) = renamed.find_map(|old| Some((&old.resource, destructive_policy(&old.resource)?)))?;
    let message = format!(
        "this Schema replaces {:?}, whose {policy:?} deletes subject {subject:?} if it is pruned first; set \
         deletionPolicy: Retain in it, and rename it only after that change is deployed",
        old.key.name
    );
    let warning = Diagnostic::warning(Code::SubjectDeleted, message, case.at("/metadata/name"));
    Some(Diagnostic { weight: Weight::Fails, ..warning })
}

/// A new Schema is incompatible with another file that declares the same subject.
fn shared_subject(case: &Case<'_>) -> Option<Diagnostic> {
    let (placed, past) = case.with_past().filter(|(_, past)| past.versions().is_empty() && !past.others.is_empty())?;
    let review = case.review()?;
    let violation =
        past.others.iter().find_map(|other| match review.compatibility_with(std::slice::from_ref(other), None) {
            Compatibility::Incompatible(first) => Some(first.message),
            Compatibility::Compatible | Compatibility::Unknown => None,
        })?;
    let subject = &placed.subject;
    let message = sentence!(
        "another file declares subject {subject:?} too, and one registry would not accept both: {violation}",
        violation
    );
    Some(Diagnostic::warning(Code::SubjectShared, message, case.at_text()))
}

/// Such a copy passes only because its folder is taken for another environment.
fn conflicting_copy(case: &Case<'_>) -> Option<Diagnostic> {
    let message = "this copy counts as new, because its folder is taken for another environment; if it is one, list it under environments in registrar.yaml";
    (case.unit.environment?.is_guessed_from_copies && shared_subject(case).is_some())
        .then(|| Diagnostic::warning(Code::FileSkipped, message, case.at("/metadata/name")))
}

/// A new Schema of an environment is a removed one under another subject, as after a new name prefix in an overlay.
fn moved_subject(case: &Case<'_>) -> Option<Diagnostic> {
    let (placed, past) = case.with_past().filter(|_| case.action() == Action::Create)?;
    let is_returning = past.latest().is_some_and(|latest| placed.has_subject_of(&latest.snapshot));
    if case.unit.environment?.is_guessed_from_copies || is_returning {
        return None;
    }
    let old = case
        .unit
        .removals
        .iter()
        .find(|old| !old.is_renamed && looks_like_same_schema(&old.resource, case.resource()))?;
    let (from, to) = old.subject.as_deref().zip(case.subject()).filter(|(from, to)| from != to)?;
    let message = format!(
        "the subject changes from {from:?} to {to:?}, which starts without versions; to keep the old one, set spec.subject"
    );
    Some(Diagnostic::warning(Code::SubjectChanged, message, case.at("/metadata/name")))
}

/// Whether `old` is a Schema from the same file, with the same text or the same name apart from a prefix or suffix.
fn looks_like_same_schema(old: &Resource, new: &Resource) -> bool {
    if old.kind != Kind::Schema || old.source.path != new.source.path {
        return false;
    }
    let has_similar_name = old.key.name.contains(&new.key.name) || new.key.name.contains(&old.key.name);
    has_similar_name || old.document.text("/spec/schema") == new.document.text("/spec/schema")
}
