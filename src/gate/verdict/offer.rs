//! Builds the override that would permit a rejected change, and checks whether an existing one does. No IO.
//!
//! An override names one change by the fingerprints of the new and the old schema. The usual fingerprint includes the
//! version numbers of references, which only a registry knows. A *content fingerprint* covers their texts instead.
//!
//! `ComparisonInput` is the input of a comparison: the new text and the earlier versions.

use super::change::{Change, Edit, OverrideOffer};
use super::preflight::overrides_foreign_level;
use crate::api::{Level, Override, SchemaSpec};
use crate::compat::assess::Versions;
use crate::reconcile::history::references::borrowed;
use crate::reconcile::schema::contract;
use crate::reconcile::schema::evaluate::ComparisonInput;
use crate::repository::past::levels::{config_resources, declared_level};
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::{Resource, Role};
use crate::schema::{CanonicalForm, Fingerprint};

/// The fingerprints of the new schema and of the one that it replaces.
pub type Fingerprints = (String, String);

/// Returns the form that the usual fingerprint is computed from. None if the text is invalid or has references.
fn canonical_form(snapshot: &Snapshot) -> Option<CanonicalForm> {
    if !snapshot.references.is_empty() {
        return None;
    }
    let form = CanonicalForm::read(snapshot.stored.schema_type, &snapshot.stored.text).ok()?;
    Some(form.with_contract(contract::declared(&snapshot.resource.schema()?.spec)))
}

/// The content fingerprints of the candidate and the latest version of a comparison.
fn content_fingerprints(work: &ComparisonInput) -> Option<Fingerprints> {
    let latest = work.history.stored(work.history.numbers().pop()?)?;
    let latest_references = borrowed(work.history.references(latest.version));
    let new = CanonicalForm::content_fingerprint(work.schema_type, &work.text, &borrowed(&work.references))?;
    let old = CanonicalForm::content_fingerprint(latest.schema_type, &latest.text, &latest_references)?;
    Some((new.as_str().to_owned(), old.as_str().to_owned()))
}

/// Returns the content fingerprints, if either schema has references.
pub fn fingerprints_with_references(work: &ComparisonInput) -> Option<Fingerprints> {
    let latest = work.history.numbers().pop()?;
    if work.references.is_empty() && work.history.references(latest).is_empty() {
        return None;
    }
    content_fingerprints(work)
}

/// Returns the fingerprints that an override for this change has to name.
pub fn fingerprints_of_change(new: &Snapshot, old: &Snapshot, work: &ComparisonInput) -> Option<Fingerprints> {
    if let Some(fingerprints) = fingerprints_with_references(work) {
        return Some(fingerprints);
    }
    let new = canonical_form(new)?.fingerprint().as_str().to_owned();
    let old = canonical_form(old)?.fingerprint().as_str().to_owned();
    Some((new, old))
}

/// Whether an override names this change. None if only the registry can tell.
pub fn override_names_change(
    request: &Override,
    new: &Snapshot,
    old: &Snapshot,
    work: &ComparisonInput,
) -> Option<bool> {
    if Fingerprint::is_by_content(&request.fingerprint) {
        let (of_new, of_old) = content_fingerprints(work)?;
        return Some(of_new == request.fingerprint && of_old == request.replaces_fingerprint);
    }
    Some(
        canonical_form(new)?.has_fingerprint(&request.fingerprint)
            && canonical_form(old)?.has_fingerprint(&request.replaces_fingerprint),
    )
}

/// Builds the override block and says where to put it. None for generated files, which are not edited.
pub fn build_override_offer(
    resource: &Resource,
    subject: &str,
    (fingerprint, replaces_fingerprint): Fingerprints,
) -> Option<OverrideOffer> {
    if resource.source.role == Role::Generated {
        return None;
    }
    let fields = format!(
        "fingerprint: {fingerprint:?}, replacesFingerprint: {replaces_fingerprint:?}, reason: \"WHY THIS IS SAFE\""
    );
    let block = match &resource.source.project {
        Some(_) => format!("- {{subject: {}, {fields}}}", serde_json::json!(subject)),
        None => format!("override: {{{fields}}}"),
    };

    let spec = &resource.schema()?.spec;
    let edit = match &resource.source.project {
        Some(project) => edit_in_project_file(project, spec),
        None if spec.breaking_change.is_some() => {
            "replace the override in spec, which is for another change".to_owned()
        }
        None => "add to spec".to_owned(),
    };
    let instruction = format!("to register it anyway, {edit}:");
    Some(OverrideOffer { fingerprint, replaces_fingerprint, instruction, block, level: None })
}

/// Says so if the operator would deny the override. The block stays, because scripts read its fingerprints.
pub fn mark_if_denied(PlacedSchema { catalog, resource, subject, .. }: &PlacedSchema, entry: &mut Change) {
    let Some(offer) = &mut entry.offer else { return };
    let has_foreign_level = entry.is_incompatible && overrides_foreign_level(catalog, resource, subject);
    if has_foreign_level || catalog.denies_override(resource, subject) {
        offer.instruction =
            "this namespace may not use an override; change the schema, or ask the registry's owner for \
             allow: {override: true} in its access rule, and add this one:"
                .to_owned();
    }
}

/// Points the advice for the policy LENIENT to registrar.yaml, if that would give the subject its SubjectConfig. Adds the
/// line that the access rules need for it.
pub fn name_key_for_policy(placed: &PlacedSchema, entry: &mut Change) {
    const ADVICE: &str = "LENIENT in a SubjectConfig";
    let texts = entry.findings.iter_mut().flat_map(|finding| finding.hint.iter_mut().chain([&mut finding.message]));
    for text in texts.filter(|text| text.contains(ADVICE)) {
        let source = &placed.resource.source;
        if source.plain.is_some()
            && source.role != Role::Incidental
            && config_resources(placed).all(|config| config.is_derived_config())
        {
            *text = text.replace(ADVICE, "LENIENT in registrar.yaml");
        }
        if placed.catalog.denies_lenient(&placed.resource, &placed.subject) {
            *text += "; for LENIENT, first ask the registry's owner for allow: {compatibilityPolicies: [LENIENT]} in this \
                      namespace's access rule";
        }
    }
}

/// Says where in registrar.yaml the override of a plain file belongs.
fn edit_in_project_file(project: &Project, spec: &SchemaSpec) -> String {
    let verb = if spec.breaking_change.is_some() { "replace this subject's entry" } else { "add" };
    format!("{verb} under \"overrides:\" in {}", project_file_name(project))
}

fn project_file_name(project: &Project) -> String {
    if project.file.as_os_str().is_empty() { "registrar.yaml".to_owned() } else { paths::display(&project.file) }
}

/// The line that `apply` needs beside an override for this change. None if the change breaks no level, or that is
/// declared. `is_live` says whether a registry has given the verdict.
///
/// An override lowers the level for a moment. After a crash, `apply` can restore only a level that is declared.
pub fn missing_level(head: &Revision, resource: &Resource, entry: &Change, is_live: bool) -> Option<Edit> {
    let level = entry.broken_level.filter(|level| *level != Level::None)?;
    let is_declared = head.schemas_of_subject(entry.subject.as_ref()?).any(|placed| declared_level(placed).is_some());
    (!is_declared).then(|| level_to_declare(resource, is_live.then_some(level)))
}

/// The line that declares a subject's level. Without a registry it is unknown, and a guess could loosen it. So the line
/// has a placeholder, which no command accepts.
fn level_to_declare(resource: &Resource, level: Option<Level>) -> Edit {
    let what = match level {
        Some(_) => "also declare the level that the subject has in the registry",
        None => "also declare the level that the subject has in the registry, which check --registry prints here",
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
