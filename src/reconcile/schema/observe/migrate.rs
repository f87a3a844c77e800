//! Migrates the `status.lastApplied` of earlier releases, so that an upgrade looks like neither an edit nor a loss.
//!
//! `status.lastApplied` has the fingerprint of the spec (`fingerprint`), and that of the registry's text (`stored`),
//! which earlier releases left out if it was equal. Users copy fingerprints into `spec.override` to permit one breaking
//! change, so those must keep matching.

use std::sync::Arc;

use super::equality::Baseline;
use crate::api::{Override, Schema, SchemaStatus, SchemaType};
use crate::ids::account::IdAnswer;
use crate::ids::known::in_status;
use crate::reconcile::Result;
use crate::reconcile::connection::id_check::guard;
use crate::reconcile::connection::version_cache::PLANNED_ID;
use crate::reconcile::history::references::{self, NamedReference, borrowed};
use crate::reconcile::schema::update::OverrideFingerprints;
use crate::reconcile::schema::{Applied, Observed, Target, form_in};
use crate::registry::Stored;
use crate::schema::{CanonicalForm, Fingerprint};

/// The number of the fingerprint algorithm before the current one.
const PREVIOUS_ALGORITHM: u32 = 2;

/// Migrates the record in place, without a request, if the spec is unchanged. `form` is the spec with the references
/// in status. Returns the new and the old fingerprint if status has to keep the old one.
pub fn by_spec(applied: &mut Applied, form: impl FnOnce() -> CanonicalForm) -> Option<(Fingerprint, Fingerprint)> {
    if applied.fingerprint.is_of_present_algorithm() {
        return None;
    }
    let form = form();
    if !form.has_fingerprint(applied.fingerprint.as_str()) {
        return None;
    }

    let former = applied.fingerprint.clone();
    let current = form.fingerprint();
    // An override block may name the old fingerprint. Status keeps it, unless it can be derived from the new
    // fingerprint or from the stored text.
    let is_kept = former.algorithm() == Some(PREVIOUS_ALGORITHM)
        && applied.stored.is_some()
        && !current.has_same_hash(former.as_str());

    applied.fingerprint = current.clone();
    // The stored text matched the spec under the old algorithm, but may not match under the current one. An old
    // fingerprint here makes `by_stored` compute it again.
    if applied.stored.is_none() {
        applied.stored = Some(former.clone());
    }
    is_kept.then_some((current, former))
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
    let Some(form) = form_in(baseline.target, &stored).await else { return Ok(None) };
    // Fingerprints of older algorithms can be verified. For one from a newer release, a matching id must suffice.
    let is_recorded = recorded.algorithm() > Some(PREVIOUS_ALGORITHM) || form.has_fingerprint(recorded.as_str());
    if !is_recorded {
        return Ok(None);
    }

    let current = form.fingerprint();
    let is_named_by_overrides = applied.fingerprint.algorithm() == Some(PREVIOUS_ALGORITHM) && applied.stored.is_some();
    // An edit that only the old algorithm detects stays pending. Otherwise the upgrade could trigger a revert.
    let hides_edit = applied.fingerprint.algorithm() == Some(PREVIOUS_ALGORITHM)
        && baseline.observed.spec.fingerprint.as_ref() == Ok(&current);
    if !applied.fingerprint.is_of_present_algorithm() && !is_named_by_overrides && !hides_edit {
        applied.fingerprint = current.clone();
    }
    applied.stored = Some(current);
    Ok(Some(applied))
}

/// Records the last applied version again, if it lacks the registry's spelling and still is that version. A latest
/// version that is the spec gets a new record anyway.
pub async fn add_spelling(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &Observed,
    target: &Target,
) -> Result<Option<Applied>> {
    let Some(applied) = &observed.last_applied else { return Ok(None) };
    if applied.stored.is_some() || applied.id == PLANNED_ID || observed.latest().is_none_or(|latest| latest.is_spec()) {
        return Ok(None);
    }
    let Some(stored) = target.version(applied.version).await?.filter(|stored| stored.id == applied.id) else {
        return Ok(None);
    };
    let Some(form) = form_in(target, &stored).await else { return Ok(None) };

    if !form.has_fingerprint(applied.fingerprint.as_str()) {
        let (connection, env) = (&target.session.connection, &target.session.env);
        let has_contexts = connection.reader().has_contexts();
        let known = in_status(schema, before, has_contexts)
            .find(|known| (known.id.number, known.version) == (applied.id.0, applied.version.number()));
        let Some(known) = known else { return Ok(None) };
        if guard::served(connection, env, &known).await? != IdAnswer::Same {
            return Ok(None);
        }
    }
    Ok(Some(Applied::of(applied.fingerprint.clone(), &stored, Some(&form))))
}

/// Computes other fingerprints of the spec and of the latest version, if an `override` block uses their kind: those
/// of the previous algorithm, or those computed from the content.
pub async fn for_override(
    observed: &Observed,
    target: &Target,
    latest: Option<&Stored>,
    latest_form: Option<&CanonicalForm>,
) -> Result<OverrideFingerprints> {
    let recorded = observed.settings.override_record.iter().map(|record| &record.request);
    let mut requests = observed.settings.requested_override.iter().chain(recorded);
    let Some(request) = requests.find(|request| uses_other_algorithm(request)) else {
        return Ok(OverrideFingerprints::default());
    };
    if !Fingerprint::is_by_content(&request.fingerprint) {
        return Ok(OverrideFingerprints {
            spec: Some(target.form.former_fingerprint()),
            latest: latest_form.map(CanonicalForm::former_fingerprint),
        });
    }

    // A schema with an unresolved reference has no content fingerprint, so the override does not match it.
    let referenced = target.referenced().await?.ok();
    let spec =
        content_fingerprint(target, target.candidate.schema_type, target.candidate.text.clone(), referenced).await;
    let (Some(stored), Some(_)) = (latest, latest_form) else {
        return Ok(OverrideFingerprints { spec, latest: None });
    };
    let referenced = references::resolve(&stored.subject, &stored.references, &target.session.connection, None).await?;
    let latest = content_fingerprint(target, stored.schema_type, stored.text.clone(), referenced.ok()).await;
    Ok(OverrideFingerprints { spec, latest })
}

fn uses_other_algorithm(request: &Override) -> bool {
    Fingerprint::is_by_content(&request.fingerprint)
        || Fingerprint::from_status(&request.fingerprint).algorithm() == Some(PREVIOUS_ALGORITHM)
}

async fn content_fingerprint(
    target: &Target,
    schema_type: SchemaType,
    text: Arc<str>,
    referenced: Option<Vec<NamedReference>>,
) -> Option<Fingerprint> {
    let hash = move || CanonicalForm::content_fingerprint(schema_type, &text, &borrowed(&referenced?));
    target.session.blocking(hash).await.flatten()
}
