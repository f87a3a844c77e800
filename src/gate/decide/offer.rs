//! Builds the override that would permit a rejected change, and says where to put it.

use super::case::Case;
use super::diagnostic::Diagnostic;
use super::verdict::{Edit, OverrideOffer};
use crate::api::Level;
use crate::codes::Code;
use crate::gate::compare::engine::overrides_foreign_level;
use crate::repository::past::levels::declared_level;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::resources::resource::{Resource, Role};

/// None for a generated file, which is not edited. No override passes a policy.
pub fn of(case: &Case<'_>, findings: &[Diagnostic], may_use_apply: bool) -> Option<OverrideOffer> {
    let resource = case.resource();
    let is_possible = resource.source.role != Role::Generated && !case.assessed.is_blocked_by_policy;
    let breaks_reverted = findings.iter().any(|finding| finding.code == Code::BreaksRevertedVersion);
    let (level, names) = case.assessed.override_of_reverted.clone().filter(|_| breaks_reverted).unzip();
    let (fingerprint, replaces_fingerprint) = case.assessed.override_for.clone().or(names).filter(|_| is_possible)?;
    let fields = format!(
        "fingerprint: {fingerprint:?}, replacesFingerprint: {replaces_fingerprint:?}, reason: \"WHY THIS IS SAFE\""
    );
    let block = match &resource.source.project {
        Some(_) => format!("- {{subject: {}, {fields}}}", serde_json::json!(case.subject()?)),
        None => format!("override: {{{fields}}}"),
    };
    let level = undeclared(case, case.assessed.broken_level.or(level))
        .filter(|_| may_use_apply || case.unit.pipeline.is_some());
    let level =
        level.map(|Edit { instruction, block }| Edit { instruction: format!("for apply, {instruction}"), block });
    Some(OverrideOffer { fingerprint, replaces_fingerprint, instruction: instruction(case), block, level })
}

fn instruction(case: &Case<'_>) -> String {
    // The block is given all the same, because scripts read its fingerprints.
    if let Some(PlacedSchema { catalog, resource, subject, .. }) = case.placed()
        && ((case.assessed.is_incompatible && overrides_foreign_level(catalog, resource, subject))
            || catalog.denies_override(resource, subject))
    {
        return "this namespace may not use an override; change the schema, or ask the registry's owner for \
                allow: {override: true} in its access rule, and add this one:"
            .to_owned();
    }
    let has_override = case.resource().schema().is_some_and(|schema| schema.spec.breaking_change.is_some());
    let edit = match (&case.resource().source.project, has_override) {
        (Some(project), true) => {
            format!("replace this subject's entry under \"overrides:\" in {}", project_file_name(project))
        }
        (Some(project), false) => format!("add under \"overrides:\" in {}", project_file_name(project)),
        (None, true) => "replace the override in spec, which is for another change".to_owned(),
        (None, false) => "add to spec".to_owned(),
    };
    // The override names the text of a commit that may have been rejected.
    let condition =
        if case.assessed.offered_correction().is_some() { "only if that commit is registered: " } else { "" };
    format!("{condition}to register it anyway, {edit}:")
}

fn project_file_name(project: &Project) -> String {
    if project.file.as_os_str().is_empty() { "registrar.yaml".to_owned() } else { paths::display(&project.file) }
}

/// The line that `apply` needs beside an override for this change. None if it breaks no level, or that is declared.
///
/// Without `force=true`, an override lowers the level for a moment. After a crash, `apply` can restore only a level that is declared.
pub fn missing_level(case: &Case<'_>) -> Option<Edit> {
    undeclared(case, case.assessed.broken_level)
}

fn undeclared(case: &Case<'_>, broken: Option<Level>) -> Option<Edit> {
    let level = broken.filter(|level| *level != Level::None)?;
    let is_declared = case.unit.head.schemas_of_subject(case.subject()?).any(|placed| declared_level(placed).is_some());
    if is_declared || case.assessed.is_override_forced {
        return None;
    }
    Some(level_to_declare(case.resource(), case.unit.is_live.then_some(level)))
}

/// The line that declares a subject's level. Without a registry it is unknown, and a guess could loosen it. So the line
/// has a placeholder, which no command accepts.
fn level_to_declare(resource: &Resource, level: Option<Level>) -> Edit {
    let what = match level {
        Some(_) => "also declare the level that the subject has in the registry",
        None => {
            "also declare the level that the subject has in the registry, which check --registry prints here unless the registry needs none"
        }
    };
    let level = level.map_or("LEVEL_IN_THE_REGISTRY".to_owned(), |level| level.to_string());
    match (&resource.source.project, &resource.source.plain) {
        (Some(project), Some(file)) => Edit {
            instruction: format!("{what}, under \"rules:\" in {}:", project_file_name(project)),
            block: format!("- {{files: {}, compatibility: {level}}}", serde_json::json!(file.name)),
        },
        _ => Edit { instruction: format!("{what}, in spec:"), block: format!("compatibility: {level}") },
    }
}
