//! Migrates `status.lastApplied` to the current fingerprint algorithm, so that an upgrade never looks like an edit.

use std::sync::Arc;

use super::equality::Baseline;
use crate::api::Override;
use crate::reconcile::Result;
use crate::reconcile::history::references::{self, Named, borrowed};
use crate::reconcile::schema::{Applied, Observed, Target, form_in};
use crate::registry::Stored;
use crate::schema::{CanonicalForm, Fingerprint};

/// Migrates the record without a request if the spec is unchanged. `form` is the spec with the references in status.
/// Also returns the new and the old fingerprint if status has to keep the old one.
pub fn by_spec(
    applied: Option<Applied>,
    form: impl FnOnce() -> CanonicalForm,
) -> (Option<Applied>, Option<(Fingerprint, Fingerprint)>) {
    let outdated = applied.clone().filter(|it| !it.fingerprint.is_of_present_algorithm()).map(|it| (it, form()));
    let Some((old, form)) = outdated.filter(|(it, form)| form.has_fingerprint(it.fingerprint.as_str())) else {
        return (applied, None);
    };
    let (former, fingerprint) = (old.fingerprint.clone(), form.fingerprint());
    // An override block may name the old fingerprint. Status keeps it, unless it can be derived from the new
    // fingerprint or from the stored text.
    let is_kept = former.algorithm() == Some(2) && old.stored.is_some() && !fingerprint.has_same_hash(former.as_str());
    let kept = is_kept.then(|| (fingerprint.clone(), former.clone()));
    // The stored text matched the spec under the old algorithm, but may not match under the current one.
    (Some(Applied { fingerprint, stored: old.stored.or(Some(former)), ..old }), kept)
}

/// Fingerprints the last applied version again from its stored text. Returns the new record if it differs.
pub async fn by_stored(baseline: &Baseline<'_>, latest: Option<&Stored>) -> Result<Option<Applied>> {
    let Some(mut applied) = baseline.applied.clone() else { return Ok(None) };
    let recorded = applied.stored.clone().unwrap_or_else(|| applied.fingerprint.clone());
    if recorded.is_of_present_algorithm() {
        return Ok(None);
    }
    let stored = match latest.filter(|latest| latest.version == applied.version) {
        Some(latest) => Some(latest.clone()),
        None => baseline.target.version(applied.version).await?,
    };
    let Some(stored) = stored.filter(|stored| stored.id == applied.id) else { return Ok(None) };
    // Fingerprints of older algorithms can be verified. For one from a newer release, a matching id must suffice.
    let is_recorded = |form: &CanonicalForm| recorded.algorithm() > Some(2) || form.has_fingerprint(recorded.as_str());
    let Some(current) = form_in(baseline.target, &stored).await.filter(is_recorded).map(|form| form.fingerprint())
    else {
        return Ok(None);
    };
    let is_named_by_overrides = applied.fingerprint.algorithm() == Some(2) && applied.stored.is_some();
    // An edit that only the old algorithm detects stays pending. Otherwise the upgrade could trigger a revert.
    let hides_edit =
        applied.fingerprint.algorithm() == Some(2) && baseline.observed.spec.fingerprint.as_ref() == Ok(&current);
    if !applied.fingerprint.is_of_present_algorithm() && !is_named_by_overrides && !hides_edit {
        applied.fingerprint = current.clone();
    }
    applied.stored = Some(current).filter(|stored| *stored != applied.fingerprint);
    Ok(Some(applied))
}

/// Alternative fingerprints of the spec and of the latest version, if an `override` block names them: those of
/// algorithm 2, or those computed from the content.
pub async fn for_override(
    observed: &Observed,
    target: &Target,
    latest: Option<(&Stored, &CanonicalForm)>,
) -> Result<(Option<Fingerprint>, Option<Fingerprint>)> {
    let recorded = observed.settings.override_record.iter().map(|record| &record.request);
    let written = |it: &&Override| {
        Fingerprint::is_by_content(&it.fingerprint) || Fingerprint::from_status(&it.fingerprint).algorithm() == Some(2)
    };
    let Some(request) = observed.settings.requested_override.iter().chain(recorded).find(written) else {
        return Ok((None, None));
    };
    if !Fingerprint::is_by_content(&request.fingerprint) {
        return Ok((Some(target.form.former_fingerprint()), latest.map(|it| it.1.former_fingerprint())));
    }
    let hash = async |schema_type, text: Arc<str>, referenced: Option<Vec<Named>>| {
        let hash = move || CanonicalForm::content_fingerprint(schema_type, &text, &borrowed(&referenced?));
        target.session.blocking(hash).await.flatten()
    };
    let spec = hash(target.candidate.schema_type, target.candidate.text.clone(), target.referenced().await?.ok()).await;
    let Some((stored, _)) = latest else { return Ok((spec, None)) };
    let referenced = references::resolve(&stored.subject, &stored.references, &target.session.connection, None).await?;
    Ok((spec, hash(stored.schema_type, stored.text.clone(), referenced.ok()).await))
}
