//! The fingerprints by which an override names one change: those of the new and the old schema.
//!
//! The usual fingerprint includes the version numbers of references, which only a registry knows. A *content
//! fingerprint* covers their texts instead.

use crate::api::Override;
use crate::compat::assess::Versions;
use crate::reconcile::interface::{ComparisonInput, borrowed, contract};
use crate::repository::resources::catalog::Snapshot;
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
