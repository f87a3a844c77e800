//! Migrates `status.lastApplied` to the current fingerprint algorithm, so that an upgrade never looks like an edit.

use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::schema::canonical::form_in;
use crate::reconcile::schema::observed::Observed;
use crate::reconcile::schema::target::Target;
use crate::registry::Stored;
use crate::schema::{CanonicalForm, Fingerprint};

/// Recognises an unchanged spec without a request. `form` is the spec with the references in status.
pub fn by_spec(observed: &mut Observed, form: impl FnOnce() -> CanonicalForm) {
    let Some(applied) = observed.last_applied.as_mut().filter(|it| !it.fingerprint.is_of_present_algorithm()) else {
        return;
    };
    let form = form();
    if !form.has_fingerprint(applied.fingerprint.as_str()) {
        return;
    }
    let former = std::mem::replace(&mut applied.fingerprint, form.fingerprint());
    // An override block may name the former fingerprint. Status keeps it, unless it can be derived again from the
    // current one or from the stored text.
    if former.algorithm() == Some(2) && applied.stored.is_some() && !applied.fingerprint.has_same_hash(former.as_str())
    {
        observed.provenance.former.kept = Some((applied.fingerprint.clone(), former.clone()));
    }
    // The stored text was equal under the former algorithm, which says nothing about the current one.
    applied.stored.get_or_insert(former);
}

/// Hashes the last applied version again.
pub async fn by_stored(
    observed: &mut Observed,
    target: &Target,
    latest: Option<&Stored>,
) -> Result<(), RegistryFailure> {
    let Some(applied) = &mut observed.last_applied else { return Ok(()) };
    let recorded = applied.stored.clone().unwrap_or_else(|| applied.fingerprint.clone());
    if recorded.is_of_present_algorithm() {
        return Ok(());
    }
    let stored = match latest.filter(|latest| latest.version == applied.version) {
        Some(latest) => Some(latest.clone()),
        None => target.version(applied.version).await?,
    };
    let Some(stored) = stored.filter(|stored| stored.id == applied.id) else { return Ok(()) };
    // Earlier algorithms can be verified. For one from a later release the id has to do.
    let is_recorded = |form: &CanonicalForm| recorded.algorithm() > Some(2) || form.has_fingerprint(recorded.as_str());
    let Some(current) = form_in(target, &stored).await.filter(is_recorded).map(|form| form.fingerprint()) else {
        return Ok(());
    };
    let is_named_by_overrides = applied.fingerprint.algorithm() == Some(2) && applied.stored.is_some();
    // An edit that only the former algorithm saw stays pending. Otherwise the upgrade could start a revert.
    let hides_edit = applied.fingerprint.algorithm() == Some(2) && observed.spec.fingerprint.as_ref() == Ok(&current);
    if !applied.fingerprint.is_of_present_algorithm() && !is_named_by_overrides && !hides_edit {
        applied.fingerprint = current.clone();
    }
    applied.stored = Some(current).filter(|stored| *stored != applied.fingerprint);
    Ok(())
}

/// Computes the fingerprints that an `override` block of algorithm 2 could name, if there is such a block.
pub fn for_override(observed: &mut Observed, spec: &CanonicalForm, latest: Option<&CanonicalForm>) {
    let recorded = observed.settings.override_record.iter().map(|record| &record.request);
    let mut requests = observed.settings.requested_override.iter().chain(recorded);
    if requests.any(|request| Fingerprint::from_status(&request.fingerprint).algorithm() == Some(2)) {
        observed.provenance.former.spec = Some(spec.former_fingerprint());
        observed.provenance.former.latest = latest.map(CanonicalForm::former_fingerprint);
    }
}
