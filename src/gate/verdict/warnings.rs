//! Changes that break nothing by themselves, but that a reviewer has to see. No IO.

use std::collections::HashSet;
use std::rc::Rc;

use super::offline::{Assumptions, SchemaReview};
use super::preflight::{self, CheckedResources};
use super::producers::is_referenced;
use super::{details, levels};
use crate::api::{DeletionPolicy, Level};
use crate::gate::report::{Action, Diagnostic, Entry, Report};
use crate::reconcile::producer::running_builds::is_import_path;
use crate::repository::codes;
use crate::repository::inventory::FileState;
use crate::repository::past::merge::Counterparts;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::flux;
use crate::repository::resources::resource::{Object, Resource, Role};

pub fn add_schema_warnings(placed: &PlacedSchema, past: &SchemaPast, assumptions: Assumptions, entry: &mut Entry) {
    let (document, predecessor) = (&placed.resource.document, past.predecessors.first());
    let case = std::cell::LazyCell::new(|| SchemaReview::new(placed, past, assumptions));
    if let Some((old, new)) =
        levels::loosened_level(placed, predecessor, assumptions.level).filter(|_| !past.versions().is_empty())
        && let Some(case) = &*case
    {
        // If another resource loosens the level, the warning goes there, unless this Schema also changes.
        let own = |side: &PlacedSchema| {
            (
                side.resource.schema().and_then(|schema| schema.spec.compatibility),
                side.project_level,
                levels::subject_configs_for(side).len(),
            )
        };
        let verdict = match case.is_unchanged() {
            true => (predecessor.map(own) != Some(own(placed))).then(|| "the schema itself is unchanged".to_owned()),
            false => Some(match case.first_violation(past.versions(), Some(old)) {
                Some(Some(violation)) => format!("{old} would reject this change: {violation}"),
                Some(None) => format!("this change is also {old} compatible"),
                None => format!("this change cannot be checked at {old}"),
            }),
        };
        verdict.into_iter().for_each(|verdict| {
            entry.warn(
                codes::LEVEL_LOOSENED,
                format!("the level changes from {old} to {new}; {verdict}"),
                document.locate_field("/spec/compatibility"),
            )
        });
    }
    if let Some(level) = predecessor.and_then(|old| levels::undeclared_level(placed, old)) {
        let message = format!(
            "the level {level} is no longer declared, but the registry keeps it; declare the level that the subject should have"
        );
        entry.warn(codes::LEVEL_RETAINED, message, document.locate_field("/spec"));
    }
    if let Some(holder) = levels::resource_with_unknown_level(placed).filter(|_| entry.action == Action::Update) {
        let message = "this level is a variable without a known value, so the default level was used; \
                       set it in postBuild or in a ConfigMap of this repository, and check with --render";
        let field = if holder.registry().is_some() { "/spec/global/compatibility" } else { "/spec/compatibility" };
        entry.warn(codes::FILE_SKIPPED, message.to_owned(), holder.document.locate_field(field));
    }
    let at_text = || details::location_in_text(&placed.catalog, &placed.resource, None);
    if let Some(old) =
        predecessor.filter(|_| past.versions().last().is_some_and(|latest| !placed.has_subject_of(&latest.snapshot)))
        // The subject of an import has to follow its path.
        && !(is_import_path(&placed.subject) && is_import_path(&old.subject) && is_referenced(placed))
    {
        let (from, to, file) = (&old.subject, &placed.subject, old.resource.document.file_name());
        let message = format!(
            "the subject of this file changes from {from:?} (in {file}) to {to:?}, which starts without versions; to keep the old one, set it in a rule in registrar.yaml"
        );
        entry.warn(codes::SUBJECT_CHANGED, message, at_text());
    }
    for other in past.others.iter().filter(|_| past.versions().is_empty()) {
        if let Some(violation) =
            case.as_ref().and_then(|case| case.first_violation(std::slice::from_ref(other), None)?)
        {
            let message = format!(
                "another file declares subject {:?} too, and one registry would not accept both: {violation}",
                placed.subject
            );
            return entry.warn(codes::SUBJECT_SHARED, message, at_text());
        }
    }
}

/// The level that a SubjectConfig or a registry resource sets, and its field.
fn declared_level(resource: &Resource) -> Option<(Level, &'static str)> {
    match &resource.object {
        Object::Config(config) => Some((config.spec.compatibility?, "/spec/compatibility")),
        Object::Registry(registry) => {
            Some((registry.spec.global.as_ref()?.compatibility?, "/spec/global/compatibility"))
        }
        _ => None,
    }
}

pub fn add_setting_warnings(resource: &Resource, old: &Resource, entry: &mut Entry) {
    if let Some(((new, field), (old, _))) =
        declared_level(resource).zip(declared_level(old)).filter(|(new, old)| !new.0.implies(old.0))
    {
        let message = format!("the level changes from {old} to {new}, so changes that {old} rejects can be registered");
        entry.warn(codes::LEVEL_LOOSENED, message, resource.document.locate_field(field));
    }
}

/// Warns of each deletion policy that a typo could run under Flux. Any Kustomization is assumed to apply any resource.
pub fn warn_of_forced_deletions(input: &[Rc<Resource>], checked: &mut CheckedResources) {
    let kustomization = input.iter().find(|resource| flux::forces_all(&resource.document));
    for (resource, entry) in checked {
        // The text is used because a resource with the very typo cannot be decoded.
        let (document, field) = (&resource.document, "/spec/deletionPolicy");
        let policy @ ("SoftDelete" | "HardDelete" | "Reset") = document.text(field) else { continue };
        let cause = match kustomization {
            _ if flux::is_forced(&document.value["metadata"]) => "its metadata".to_owned(),
            Some(flux) => format!("Kustomization {:?} in {}", flux.key.name, flux.document.file_name()),
            None => continue,
        };
        let message = format!(
            "{cause} enables force, so an invalid edit would make Flux delete this resource and run {policy}; disable force, or set deletionPolicy: Retain"
        );
        entry.warn(codes::FORCED_DELETION, message, document.locate_field(field));
    }
}

/// Warns of each Flux Kustomization whose patches could give a changed Schema another verdict, unless it is among the
/// names that were `applied`.
pub fn flux_patch_warnings(input: &[Rc<Resource>], applied: &HashSet<String>, report: &Report) -> Vec<Diagnostic> {
    let has_changes = report.count_with_action(Action::Update) > 0;
    let patching = input.iter().filter(|resource| has_changes && flux::patches_our_resources(&resource.document));
    let patching = patching.filter(|flux| !applied.contains(&flux.key.name));
    let message = "Flux applies these patches, but they are not checked; use --render and a path in this repository, or list this file under exclude in registrar.yaml";
    patching
        .map(|flux| Diagnostic::warning(codes::FILE_SKIPPED, message, flux.document.locate_field("/spec/patches")))
        .collect()
}

/// The resources of the base that are gone, and notes on renamed ones.
pub fn removed_resources(
    base: &Revision,
    head: &Revision,
    pasts: &[SchemaPast],
) -> (Vec<(Rc<Resource>, Entry)>, Vec<String>) {
    let continued =
        head.schemas.iter().zip(pasts).filter(|(placed, past)| {
            past.versions().last().is_none_or(|latest| placed.has_subject_of(&latest.snapshot))
        });
    let continued: HashSet<_> = continued.flat_map(|(_, past)| &past.predecessors).map(|old| old.resource.id).collect();
    let (now, mut all, mut notes) = (Counterparts::new(&head.inventory.resources), Vec::new(), Vec::new());
    for (set, old) in base.sets.iter().flat_map(|set| set.own.iter().map(move |old| (set, old))) {
        let is_unreadable = matches!(
            head.inventory.state_of_file(&old.source.path),
            Some(FileState::Invalid { .. } | FileState::Incomplete(_))
        );
        if !old.is_reported() || is_unreadable || now.counterpart_of(old).is_some() {
            continue;
        }
        let mut entry =
            Entry { action: Action::Remove, summary: "removed".into(), ..preflight::empty_entry(&set.catalog, old) };
        if let Some((schema, subject)) = old.schema().zip(entry.subject.clone()) {
            let policy = schema.spec.deletion_policy.unwrap_or_default();
            let is_renamed = continued.contains(&old.id)
                || (old.source.role >= Role::Generated && head.schemas_of_subject(&subject).next().is_some());
            if is_renamed {
                let note = format!(
                    "Schema {:?} is renamed; if it is pruned first, subject {subject:?} will be deleted ({policy:?}), so set Retain in an earlier commit",
                    old.key.name
                );
                notes.extend((policy != DeletionPolicy::Retain).then_some(note));
                continue;
            } else if policy != DeletionPolicy::Retain {
                let message = format!(
                    "when this Schema is pruned, subject {subject:?} will be deleted ({policy:?}); to keep it, set deletionPolicy: Retain in an earlier commit"
                );
                entry.warn(codes::SUBJECT_DELETED, message, old.document.locate_field("/spec/deletionPolicy"));
            } else if old.source.role != Role::Incidental {
                entry.summary = format!("removed; subject {subject:?} stays in the registry");
            }
        }
        all.push((old.clone(), entry));
    }
    (all, notes)
}
