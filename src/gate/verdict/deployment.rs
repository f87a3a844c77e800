//! Warns of deployment details that make a passing verdict misleading. No IO.
//!
//! For example, a new name prefix in an overlay moves a Schema to an empty subject, where any text is accepted.

use std::path::Path;

use super::change::{Action, Change};
use super::offline::{Assumptions, Compatibility, SchemaReview};
use super::preflight::CheckedResources;
use crate::api::{Adoption, Level, Reason};
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::repository::coverage::levels::{UnreadCause, UnreadLevel};
use crate::repository::coverage::overlays::OverlayLevel;
use crate::repository::past::levels;
use crate::repository::past::revision::{PlacedSchema, is_new_version};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::paths;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Role};

/// Warns of each new Schema of an environment that is a removed one under another subject, unless it returns to that.
pub fn warn_of_moved_subjects(
    checked: &mut CheckedResources,
    removed: &CheckedResources,
    had_subject: impl Fn(&Resource) -> bool,
) {
    for (new, entry) in checked {
        if new.kind != Kind::Schema || entry.action != Action::Create {
            continue;
        }
        let Some((_, old_entry)) = removed.iter().find(|(old, _)| looks_like_same_schema(old, new)) else { continue };
        let (Some(from), Some(to)) = (&old_entry.subject, &entry.subject) else { continue };
        if from != to && !had_subject(new) {
            let message = format!(
                "the subject changes from {from:?} to {to:?}, which starts without versions; to keep the old one, set spec.subject"
            );
            entry.warn(codes::SUBJECT_CHANGED, message, new.document.locate_field("/metadata/name"));
        }
    }
}

/// Whether `old` is a Schema from the same file, with the same text or the same name apart from a prefix or suffix.
fn looks_like_same_schema(old: &Resource, new: &Resource) -> bool {
    if old.kind != Kind::Schema || old.source.path != new.source.path {
        return false;
    }
    let has_similar_name = old.key.name.contains(&new.key.name) || new.key.name.contains(&old.key.name);
    has_similar_name || old.document.text("/spec/schema") == new.document.text("/spec/schema")
}

/// Warns of a new, incompatible copy of a Schema that passes only because its folder is taken for another environment.
pub fn warn_of_conflicting_copies(checked: &mut CheckedResources) {
    for (resource, entry) in checked {
        if !entry.findings.iter().any(|finding| finding.code == codes::SUBJECT_SHARED) {
            continue;
        }
        let message = "this copy counts as new, because its folder is taken for another environment; if it is one, list it under environments in registrar.yaml";
        entry.warn(codes::FILE_SKIPPED, message.to_owned(), resource.document.locate_field("/metadata/name"));
    }
}

/// `generated` is the manifest of a plain file.
pub fn warn_of_undeployed_schema(resource: &Resource, entry: &mut Change, generated: Option<&Path>) {
    let (file, remedy) = match generated {
        Some(file) => (paths::display(file), "list it, or include a folder whose list generate --kustomization writes"),
        None => ("this file".to_owned(), "add the file to resources"),
    };
    let message = format!(
        "no kustomization lists {file} and no deployer applies it, so this Schema will not be registered; {remedy}"
    );
    entry.warn(codes::NOT_DEPLOYED, message, resource.document.locate_field("/metadata/name"));
}

/// Warns of each level in an unread file that may reject a change which passed the known levels.
pub fn stricter_unread_levels(
    placed: &PlacedSchema,
    past: &SchemaPast,
    assumptions: Assumptions,
    unread: Vec<&UnreadLevel>,
) -> Vec<Diagnostic> {
    if unread.is_empty() {
        return Vec::new();
    }
    let passed_levels = levels::levels_to_pass(placed, past.predecessors.first(), assumptions.level);
    // Without a transitive level, `past` may hold only the latest version.
    let has_history = passed_levels.iter().any(|level| level.is_transitive());
    let subject = &placed.subject;

    let mut warnings = Vec::new();
    for UnreadLevel { level, location, cause } in unread {
        if passed_levels.iter().any(|passed| passed.implies(*level)) {
            continue;
        }
        let Some(review) = SchemaReview::new(placed, past, assumptions) else { continue };
        let result = match review.compatibility_with(past.versions(), Some(*level)) {
            Compatibility::Incompatible { first_violation } => {
                format!("it would reject the change of subject {subject:?}: {first_violation}")
            }
            Compatibility::Compatible if has_history || !level.is_transitive() => continue,
            Compatibility::Compatible | Compatibility::Unknown => {
                format!("the change of subject {subject:?} was not checked at it")
            }
        };
        let (why, remedy) = match cause {
            UnreadCause::NoEnvironment => ("no environment reads", "list its environment in registrar.yaml"),
            UnreadCause::OutsideThePaths => ("the paths do not include", "add this file to the command's paths"),
            UnreadCause::UnknownNamespace => {
                ("only its namespace gets", "give this resource and the Schema the same namespace")
            }
        };
        let message =
            format!("{why} this level {level}, and {result}; if it applies, {remedy}, and otherwise exclude this file");
        warnings.push(Diagnostic::warning(codes::FILE_SKIPPED, message, location.clone()));
    }
    warnings
}

/// Reports a level of an overlay that was not rendered, if it rejects the change.
pub fn break_at_overlay(
    placed: &PlacedSchema,
    past: &SchemaPast,
    assumptions: Assumptions,
    overlay: &OverlayLevel,
) -> Option<Diagnostic> {
    let (level, subject) = (overlay.level, &placed.subject);
    let mut declarers = levels::config_resources(placed).chain([&placed.resource]);
    declarers.find(|resource| overlay.targets(resource.kind.as_str(), &resource.key.name))?;
    let result = SchemaReview::new(placed, past, assumptions)?.compatibility_with(past.versions(), Some(level));
    let Compatibility::Incompatible { first_violation } = result else { return None };
    let message = format!(
        "this level {level} rejects the change of subject {subject:?}: {first_violation}; add --render for a verdict"
    );
    Some(Diagnostic::warning(codes::FILE_SKIPPED, message, overlay.location.clone()).with_break(&first_violation))
}

pub fn warn_of_substituted_text(resource: &Resource, entry: &mut Change) {
    let Some(part) = &resource.source.damaged_by_flux else { return };
    if entry.action == Action::Unchanged {
        return;
    }
    let message = format!(
        "Flux substitutes variables in this text, and will replace or reject {part:?}; to keep it, annotate the resource that has the text with kustomize.toolkit.fluxcd.io/substitute: disabled"
    );
    entry.warn(codes::TEXT_SUBSTITUTED, message, resource.document.locate_field("/spec/schema"));
}

/// Explains a rejection at a level that may belong to another cluster.
pub fn warn_of_assumed_level(placed: &PlacedSchema, past: &SchemaPast, assumptions: Assumptions, entry: &mut Change) {
    if !entry.is_incompatible {
        return;
    }
    let rejects = |level: Level| {
        let review = SchemaReview::new(placed, past, assumptions);
        let result = review.map(|review| review.compatibility_with(past.versions(), Some(level)));
        matches!(result, Some(Compatibility::Incompatible { .. }))
    };
    let Some((level, resource)) = levels::assumed_levels(placed).into_iter().find(|(level, _)| rejects(*level)) else {
        return;
    };
    let kind = &resource.kind;
    let message = format!(
        "{level} was assumed, because the files do not show whether this {kind} is deployed with the Schema; if it is not, give that environment a {kind} of its own"
    );
    entry.warn(codes::LEVEL_ASSUMED, message, resource.document.locate_field("/spec"));
}

/// A renamed Schema is a new resource, which by default adopts its subject only with the latest text.
pub fn warn_of_edited_rename(placed: &PlacedSchema, past: &SchemaPast, entry: &mut Change) {
    let PlacedSchema { resource, subject, .. } = placed;
    let (Some(schema), Some(old)) = (resource.schema(), past.predecessors.first()) else { return };
    let is_renamed = past.predecessors.iter().all(|old| old.resource.key != resource.key) && old.subject == *subject;
    let is_manifest = |resource: &Resource| resource.source.role == Role::Manifest;
    let is_edited = || placed.snapshot().zip(old.snapshot()).is_some_and(|(new, old)| is_new_version(&old, &new));
    if is_renamed
        && entry.action == Action::Update
        && schema.spec.adoption == Adoption::IfLatest
        && is_manifest(resource)
        && is_manifest(&old.resource)
        && is_edited()
    {
        let message = format!(
            "this Schema replaces {:?} and has another text, so the operator would not adopt subject {subject:?}; \
             rename it in one commit, and edit its text in a second one, once it is Ready",
            old.resource.key.name
        );
        entry.warn(Reason::NotAdopted.as_str(), message, resource.document.locate_field("/metadata/name"));
    }
}

/// Plain `kubectl apply` keeps a copy of the resource in an annotation, whose size Kubernetes limits.
pub fn warn_of_large_manifest(placed: &PlacedSchema, entry: &mut Change) {
    const MAX_ANNOTATION_BYTES: usize = 256 * 1024;
    let Resource { document, source, .. } = &*placed.resource;
    let is_deployed =
        source.role == Role::Manifest || source.project.as_ref().is_some_and(|project| project.output.is_some());
    // Escapes cannot make a much shorter text that long.
    let is_large = document.text("/spec/schema").len() > MAX_ANNOTATION_BYTES / 2
        && document.value.to_string().len() > MAX_ANNOTATION_BYTES;
    if is_deployed && is_large && entry.writes_a_version() {
        let message = "this Schema has more than 256 KiB, so plain kubectl apply fails; use kubectl apply --server-side, or \
                       in Argo CD ServerSideApply=true";
        entry.warn_tentatively(codes::NOT_DEPLOYED, message.to_owned(), document.locate_field("/spec/schema"));
    }
}
