//! Finds the reasons to refuse an input that does not say exactly what belongs in this registry.
//!
//! Examples are resources for several registries, a variable without a value, and a template that was not rendered.

use std::collections::BTreeSet;

use super::selection::Selection;
use crate::api::{ManagedKind, Management, Role as RegistryRole, SchemaRegistry};
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::verdict::entry::{Action, ReportEntry};
use crate::gate::verdict::preflight::CheckedResources;
use crate::reconcile::is_paused;
use crate::repository::paths;
use crate::repository::resources::resource::{Resource, Role};

/// The fields of a registry resource that `apply` uses. The flags replace the others.
const REGISTRY_FIELDS: [&str; 10] = [
    "resetRemovedSettings",
    "policies",
    "context",
    "global",
    "levels",
    "management",
    "role",
    "headers",
    "verdict",
    "implementation",
];

/// Returns the reasons that can be seen in the resources, without asking the registry.
pub fn of_resources(selection: &Selection) -> Vec<String> {
    let catalog = &selection.catalog;
    let mut reasons = Vec::new();
    reasons.extend(several_registries(selection));
    reasons.extend(several_global_levels(selection));
    reasons.extend(nothing_selected(selection));

    let registries = selection.written().flat_map(|resource| catalog.registries_of(resource));
    for resource in selection.written().chain(registries) {
        let file = resource.document.file_name();
        if resource.source.role == Role::Generated {
            reasons.push(format!("{file} differs from what its sources generate; run schema-registrar generate"));
        }
        if let Some(pointer) = resource.source.unfilled_fields.iter().find(|pointer| decides_a_write(resource, pointer))
        {
            // "/spec/subject" becomes "spec.subject".
            let field = pointer[1..].replace('/', ".");
            reasons.push(format!(
                "{file}: {field} has a variable without a value; fill it in, or add --render if Flux does"
            ));
        }
    }
    for resource in selection.written().flat_map(|resource| catalog.registries_of(resource)) {
        let Some(why) = resource.registry().and_then(why_not_written) else { continue };
        let file = resource.document.file_name();
        let kind = &resource.kind;
        let name = &resource.key.name;
        reasons.push(format!("{file}: {kind} {name:?} {why}, so its registry is not written to; use plan instead"));
    }
    reasons
}

/// Refuses a run without resources, which a pipeline would take for a success.
fn nothing_selected(selection: &Selection) -> Option<String> {
    if selection.written().next().is_some() {
        return None;
    }
    Some(match selection.skipped.iter().min() {
        Some((path, why)) => format!("found nothing to apply; {} is skipped, because {why}", paths::display(path)),
        None => "found nothing to apply; check the paths".to_owned(),
    })
}

fn several_registries(selection: &Selection) -> Option<String> {
    let users: Vec<_> =
        selection.written().filter(|resource| resource.schema().is_some() || resource.config().is_some()).collect();
    let name = |resource: &Resource| resource.registry_key().map(|key| key.name).unwrap_or_default();
    let first = users.first()?;
    // If the input lacks a registry resource, only the names in `registryRef` can be compared.
    let is_same =
        |other: &Resource| selection.catalog.share_settings(first, other).unwrap_or(name(first) == name(other));
    if users.iter().all(|other| is_same(other)) {
        return None;
    }
    let names: BTreeSet<_> = users.iter().map(|resource| format!("{:?}", name(resource))).collect();
    let names = Vec::from_iter(names).join(", ");
    Some(format!(
        "the resources use several registries (registryRef {names}); select one with --registry-name or by path"
    ))
}

fn several_global_levels(selection: &Selection) -> Option<String> {
    let projects = selection.written().filter_map(|resource| resource.source.project.as_ref());
    let mut declared =
        projects.filter_map(|project| Some((paths::display(&project.file), project.global_compatibility?)));
    let (file, level) = declared.next()?;
    let (other_file, other) = declared.find(|(_, other)| *other != level)?;
    Some(format!("{file} has the global level {level}, and {other_file} has {other}; a registry has only one"))
}

fn why_not_written(registry: &SchemaRegistry) -> Option<&'static str> {
    if registry.spec.role == Some(RegistryRole::Replica) {
        Some("has role: Replica")
    } else if registry.spec.management == Management::Observe {
        Some("has management: Observe")
    } else if is_paused(registry) {
        Some("is paused")
    } else {
        None
    }
}

/// Whether the field at this JSON pointer affects what is written.
fn decides_a_write(resource: &Resource, pointer: &str) -> bool {
    let spec = &resource.document.value["spec"];
    match pointer.split('/').collect::<Vec<_>>()[..] {
        ["", "spec"] => true,
        ["", "spec", field, ..] if resource.registry().is_some() => REGISTRY_FIELDS.contains(&field),
        ["", "spec", field, ..] => !["registryRef", "pods", "contact"].contains(&field),
        // The name is the default subject.
        ["", "metadata", "name"] => {
            resource.managed_kind().is_some() && spec["subject"].is_null() && spec["subjectNaming"].is_null()
        }
        _ => false,
    }
}

/// Returns a reason for each part of an environment that could not be rendered as its deployer would.
pub fn of_unchecked_parts(findings: &[Diagnostic]) -> Vec<String> {
    let skipped = findings.iter().filter(|finding| finding.code == codes::FILE_SKIPPED);
    skipped.map(|finding| format!("{}: {}", finding.location.file, finding.message)).collect()
}

/// Returns a reason for each resource that the plan needs but does not write, if it is invalid or out of sync.
pub fn of_unwritten(selection: &Selection, planned: &CheckedResources) -> Vec<String> {
    let unwritten = planned.iter().filter(|(resource, _)| !selection.writes(resource));
    unwritten.filter_map(|(resource, entry)| problem_of_unwritten(selection, resource, entry)).collect()
}

fn problem_of_unwritten(selection: &Selection, resource: &Resource, entry: &ReportEntry) -> Option<String> {
    let file = &entry.file;
    let title = entry.title();
    if matches!(resource.managed_kind(), Some(ManagedKind::Schema | ManagedKind::SubjectConfig)) {
        if entry.action == Action::Unchanged {
            return None;
        }
        let why = selection.skipped.get(&resource.source.path).map_or("it is outside the named paths", String::as_str);
        return Some(format!("{file}: {title} is needed and differs from the registry, but {why}; apply it too"));
    }

    // An invalid Schema makes its users fail anyway. Any other invalid resource may declare a level or a consumer.
    // An unready consumer is valid, and so was taken into account.
    if resource.kind == "Schema" || entry.is_unready || entry.action != Action::Rejected {
        return None;
    }
    let problem = entry.findings.first().map_or("", |finding| &finding.message);
    Some(format!("{file}: {title} may concern the applied subjects, but is invalid: {problem}"))
}
