//! The override that permits a rejected change. No IO.

use crate::api::Override;
use crate::compat::assess::Versions;
use crate::gate::report::OverrideOffer;
use crate::reconcile::history::references::{Named, borrowed};
use crate::reconcile::schema::contract;
use crate::reconcile::schema::evaluate::Work;
use crate::repository::paths;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::{Resource, Role};
use crate::schema::{CanonicalForm, Fingerprint};

/// The fingerprints of the new schema and of the one that it replaces.
pub type Fingerprints = (String, String);

/// The canonical form. None if there are references, because the operator's fingerprint includes their version numbers.
fn canonical_form(of: &Snapshot) -> Option<CanonicalForm> {
    let form = CanonicalForm::read(of.stored.schema_type, &of.stored.text).ok()?;
    of.references.is_empty().then_some(form.with_contract(contract::declared(&of.resource.schema()?.spec)))
}

/// The content fingerprints of the candidate and the latest version of a comparison.
fn content_fingerprints(work: &Work) -> Option<Fingerprints> {
    let hash = |schema_type, text, references: &[Named]| {
        Some(CanonicalForm::content_fingerprint(schema_type, text, &borrowed(references))?.as_str().to_owned())
    };
    let old = work.history.stored(work.history.numbers().pop()?)?;
    hash(work.schema_type, &work.text, &work.references).zip(hash(
        old.schema_type,
        &old.text,
        work.history.references(old.version),
    ))
}

/// The content fingerprints, if either schema has references. Unlike the usual ones, they contain no version numbers.
pub fn fingerprints_with_references(work: &Work) -> Option<Fingerprints> {
    let has_references =
        !work.references.is_empty() || !work.history.references(work.history.numbers().pop()?).is_empty();
    has_references.then(|| content_fingerprints(work))?
}

pub fn fingerprints_of_change(new: &Snapshot, old: &Snapshot, work: &Work) -> Option<Fingerprints> {
    let own = |snapshot| Some(canonical_form(snapshot)?.fingerprint().as_str().to_owned());
    fingerprints_with_references(work).or_else(|| own(new).zip(own(old)))
}

/// Whether an override names this change. None if only the registry can tell.
pub fn override_names_change(request: &Override, new: &Snapshot, old: &Snapshot, work: &Work) -> Option<bool> {
    if Fingerprint::is_by_content(&request.fingerprint) {
        return Some(
            content_fingerprints(work)? == (request.fingerprint.clone(), request.replaces_fingerprint.clone()),
        );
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
    let fields = format!(
        "fingerprint: {fingerprint:?}, replacesFingerprint: {replaces_fingerprint:?}, reason: \"WHY THIS IS SAFE\""
    );
    let has_one = resource.schema()?.spec.breaking_change.is_some();
    let (place, block) = match (&resource.source.project, resource.source.role) {
        (_, Role::Generated) => return None,
        (None, _) if has_one => {
            ("replace the override in spec, which is for another change".to_owned(), format!("override: {{{fields}}}"))
        }
        (None, _) => ("add to spec".to_owned(), format!("override: {{{fields}}}")),
        (Some(project), _) => {
            let file = if project.file.as_os_str().is_empty() {
                "registrar.yaml".to_owned()
            } else {
                paths::display(&project.file)
            };
            let verb = if has_one { "replace this subject's entry" } else { "add" };
            let has_level = resource.schema()?.spec.compatibility.is_some();
            let level = if has_level { "" } else { " (for apply, also declare the subject's compatibility there)" };
            (
                format!("{verb} under \"overrides:\" in {file}{level}"),
                format!("- {{subject: {}, {fields}}}", serde_json::json!(subject)),
            )
        }
    };
    Some(OverrideOffer {
        fingerprint,
        replaces_fingerprint,
        instruction: format!("to register it anyway, {place}:"),
        block,
    })
}
